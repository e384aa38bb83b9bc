{{- if .Values.cluster.groups }}
# One budget for all groups, because they share the Raft quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{ include "tsdb.metadata" . }}
spec:
  maxUnavailable: 1
  selector: { matchLabels: { {{ include "tsdb.selector" . }} } }
{{- end }}
