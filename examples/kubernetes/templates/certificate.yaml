{{- if .Values.tls.issuer.name }}
# The pods of a StatefulSet share their secrets, so one certificate names all members that the group may ever have.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
spec:
  secretName: {{ .Values.tls.secret | quote }}
  issuerRef: {{ .Values.tls.issuer.group | empty | ternary (omit .Values.tls.issuer "group") .Values.tls.issuer | toJson }}
  commonName: {{ .Release.Name }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  uris:
    - consenso:admin
    {{- range include "consenso.replicasMax" . | int | until }}
    - consenso:member:{{ $.Release.Name }}-{{ . }}
    {{- end }}
{{- end }}
