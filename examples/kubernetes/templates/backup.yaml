{{- if .Values.backup.schedule }}
{{- if not .Values.backup.existingClaim }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "consenso.backupClaim" . }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "consenso.claim" .Values.backup | nindent 2 }}
---
{{- end }}
{{- $deadline := include "consenso.seconds" (list "backup.deadlineSeconds" .Values.backup.deadlineSeconds) }}
{{- if eq $deadline "0" }}{{ fail "backup.deadlineSeconds must be at least 1" }}{{ end }}
{{- $members := list }}
{{- range until (max 1 .Values.replicas | min 9 | int) }}
  {{- $members = append $members (printf "%s-%d.%s:7000" $.Release.Name . (include "consenso.domain" $)) }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-backup
  labels: {{- include "consenso.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  suspend: {{ not .Values.replicas }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ $deadline }}
      template:
        metadata:
          labels:
            {{- include "consenso.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "consenso.pod" . | nindent 10 }}
          restartPolicy: Never
          automountServiceAccountToken: false
          containers:
            - name: backup
              {{- include "consenso.container" . | nindent 14 }}
              command:
                - sh
                - -c
                - |
                  {{- .Files.Get "scripts/backup.sh" | trim | nindent 18 }}
              env:
                - {name: KEEP, value: "{{ int .Values.backup.keep }}"}
                - {name: CONSENSO_AT, value: {{ join "," $members | quote }}}
                {{- include "consenso.env" . | nindent 16 }}
              resources: {{ toJson .Values.jobResources }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                {{- include "consenso.mounts" . | nindent 16 }}
          volumes:
            - {name: backups, persistentVolumeClaim: {claimName: {{ include "consenso.backupClaim" . | quote }}}}
            {{- include "consenso.volumes" . | nindent 12 }}
{{- end }}
