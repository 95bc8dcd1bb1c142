{{/* Spec of a SparkApplication, v1beta2. The operator lets its fields override sparkConf, so they repeat what that sets. */}}
{{- define "waggle.application" -}}
type: Java
mode: cluster
sparkVersion: {{ .Values.application.sparkVersion | quote }}
image: {{ include "waggle.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
mainClass: org.waggle.driver.cli.Main
mainApplicationFile: {{ .Values.application.jar | quote }}
arguments:
  {{- include "waggle.arguments" . | nindent 2 }}
restartPolicy:
  {{- if gt (int .Values.restart.retries) 0 }}
  type: {{ ternary "Always" "OnFailure" (eq (include "waggle.command" .) "serve") }}
  onFailureRetries: {{ .Values.restart.retries }}
  onFailureRetryInterval: {{ .Values.restart.intervalSeconds }}
  onSubmissionFailureRetries: {{ .Values.restart.retries }}
  onSubmissionFailureRetryInterval: {{ .Values.restart.intervalSeconds }}
  {{- else }}
  type: Never
  {{- end }}
sparkConf:
  {{- include "waggle.conf" . | nindent 2 }}
{{- with .Values.hadoopConf }}
hadoopConf:
  {{- range $key, $value := . }}
  {{ $key }}: {{ $value | quote }}
  {{- end }}
{{- end }}
{{- with .Values.executor.dynamic }}
{{- if .enabled }}
dynamicAllocation:
  enabled: true
  initialExecutors: {{ get $.Values.sparkConf "spark.dynamicAllocation.initialExecutors" | default .min }}
  minExecutors: {{ get $.Values.sparkConf "spark.dynamicAllocation.minExecutors" | default .min }}
  maxExecutors: {{ get $.Values.sparkConf "spark.dynamicAllocation.maxExecutors" | default .max }}
  shuffleTrackingEnabled: true
{{- end }}
{{- end }}
driver:
  {{- include "waggle.jvm" (dict "root" . "role" "driver" "pod" .Values.driver) | nindent 2 }}
  serviceAccount: {{ include "waggle.driverAccount" . }}
  template:
    {{- include "waggle.podTemplate" (dict "root" . "role" "driver" "pod" .Values.driver) | nindent 4 }}
executor:
  {{- if not .Values.executor.dynamic.enabled }}
  instances: {{ get .Values.sparkConf "spark.executor.instances" | default .Values.executor.instances }}
  {{- end }}
  {{- include "waggle.jvm" (dict "root" . "role" "executor" "pod" .Values.executor) | nindent 2 }}
  serviceAccount: {{ include "waggle.executorAccount" . }}
  template:
    {{- include "waggle.podTemplate" (dict "root" . "role" "executor" "pod" .Values.executor) | nindent 4 }}
{{- end -}}

{{/* Takes a dict: root, role, pod. */}}
{{- define "waggle.jvm" -}}
{{- $conf := .root.Values.sparkConf -}}
cores: {{ get $conf (printf "spark.%s.cores" .role) | default .pod.cores }}
{{- with get $conf (printf "spark.kubernetes.%s.request.cores" .role) | default .pod.coreRequest }}
coreRequest: {{ . | quote }}
{{- end }}
{{- with get $conf (printf "spark.kubernetes.%s.limit.cores" .role) | default .pod.coreLimit }}
coreLimit: {{ . | quote }}
{{- end }}
{{- range $key := list "memory" "memoryOverhead" }}
{{- /* Spark's units are binary too, but it rejects Kubernetes' spelling, such as Gi. */}}
{{ $key }}: {{ get $conf (printf "spark.%s.%s" $.role $key) | default (get $.pod $key) | default (include "waggle.executorMemory" $.root) | lower | trimSuffix "i" | quote }}
{{- end }}
{{- $options := get $conf (printf "spark.%s.extraJavaOptions" .role) }}
{{- if and (eq .role "driver") (eq (include "waggle.command" .root) "serve") }}
{{- $options = print "-XX:+ExitOnOutOfMemoryError " $options }}
{{- end }}
javaOptions: {{ print "-Dlog4j2.configurationFile=/etc/waggle/logging/log4j2.properties " $options | trim | quote }}
{{- end -}}
