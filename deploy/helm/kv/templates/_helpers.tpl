{{- define "kv.labels" -}}
app.kubernetes.io/name: kv
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Services and the disruption budget must not select the pods of jobs. */}}
{{- define "kv.memberLabels" -}}
{{ include "kv.labels" . }}
app.kubernetes.io/component: member
{{- end }}

{{- define "kv.domain" -}}
{{ .Release.Name }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "kv.hosts" -}}
{{- range $i := until (int .Values.replicas) }}{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ include "kv.domain" $ }}{{ end }}
{{- end }}

{{- define "kv.serviceHosts" -}}
{{- $name := printf "%s.%s" .Release.Name .Release.Namespace }}
{{- concat (list .Release.Name $name (print $name ".svc") (print $name ".svc." .Values.clusterDomain)) .Values.service.hosts | join "," }}
{{- end }}

{{- define "kv.pod" -}}
# Kubernetes would add KV_... variables, which look like settings.
enableServiceLinks: false
automountServiceAccountToken: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- range $name, $value := pick .Values "imagePullSecrets" "nodeSelector" "priorityClassName" "serviceAccountName" "tolerations" }}
{{- if $value }}
{{ $name }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "kv.container" -}}
image: {{ required "set image to the image of kvnode" .Values.image | quote }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
