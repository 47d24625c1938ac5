{{- $offline := .Values.offline }}
{{- $pod := printf "%s-%d" .Release.Name (int $offline.ordinal) }}
{{- $isRestore := eq $offline.action "restore" }}
{{- $readsArchive := and $isRestore $offline.until }}
{{- if $isRestore }}
# The StatefulSet creates claims only for its pods. It takes this one over.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $pod }}
  labels: {{- include "consenso.members" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "consenso.claim" .Values.storage | nindent 2 }}
---
{{- end }}
{{- if ne $offline.action "none" }}
# As a hook, the job does not run in a rollback, and Helm waits for it and prints its output. It is deleted afterwards,
# because its pod would keep the claim from being deleted. Helm before 3.18 prints nothing, so there it stays for a while.
# Helm counts its own timeout as a failure of the hook. A restore must outlast that, so only its success deletes it.
{{- $isPrinted := include "consenso.printsHooks" . }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-offline
  labels: {{- include "consenso.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    {{- if $isPrinted }}
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded{{ if not $isRestore }},hook-failed{{ end }}
    {{- else }}
    helm.sh/hook-delete-policy: before-hook-creation
    {{- end }}
spec:
  {{- if or $isRestore (not $isPrinted) }}
  ttlSecondsAfterFinished: 600
  {{- end }}
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "consenso.labels" . | nindent 8 }}
        app.kubernetes.io/component: offline
    spec:
      {{- include "consenso.pod" . | nindent 6 }}
      restartPolicy: Never
      automountServiceAccountToken: false
      {{- if $readsArchive }}
      # The account may have an IAM role.
      serviceAccountName: {{ .Release.Name }}
      {{- end }}
      containers:
        - name: offline
          {{- include "consenso.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              {{- $script := .Files.Get "scripts/offline.sh" | trim }}
              {{- with (include "consenso.partitions" . | fromJson).only }}
                {{- $script = replace "consenso restore " (printf "consenso restore --only=%s " .) $script }}
              {{- end }}
              {{- $script | nindent 14 }}
          env:
            - {name: ACTION, value: {{ $offline.action }}}
            - {name: POD, value: {{ $pod }}}
            - {name: RELEASE, value: {{ .Release.Name }}}
            - {name: DOMAIN, value: {{ include "consenso.domain" . }}}
            - {name: LAST_ENTRY, value: "{{ int64 $offline.lastEntry }}"}
            - {name: BACKUP, value: {{ quote $offline.backup }}}
            {{- if $readsArchive }}
            - {name: ARCHIVE, value: {{ quote (.Values.archive).location }}}
            - {name: UNTIL, value: {{ kindIs "string" $offline.until | ternary $offline.until (int64 $offline.until) | quote }}}
            - {name: HISTORY, value: {{ $offline.history | default "" | quote }}}
            {{- with (.Values.archive).secret }}
            {{- include "consenso.credentials" . | nindent 12 }}
            {{- end }}
            {{- range .Values.env }}
            {{- if hasPrefix "AWS_" .name }}
            - {{ toJson . }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- include "consenso.env" . | nindent 12 }}
          resources: {{ toJson .Values.jobResources }}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- if and $isRestore (not $readsArchive) }}
            - {name: backups, mountPath: /backups, readOnly: true}
            {{- end }}
            {{- include "consenso.mounts" . | nindent 12 }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ $pod }}}}
        {{- if and $isRestore (not $readsArchive) }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ include "consenso.backupClaim" . | quote }}}}
        {{- end }}
        {{- include "consenso.volumes" . | nindent 8 }}
{{- end }}
