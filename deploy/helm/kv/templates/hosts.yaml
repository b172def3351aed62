# The list is not part of the pod template, so that changing replicas restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kv.name" . }}-members
  labels: {{- include "kv.labels" . | nindent 4 }}
data:
  hosts: {{ include "kv.hosts" . | quote }}
