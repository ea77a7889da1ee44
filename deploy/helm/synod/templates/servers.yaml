{{- $name := include "synod.name" . }}
{{- $usesTls := or .Values.tls.servers .Values.tls.clients }}
{{- $stopSeconds := max 60 (add 40 (div (get (.Values.config | default dict) "synod.stop.patienceMillis" | int64) 1000)) }}
{{- $waitSeconds := ternary .Values.quorumWaitSeconds 600 (hasKey .Values "quorumWaitSeconds") | int }}
{{- $affinity := .Values.affinity | default dict }}
{{- $account := .Values.serviceAccount | default dict }}
{{- include "synod.checkHeap" . }}
{{- include "synod.checkAdditions" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.serverLabels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-servers
  # A new ensemble needs all its servers at the same time. With this policy, an update does not wait for lower pods.
  # stop.sh does that.
  podManagementPolicy: Parallel
  {{- if eq (.Values.updateStrategy | default "") "OnDelete" }}
  updateStrategy: {type: OnDelete}
  {{- else }}
  updateStrategy: {type: RollingUpdate}
  {{- end }}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      {{- include "synod.servers" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "synod.servers" . | nindent 8 }}
        {{- with merge dict (.Values.podLabels | default dict) (.Values.commonLabels | default dict) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include "synod.config" . | sha256sum | trunc 16 | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      # A stopping server waits until the others do not need it.
      terminationGracePeriodSeconds: {{ add $waitSeconds $stopSeconds }}
      serviceAccountName: {{ $account.name | default $name }}
      affinity:
        {{- with $affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (hasKey $affinity "podAntiAffinity") }}
        podAntiAffinity:
          {{- if eq .Values.nodeSpread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "synod.servers" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "synod.servers" . | nindent 20 }}
          {{- end }}
        {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "synod.servers" . | nindent 14 }}
      {{- include "synod.pod" . | nindent 6 }}
        {{- with .Values.configSecret }}
        - {name: config, secret: {secretName: {{ . }}}}
        {{- end }}
        {{- if $usesTls }}
        - {name: tls, secret: {secretName: {{ include "synod.tlsSecret" . }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: synod
          command: [bash, /etc/synod-chart/start.sh]
          {{- include "synod.container" . | nindent 10 }}
            - {name: SYNOD_PEER_PORT, value: "{{ .Values.ports.peer }}"}
            # Commands in the pod send credentials only to an admin port that is named.
            - {name: SYNOD_ADMIN, value: "127.0.0.1:{{ .Values.ports.admin }}"}
            - {name: SYNOD_OPTS, value: {{ .Values.javaOptions | quote }}}
            {{- with .Values.leaderPriorities }}
            - {name: SYNOD_PRIORITIES, value: {{ join " " . | quote }}}
            {{- end }}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if .Values.tls.plainClients }}
            - {name: client, containerPort: {{ .Values.ports.client }}}
            {{- end }}
            {{- if .Values.tls.clients }}
            - {name: client-tls, containerPort: {{ .Values.ports.secureClient }}}
            {{- end }}
            - {name: peer, containerPort: {{ .Values.ports.peer }}}
            - {name: admin, containerPort: {{ .Values.ports.admin }}}
            {{- with include "synod.locksPort" . }}
            - {name: locks, containerPort: {{ . }}}
            {{- end }}
          lifecycle:
            preStop:
              exec: {command: [bash, /etc/synod-chart/stop.sh, "{{ $waitSeconds }}"]}
          # A server may need an hour to load its data.
          startupProbe:
            httpGet: {path: /health/started, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1800
          # This probe does not fail without a quorum: a restart would not help.
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
            terminationGracePeriodSeconds: {{ $stopSeconds }}
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            {{- include "synod.mounts" . | nindent 12 }}
            - {name: data, mountPath: /data}
            {{- if .Values.configSecret }}
            - {name: config, mountPath: /etc/synod-config, readOnly: true}
            {{- end }}
            {{- if $usesTls }}
            - {name: tls, mountPath: /etc/synod-tls, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
---
# The default policy for unready pods stays: an unready voter may be the vote that the others need.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "synod.servers" . | nindent 6 }}
