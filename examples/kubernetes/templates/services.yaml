# Gives each pod its name. The source statefulset:NAME expects the name of the StatefulSet here.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Members must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector: {{- include "consenso.members" . | nindent 4 }}
  ports: [{name: members, port: 7000}]
---
# Leads to the members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-client
  labels: {{- include "consenso.labels" . | nindent 4 }}
spec:
  selector: {{- include "consenso.members" . | nindent 4 }}
  ports: [{name: client, port: {{ .Values.application.clientPort }}}]
