# docs/install/kubernetes.md explains the chart. values.schema.json checks these values.

# Number of voters: 1, 3, 5, 7 or 9. The members follow the replicas of the StatefulSet.
replicas: 3
# The leader priority of each pod from 0 to 100, for example [2, 1, 0]. Further pods have 0. See docs/operate/zones.md.
leaderPriorities: []

# Set these only at the installation: other names mean other pods and other volumes.
nameOverride: ""
fullnameOverride: ""
# Labels of all objects and pods.
commonLabels: {}

image:
  # The name under which you have pushed the image.
  repository: synod
  # Empty: the tag that the build makes.
  tag: ""
  # sha256:... It replaces the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# More keys of zoo.cfg, for example {tickTime: 2000, synod.reads: lease}.
config: {}
# A Secret whose entry zoo.cfg has more lines, for passwords.
configSecret: ""
# A Secret whose entry token has at least 32 random letters or digits. It allows changes of the members.
# Empty: the installation creates one. Tools that only render the chart, such as Argo CD, need your own.
adminSecret: ""

# Keep the heap below 75 % of the memory limit; the chart refuses one that reaches the limit.
# A processor limit makes servers pause, so there is none.
javaOptions: -Xmx1g
resources:
  requests:
    cpu: 500m
    memory: 1536Mi
  limits:
    memory: 1536Mi

storage:
  size: 10Gi
  # Empty: the default class. Use block storage, not NFS.
  className: ""

# A CronJob that saves a backup and uploads it with rclone. See docs/operate/backup.md.
backup:
  # In cron syntax, for example "17 * * * *". Empty: no backups.
  schedule: ""
  # An rclone destination, for example offsite:my-bucket/synod.
  destination: ""
  # A Secret whose entry rclone.conf defines that remote. For S3, it must set the bucket's region.
  secret: ""
  rcloneImage: rclone/rclone:1.73
  timeoutSeconds: 3600
  # For rclone. Saving takes the resources of a server, and ephemeral storage for one backup.
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

ports:
  client: 2181
  secureClient: 2281
  peer: 2888
  admin: 8080
  # The lock service, for example 2282. 0: none.
  locks: 0

# The service for clients.
service:
  # ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  annotations: {}

# The chart allows this account to read the number of replicas.
serviceAccount:
  # false with a name: the account exists already.
  create: false
  # Empty: the chart creates one with the name of the StatefulSet.
  name: ""
  annotations: {}

# OnDelete: a pod gets the changes of an upgrade only when you delete it.
updateStrategy: RollingUpdate
# Maximum time that a deleted pod keeps voting while the quorum needs it.
quorumWaitSeconds: 600

clusterDomain: cluster.local

# required: one server for each node. preferred: also works with fewer nodes than servers, for tests.
nodeSpread: required
# A podAntiAffinity here replaces that of nodeSpread.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
# More entries of env, volumes and volumeMounts for the servers.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1001
  fsGroup: 1001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# With either kind of TLS, the admin port accepts TLS too, and the servers and the backup job use it there.
tls:
  # TLS between the servers.
  servers: false
  # TLS for clients on ports.secureClient. They need a certificate of the same issuer, without the name of the servers.
  clients: false
  # Clients without TLS on ports.client.
  plainClients: true
  # Either a Secret with tls.key, tls.crt and ca.crt,
  secret: ""
  # or an issuer of cert-manager.
  issuer:
    name: ""
    kind: Issuer

networkPolicy:
  # Only the servers reach the peer port, and everybody reaches the other ports. Policies add up, so set it to false
  # if your own policies restrict these pods.
  peerPort: true
  # Restricts all ports instead.
  enabled: false
  # Entries of "from" for the client and lock ports, and for the HTTP port with the metrics.
  clients:
    - podSelector: {}
  monitoring: []

# These need the Prometheus operator, and the dashboard sidecar of Grafana.
serviceMonitor: false
prometheusRule: false
dashboard: false
# Labels by which your Prometheus selects the first two.
monitoringLabels: {}
