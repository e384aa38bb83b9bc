# For clients. Any ready node serves any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: { {{ include "tsdb.labels" . }} }
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: { {{ include "tsdb.selector" . }} }
  ports:
    - { name: api, port: 9201, targetPort: api }
    - { name: otlp-grpc, port: 4317 }
    - { name: otlp-http, port: 4318 }
---
# Gives each pod a DNS name. Nodes must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  namespace: {{ quote .Release.Namespace }}
  labels: { {{ include "tsdb.labels" . }} }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { {{ include "tsdb.selector" . }} }
  ports:
    - { name: cluster, port: 9202 }
    - { name: raft, port: 9203 }
