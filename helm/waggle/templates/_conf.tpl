{{/* Spark settings derived from the values. */}}
{{- define "waggle.ownConf" -}}
{{- with .Values.security }}
# Stated also when they are off, since the driver would otherwise turn them on.
spark.authenticate: {{ .authentication.enabled | quote }}
spark.network.crypto.enabled: {{ .encryption.enabled | quote }}
spark.io.encryption.enabled: {{ .encryption.enabled | quote }}
{{- if .authentication.enabled }}
spark.authenticate.secret.file: /etc/waggle/auth/secret
{{- end }}
{{- if .encryption.enabled }}
spark.network.crypto.authEngineVersion: "2"
spark.network.crypto.saslFallback: "false"
spark.io.encryption.keySizeBits: "256"
{{- end }}
{{- end }}
spark.ui.killEnabled: "false"
spark.driver.port: "7078"
spark.driver.blockManager.port: "7079"
spark.blockManager.port: "7079"
spark.ui.port: "4040"
spark.plugins: org.waggle.driver.observe.ObservedRun
{{- if .Values.metrics.enabled }}
spark.ui.prometheus.enabled: "true"
spark.metrics.namespace: waggle
spark.metrics.conf.driver.sink.prometheusServlet.class: org.apache.spark.metrics.sink.PrometheusServlet
spark.metrics.conf.driver.sink.prometheusServlet.path: /metrics/prometheus
{{- else }}
spark.ui.prometheus.enabled: "false"
{{- end }}
{{- with .Values.eventLog.dir }}
spark.eventLog.enabled: "true"
spark.eventLog.dir: {{ . | quote }}
{{- end }}
{{- with .Values.gpu }}
{{- if gt (int .amount) 0 }}
spark.executor.resource.gpu.amount: {{ .amount | quote }}
spark.executor.resource.gpu.vendor: {{ .vendor | quote }}
spark.executor.resource.gpu.discoveryScript: {{ .discoveryScript | quote }}
spark.task.resource.gpu.amount: {{ .perTask | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Derived Spark settings that sparkConf may override. */}}
{{- define "waggle.defaultConf" -}}
# Spark applies this to executor pods regardless of their template.
spark.kubernetes.executor.terminationGracePeriodSeconds: {{ printf "%ds" (int .Values.executor.terminationGracePeriodSeconds) }}
# A pod has one executor, so this cache would only keep a second copy of each model in storage.localDir.
spark.files.useFetchCache: "false"
# A pod sees the free space of its node's disk, but is evicted at the volume's limit.
spark.waggle.localDiskLimit: {{ include "waggle.bytes" (include "waggle.localDirSize" .) | quote }}
{{- if eq (include "waggle.command" .) "serve" }}
# Uploads share the volume of the models, unless the server's folder is on a claim.
spark.waggle.uploadLimit: {{ div (include "waggle.bytes" (include "waggle.modelCacheSize" .)) 15 | quote }}
{{- end }}
{{- end -}}

{{- define "waggle.conf" -}}
{{- $own := include "waggle.ownConf" . | fromYaml -}}
{{- $conf := dict -}}
{{- range $key, $value := merge (dict) $own .Values.sparkConf (include "waggle.defaultConf" . | fromYaml) -}}
{{- $_ := set $conf $key (toString $value) -}}
{{- end -}}
{{- toYaml $conf -}}
{{- end -}}
