apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "synod.name" . }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
data:
  replicas: "{{ .Values.replicas }}"
  zoo.cfg: |
    {{- include "synod.config" . | nindent 4 }}
  {{- range list "common.sh" "start.sh" "stop.sh" }}
  {{ . }}: |
    {{- include "synod.script" (dict "root" $ "name" . "indent" 4) }}
  {{- end }}
{{- if not .Values.adminSecret }}
---
# As a hook, the Secret is created once, and upgrades keep its token.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "synod.adminSecret" . }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-delete-policy: before-hook-creation
data:
  token: {{ randAlphaNum 43 | b64enc }}
{{- end }}
