{{- $cluster := .Values.cluster }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,47}$" .Release.Name) }}
{{- fail "The release name is part of host names: it must start with a letter, and have no dot and at most 48 characters." }}
{{- end }}
{{- range $index := until (max 1 $cluster.groups | int) }}
{{- $group := add1 $index }}
{{- $selector := printf "%s, tsdb/group: '%d'" (include "tsdb.selector" $) $group }}
{{- with $ }}
{{- $domain := include "tsdb.domain" . }}
{{- $tls := .Values.tls.secretName }}
{{- $restore := .Values.restore | default dict }}
{{- /* With TLS, the server may require a client certificate, which the kubelet lacks. */}}
{{- $probe := empty $tls | ternary "httpGet: { path: /-/%s, port: api, scheme: HTTP }" "exec: { command: [/etc/tsdb/node.sh, probe, /-/%s] }" }}
{{- $existing := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-%d" .Release.Name $group) }}
{{- if ne .Values.storage.size (dig "metadata" "annotations" "tsdb/storage-size" .Values.storage.size $existing) }}
{{- fail "Kubernetes cannot change storage.size in an existing StatefulSet. Follow \"Enlarging the volumes\" in docs/operating/kubernetes.md, which stops no pod." }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-{{ $group }}
  namespace: {{ quote .Release.Namespace }}
  labels: { {{ include "tsdb.labels" . }} }
  annotations: { tsdb/storage-size: {{ quote .Values.storage.size }} }
spec:
  replicas: {{ empty $cluster.groups | ternary 1 3 }}
  serviceName: {{ .Release.Name }}-nodes
  podManagementPolicy: Parallel # no node becomes ready alone after all have stopped
  selector: { matchLabels: { {{ $selector }} } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.storage.size }} } }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
  template:
    metadata:
      labels: {{ merge (printf "{%s}" $selector | fromYaml) (.Values.podLabels | default dict) | toJson }}
      annotations: {{ merge (dict "checksum/settings" (toJson .Values.settings | sha256sum)) .Values.podAnnotations | toJson }}
    spec:
      serviceAccountName: {{ quote .Release.Name }}
      automountServiceAccountToken: {{ .Values.serviceAccount.mountToken }}
      enableServiceLinks: false # variables such as TSDB_PORT would look like settings
      dnsConfig: { searches: [{{ $domain }}] } # members of release 0.4.0 have names without a domain
      terminationGracePeriodSeconds: {{ empty $cluster.groups | ternary 60 (int $cluster.drainTimeoutSeconds) }}
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      {{- if and $cluster.groups (ne $cluster.spread "none") }}
      {{- $key := eq $cluster.spread "zone" | ternary "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
      affinity:
        nodeAffinity: # anti-affinity does not apply on a machine without the label
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{ matchExpressions: [{ key: {{ $key }}, operator: Exists }] }]
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: {{ $key }}, labelSelector: { matchLabels: { {{ $selector }} } } }
      {{- end }}
      volumes:
        - { name: config, configMap: { name: {{ quote .Release.Name }}, defaultMode: 0555 } }
        - { name: tmp, emptyDir: {} }
        {{- if $tls }}
        - { name: tls, secret: { secretName: {{ quote $tls }} } }
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
      {{- if or .Values.initContainers $restore.url }}
      initContainers:
        {{- range .Values.initContainers }}
        - {{ toJson . }}
        {{- end }}
        {{- if $restore.url }}
        - name: restore
          command: [/etc/tsdb/node.sh, restore]
          args:
            - {{ printf "%s/%d" (trimSuffix "/" $restore.url) $group | quote }}
            {{- with get ($restore.backups | default dict) (toString $group) }}
            - {{ print "--backup=" . | quote }}
            {{- end }}
            {{- range $name, $value := omit .Values.tier "secretName" }}
            {{- if and $.Values.tier.url $value (ne $.Values.tier.after "forever") }}
            - {{ printf "--%s=%s" (print "tier-" $name | trimSuffix "-url") $value | quote }}
            {{- end }}
            {{- end }}
            {{- range $restore.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- include "tsdb.container" . | nindent 10 }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
        {{- end }}
      {{- end }}
      containers:
        - name: tsdb
          command: [/etc/tsdb/node.sh, start]
          args:
            - --config=/etc/tsdb/tsdb.json
            - --static-tokens=admin:read,write,admin,rules:$(ADMIN_SHA256)
            {{- if .Values.serviceMonitor.enabled }}
            - --static-tokens=metrics:read:$(METRICS_SHA256)
            {{- end }}
            {{- if $tls }}
            {{- $address := .Values.tls.listenAddress | default "[::]" }}
            - --listen=https://{{ $address }}:9443
            - --listen=http://127.0.0.1:9201 # for node.sh
            - --otlp-listen=https://{{ $address }}:4317
            - --tls-certificate=/etc/tsdb-tls/tls.crt
            - --tls-key=/etc/tsdb-tls/tls.key
            {{- end }}
            {{- range $name, $value := omit .Values.tier "secretName" }}
            {{- if and $.Values.tier.url $value }}
            - {{ printf "--storage-tier-%s=%s" $name $value | quote }}
            {{- end }}
            {{- end }}
          {{- include "tsdb.container" . | nindent 10 }}
            - { name: ADMIN_SHA256, valueFrom: { secretKeyRef: { name: {{ include "tsdb.secret" . }}, key: admin-sha256 } } }
            {{- if .Values.serviceMonitor.enabled }}
            - { name: METRICS_SHA256, valueFrom: { secretKeyRef: { name: {{ include "tsdb.secret" . }}, key: metrics-sha256 } } }
            {{- end }}
            {{- if $cluster.groups }}
            - { name: TSDB__Cluster__JoinSecret, valueFrom: { secretKeyRef: { name: {{ include "tsdb.secret" . }}, key: join } } }
            - { name: GROUP, value: "{{ $group }}" }
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: ADVERTISE, value: "$(POD).{{ $domain }}" }
            - { name: NODES, valueFrom: { configMapKeyRef: { name: {{ quote .Release.Name }}, key: nodes } } }
            - { name: FOUNDER, valueFrom: { configMapKeyRef: { name: {{ quote .Release.Name }}, key: founder } } }
            {{- with get (dict "zone" "metadata.labels['topology.kubernetes.io/zone']" "host" "spec.nodeName") $cluster.spread }}
            - { name: TSDB__Cluster__Zone, valueFrom: { fieldRef: { fieldPath: {{ quote . }} } } }
            {{- end }}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - { name: api, containerPort: {{ empty $tls | ternary 9201 9443 }} }
          startupProbe: { {{ printf $probe "healthy" }}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150, terminationGracePeriodSeconds: 60 }
          livenessProbe: { {{ printf $probe "healthy" }}, timeoutSeconds: 5, failureThreshold: 6, terminationGracePeriodSeconds: 60 }
          readinessProbe: { {{ printf $probe "ready" }}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2 }
          {{- if $cluster.groups }}
          # StatefulSets roll concurrently and ignore the disruption budget, so the Raft leader decides when a pod may stop.
          lifecycle: { preStop: { exec: { command: [/etc/tsdb/node.sh, drain, {{ $domain }}] } } }
          {{- end }}
{{- end }}
{{- end }}
