{{- $name := include "synod.name" . }}
{{- if .Values.serviceMonitor }}
---
# Uses the service with all pods: the metrics of an unready server matter most.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels:
    {{- merge (include "synod.release" . | fromYaml) .Values.monitoringLabels (.Values.commonLabels | default dict) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "synod.servers" . | nindent 6 }}
  endpoints:
    - port: admin
      path: /metrics
      interval: 15s
      # The alerts take one job for one ensemble, and expect synod or zookeeper in its name.
      relabelings:
        - {targetLabel: job, replacement: {{ .Release.Namespace }}/{{ $name }}{{ if not (regexMatch "synod|zookeeper" $name) }}-synod{{ end }}}
{{- end }}
{{- if .Values.prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels:
    {{- merge (include "synod.release" . | fromYaml) .Values.monitoringLabels (.Values.commonLabels | default dict) | toYaml | nindent 4 }}
spec:
  {{- .Files.Get "files/synod-rules.yaml" | trim | nindent 2 }}
{{- end }}
{{- if .Values.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  labels:
    {{- include "synod.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  synod.json: {{ .Files.Get "files/synod.json" | quote }}
{{- end }}
