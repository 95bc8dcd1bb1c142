{{- if and .Values.security.authentication.enabled (not .Values.security.authentication.existingSecret) }}
{{- $name := include "waggle.authSecret" . }}
{{- /* An upgrade keeps the value, since a running driver would refuse executors that start with another. */}}
{{- $kept := "" }}
{{- if .Release.IsUpgrade }}
{{- $kept = dig "data" "secret" "" (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "waggle.labels" . | nindent 4 }}
data:
  secret: {{ $kept | default (randAlphaNum 64 | b64enc) | quote }}
{{- end }}
