{{- $partitions := include "consenso.partitions" . | fromJson -}}
{{- $access := include "consenso.access" . | fromJson -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "consenso.labels" . | nindent 4 }}
  {{- if $partitions.count }}
  # The checks of the next upgrade read these.
  annotations:
    consenso.io/partitions: "{{ int $partitions.count }}"
    {{- if not .Values.replicas }}
    {{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
    consenso.io/stopped-replicas: "{{ dig "spec" "replicas" 0 $live | default (dig "metadata" "annotations" "consenso.io/stopped-replicas" 0 $live) }}"
    {{- end }}
  {{- end }}
spec:
  # The pods read this number from the API. It must not appear in their template, or scaling would restart them.
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}
  # No pod is ready before a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "consenso.members" . | nindent 6 }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ .Chart.Name }}
        {{- include "consenso.members" . | nindent 8 }}
      {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "8080" "prometheus.io/path" "/metrics" }}
      {{- $isScraped := include "consenso.isOn" (list "prometheus" (.Values.prometheus | default false)) | eq "true" }}
      {{- with merge (dict) (.Values.podAnnotations | default dict) ($isScraped | ternary $scrape dict) }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "consenso.pod" . | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}
      # After the hook preStop, a member that is no longer wanted waits up to 20 s for its removal, and closes its storage.
      {{- if $partitions.count }}
      # With partitions, it waits until its copies have moved. Its name and its address stay valid meanwhile.
      {{- end }}
      terminationGracePeriodSeconds: {{ add (include "consenso.rolloutWait" .) (empty $partitions.count | ternary 0 $partitions.drainSeconds) 60 }}
      topologySpreadConstraints:
        {{- range $key, $rule := dict "topology.kubernetes.io/zone" .Values.spread.zones "kubernetes.io/hostname" .Values.spread.nodes }}
        - topologyKey: {{ $key }}
          {{- if and $partitions.zones (hasSuffix "/zone" $key) }}
          whenUnsatisfiable: DoNotSchedule
          minDomains: {{ min 3 $partitions.copies }}
          {{- else }}
          whenUnsatisfiable: {{ $rule }}
          {{- end }}
          maxSkew: 1
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{- include "consenso.members" $ | nindent 14 }}
        {{- end }}
      {{- $zone := "{name: ZONE, valueFrom: {fieldRef: {fieldPath: \"metadata.labels['topology.kubernetes.io/zone']\"}}}" }}
      {{- if $partitions.zones }}
      # A member takes an empty zone as none, so the copies would silently ignore the zones.
      initContainers:
        - name: zone
          {{- include "consenso.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - ': "${ZONE:?this pod has no label topology.kubernetes.io/zone; enable the admission plugin PodTopologyLabels, or set partitions.zones=false}"'
          env: [{{ $zone }}]
          resources: {{ toJson .Values.resources }}
      {{- end }}
      containers:
        - name: member
          {{- include "consenso.container" . | nindent 10 }}
          args:
            {{- range .Values.application.args }}
            - {{ quote . }}
            {{- end }}
            - --id=$(POD)
            - --peers=$(POD)=$(POD).{{ include "consenso.domain" . }}:7000
            - --members=statefulset:{{ .Release.Name }}
            - --listen=0.0.0.0:7000
            - --http=0.0.0.0:8080
            - --data=/data/node
            - --engine={{ .Values.engine | trim | lower }}
            {{- if .Values.tls.secret }}
            - --tls=/tls
            {{- else }}
            - --secret-file=/secret/secret
            {{- end }}
            {{- if $access.insecureTransport }}
            - --insecure
            {{- end }}
            {{- if $access.hasPassword }}
            - --resp-password-file=/secret/password
            {{- end }}
            {{- if $access.insecureRedis }}
            - --resp-insecure
            {{- end }}
            {{- if not (include "consenso.founding" .) }}
            - --no-founding
            {{- end }}
            {{- if $partitions.count }}
            - --partitions={{ int $partitions.count }}
            - --copies={{ int $partitions.copies }}
            - --drain-timeout={{ $partitions.drainSeconds }}s
            {{- end }}
            {{- if $partitions.zones }}
            - --zone=$(ZONE)
            {{- end }}
            {{- with $partitions.announce }}
            - {{ printf "--announce=%s" . | quote }}
            {{- end }}
            {{- with (.Values.archive).location }}
            - {{ printf "--archive=%s" . | quote }}
            {{- with $.Values.archive.retention }}
            - --archive-retention={{ include "consenso.seconds" (list "archive.retention" .) }}s
            {{- end }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- if $partitions.announce }}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            {{- end }}
            {{- if $partitions.zones }}
            - {{ $zone }}
            {{- end }}
            - {name: JDK_JAVA_OPTIONS, value: {{ .Values.javaOptions | default "" | quote }}}
            - {name: CONSENSO_AT, value: "127.0.0.1:7000"}
            {{- include "consenso.env" . | nindent 12 }}
            {{- with (.Values.archive).secret }}
            {{- include "consenso.credentials" . | nindent 12 }}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: members, containerPort: 7000}
            - {name: http, containerPort: 8080}
            {{- if ne (int .Values.application.clientPort) 7000 }}
            - {name: client, containerPort: {{ .Values.application.clientPort }}}
            {{- end }}
          {{- if int (include "consenso.rolloutWait" .) }}
          # A rollout deletes this pod even if a lower one is down. The hook keeps it running while the majority needs it.
          # Kubernetes drops the output of a hook, so it goes to the log of the member.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - >-
                    unset JDK_JAVA_OPTIONS;
                    {{ include "consenso.guard" . }} "$POD"{{ if $partitions.count }} --partitions{{ end }} 2>&1 | cat >> /proc/1/fd/1
          {{- end }}
          # A large state may take minutes to load. A process that hangs does not get the grace period of a rollout.
          startupProbe:
            {httpGet: {path: /live, port: http}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 900, terminationGracePeriodSeconds: 60}
          livenessProbe: {httpGet: {path: /live, port: http}, periodSeconds: 10, timeoutSeconds: 5, terminationGracePeriodSeconds: 60}
          readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 1, timeoutSeconds: 5}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- include "consenso.mounts" . | nindent 12 }}
      volumes: {{- include "consenso.volumes" . | nindent 8 }}
  # The claims outlive their pods. With whenScaled: Delete, replicas=0 would delete all data.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {{- include "consenso.claim" .Values.storage | nindent 8 }}
