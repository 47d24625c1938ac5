apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
rules:
  # The hook preStop reads from the status whether a rollout replaces its pod.
  - apiGroups: [apps]
    resources: [statefulsets/scale, statefulsets/status]
    resourceNames: [{{ .Release.Name }}]
    verbs: [get]
  # DNS may return the former address of a pod for 30 s.
  - apiGroups: [""]
    resources: [pods]
    resourceNames:
      {{- range include "consenso.replicasMax" . | int | until }}
      - {{ $.Release.Name }}-{{ . }}
      {{- end }}
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}}
subjects: [{kind: ServiceAccount, name: {{ .Release.Name }}, namespace: {{ .Release.Namespace | quote }}}]
