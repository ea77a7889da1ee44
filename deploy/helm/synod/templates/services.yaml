# Gives each server its name. A server is not ready without a quorum, so the names must not depend on readiness.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}-servers
  labels:
    {{- include "synod.serverLabels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "synod.servers" . | nindent 4 }}
  ports:
    - {name: peer, port: {{ .Values.ports.peer }}}
    - {name: admin, port: {{ .Values.ports.admin }}}
    {{- with include "synod.locksPort" . }}
    - {name: locks, port: {{ . }}}
    {{- end }}
---
# Leads clients to the servers that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
  {{- with (.Values.service).annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ (.Values.service).type | default "ClusterIP" }}
  selector:
    {{- include "synod.servers" . | nindent 4 }}
  ports:
    {{- if .Values.tls.plainClients }}
    - {name: client, port: {{ .Values.ports.client }}}
    {{- end }}
    {{- if .Values.tls.clients }}
    - {name: client-tls, port: {{ .Values.ports.secureClient }}}
    {{- end }}
    {{- with include "synod.locksPort" . }}
    - {name: locks, port: {{ . }}}
    {{- end }}
