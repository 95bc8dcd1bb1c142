{{/* The variable, if any, with which the user has moved the Hugging Face cache. */}}
{{- define "waggle.cacheVariable" -}}
{{- $env := merge (dict) (.Values.env | default dict) -}}
{{- range .Values.storage.secretEnv }}{{ $_ := set $env .name "" }}{{ end -}}
{{- pick $env "HF_HOME" "HF_HUB_CACHE" "HUGGINGFACE_HUB_CACHE" "XDG_CACHE_HOME" "HOME" | keys | sortAlpha | join ", " -}}
{{- end -}}

{{/* Takes a dict: root, role. Executors can fetch from the driver, so they get neither the token nor the claim. */}}
{{- define "waggle.hubEnv" -}}
{{- $values := .root.Values -}}
{{- if and (eq .role "driver") $values.storage.modelCache.claim }}
- name: HF_HOME
  value: /var/cache/huggingface
{{- else if not (include "waggle.cacheVariable" .root) }}
- name: HF_HOME
  value: /opt/spark/work-dir/.huggingface
{{- include "waggle.modelCacheLimit" .root }}
{{- end }}
{{- if and (eq .role "driver") $values.hubToken.secret }}
- name: HF_TOKEN
  valueFrom:
    secretKeyRef:
      name: {{ $values.hubToken.secret | quote }}
      key: {{ $values.hubToken.key | default "token" | quote }}
{{- end }}
{{- end -}}

{{/* The default respects values that raise storage.tmp.sizeLimit to make room for a model. */}}
{{- define "waggle.modelCacheSize" -}}
{{- $tmp := .Values.storage.tmp.sizeLimit -}}
{{- /* A server checks one run's models while it trains another's. */ -}}
{{- $usual := ternary "60Gi" "20Gi" (eq (include "waggle.command" .) "serve") -}}
{{- $isLarger := gt (include "waggle.bytes" $tmp | int64) (include "waggle.bytes" $usual | int64) -}}
{{- .Values.storage.modelCache.sizeLimit | default (ternary $tmp $usual $isLarger) -}}
{{- end -}}

{{/* Leaves a tenth of the volume to the application jar, the runs' code and a server's uploads. The user's own limit wins. */}}
{{- define "waggle.modelCacheLimit" -}}
{{- if not (hasKey (.Values.env | default dict) "WAGGLE_MODEL_CACHE_SIZE") }}
- name: WAGGLE_MODEL_CACHE_SIZE
  value: {{ div (include "waggle.bytes" (include "waggle.modelCacheSize" .) | mul 9) 10 | quote }}
{{- end }}
{{- end -}}

{{- define "waggle.checkHub" -}}
{{- if and .Values.storage.modelCache.claim (include "waggle.cacheVariable" .) -}}
{{- fail (printf "Invalid storage.modelCache.claim: %s also sets the cache's location (remove one of them)" (include "waggle.cacheVariable" .)) -}}
{{- end -}}
{{- range .Values.storage.claims -}}
{{- /* A pod with two volumes of one claim may never start. */ -}}
{{- if eq .claim ($.Values.storage.modelCache.claim | default "") -}}
{{- fail (printf "Invalid storage.modelCache.claim: %s is also in storage.claims (use another claim, or set env.HF_HOME to a folder in %s instead)" .claim .mountPath) -}}
{{- end -}}
{{- end -}}
{{- range .Values.storage.secretEnv -}}
{{- if and (eq .name "HF_TOKEN") $.Values.hubToken.secret -}}
{{- fail "Invalid hubToken.secret: storage.secretEnv also sets HF_TOKEN (remove one of them)" -}}
{{- end -}}
{{- end -}}
{{- end -}}
