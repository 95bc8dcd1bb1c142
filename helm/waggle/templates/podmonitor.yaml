{{- if and .Values.metrics.enabled .Values.metrics.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "waggle.name" . }}
  labels:
    {{- include "waggle.labels" . | nindent 4 }}
    {{- with .Values.metrics.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "waggle.selector" . | nindent 6 }}
      app.kubernetes.io/component: driver
  podTargetLabels: [app.kubernetes.io/instance]
  podMetricsEndpoints:
    {{- range list "/metrics/prometheus/" "/metrics/executors/prometheus/" }}
    - port: spark-ui
      path: {{ . }}
      interval: {{ $.Values.metrics.podMonitor.interval }}
      {{- if eq (include "waggle.command" $) "serve" }}
      authorization:
        credentials:
          name: {{ $.Values.connectToken.secret | quote }}
          key: {{ $.Values.connectToken.key | default "token" | quote }}
      {{- end }}
    {{- end }}
{{- end }}
