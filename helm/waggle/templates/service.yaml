{{- if eq (include "waggle.command" .) "serve" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "waggle.name" . }}-connect
  labels:
    {{- include "waggle.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "waggle.selector" . | nindent 4 }}
    app.kubernetes.io/component: driver
  ports:
    - {name: grpc, port: 15002, appProtocol: kubernetes.io/h2c}
    - {name: http, port: 4040}
{{- end }}
