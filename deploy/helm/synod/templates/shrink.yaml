# Checks that the ensemble can bear an update, and removes members before Kubernetes removes their pods.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "synod.name" . }}-shrink
  labels:
    {{- include "synod.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 1
  template:
    metadata:
      labels:
        {{- include "synod.labels" . | nindent 8 }}
        app.kubernetes.io/component: shrink
    spec:
      restartPolicy: Never
      {{- /* An account that this upgrade creates does not exist yet. */}}
      {{- if and (.Values.serviceAccount).name (not (.Values.serviceAccount).create) }}
      serviceAccountName: {{ .Values.serviceAccount.name }}
      {{- end }}
      {{- include "synod.pod" . | nindent 6 }}
      containers:
        - name: shrink
          {{- if eq (.Values.updateStrategy | default "") "OnDelete" }}
          command: [bash, /etc/synod-chart/shrink.sh, "{{ .Values.replicas }}"]
          {{- else }}
          {{- /* The hook sees the ConfigMap of the installed revision, which may lack this script. */}}
          command:
            - bash
            - -c
            - |
              {{- include "synod.script" (dict "root" . "name" "check.sh" "indent" 14) }}
            - check.sh
            - "{{ .Values.replicas }}"
          {{- end }}
          {{- include "synod.container" . | nindent 10 }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            {{- include "synod.mounts" . | nindent 12 }}
