{{- if and (or .Values.tls.servers .Values.tls.clients) .Values.tls.issuer.name }}
{{- $name := include "synod.name" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-tls
  issuerRef: {name: {{ .Values.tls.issuer.name }}, kind: {{ .Values.tls.issuer.kind }}}
  commonName: {{ $name }}
  dnsNames:
    - "*.{{ include "synod.domain" . }}"
    - {{ $name }}
    - {{ $name }}.{{ .Release.Namespace }}.svc
    - {{ $name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  # The servers read this file again when it is renewed.
  additionalOutputFormats: [{type: CombinedPEM}]
{{- end }}
