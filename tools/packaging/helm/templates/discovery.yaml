{{- $scope := .Values.serviceAccount.discovery | default "namespace" }}
{{- if and .Values.serviceAccount.mountToken (ne $scope "none") }}
{{- $isCluster := eq $scope "cluster" }}
{{- $kind := ternary "ClusterRole" "Role" $isCluster }}
{{- $name := printf "tsdb-discovery:%s:%s" .Release.Namespace .Release.Name }}
{{- $metadata := printf "{ name: %q, namespace: %q, labels: { %s } }" $name (ternary "" .Release.Namespace $isCluster) (include "tsdb.labels" .) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: {{ $metadata }}
rules:
  - { apiGroups: [""], resources: [pods, services, endpoints], verbs: [list, watch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
  - { apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list, watch] }
  - { apiGroups: [apps], resources: [replicasets], verbs: [list, watch] }
  - { apiGroups: [batch], resources: [jobs], verbs: [list, watch] }
  {{- if $isCluster }}
  - { apiGroups: [""], resources: [nodes, namespaces], verbs: [list, watch] }
  - { apiGroups: [""], resources: [nodes/metrics], verbs: [get] }
  - { nonResourceURLs: [/metrics], verbs: [get] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: {{ $metadata }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ quote $name }} }
subjects: [{ kind: ServiceAccount, name: {{ quote .Release.Name }}, namespace: {{ quote .Release.Namespace }} }]
{{- end }}
