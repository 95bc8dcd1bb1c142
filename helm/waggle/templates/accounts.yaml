{{- if .Values.serviceAccounts.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "waggle.driverAccount" . }}
  labels:
    {{- include "waggle.labels" . | nindent 4 }}
  {{- with .Values.serviceAccounts.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "waggle.executorAccount" . }}
  labels:
    {{- include "waggle.labels" . | nindent 4 }}
  {{- with .Values.serviceAccounts.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- if .Values.rbac.create }}
---
# Spark 4.1's driver creates, watches and deletes executors and their ConfigMap, and cleans up on exit.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "waggle.name" . }}-driver
  labels:
    {{- include "waggle.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, get, list, watch, delete, deletecollection]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create, get, list, delete, deletecollection]
  - apiGroups: [""]
    resources: [services, persistentvolumeclaims]
    verbs: [get, list, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "waggle.name" . }}-driver
  labels:
    {{- include "waggle.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "waggle.name" . }}-driver
subjects:
  - kind: ServiceAccount
    name: {{ include "waggle.driverAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
