{{- /* This also holds for partitions: any two pods may share one, and a pod is ready once its copies have caught up. */ -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
  # Tells the next upgrade whether it replaces the pods.
  annotations: {consenso.io/pod-template: {{ include "consenso.podTemplateHash" . | quote }}}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "consenso.members" . | nindent 6 }}
