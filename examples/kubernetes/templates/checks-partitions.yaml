{{- /* The rules for partitions. First those for the values, then those for a change of what runs. */}}
{{- $name := .Release.Name }}
{{- $partitions := include "consenso.partitions" . | fromJson }}
{{- $count := int $partitions.count }}
{{- $copies := int $partitions.copies }}
{{- $replicas := int .Values.replicas }}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $former := dig "metadata" "annotations" "consenso.io/partitions" 0 $live | int }}
{{- if and $live (ne $former $count) }}
  {{- fail (printf "partitions.count is %d, but %s was installed with %d, and the number never changes. Install another release, and copy the data" $count $name $former) }}
{{- end }}
{{- if not $count }}
  {{- if or (ne $copies 3) $partitions.zones (ne $partitions.drainSeconds "3600") $partitions.announce $partitions.only }}
    {{- fail "the other values of partitions, and offline.only, need partitions.count" }}
  {{- end }}
{{- else }}
  {{- if and $replicas (lt $replicas $copies) }}
    {{- fail (printf "%d copies need as many pods, but replicas is %d. Raise replicas, or lower partitions.copies" $copies $replicas) }}
  {{- end }}
  {{- if eq $partitions.drainSeconds "0" }}
    {{- fail "partitions.drainSeconds must be at least 1" }}
  {{- end }}
  {{- if and $partitions.zones (semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version) }}
    {{- fail (printf "partitions.zones needs Kubernetes 1.35, which tells each pod its zone, but this is %s" .Capabilities.KubeVersion.Version) }}
  {{- end }}
  {{- if and $partitions.announce (not (regexMatch "\\$\\(POD(_IP)?\\).*:[0-9]+$" $partitions.announce)) }}
    {{- fail "partitions.announce needs $(POD) or $(POD_IP), so that it differs for each pod, and a port" }}
  {{- end }}
  {{- range concat .Values.application.args (.Values.extraArgs | default list) }}
    {{- if regexMatch "^--witnesses(=|$)" . }}
      {{- fail "partitions have no witnesses. Remove --witnesses" }}
    {{- else if regexMatch "^--(partitions|copies|zone|drain-timeout|announce)(=|$)" . }}
      {{- fail (printf "the chart sets %s itself. Use the values of partitions" (splitList "=" . | first)) }}
    {{- end }}
  {{- end }}
  {{- if has .Values.offline.action (list "inspect" "recover") }}
    {{- fail (printf "offline.action=%s is for one group. Partitions have only restore" .Values.offline.action) }}
  {{- end }}

  {{- $running := dig "spec" "replicas" 0 $live | int }}
  {{- $stopped := dig "metadata" "annotations" "consenso.io/stopped-replicas" 0 $live | int }}
  {{- if and $replicas (not $running) }}
    {{- range untilStep $replicas $stopped 1 }}
      {{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}
        {{- fail (printf "%s was stopped with %d replicas, and %s-%d may have copies. Start with replicas=%d, and lower it then" $name $stopped $name . $stopped) }}
      {{- end }}
    {{- end }}
  {{- else if $running }}
    {{- $ready := dict }}
    {{- $leaving := list }}
    {{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
      {{- $pod := . }}
      {{- if regexMatch (printf "^%s-[0-9]+$" $name) .metadata.name }}
        {{- if ge (splitList "-" .metadata.name | last | int) $running }}
          {{- $leaving = append $leaving .metadata.name }}
        {{- end }}
        {{- range dig "status" "conditions" list . }}
          {{- if and (eq .type "Ready") (eq .status "True") }}
            {{- $_ := set $ready $pod.metadata.name (dig "metadata" "labels" "topology.kubernetes.io/zone" "" $pod) }}
          {{- end }}
        {{- end }}
      {{- end }}
    {{- end }}
    {{- /* Kubernetes cannot undo a deletion. Pods that are wanted again would all stop at once, with their copies. */}}
    {{- if and $leaving (or (not $replicas) (gt $replicas $running)) }}
      {{- fail (printf "%s must give their copies away before replicas becomes %d. Wait until they are gone. To accept an outage, use kubectl scale" (join ", " $leaving) $replicas) }}
    {{- end }}
    {{- $down := list }}
    {{- $zones := list }}
    {{- range until $replicas }}
      {{- $pod := printf "%s-%d" $name . }}
      {{- if hasKey $ready $pod }}{{ $zones = append $zones (get $ready $pod) | compact | uniq }}{{ else }}{{ $down = append $down $pod }}{{ end }}
    {{- end }}
    {{- /* Without any ready pod, the founding may wait for the very pods that this upgrade removes. */}}
    {{- if and (lt $replicas $running) $down $ready }}
      {{- fail (printf "the copies cannot move to pods that are down. Make %s ready before you lower replicas" (join " and " $down)) }}
    {{- end }}
    {{- if and $partitions.zones $replicas (not $down) (lt (len $zones) (min 3 $copies)) }}
      {{- fail (printf "%d copies need %d zones, but the labels of the first %d pods name only %v. Keep more replicas, or set partitions.zones=false" $copies (min 3 $copies) $replicas $zones) }}
    {{- end }}
  {{- end }}
{{- end }}
