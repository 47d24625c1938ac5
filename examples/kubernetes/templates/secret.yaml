{{- if and (include "consenso.secretName" .) (not .Values.existingSecret) }}
{{- $name := include "consenso.secretName" . }}
{{- /* Without a connection, every lookup is empty. With one, a list is not, even in a namespace that does not exist yet. */}}
{{- if not (lookup "v1" "ServiceAccount" .Release.Namespace "") }}
  {{- fail (printf "the chart cannot see the cluster, as in helm template or Argo CD, so a generated secret would replace the one in use. Set existingSecret to a Secret with the keys secret and password: %s if Helm has installed this release, or else one that you create. If the pods run release 0.8, also set insecure.redis=true and, unless they have TLS, insecure.transport=true for the first rollout. See docs/reference/helm-chart.md. For a dry run, pass --dry-run=server" $name) }}
{{- end }}
{{- if not (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- $secret := randBytes 32 | sha256sum | printf "consenso-secret-1-%s" }}
# As a hook that is rendered only while it is missing, the Secret is no part of the release. So no upgrade, rollback or
# uninstall changes it, and none brings back a secret that you have replaced.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    # The default would delete a Secret of this name first.
    helm.sh/hook-delete-policy: hook-failed
    helm.sh/hook-weight: "-1"
data:
  secret: {{ printf "%s-%s\n" $secret (sha256sum $secret | trunc 8) | b64enc }}
  password: {{ randAlphaNum 40 | b64enc }}
{{- end }}
{{- end }}
