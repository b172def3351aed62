{{- define "kv.name" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{/*
A parent chart often names its own service and disruption budget after the release. An installed service must keep its name,
so the suffix needs proof that there is none. Without access to the cluster, lookup returns nothing, not even an empty list.
*/}}
{{- define "kv.service" -}}
{{- include "kv.name" . }}
{{- if and (not .Chart.IsRoot) (not .Values.fullnameOverride) (lookup "v1" "Service" .Release.Namespace "") }}
{{- if ne "kv" (lookup "v1" "Service" .Release.Namespace .Release.Name | dig "metadata" "labels" "app.kubernetes.io/name" "") }}-kv{{ end }}
{{- end }}
{{- end }}

{{- define "kv.labels" -}}
app.kubernetes.io/name: kv
app.kubernetes.io/instance: {{ include "kv.name" . | quote }}
{{- end }}

{{/* Services and the disruption budget must not select the pods of jobs. */}}
{{- define "kv.memberLabels" -}}
{{ include "kv.labels" . }}
app.kubernetes.io/component: member
{{- end }}

{{- define "kv.domain" -}}
{{ include "kv.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "kv.hosts" -}}
{{- range $i := until (int .Values.replicas) }}{{ if $i }},{{ end }}{{ include "kv.name" $ }}-{{ $i }}.{{ include "kv.domain" $ }}{{ end }}
{{- end }}

{{- define "kv.serviceHosts" -}}
{{- $name := printf "%s.%s" (include "kv.service" .) .Release.Namespace }}
{{- concat (list (include "kv.service" .) $name (print $name ".svc") (print $name ".svc." .Values.clusterDomain)) .Values.service.hosts | join "," }}
{{- end }}

{{/*
Whether kvctl in a member's pod trusts the cluster key. It does not if the values give kvctl its own authority or endpoints, or
if the client port has other certificates than those of the key.
*/}}
{{- define "kv.setsAuthority" -}}
{{- $variables := `"name":"(ETCDCTL_(CACERT|ENDPOINTS|DISCOVERY_SRV)|ETCD_(CERT_FILE|TRUSTED_CA_FILE|CLIENT_CERT_FILE|AUTO_TLS))"` }}
{{- $flags := `"--?(cert-file|trusted-ca-file|client-cert-file|auto-tls)[="]` }}
{{- if not (or (regexMatch $variables (toJson .Values.extraEnv)) (regexMatch $flags (toJson .Values.extraArgs))) }}true{{ end }}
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
