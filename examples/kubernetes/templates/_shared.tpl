{{/* Selects the members. Jobs have another component, so that the services and the disruption budget skip them. */}}
{{- define "consenso.members" -}}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: member
{{- end }}

{{- define "consenso.labels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* What follows the name of a pod in its address. */}}
{{- define "consenso.domain" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* With --reuse-values, a release gets no default from a newer values.yaml. */}}
{{- define "consenso.rolloutWait" -}}
{{ hasKey .Values "rolloutWaitSeconds" | ternary .Values.rolloutWaitSeconds 300 | list "rolloutWaitSeconds" | include "consenso.seconds" }}
{{- end }}

{{- define "consenso.guard" -}}
java --enable-native-access=ALL-UNNAMED -XX:SharedArchiveFile=/app/app.jsa -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx32m -cp /app/app.jar io.consenso.kubernetes.RolloutGuard
{{- end }}

{{- define "consenso.podTemplateHash" -}}
{{ (include (print .Template.BasePath "/statefulset.yaml") . | fromYaml).spec.template | toJson | sha256sum }}
{{- end }}

{{/* Gives the values of the partitions as JSON, with their defaults and in plain spellings. */}}
{{- define "consenso.partitions" -}}
{{- $given := .Values.partitions | default dict }}
{{- dict
  "count" (dig "count" 0 $given)
  "copies" (dig "copies" 3 $given)
  "zones" (dig "zones" false $given | list "partitions.zones" | include "consenso.isOn" | eq "true")
  "drainSeconds" (dig "drainSeconds" 3600 $given | list "partitions.drainSeconds" | include "consenso.seconds")
  "announce" (dig "announce" "" $given)
  "only" (dig "only" "" .Values.offline | toString)
  | toJson }}
{{- end }}

{{- define "consenso.replicasMax" -}}
{{ if (include "consenso.partitions" . | fromJson).count }}100{{ else }}9{{ end }}
{{- end }}

{{- define "consenso.founding" -}}
{{ include "consenso.isOn" (list "founding" .Values.founding) }}
{{- end }}

{{/* Takes the arguments of a member. Gives "true" if it has a port for Redis clients. */}}
{{- define "consenso.servesRedis" -}}
{{ if regexMatch "(^| )--resp[= ]" (join " " .) }}true{{ end }}
{{- end }}

{{/* Gives the protection of the members as JSON. The credential of the transport is "tls" or "secret". */}}
{{- define "consenso.access" -}}
{{- $insecure := .Values.insecure | default dict }}
{{- $servesRedis := concat .Values.application.args (.Values.extraArgs | default list) | include "consenso.servesRedis" | eq "true" }}
{{- dict
  "credential" (empty .Values.tls.secret | ternary "secret" "tls")
  "hasPassword" $servesRedis
  "insecureTransport" (dig "transport" false $insecure | list "insecure.transport" | include "consenso.isOn" | eq "true")
  "insecureRedis" (dig "redis" false $insecure | list "insecure.redis" | include "consenso.isOn" | eq "true" | and $servesRedis)
  | toJson }}
{{- end }}

{{/* Gives the name of the Secret with the keys secret and password, or nothing if the members need neither. */}}
{{- define "consenso.secretName" -}}
{{- $access := include "consenso.access" . | fromJson }}
{{- if or (eq $access.credential "secret") $access.hasPassword }}
  {{- .Values.existingSecret | default (printf "%s-secret" .Release.Name) }}
{{- end }}
{{- end }}

{{- define "consenso.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag }}
{{- end }}

{{/* Gives "true" if Helm prints the output of a hook. */}}
{{- define "consenso.printsHooks" -}}
{{ if semverCompare ">=3.18.0-0" .Capabilities.HelmVersion.Version }}true{{ end }}
{{- end }}

{{- define "consenso.backupClaim" -}}
{{ .Values.backup.existingClaim | default (printf "%s-backups" .Release.Name) }}
{{- end }}

{{- define "consenso.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ . | quote }}
{{- end }}
resources: {requests: {storage: {{ include "consenso.size" .size }}}}
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "consenso.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "consenso.container" -}}
image: "{{ include "consenso.image" . }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The defaults of the command consenso. */}}
{{- define "consenso.env" -}}
- {name: CONSENSO_CLUSTER, value: {{ .Values.application.cluster | quote }}}
- {name: CONSENSO_GROUP, value: {{ .Values.application.group | quote }}}
{{- if .Values.tls.secret }}
- {name: CONSENSO_TLS, value: /tls}
{{- else }}
- {name: CONSENSO_SECRET_FILE, value: /secret/secret}
{{- end }}
{{- if (include "consenso.access" . | fromJson).insecureTransport }}
- {name: CONSENSO_INSECURE, value: "true"}
{{- end }}
{{- end }}

{{/* The credentials for the archive. Takes the name of their secret. */}}
{{- define "consenso.credentials" -}}
- {name: AWS_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: AWS_ACCESS_KEY_ID}}}
- {name: AWS_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: AWS_SECRET_ACCESS_KEY}}}
{{- end }}

{{/* The JVM, RocksDB and Netty write to /tmp. The secrets have no subPath, because they would not be updated then. */}}
{{- define "consenso.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if .Values.tls.secret }}
- {name: tls, mountPath: /tls, readOnly: true}
{{- end }}
{{- if include "consenso.secretName" . }}
- {name: secret, mountPath: /secret, readOnly: true}
{{- end }}
{{- end }}

{{- define "consenso.volumes" -}}
- {name: tmp, emptyDir: {sizeLimit: 256Mi}}
{{- with .Values.tls.secret }}
- {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
{{- end }}
{{- with include "consenso.secretName" . }}
- {name: secret, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
{{- end }}
{{- end }}
