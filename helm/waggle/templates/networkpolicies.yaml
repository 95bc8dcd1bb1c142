{{- if .Values.networkPolicy.enabled }}
{{- range $role := list "driver" "executor" }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "waggle.name" $ }}-{{ $role }}
  labels:
    {{- include "waggle.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "waggle.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $role }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "waggle.selector" $ | nindent 14 }}
      ports:
        {{- if eq $role "driver" }}
        - {port: 7078, protocol: TCP}
        {{- end }}
        - {port: 7079, protocol: TCP}
    {{- if and (eq $role "driver") $.Values.networkPolicy.monitoring }}
    - from:
        {{- toYaml $.Values.networkPolicy.monitoring | nindent 8 }}
      ports:
        - {port: 4040, protocol: TCP}
    {{- end }}
    {{- if and (eq $role "driver") (eq (include "waggle.command" $) "serve") $.Values.networkPolicy.clients }}
    - from:
        {{- toYaml $.Values.networkPolicy.clients | nindent 8 }}
      ports:
        - {port: 15002, protocol: TCP}
        - {port: 4040, protocol: TCP}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "waggle.selector" $ | nindent 14 }}
      ports:
        {{- if eq $role "executor" }}
        - {port: 7078, protocol: TCP}
        {{- end }}
        - {port: 7079, protocol: TCP}
    - to:
        {{- toYaml $.Values.networkPolicy.dns | nindent 8 }}
      ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    {{- if eq $role "driver" }}
    - to:
        - ipBlock:
            cidr: {{ $.Values.networkPolicy.apiServer.cidr }}
      ports:
        {{- range $.Values.networkPolicy.apiServer.ports }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- end }}
    {{- with $.Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
