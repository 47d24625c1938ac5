{{- /* The rules that values.schema.json cannot state with a clear message. */}}
{{- $offline := .Values.offline }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" .Release.Name) }}
  {{- fail "the name of the release must begin with a letter, and have at most 45 letters, digits and hyphens" }}
{{- end }}
{{- if has .Release.Name (list "y" "n" "yes" "no" "on" "off" "true" "false" "null") }}
  {{- fail (printf "the name of the release cannot be %s, which YAML does not read as a text" .Release.Name) }}
{{- end }}
{{- $isPartitioned := (include "consenso.partitions" . | fromJson).count }}
{{- if and (not $isPartitioned) (or (gt (int .Values.replicas) 9) (gt (int $offline.ordinal) 8)) }}
  {{- fail "one group has at most 9 replicas, and offline.ordinal is at most 8. Only partitions can have more" }}
{{- end }}
{{- with .Values.tls.issuer }}
  {{- if and (eq (.group | default "cert-manager.io") "cert-manager.io") (not (has .kind (list "Issuer" "ClusterIssuer"))) }}
    {{- fail (printf "tls.issuer.kind is Issuer or ClusterIssuer. For %s, also set tls.issuer.group" .kind) }}
  {{- end }}
{{- end }}
{{- if and .Values.tls.issuer.name (not .Values.tls.secret) }}
  {{- fail "tls.issuer needs tls.secret, the name of the secret that cert-manager writes" }}
{{- end }}
{{- if and (eq $offline.action "recover") (not $offline.lastEntry) }}
  {{- fail "offline.action=recover needs offline.lastEntry; offline.action=inspect prints it" }}
{{- end }}
{{- if and (eq $offline.action "restore") (not $offline.backup) (not $offline.until) }}
  {{- fail "offline.action=restore needs offline.backup: the name of a backup, or latest. For the archive, set offline.until" }}
{{- end }}
{{- with (.Values.archive).location }}
  {{- if not (regexMatch "^s3://[^@?&\\s]+([?&](endpoint|region|path-style|timeout)=[^@?&\\s]+)*$" .) }}
    {{- fail "archive.location must be s3://BUCKET/PREFIX, with the parameters endpoint, region, path-style or timeout. Credentials belong in archive.secret" }}
  {{- end }}
{{- end }}
{{- if and (eq $offline.action "restore") $offline.until }}
  {{- if $offline.backup }}
    {{- fail "offline.backup restores a backup, and offline.until the archive. Set one of them to an empty text" }}
  {{- else if not (.Values.archive).location }}
    {{- fail "offline.until needs archive.location" }}
  {{- end }}
{{- end }}
{{- if ne $offline.action "none" }}
  {{- if .Values.replicas }}
    {{- fail (printf "offline.action is %s, which needs replicas=0. To run the group, set offline.action=none" $offline.action) }}
  {{- end }}
  {{- if dig "status" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) }}
    {{- fail (printf "offline.action is %s, but the group has pods. Set offline.action=none, or first stop the group and wait until its pods are gone" $offline.action) }}
  {{- end }}
{{- end }}
{{- /* After a timeout of Helm, an upgrade would replace the job, or start pods on a volume that it still writes. */}}
{{- if not (dig "spec" "replicas" 1 (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name)) }}
  {{- $job := printf "%s-offline" .Release.Name }}
  {{- with lookup "batch/v1" "Job" .Release.Namespace $job }}
    {{- if not (or (.status).succeeded (.status).failed) }}
      {{- fail (printf "the job %s has not finished. Follow it with 'kubectl logs -f job/%s', or give it up with 'kubectl delete job %s'" $job $job $job) }}
    {{- end }}
  {{- end }}
{{- end }}
