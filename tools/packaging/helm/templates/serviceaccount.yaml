apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: { {{ include "tsdb.labels" . }} }
  annotations: {{ toJson .Values.serviceAccount.annotations }}
