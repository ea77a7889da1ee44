{{- $backup := .Values.backup | default dict }}
{{- if or $backup.schedule $backup.destination }}
{{- /* Without a remote, rclone would copy into the pod, and report success. */}}
{{- if not (and $backup.schedule $backup.secret (regexMatch "^[^/:]+:" ($backup.destination | default ""))) }}
{{- fail "backups need backup.schedule, backup.secret, and a backup.destination of the form REMOTE:PATH" }}
{{- end }}
{{- $name := include "synod.name" . }}
{{- $usesTls := or .Values.tls.servers .Values.tls.clients }}
{{- if and $usesTls (eq (lower (toString (get (.Values.config | default dict) "admin.needClientAuth"))) "true") }}
{{- fail "config must not have admin.needClientAuth together with backups: the job has a token, and no certificate" }}
{{- end }}
# A job and not a sidecar, so that a broken upload cannot make a server unready.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name | trunc 45 | trimSuffix "-" }}-backup
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  schedule: {{ $backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: {{ $backup.timeoutSeconds | default 3600 | int }}
      template:
        metadata:
          labels:
            {{- include "synod.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          # A failed upload is repeated with the same file, because servers limit the rate of backups.
          restartPolicy: OnFailure
          {{- include "synod.pod" . | replace "automountServiceAccountToken: true" "automountServiceAccountToken: false" | nindent 10 }}
            - {name: backups, emptyDir: {}}
            - {name: rclone, secret: {secretName: {{ $backup.secret | quote }}}}
            {{- if $usesTls }}
            # Without the key, which would open the peer port. The command takes the type of a store from its name.
            - {name: tls, secret: {secretName: {{ include "synod.tlsSecret" . }}, items: [{key: ca.crt, path: ca.pem}]}}
            {{- end }}
          initContainers:
            - name: save
              command: [bash, -c, {{ .Files.Get "files/backup.sh" | quote }}, backup.sh]
              args:
                {{- range until (int .Values.replicas) }}
                - {{ $name }}-{{ . }}.{{ include "synod.domain" $ }}:{{ $.Values.ports.admin }}
                {{- end }}
              {{- include "synod.container" . | nindent 14 }}
                - {name: SYNOD_OPTS, value: "-XX:MaxRAMPercentage=75"}
                {{- if $usesTls }}
                - {name: SYNOD_TLS_TRUST, value: /etc/synod-tls/ca.pem}
                {{- end }}
              # The command verifies the backup by loading it, so it needs the memory of a server.
              resources: {{ .Values.resources | default dict | toJson }}
              volumeMounts:
                {{- include "synod.mounts" . | nindent 16 }}
                - {name: backups, mountPath: /backups}
                {{- if $usesTls }}
                - {name: tls, mountPath: /etc/synod-tls, readOnly: true}
                {{- end }}
          containers:
            - name: upload
              image: {{ $backup.rcloneImage | default "rclone/rclone:1.73" | quote }}
              command: [rclone, copy, /backups, {{ $backup.destination | quote }}, --include, "*.backup", --immutable, --verbose, --config, /etc/rclone/rclone.conf]
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              resources: {{ $backup.resources | default dict | toJson }}
              volumeMounts:
                - {name: backups, mountPath: /backups, readOnly: true}
                - {name: rclone, mountPath: /etc/rclone, readOnly: true}
                - {name: tmp, mountPath: /tmp}
{{- end }}
