{{/* An upgrade with --reuse-values lacks the values that its former chart did not have, so those have their defaults in the templates. */}}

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

{{- define "tsdb.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.cluster.dnsDomain }}
{{- end }}

{{- define "tsdb.securityContext" -}}
{ allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{/* What the containers of the server and of the restore share. It ends in the list of variables. */}}
{{- define "tsdb.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
resources: {{ toJson .Values.resources }}
securityContext: {{ include "tsdb.securityContext" . }}
volumeMounts:
  - { name: data, mountPath: /data }
  - { name: config, mountPath: /etc/tsdb }
  - { name: tmp, mountPath: /tmp }
  {{- if .Values.tls.secretName }}
  - { name: tls, mountPath: /etc/tsdb-tls }
  {{- end }}
  {{- range .Values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- with list .Values.tier.secretName (.Values.backup).secretName | compact | uniq }}
{{- if rest . }}
{{- fail "tier.secretName and backup.secretName differ, but a pod has one set of S3 credentials. Give one of them access to both locations." }}
{{- end }}
envFrom: [{ secretRef: { name: {{ first . | quote }} } }]
{{- end }}
env:
  # A subdirectory, because the root of a volume belongs to root.
  - { name: TSDB__DataDirectory, value: /data/tsdb }
{{- end }}
