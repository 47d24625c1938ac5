{{- /* A rollout waits only for pods with higher ordinals, so it would stop a ready pod above one that is down. */}}
{{- $name := .Release.Name }}
{{- $wait := int (include "consenso.rolloutWait" .) }}
{{- $isPartitioned := (include "consenso.partitions" . | fromJson).count }}
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) | int }}
{{- $down := list }}
{{- $isExposed := false }}
{{- $withoutHook := "" }}
{{- range until (and .Values.replicas $wait | empty | ternary 0 $running) }}
  {{- $podName := printf "%s-%d" $name . }}
  {{- $pod := lookup "v1" "Pod" $.Release.Namespace $podName }}
  {{- $isReady := false }}
  {{- range dig "status" "conditions" list $pod }}
    {{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) }}
  {{- end }}
  {{- if or (not $isReady) (dig "metadata" "deletionTimestamp" "" $pod) }}
    {{- $down = append $down $podName }}
  {{- else if $down }}
    {{- $isExposed = true }}
    {{- if not (dig "lifecycle" "preStop" "" (first $pod.spec.containers)) }}
      {{- $withoutHook = $podName }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $isExposed (or $isPartitioned (eq (sub $running (len $down)) (add1 (div $running 2)))) }}
{{- /* The service account of pods without the hook may lack the rights that the job needs. */}}
{{- if $withoutHook }}
  {{- fail (printf "this upgrade would stop %s, which the majority needs. First make %s ready. To accept the outage, set rolloutWaitSeconds=0" $withoutHook (join " or " $down)) }}
{{- end }}
{{- $budget := lookup "policy/v1" "PodDisruptionBudget" .Release.Namespace $name }}
{{- if ne (dig "metadata" "annotations" "consenso.io/pod-template" "" $budget) (include "consenso.podTemplateHash" .) }}
# This upgrade replaces the pods. Helm changes nothing until this job has seen that the group can spare one.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-await-majority
  labels: {{- include "consenso.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-output-log-policy: hook-failed
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: {{ $wait }}
  ttlSecondsAfterFinished: 600
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "consenso.labels" . | nindent 8 }}
        app.kubernetes.io/component: rollout
    spec:
      {{- include "consenso.pod" . | nindent 6 }}
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      containers:
        - name: await
          {{- include "consenso.container" . | nindent 10 }}
          command: [sh, -c, "exec {{ include "consenso.guard" . }} --await {{ $name }}{{ if $isPartitioned }} --partitions{{ end }}"]
          env:
            {{- range .Values.env }}
            {{- if hasPrefix "KUBERNETES_" .name }}
            - {{ toJson . }}
            {{- end }}
            {{- end }}
          resources: {{ toJson .Values.jobResources }}
{{- end }}
{{- end }}
