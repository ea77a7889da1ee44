# Every switch of the chart has another value than its default here, except the names and the digest.
replicas: 5
leaderPriorities: [2, 1]
image: {repository: example/synod, tag: "1.2", pullPolicy: Always, pullSecrets: [pull]}
config: {jute.maxbuffer: 4000000, synod.stop.patienceMillis: 90000, reconfigEnabled: true, synod.reads: lease}
configSecret: passwords
adminSecret: synod-admin
javaOptions: -Xmx2g
resources: {limits: {memory: 3Gi}}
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
commonLabels: {owner: platform}
podLabels: {tier: core}
ports: {locks: 2182}
service: {type: LoadBalancer, annotations: {internal: "true"}}
serviceAccount: {create: true, annotations: {role: backups}}
updateStrategy: OnDelete
quorumWaitSeconds: 0
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: backups, persistentVolumeClaim: {claimName: backups}}]
extraVolumeMounts: [{name: backups, mountPath: /backups}]
