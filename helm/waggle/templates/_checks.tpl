{{/* Checks that give a remedy, which values.schema.json cannot. */}}
{{- define "waggle.check" -}}
{{- if not .Values.image.repository -}}
{{- fail "Missing value: image.repository (the image that deploy/Dockerfile makes, with its registry)" -}}
{{- end -}}
{{- if and .Values.image.tag .Values.image.digest -}}
{{- fail "Invalid image: tag and digest are both set (leave one of them empty)" -}}
{{- end -}}
{{- if not (or .Values.image.tag .Values.image.digest) -}}
{{- fail "Missing value: image.tag or image.digest" -}}
{{- end -}}
{{- if not .Values.run -}}
{{- fail "Missing value: run (folder of the run, such as file:///runs/first on a claim of storage.claims, or s3a://bucket/runs/first)" -}}
{{- end -}}
{{- if and .Values.recipe.text .Values.recipe.configMap -}}
{{- fail "Invalid recipe: text and configMap are both set (leave one of them empty)" -}}
{{- end -}}
{{- if eq (include "waggle.command" .) "serve" -}}
{{- include "waggle.checkServer" . -}}
{{- else if not (or .Values.recipe.text .Values.recipe.configMap) -}}
{{- fail "Missing value: recipe.text (--set-file recipe.text=my-recipe.yaml) or recipe.configMap" -}}
{{- end -}}
{{- if and (eq .Values.logs.format "json") (hasPrefix "3." .Values.application.sparkVersion) -}}
{{- fail "Invalid logs.format: json (must be text on Spark 3.5, which lacks Log4j's JSON template layout)" -}}
{{- end -}}
{{- include "waggle.checkSchedule" . -}}
{{- include "waggle.checkFiles" . -}}
{{- include "waggle.checkHub" . -}}
{{- include "waggle.checkFolder" . -}}
{{- include "waggle.checkExecutors" . -}}
{{- include "waggle.checkSettings" . -}}
{{- end -}}

{{- define "waggle.checkServer" -}}
{{- if not .Values.connectToken.secret -}}
{{- fail "Missing value: connectToken.secret (a Secret with the token that clients must present; they run code in these pods)" -}}
{{- end -}}
{{- if or .Values.recipe.text .Values.schedule.cron -}}
{{- fail "Invalid command: serve takes neither recipe.text nor schedule.cron (clients submit the runs)" -}}
{{- end -}}
{{- if hasPrefix "3." .Values.application.sparkVersion -}}
{{- fail "Invalid application.sparkVersion: serve needs Spark 4" -}}
{{- end -}}
{{- end -}}

{{/* The operator accepts a malformed schedule, and then never starts it, even once it is corrected. */}}
{{- define "waggle.checkSchedule" -}}
{{- with .Values.schedule.cron -}}
{{- if not (regexMatch `^(@.+|\S+(\s+\S+){4})$` (regexReplaceAll `^(CRON_)?TZ=\S*` . "" | trim)) -}}
{{- fail (printf "Invalid schedule.cron: %s (must have five fields, as in '0 2 * * *', or be like '@daily' or '@every 6h')" .) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "waggle.checkFiles" -}}
{{- if and .Values.recipe.files .Values.recipe.configMap -}}
{{- fail "Invalid recipe: files and configMap are both set (add the files to that ConfigMap)" -}}
{{- end -}}
{{- range $name, $text := .Values.recipe.files -}}
{{- if not (kindIs "string" $text) -}}
{{- fail (printf "Invalid recipe.files.%s: must be a file's text (escape the dot in its name: --set-file 'recipe.files.rewards\\.py=rewards.py')" $name) -}}
{{- end -}}
{{- if or (eq $name "recipe.yaml") (not (regexMatch "^\\.?[\\w-][\\w.-]*$" $name)) -}}
{{- fail (printf "Invalid recipe.files.%s: must be a name of letters, digits, '.', '_' and '-', other than recipe.yaml (put folders on a claim)" $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "waggle.checkFolder" -}}
{{- if or (hasPrefix "file:" .Values.run) (hasPrefix "/" .Values.run) -}}
{{- $path := regexReplaceAll "^file:/*" .Values.run "/" -}}
{{- $found := false -}}
{{- range .Values.storage.claims -}}
{{- if and (hasPrefix (printf "%s/" (trimSuffix "/" .mountPath)) (printf "%s/" $path)) (not .readOnly) -}}{{- $found = true -}}{{- end -}}
{{- end -}}
{{- if not $found -}}
{{- fail (printf "Invalid run: %s (must be on a claim of storage.claims that isn't readOnly: other files are deleted with the pod)" .Values.run) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "waggle.checkExecutors" -}}
{{- with .Values.executor.dynamic -}}
{{- if and .enabled (gt (int .min) (int .max)) -}}
{{- fail (printf "Invalid executor.dynamic.min: %d (must be <= max, %d)" (int .min) (int .max)) -}}
{{- end -}}
{{- end -}}
{{- $cores := int (get .Values.sparkConf "spark.executor.cores" | default .Values.executor.cores) -}}
{{- if lt $cores (int .Values.gpu.amount) -}}
{{- fail (printf "Invalid executor.cores: %d (must be >= gpu.amount, %d: each GPU's task needs a core)" $cores (int .Values.gpu.amount)) -}}
{{- end -}}
{{- if gt (len .Release.Name) 40 -}}
{{- fail (printf "Invalid release name: %s (must have at most 40 characters: Kubernetes allows a pod's host 63, and Spark adds to it)" .Release.Name) -}}
{{- end -}}
{{- end -}}

{{- define "waggle.checkSettings" -}}
{{- $owned := include "waggle.ownConf" . | fromYaml -}}
{{- range $key, $value := .Values.sparkConf -}}
{{- if hasKey $owned $key -}}
{{- fail (printf "Invalid sparkConf.%s: the chart sets it (use the corresponding chart value; see README.md)" $key) -}}
{{- end -}}
{{- end -}}
{{- range $key := concat (keys .Values.sparkConf) (keys .Values.hadoopConf) (keys .Values.env) -}}
{{- if regexMatch "(?i)(password|passwd|secret[._-]?key$|access[._-]?key|[._-]token$|authenticate\\.secret$)" $key -}}
{{- fail (printf "Invalid setting %s: looks like a secret, which whoever reads the application would see (put it into a Secret and name that in storage.secretEnv or storage.secrets)" $key) -}}
{{- end -}}
{{- end -}}
{{- end -}}
