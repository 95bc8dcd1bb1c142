{{/* A Spark pod template. Takes a dict: root, role (driver or executor), pod (its values). */}}
{{- define "waggle.podTemplate" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
metadata:
  labels:
    {{- $own := merge (dict "app.kubernetes.io/component" .role) (include "waggle.labels" $root | fromYaml) }}
    {{- toYaml (merge (dict) $own .pod.labels) | nindent 4 }}
  annotations:
    {{- /* The operator submits an application again only if its spec changes. */}}
    {{- $checksum := include (print $root.Template.BasePath "/configmaps.yaml") $root | sha256sum }}
    {{- toYaml (merge (dict "checksum/configmaps" $checksum) .pod.annotations) | nindent 4 }}
spec:
  automountServiceAccountToken: {{ eq .role "driver" }}
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ .pod.terminationGracePeriodSeconds }}
  securityContext:
    runAsNonRoot: true
    {{- with $values.security.user }}
    runAsUser: {{ int64 . }}
    {{- end }}
    {{- if not (kindIs "invalid" $values.security.group) }}
    runAsGroup: {{ int64 $values.security.group }}
    fsGroup: {{ int64 $values.security.group }}
    {{- end }}
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  {{- with .pod.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .pod.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .pod.affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: spark-kubernetes-{{ .role }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      env:
        {{- include "waggle.env" $root | nindent 8 }}
        {{- include "waggle.hubEnv" . | trim | nindent 8 }}
        {{- if eq .role "driver" }}
        - name: WAGGLE_DRIVER_POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        {{- end }}
      {{- if and (eq .role "driver") (eq (include "waggle.command" $root) "serve") }}
        - name: SPARK_CONNECT_AUTHENTICATE_TOKEN
          valueFrom:
            secretKeyRef:
              name: {{ $values.connectToken.secret | quote }}
              key: {{ $values.connectToken.key | default "token" | quote }}
      {{- include "waggle.probe" $root | nindent 6 }}
      {{- end }}
      volumeMounts:
        {{- include "waggle.mounts" . | nindent 8 }}
  volumes:
    {{- include "waggle.volumes" . | nindent 4 }}
{{- end -}}

{{/*
A long garbage collection must not end a server. It has no startup or readiness probe: executors cannot resolve the name
of a driver that is not ready, and the server waits for them before it listens.
*/}}
{{- define "waggle.probe" -}}
{{- $conf := .Values.sparkConf -}}
livenessProbe:
  {{- /* A probe cannot pass the user's own protection of the UI. */}}
  {{- if or (eq (toString (get $conf "spark.ui.enabled") | lower) "false") (hasKey $conf "spark.ui.filters") }}
  tcpSocket: {port: 15002}
  {{- else }}
  httpGet: {path: /runs/health, port: 4040}
  {{- end }}
  initialDelaySeconds: 600
  periodSeconds: 30
  timeoutSeconds: 20
  failureThreshold: 6
{{- end -}}

{{- define "waggle.env" -}}
- name: HOME
  value: /tmp
- name: WAGGLE_FILES
  value: /etc/waggle/recipe
{{- range $name, $value := .Values.env }}
- name: {{ $name }}
  value: {{ $value | quote }}
{{- end }}
{{- range .Values.storage.secretEnv }}
- name: {{ .name }}
  valueFrom:
    secretKeyRef:
      name: {{ .secret }}
      key: {{ .key }}
{{- end }}
{{- end -}}

{{- define "waggle.mounts" -}}
{{- $values := .root.Values -}}
- name: tmp
  mountPath: /tmp
- name: work
  mountPath: /opt/spark/work-dir
- name: spark-local-dir-1
  mountPath: /var/spark-local
- name: logging
  mountPath: /etc/waggle/logging
  readOnly: true
- name: recipe
  mountPath: /etc/waggle/recipe
  readOnly: true
{{- if and (eq .role "driver") $values.storage.modelCache.claim }}
- name: model-cache
  mountPath: /var/cache/huggingface
{{- end }}
{{- if $values.security.authentication.enabled }}
- name: spark-auth
  mountPath: /etc/waggle/auth
  readOnly: true
{{- end }}
{{- range $i, $claim := $values.storage.claims }}
- name: claim-{{ $i }}
  mountPath: {{ $claim.mountPath }}
  readOnly: {{ $claim.readOnly | default false }}
{{- end }}
{{- range $i, $secret := $values.storage.secrets }}
- name: secret-{{ $i }}
  mountPath: {{ $secret.mountPath }}
  readOnly: true
{{- end }}
{{- end -}}

{{- define "waggle.volumes" -}}
{{- $values := .root.Values -}}
- name: tmp
  emptyDir:
    sizeLimit: {{ $values.storage.tmp.sizeLimit }}
{{- /* An executor keeps its copies of Hub models in its working folder. */}}
- name: work
  emptyDir:
    sizeLimit: {{ include "waggle.modelCacheSize" .root }}
- name: spark-local-dir-1
  emptyDir:
    sizeLimit: {{ include "waggle.localDirSize" .root }}
    {{- with $values.storage.localDir.medium }}
    medium: {{ . }}
    {{- end }}
- name: logging
  configMap:
    name: {{ include "waggle.name" .root }}-logging
- name: recipe
  configMap:
    name: {{ include "waggle.recipeMap" .root }}
{{- if and (eq .role "driver") $values.storage.modelCache.claim }}
- name: model-cache
  persistentVolumeClaim:
    claimName: {{ $values.storage.modelCache.claim | quote }}
{{- end }}
{{- if $values.security.authentication.enabled }}
- name: spark-auth
  secret:
    secretName: {{ include "waggle.authSecret" .root }}
    defaultMode: 0440
    items:
      - key: secret
        path: secret
{{- end }}
{{- range $i, $claim := $values.storage.claims }}
- name: claim-{{ $i }}
  persistentVolumeClaim:
    claimName: {{ $claim.claim }}
    readOnly: {{ $claim.readOnly | default false }}
{{- end }}
{{- range $i, $secret := $values.storage.secrets }}
- name: secret-{{ $i }}
  secret:
    secretName: {{ $secret.secret }}
    defaultMode: 0440
{{- end }}
{{- end -}}
