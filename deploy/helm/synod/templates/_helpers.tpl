{{/* With --reuse-values, Helm uses the defaults of the installed chart. So the templates must work without newer values. */}}

{{/* The name of all objects. Kubernetes allows 52 characters for a StatefulSet. */}}
{{- define "synod.name" -}}
{{- $chart := .Values.nameOverride | default "synod" -}}
{{- $name := .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name)) -}}
{{- if gt (len $name) 52 -}}
{{- fail (printf "the name %s has more than 52 characters: shorten the name of the release, or set fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "synod.domain" -}}
{{ include "synod.name" . }}-servers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* Selects all pods of the release. */}}
{{- define "synod.release" -}}
app.kubernetes.io/name: {{ with .Values.nameOverride }}{{ quote . }}{{ else }}synod{{ end }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "synod.labels" -}}
{{ include "synod.release" . }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "synod.serverLabels" -}}
{{ include "synod.labels" . }}
app.kubernetes.io/component: server
{{- end -}}

{{/* Selects the servers. */}}
{{- define "synod.servers" -}}
{{ include "synod.release" . }}
app.kubernetes.io/component: server
{{- end -}}

{{/* The port of the lock service; empty without one. */}}
{{- define "synod.locksPort" -}}
{{- with .Values.ports.locks | default (get (.Values.config | default dict) "synod.locks.port") | int }}{{ . }}{{ end -}}
{{- end -}}

{{/*
Prints the names of other network policies that may restrict the servers. Policies only add permissions, so the default one would open the
ports that these close.
*/}}
{{- define "synod.otherPolicy" -}}
{{- /* Only a connected cluster lists kinds. Without one, some renderers fail at the lookup. */ -}}
{{- if .Capabilities.APIVersions.Has "networking.k8s.io/v1/NetworkPolicy" -}}
{{- $labels := merge (include "synod.serverLabels" . | fromYaml) (.Values.podLabels | default dict) -}}
{{- range (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace "").items -}}
{{- $selects := and (ne .metadata.name (include "synod.name" $)) (has "Ingress" .spec.policyTypes) -}}
{{- range $key, $value := (.spec.podSelector).matchLabels -}}
{{- $selects = and $selects (eq (toString (get $labels $key)) $value) -}}
{{- end -}}
{{- if $selects }} {{ .metadata.name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "synod.tlsSecret" -}}
{{ .Values.tls.secret | default (print (include "synod.name" .) "-tls") }}
{{- end -}}

{{- define "synod.script" -}}
{{ regexReplaceAll "(?m)^ +$" (.root.Files.Get (print "files/" .name) | trim | nindent .indent) "" }}
{{- end -}}

{{/* YAML numbers are floats, and a long one would print as 2e+07. */}}
{{- define "synod.tag" -}}
{{- $tag := .Values.image.tag -}}
{{- if or (kindIs "float64" $tag) (kindIs "int64" $tag) }}{{ toJson $tag }}{{ else }}{{ $tag | default .Chart.AppVersion }}{{ end -}}
{{- end -}}

{{- define "synod.adminSecret" -}}
{{ .Values.adminSecret | default (printf "%s-admin" (include "synod.name" .)) }}
{{- end -}}

{{/* The settings of a pod. */}}
{{- define "synod.pod" -}}
automountServiceAccountToken: true
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
volumes:
  - {name: chart, configMap: {name: {{ include "synod.name" . }}}}
  - {name: admin, secret: {secretName: {{ include "synod.adminSecret" . }}}}
  - {name: tmp, emptyDir: {}}
{{- end -}}

{{/* The first settings of a container. It ends with the list env. */}}
{{- define "synod.container" -}}
image: "{{ .Values.image.repository }}{{ with .Values.image.digest }}@{{ . }}{{ else }}:{{ include "synod.tag" . }}{{ end }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
env:
  - {name: SYNOD_NAME, value: {{ include "synod.name" . }}}
  - {name: SYNOD_DOMAIN, value: {{ include "synod.domain" . }}}
  - {name: SYNOD_ADMIN_PORT, value: "{{ .Values.ports.admin }}"}
{{- end -}}

