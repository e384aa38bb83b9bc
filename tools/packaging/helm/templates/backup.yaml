{{- $backup := .Values.backup | default dict }}
{{- if $backup.url }}
{{- $name := print .Release.Name "-backup" }}
{{- $metadata := printf "namespace: %q, labels: { %s }" .Release.Namespace (include "tsdb.labels" .) }}
{{- $pods := list }}
{{- range $index := until (max 1 .Values.cluster.groups | int) }}
{{- $group := add1 $index }}
{{- $set := printf "%s-%d" $.Release.Name $group }}
{{- $pods = concat $pods (list (print $set "-0") (print $set "-1") (print $set "-2")) }}
{{- with $ }}
---
# A backup needs a node's volume, so it runs in the node's container. kubectl prefers a ready pod of the group.
apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ trunc 48 $name | trimSuffix "-" }}-{{ $group }}, {{ $metadata }} }
spec:
  schedule: {{ $backup.schedule | default "0 2 * * *" | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        metadata:
          # Not the labels of the servers, which the services and the disruption budget select.
          labels: {{ merge (dict "app.kubernetes.io/name" "tsdb-backup") (.Values.podLabels | default dict) | toJson }}
        spec:
          restartPolicy: Never
          serviceAccountName: {{ $name }}
          {{- $user := .Values.podSecurityContext.fsGroup }}
          # The image of kubectl names no user. Without fsGroup, the platform assigns one.
          securityContext: {{ merge (deepCopy .Values.podSecurityContext) (empty $user | ternary dict (dict "runAsUser" 1654)) | toJson }}
          imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
          nodeSelector: {{ toJson .Values.nodeSelector }}
          tolerations: {{ toJson .Values.tolerations }}
          containers:
            - name: backup
              image: {{ $backup.kubectlImage | default (print "registry.k8s.io/kubectl:" (regexFind "^v[0-9.]+" .Capabilities.KubeVersion.Version)) }}
              command: [kubectl, exec, statefulset/{{ $set }}, --container=tsdb, --]
              args:
                - /etc/tsdb/node.sh
                - backup
                - {{ printf "%s/%d" (trimSuffix "/" $backup.url) $group | quote }}
                - --source={{ .Release.Namespace }}.{{ .Release.Name }}
                {{- with $backup.keep }}
                - --keep={{ int . }}
                {{- end }}
                {{- range $backup.extraArgs }}
                - {{ quote . }}
                {{- end }}
              resources: { requests: { cpu: 10m, memory: 64Mi }, limits: { memory: 256Mi } }
              securityContext: {{ include "tsdb.securityContext" . }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }}, {{ $metadata }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, {{ $metadata }} }
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get] }
  - { apiGroups: [""], resources: [pods], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [pods/exec], verbs: [get, create], resourceNames: {{ toJson $pods }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, {{ $metadata }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }} }]
{{- else if $backup.schedule }}
{{- fail "backup.schedule needs backup.url." }}
{{- end }}
