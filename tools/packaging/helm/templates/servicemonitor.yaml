{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge (printf "{%s}" (include "tsdb.labels" .) | fromYaml) .Values.serviceMonitor.labels | toJson }}
spec:
  jobLabel: app.kubernetes.io/name # the shipped alert rules expect job="tsdb"
  selector: { matchLabels: { {{ include "tsdb.selector" . }} } }
  endpoints:
    - port: api
      interval: {{ .Values.serviceMonitor.interval }}
      authorization: { credentials: { name: {{ include "tsdb.secret" . }}, key: metrics } }
      {{- if .Values.tls.secretName }}
      scheme: https
      {{- with .Values.serviceMonitor.tlsConfig }}
      tlsConfig: {{ toJson . }}
      {{- else }}
      tlsConfig:
        serverName: {{ .Release.Name }}.{{ .Release.Namespace }}.svc
        ca: { secret: { name: {{ .Values.tls.secretName }}, key: ca.crt } }
      {{- end }}
      {{- end }}
{{- end }}
