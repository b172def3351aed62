apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "kv.name" . | quote }}
  labels: {{- include "kv.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "kv.name" . }}-members
  {{- with .Values.recoverFrom }}
  # Only the survivor may run with --force-new-cluster.
  replicas: 1
  ordinals: {start: {{ splitList "-" . | last }}}
  {{- else }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  # A member is ready only when a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "kv.memberLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "kv.memberLabels" . | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "kv.pod" . | nindent 6 }}
      {{- if .Values.oneMemberPerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "kv.memberLabels" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # A strict rule would exclude all machines without a zone.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "kv.memberLabels" . | nindent 14 }}
      containers:
        - name: kvnode
          {{- include "kv.container" . | nindent 10 }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: HOSTS
              valueFrom: {configMapKeyRef: {name: {{ include "kv.name" . }}-members, key: hosts}}
            {{- if include "kv.setsAuthority" . }}
            # For kubectl exec. kvctl reads only the certificates in the key, and its default endpoint is this member.
            - name: ETCDCTL_CACERT
              value: /etc/kv/kv.key
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom: [{secretRef: {name: {{ quote . }}}}]
          {{- end }}
          args:
            - --name=$(POD)
            - --host=$(POD).{{ include "kv.domain" . }}
            - --join=$(HOSTS)
            - --cluster-key-file=/etc/kv/kv.key
            - {{ print "--cluster-key-hosts=" (include "kv.serviceHosts" .) | quote }}
            - --data-dir=/data/kv
            - --listen-metrics-urls=http://0.0.0.0:2381
            {{- /* A flag and its variable would stop the node. Later flags replace earlier ones. */}}
            {{- if not (regexMatch `"name":"(ETCD|KV)_AUDIT_LOG"` (toJson .Values.extraEnv)) }}
            - --audit-log=/data/audit.log
            {{- if not (regexMatch `"--?audit-log[="]` (toJson .Values.extraArgs)) }}
            {{- if not (regexMatch `"name":"(ETCD|KV)_AUDIT_LOG_MAX_` (toJson .Values.extraEnv)) }}
            - --audit-log-max-size=32
            - --audit-log-max-backups=7
            {{- end }}
            {{- end }}
            {{- end }}
            {{- if .Values.recoverFrom }}
            - --force-new-cluster
            {{- end }}
            {{- if .Values.identities }}
            - --identity-file=/etc/kv-identity/identities.yaml
            {{- end }}
            {{- with .Values.backup.to }}
            - {{ print "--backup-to=" . | quote }}
            {{- if $.Values.backup.keySecret }}
            - --backup-key-file=/etc/kv-backup/backup.key
            {{- end }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # The port opens only after the data is loaded: allow an hour.
          startupProbe:
            httpGet: {path: /livez, port: 2381}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: 2381}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: 2381}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: key, mountPath: /etc/kv, readOnly: true}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.identities }}
            - {name: identity, mountPath: /etc/kv-identity, readOnly: true}
            {{- end }}
            {{- if .Values.backup.claim }}
            - {name: backup, mountPath: /backup}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - {name: backup-key, mountPath: /etc/kv-backup, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: key
          secret:
            secretName: {{ required "set secret to the name of a secret that contains kv.key" .Values.secret | quote }}
            defaultMode: 0440
            items: [{key: kv.key, path: kv.key}]
        - {name: tmp, emptyDir: {}}
        {{- with .Values.identities }}
        - name: identity
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ include "kv.name" $ }}-members, items: [{key: identities, path: identities.yaml}]}
              - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
              {{- if contains "bearer-token-file" . }}
              - serviceAccountToken: {path: token}
              {{- end }}
        {{- end }}
        {{- with .Values.backup.claim }}
        - {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- with .Values.backup.keySecret }}
        - name: backup-key
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
            items: [{key: backup.key, path: backup.key}]
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.storage.size | quote }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
