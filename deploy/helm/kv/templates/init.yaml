{{- if or .Values.init .Values.restore.from }}
# Not a hook: with --wait, Helm runs hooks once the members are ready, and they wait for this job.
apiVersion: batch/v1
kind: Job
metadata:
  # A job cannot be changed, so other values need another name.
  name: {{ include "kv.name" . }}-init-{{ list .Chart.Version .Values | toJson | sha256sum | trunc 6 }}
  labels: {{- include "kv.labels" . | nindent 4 }}
spec:
  template:
    metadata:
      labels: {{- include "kv.labels" . | nindent 8 }}
    spec:
      {{- include "kv.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: init
          {{- include "kv.container" . | nindent 10 }}
          args:
            - init
            - --cluster-key-file=/etc/kv/kv.key
            - --timeout=0
            {{- if .Values.init }}
            - --password-file=/etc/kv/root-password
            {{- else }}
            # The first member reads the backup, so these are its paths.
            - {{ print "--from=" .Values.restore.from | quote }}
            {{- with .Values.restore.at }}
            - {{ print "--at=" . | quote }}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - --backup-key-file=/etc/kv-backup/backup.key
            {{- end }}
            {{- if .Values.restore.allowOpen }}
            - --allow-open
            {{- end }}
            {{- if .Values.restore.dataKeySecret }}
            # The job reads this file itself, and sends the keys to that member.
            - --data-key-file=/etc/kv-restore/data-keys
            {{- end }}
            {{- if .Values.restore.withoutSecrets }}
            - --without-secrets
            {{- end }}
            {{- end }}
            - {{ include "kv.hosts" . | quote }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: secret, mountPath: /etc/kv, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if and .Values.restore.from .Values.restore.dataKeySecret }}
            - {name: data-keys, mountPath: /etc/kv-restore, readOnly: true}
            {{- end }}
      volumes:
        - name: secret
          secret:
            secretName: {{ quote .Values.secret }}
            defaultMode: 0440
            items:
              - {key: kv.key, path: kv.key}
              {{- if .Values.init }}
              - {key: root-password, path: root-password}
              {{- end }}
        - {name: tmp, emptyDir: {}}
        {{- if and .Values.restore.from .Values.restore.dataKeySecret }}
        - name: data-keys
          secret:
            secretName: {{ quote .Values.restore.dataKeySecret }}
            defaultMode: 0440
            items: [{key: data-keys, path: data-keys}]
        {{- end }}
{{- end }}
