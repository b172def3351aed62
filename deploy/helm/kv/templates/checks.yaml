{{- /* Rejects combinations of values that the schema cannot explain. */}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,44}$" (include "kv.name" .)) }}
  {{- fail "the release name becomes part of host names: start it with a letter, and use no dots and at most 45 characters" }}
{{- end }}
{{- if and (or (hasPrefix "/" .Values.backup.to) (hasPrefix "/" .Values.restore.from)) (not .Values.backup.claim) }}
  {{- fail "a backup below /backup requires backup.claim" }}
{{- end }}
{{- with .Values.recoverFrom }}
  {{- if not (has (printf "%s.%s" . (include "kv.domain" $)) (splitList "," (include "kv.hosts" $))) }}
    {{- fail (printf "recoverFrom must be the pod of a member, such as %s-0" (include "kv.name" $)) }}
  {{- end }}
  {{- if semverCompare "<1.27-0" $.Capabilities.KubeVersion.Version }}
    {{- fail "recoverFrom requires Kubernetes 1.27: restore a backup instead" }}
  {{- end }}
{{- end }}
{{- if .Values.restore.from }}
  {{- if .Values.init }}
    {{- fail "init and restore.from cannot be used together" }}
  {{- end }}
  {{- if eq .Values.restore.from .Values.backup.to }}
    {{- fail "the restored cluster needs its own backup: set backup.to to a new directory or prefix" }}
  {{- end }}
  {{- /* The job restores nothing if a member has data. */}}
  {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
    {{- if and $.Release.IsInstall (regexMatch (printf "^data-%s-[0-9]+$" (include "kv.name" $)) .metadata.name) }}
      {{- fail (printf "the claim %s still exists: delete the old members' claims, or restore under another release name" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and .Values.identities (ne "issuers" (fromYaml .Values.identities | keys | join ",")) }}
  {{- fail "identities must be YAML with only the key issuers: use --set-file, and test the file with kvnode check" }}
{{- end }}
