{{/* Both lists of labels are the content of a flow mapping. */}}
{{- define "tsdb.selector" -}}
app.kubernetes.io/name: tsdb, app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "tsdb.labels" -}}
{{ include "tsdb.selector" . }}, app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "tsdb.metadata" -}}
{ name: {{ quote .Release.Name }}, namespace: {{ quote .Release.Namespace }}, labels: { {{ include "tsdb.labels" . }} } }
{{- end }}

{{- define "tsdb.secret" -}}
{{ .Values.existingSecret | default (print .Release.Name "-credentials") }}
{{- end }}
