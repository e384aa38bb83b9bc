{{- if not .Values.existingSecret }}
{{- $stored := (lookup "v1" "Secret" .Release.Namespace (include "tsdb.secret" .)).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "tsdb.secret" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: { {{ include "tsdb.labels" . }} }
data:
  join: {{ get $stored "join" | default (randAlphaNum 43 | b64enc) }}
  {{- range list "admin" "metrics" }}
  {{- $token := get $stored . | b64dec | default (print "tsdb_" (randAlphaNum 43)) }}
  {{ . }}: {{ b64enc $token }}
  {{ . }}-sha256: {{ sha256sum $token | b64enc }}
  {{- end }}
{{- end }}
