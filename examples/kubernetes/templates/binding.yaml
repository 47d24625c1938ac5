{{- /* The claims of the release that no pod of the StatefulSet uses. A restore needs both on one node. */}}
{{- $backups := include "consenso.backupClaim" . }}
{{- $own := list }}
{{- if and .Values.backup.schedule (not .Values.backup.existingClaim) }}
  {{- $own = list $backups }}
{{- end }}
{{- $mounted := list $backups }}
{{- if eq .Values.offline.action "restore" }}
  {{- $data := printf "data-%s-%d" .Release.Name (int .Values.offline.ordinal) }}
  {{- $own = append $own $data }}
  {{- $mounted = empty .Values.offline.until | ternary (append $mounted $data) $own }}
{{- end }}
{{- $isUnbound := false }}
{{- range $own }}
  {{- $phase := dig "status" "phase" "" (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace .) }}
  {{- $isUnbound = or $isUnbound (ne $phase "Bound") }}
{{- end }}
{{- if $isUnbound }}
{{- $pod := include "consenso.bindingPod" (dict "root" . "claims" $mounted) }}
# helm --wait waits until each claim is bound, and a volume with WaitForFirstConsumer waits for a pod. This job is that
# pod. It is no hook, because hooks run after the wait. The next upgrade removes it.
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a job cannot be changed, so another pod needs another name.
  name: {{ .Release.Name }}-bind-{{ sha256sum $pod | trunc 8 }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}

{{- define "consenso.bindingPod" -}}
metadata:
  labels:
    {{- include "consenso.labels" .root | nindent 4 }}
    app.kubernetes.io/component: bind
spec:
  {{- include "consenso.pod" .root | nindent 2 }}
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - name: bind
      {{- include "consenso.container" .root | nindent 6 }}
      command: [sh, -c, "exit 0"]
      resources: {{ toJson .root.Values.jobResources }}
  volumes:
    {{- range $i, $claim := .claims }}
    - {name: claim-{{ $i }}, persistentVolumeClaim: {claimName: {{ quote $claim }}}}
    {{- end }}
{{- end }}