{{- define "synod.mounts" -}}
- {name: chart, mountPath: /etc/synod-chart, readOnly: true}
- {name: admin, mountPath: /etc/synod-admin, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- end -}}

{{- define "synod.stores" -}}
{{ .prefix }}.keyStore.location={{ ternary "/tmp/keys.pem" "/etc/synod-tls/tls-combined.pem" (empty .tls.issuer.name) }}
{{ .prefix }}.trustStore.location=/etc/synod-tls/ca.crt
{{ .prefix }}.trustStore.type=PEM
{{- end -}}

{{/* zoo.cfg without the server lines. It must not depend on replicas: the pods restart when it changes. */}}
{{- define "synod.config" -}}
{{- $tls := .Values.tls -}}
{{- if and (or $tls.servers $tls.clients) (eq (empty $tls.secret) (empty $tls.issuer.name)) -}}
{{- fail "TLS needs one certificate: set either tls.secret or tls.issuer.name" -}}
{{- end -}}
{{- if not (or $tls.clients $tls.plainClients) -}}
{{- fail "no client could connect: set tls.clients or tls.plainClients to true" -}}
{{- end -}}
{{- if ne (len (uniq (values .Values.ports | toStrings))) (len .Values.ports) -}}
{{- fail "the values of ports must differ" -}}
{{- end -}}
{{- if and .Values.ports.locks (hasKey (.Values.config | default dict) "synod.locks.port") -}}
{{- fail "config must not have synod.locks.port together with ports.locks" -}}
{{- end -}}
dataDir=/data
standaloneEnabled=false
synod.membership=commands
synod.kubernetes.statefulSet={{ include "synod.name" . }}
quorumListenOnAllIPs=true
admin.serverPort={{ .Values.ports.admin }}
{{- with .Values.ports.locks }}
synod.locks.port={{ . }}
{{- end }}
{{- if $tls.plainClients }}
clientPort={{ .Values.ports.client }}
{{- end }}
{{- if $tls.clients }}
secureClientPort={{ .Values.ports.secureClient }}
client.certReload=true
{{ include "synod.stores" (dict "prefix" "ssl" "tls" $tls) }}
{{- end }}
{{- if $tls.servers }}
sslQuorum=true
{{- end }}
{{- if or $tls.servers $tls.clients }}
{{- /* The admin port uses the stores of the peer port. Probes and scrapes stay without TLS. */}}
{{- if not (hasKey (.Values.config | default dict) "admin.portUnification") }}
admin.portUnification=true
{{- else if ne (lower (toString (get .Values.config "admin.portUnification"))) "true" }}
{{- fail "config must not disable admin.portUnification: with TLS, tokens and backups must not travel in clear text" }}
{{- end }}
sslQuorumReloadCertFiles=true
{{- /* Every server has the name of the server lines in its certificate. The name of a client's pod must not count. */}}
ssl.quorum.allowReverseDnsLookup=false
{{ include "synod.stores" (dict "prefix" "ssl.quorum" "tls" $tls) }}
{{- end }}
{{- range $key, $value := .Values.config }}
{{- if regexMatch "^(server\\..*|data(Log)?Dir|(secureC|c)lientPort(Address)?|standaloneEnabled|dynamicConfigFile|synod\\.(membership|kubernetes\\.statefulSet|protocol|admin\\.tokens)|admin\\.(enableServer|serverPort|serverAddress|commandURL|forceHttps))$" $key }}
{{- fail (printf "config must not have %s: the chart depends on its own value. See replicas, ports and storage" $key) }}
{{- end }}
{{- if and $tls.servers $tls.clients (regexMatch "^ssl\\.quorum\\.(hostnameVerification|clientHostnameVerification|clientAuth)$" $key) (not (regexMatch "^(true|need)$" (lower (toString $value)))) }}
{{- fail (printf "config must not weaken %s: the certificate of a client would pass as a server's" $key) }}
{{- end }}
{{- /* YAML numbers are floats, and would print as 1e+06. */}}
{{ $key }}={{ ternary (toJson $value) $value (kindIs "float64" $value) }}
{{- end }}
{{- end -}}
