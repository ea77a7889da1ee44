{{- $name := include "synod.name" . }}
{{- $account := .Values.serviceAccount | default dict }}
{{- if or $account.create (not $account.name) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account.name | default $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
  {{- with $account.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
---
{{- end }}
# The servers read only the number of their replicas.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ $name }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account.name | default $name }}, namespace: {{ .Release.Namespace | quote }}}
