apiVersion: v1
kind: ConfigMap
metadata: {{ include "tsdb.metadata" . }}
data:
  # These two matter only at a node's first start. They are not in the pod template, so that changing them restarts no pod.
  {{- $domain := include "tsdb.domain" . }}
  nodes: "{{ range $index := until (int .Values.cluster.groups) }}{{ range until 3 }}{{ $.Release.Name }}-{{ add1 $index }}-{{ . }}.{{ $domain }} {{ end }}{{ end }}"
  founder: "{{ if .Values.cluster.create }}{{ .Release.Name }}-1-0{{ end }}"
  tsdb.json: {{ toJson .Values.settings | quote }}
  node.sh: |
    {{- .Files.Get "node.sh" | nindent 4 }}
