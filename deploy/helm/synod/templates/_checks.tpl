{{/* Prints the bytes of a quantity of Kubernetes or of a size of Java. */}}
{{- define "synod.bytes" -}}
{{- $number := regexFind "^[0-9.]+([eE][-+]?[0-9]+)?" .text -}}
{{- $unit := trimPrefix $number .text -}}
{{- if not (and $number (hasKey .units $unit)) -}}
{{- fail (printf "%s is no size: %s" .name .text) -}}
{{- end -}}
{{- mulf $number (get .units $unit) | int64 -}}
{{- end -}}

{{/* Refuses a heap that the container cannot have. Such a server starts, and the kernel kills it later, under load. */}}
{{- define "synod.checkHeap" -}}
{{- $limit := ((.Values.resources).limits).memory -}}
{{- $options := .Values.javaOptions | default "" -}}
{{- range .Values.extraEnv -}}
{{- if has .name (list "JAVA_TOOL_OPTIONS" "JDK_JAVA_OPTIONS") -}}
{{- $options = print (.value | default "") " " $options -}}
{{- end -}}
{{- end -}}
{{- /* The last option counts. Without one, bin/synod sets 1g. */ -}}
{{- $sizes := regexFindAll "(-Xmx|-XX:MaxHeapSize=)\\S+" $options -1 -}}
{{- if and $limit (or $sizes (not (contains "RAMPercentage=" $options))) -}}
{{- $heap := regexReplaceAll "^(-Xmx|-XX:MaxHeapSize=)" (last (prepend $sizes "-Xmx1g")) "" -}}
{{- $ofJava := dict "" 1 "k" 1024 "m" 1048576 "g" 1073741824 "t" 1099511627776 -}}
{{- $ofKubernetes := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $heapBytes := include "synod.bytes" (dict "name" "the heap in javaOptions" "text" (lower $heap) "units" $ofJava) | int64 -}}
{{- $limitBytes := include "synod.bytes" (dict "name" "resources.limits.memory" "text" (toString $limit) "units" $ofKubernetes) | int64 -}}
{{- if ge $heapBytes $limitBytes -}}
{{- fail (printf "a heap of %s does not fit into resources.limits.memory of %v: keep -Xmx in javaOptions below 75 %% of the limit" $heap $limit) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Refuses additions that would replace a part of the chart. */}}
{{- define "synod.checkAdditions" -}}
{{- range concat (keys (.Values.commonLabels | default dict)) (keys (.Values.podLabels | default dict)) -}}
{{- if regexMatch "^app\\.kubernetes\\.io/(name|instance|component)$" . -}}
{{- fail (printf "commonLabels and podLabels must not have %s: it selects the pods" .) -}}
{{- end -}}
{{- end -}}
{{- range .Values.extraEnv -}}
{{- if regexMatch "^(SYNOD_(NAME|DOMAIN|ADMIN_PORT|PEER_PORT|OPTS)|POD_(NAME|IP))$" .name -}}
{{- fail (printf "extraEnv must not have %s: the chart sets it. Options for Java belong in javaOptions" .name) -}}
{{- end -}}
{{- end -}}
{{- range .Values.extraVolumes -}}
{{- if has .name (list "chart" "admin" "tmp" "data" "config" "tls") -}}
{{- fail (printf "extraVolumes must not have the name %s: the chart uses it" .name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
