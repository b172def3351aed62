# These are not part of the pod template, so that changing them restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kv.name" . }}-members
  labels: {{- include "kv.labels" . | nindent 4 }}
data:
  hosts: {{ include "kv.hosts" . | quote }}
  # Pods that started with rules still mount this key after the rules are removed.
  identities: {{ .Values.identities | default "issuers: []" | quote }}
