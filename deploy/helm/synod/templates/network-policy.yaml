{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "synod.name" . }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "synod.servers" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The servers.
    - from:
        - podSelector:
            matchLabels:
              {{- include "synod.release" . | nindent 14 }}
    {{- /* An empty list in "from" would allow everyone, so there is no rule for it. */}}
    {{- with .Values.networkPolicy.clients }}
    - ports: [{port: {{ $.Values.ports.client }}}, {port: {{ $.Values.ports.secureClient }}}{{ with include "synod.locksPort" $ }}, {port: {{ . }}}{{ end }}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - ports: [{port: {{ $.Values.ports.admin }}}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
{{- else if and (ne (toString .Values.networkPolicy.peerPort) "false") (not (include "synod.otherPolicy" .)) }}
{{- $peer := int .Values.ports.peer }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "synod.name" . }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "synod.servers" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Whoever reaches the peer port can pose as a server.
    - ports: [{port: {{ $peer }}}]
      from:
        - podSelector:
            matchLabels:
              {{- include "synod.servers" . | nindent 14 }}
    # All other ports stay open. Some network plugins ignore endPort, so the known ones are also named.
    - ports:
        - {port: {{ .Values.ports.client }}}
        - {port: {{ .Values.ports.secureClient }}}
        - {port: {{ .Values.ports.admin }}}
        {{- with include "synod.locksPort" . }}
        - {port: {{ . }}}
        {{- end }}
        {{- range $key := list "metricsProvider.httpPort" "metricsProvider.httpsPort" "synod.locks.dnsPort" }}
        {{- with get ($.Values.config | default dict) $key | int }}
        - {port: {{ . }}}
        {{- end }}
        {{- end }}
        {{- if gt $peer 1 }}
        - {port: 1, endPort: {{ sub $peer 1 }}}
        {{- end }}
        {{- if lt $peer 65535 }}
        - {port: {{ add $peer 1 }}, endPort: 65535}
        {{- end }}
        - {protocol: UDP}
{{- end }}
