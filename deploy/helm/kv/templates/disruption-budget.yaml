apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "kv.service" . | quote }}
  labels: {{- include "kv.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "kv.memberLabels" . | nindent 6 }}
