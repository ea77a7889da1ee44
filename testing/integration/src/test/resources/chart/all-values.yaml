# Every switch of the chart has another value than its default here.
replicas: 5
image: {repository: example/synod, tag: "1.2", pullPolicy: Always, pullSecrets: [pull]}
config: {jute.maxbuffer: 4000000, synod.stop.patienceMillis: 90000, reconfigEnabled: true, synod.reads: lease}
configSecret: passwords
adminSecret: synod-admin
javaOptions: -Xmx2g
storage: {size: 50Gi, className: fast}
nodeSpread: preferred
nodeSelector: {disk: ssd}
tolerations: [{key: coordination, operator: Exists}]
priorityClassName: high
podAnnotations: {team: data}
tls: {servers: true, clients: true, plainClients: false, issuer: {name: internal, kind: ClusterIssuer}}
networkPolicy: {enabled: true, monitoring: [{namespaceSelector: {matchLabels: {name: monitoring}}}]}
serviceMonitor: true
monitoringLabels: {release: prometheus}
