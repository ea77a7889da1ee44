# Removes members from the ensemble before Kubernetes removes their pods.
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
      {{- include "synod.pod" . | nindent 6 }}
      containers:
        - name: shrink
          command: [bash, /etc/synod-chart/shrink.sh, "{{ .Values.replicas }}"]
          {{- include "synod.container" . | nindent 10 }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            {{- include "synod.mounts" . | nindent 12 }}
