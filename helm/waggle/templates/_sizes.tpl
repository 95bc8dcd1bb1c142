{{/* The sizes that values may leave empty, which then follow the executors' GPUs. */}}

{{/* The bytes of a Kubernetes quantity. */}}
{{- define "waggle.bytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- mulf (regexFind "^[0-9.]+" (toString .)) (get $units (regexFind "[A-Za-z]*$" (toString .))) | int64 -}}
{{- end -}}

{{/* An executor's heap, and also its overhead. */}}
{{- define "waggle.executorMemory" -}}
{{- mul 4 (max 1 (int .Values.gpu.amount)) }}g
{{- end -}}

{{/*
50Gi hold the gradient of the largest model that an 80 GB GPU can train in full. Each GPU may write one, and one more
is a reserve. The limit reserves nothing, but in memory it is all that protects the node.
*/}}
{{- define "waggle.localDirSize" -}}
{{- $gpus := int .Values.gpu.amount -}}
{{- with .Values.storage.localDir -}}
{{- .sizeLimit | default (ternary "20Gi" (printf "%dGi" (mul 50 (add1 $gpus))) (or (eq $gpus 0) (not (empty .medium)))) -}}
{{- end -}}
{{- end -}}
