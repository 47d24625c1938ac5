{{- /* A rollout mixes old and new pods. These rules refuse an upgrade whose pods would shut out the old ones or their clients. */}}
{{- $name := .Release.Name }}
{{- $access := include "consenso.access" . | fromJson }}
{{- $secretName := include "consenso.secretName" . }}
{{- range concat .Values.application.args (.Values.extraArgs | default list) }}
  {{- if regexMatch "^--(secret-file|insecure|resp-password-file|resp-insecure)(=|$)" . }}
    {{- fail (printf "the chart sets %s itself. Use the values existingSecret and insecure" (splitList "=" . | first)) }}
  {{- end }}
{{- end }}

{{- /* A pod with a credential counts only while it is ready, so that you can undo a credential that does not work. */}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $pods := list }}
{{- range dig "spec" "replicas" 0 $live | int | until }}
  {{- $podName := printf "%s-%d" $name . }}
  {{- with lookup "v1" "Pod" $.Release.Namespace $podName }}
    {{- $pod := include "consenso.accessOfPod" .spec | fromJson }}
    {{- range dig "status" "conditions" list . }}
      {{- if and (eq .type "Ready") (eq .status "True") }}{{ $_ := set $pod "isReady" true }}{{ end }}
    {{- end }}
    {{- if or $pod.isReady (not $pod.credential) }}{{ $pods = append $pods $pod }}{{ end }}
  {{- end }}
{{- end }}

{{- /* Only a build of 0.8 runs with an open port that no flag allows. With --reuse-values, the release keeps that image. */}}
{{- $keepsOldImage := false }}
{{- range $pods }}
  {{- if and .isReady .isOpenWithoutFlag (eq .image (include "consenso.image" $)) }}{{ $keepsOldImage = true }}{{ end }}
{{- end }}
{{- $imageStep := $keepsOldImage | ternary "image.tag=NEW," "" }}

{{- $switches := list }}
{{- range empty .Values.replicas | ternary list $pods }}
  {{- $pod := . }}
  {{- $isSame := eq .credential $access.credential }}
  {{- if and .secretName $secretName }}
    {{- $theirs := dig "data" dict (lookup "v1" "Secret" $.Release.Namespace .secretName) }}
    {{- $ours := dig "data" dict (lookup "v1" "Secret" $.Release.Namespace $secretName) }}
    {{- if and (eq .secretName $secretName) (not $theirs) }}
      {{- fail (printf "the Secret %s is gone, but the pods use it. Create it again from their files in /secret, which 'kubectl exec %s-0 -- cat FILE' prints" $secretName $name) }}
    {{- end }}
    {{- range $key, $isUsed := dict "secret" (and $isSame (eq .credential "secret")) "password" (and .hasPassword $access.hasPassword) }}
      {{- if and $isUsed $theirs (ne (get $theirs $key | b64dec | trim) (get $ours $key | b64dec | trim)) }}
        {{- fail (printf "the pods use the Secret %s, and %s does not have the same value for the key %s. Copy the value, and replace it after the upgrade" $pod.secretName $secretName $key) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if and (not $isSame) (not .acceptsPlain) }}
    {{- fail "pods with tls.secret and pods without it refuse each other. Stop the group with replicas=0 before you change it, or first roll out insecure.transport=true, which opens the port to everyone" }}
  {{- else if and (not $isSame) (not $access.insecureTransport) }}
    {{- $switches = append $switches "insecure.transport" }}
  {{- end }}
  {{- if and $access.hasPassword (not .hasPassword) (not $access.insecureRedis) }}
    {{- $switches = append $switches "insecure.redis" }}
  {{- end }}
{{- end }}

{{- with $switches | uniq | sortAlpha }}
  {{- fail (printf "some pods do not have the new credentials yet, so closing their ports takes two rollouts. 1. Upgrade with --set %s%s=true. 2. Wait until that rollout is complete, and give the clients their credentials, as the notes of that upgrade describe. 3. Upgrade with --set %s=false" $imageStep (join "=true," .) (join "=false," .)) }}
{{- end }}
{{- if and .Values.replicas $keepsOldImage }}
  {{- fail (printf "the pods run %s, a build that does not know the credentials of this chart. Also set image.tag to that of a build of this release" (include "consenso.image" .)) }}
{{- end }}

{{- /* A pod whose Secret is missing would wait for it, and hold up the rollout. */}}
{{- if and .Values.replicas .Values.existingSecret $pods }}
  {{- $data := dig "data" dict (lookup "v1" "Secret" .Release.Namespace .Values.existingSecret) }}
  {{- range $key, $isUsed := dict "secret" (eq $access.credential "secret") "password" $access.hasPassword }}
    {{- if and $isUsed (not (get $data $key)) }}
      {{- fail (printf "existingSecret is %s, but there is no such Secret with the key %s" $secretName $key) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Describes the spec of a running pod as JSON. It may be from the chart of an earlier release. */}}
{{- define "consenso.accessOfPod" -}}
{{- $container := first .containers }}
{{- $args := $container.args | default list }}
{{- $credential := has "--tls=/tls" $args | ternary "tls" (has "--secret-file=/secret/secret" $args | ternary "secret" "") }}
{{- $hasPassword := has "--resp-password-file=/secret/password" $args }}
{{- $secretName := "" }}
{{- range .volumes }}
  {{- if eq .name "secret" }}{{ $secretName = .secret.secretName }}{{ end }}
{{- end }}
{{- dict
  "image" $container.image
  "credential" $credential
  "secretName" $secretName
  "hasPassword" $hasPassword
  "acceptsPlain" (or (not $credential) (has "--insecure" $args))
  "isOpenWithoutFlag" (or
    (and (not $credential) (not (has "--insecure" $args)))
    (and (include "consenso.servesRedis" $args) (not $hasPassword) (not (has "--resp-insecure" $args))))
  | toJson }}
{{- end }}
