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
{{- end }}
