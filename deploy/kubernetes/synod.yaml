# Three servers in the namespace synod: see docs/install/kubernetes.md.
# This is the output of deploy/helm/synod. ChartTest keeps both equal.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: synod
      app.kubernetes.io/instance: "synod"
      app.kubernetes.io/component: server
  policyTypes: [Ingress]
  ingress:
    # Whoever reaches the peer port can pose as a server.
    - ports: [{port: 2888}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: synod
              app.kubernetes.io/instance: "synod"
              app.kubernetes.io/component: server
    # All other ports stay open. Some network plugins ignore endPort, so the known ones are also named.
    - ports:
        - {port: 2181}
        - {port: 2281}
        - {port: 8080}
        - {port: 1, endPort: 2887}
        - {port: 2889, endPort: 65535}
        - {protocol: UDP}
---
# The default policy for unready pods stays: an unready voter may be the vote that the others need.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: synod
      app.kubernetes.io/instance: "synod"
      app.kubernetes.io/component: server
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
data:
  replicas: "3"
  zoo.cfg: |
    dataDir=/data
    standaloneEnabled=false
    synod.membership=commands
    synod.kubernetes.statefulSet=synod
    quorumListenOnAllIPs=true
    admin.serverPort=8080
    clientPort=2181
  common.sh: |
    # Shared by the scripts of the chart. Pod N runs server N + 1.
    set -euo pipefail

    # Prints the host name of a server.
    host_of() {
      echo "$SYNOD_NAME-$(($1 - 1)).$SYNOD_DOMAIN"
    }

    (umask 077 && echo "bearer:$(</etc/synod-admin/token)" >/tmp/auth)
  start.sh: |
    # Writes the configuration of this pod and runs its server.
    . /etc/synod-chart/common.sh

    id=$((${POD_NAME##*-} + 1))

    # A server without data must know the real number. With too few lines, it could form an ensemble of its own.
    code=0
    replicas=$(synod container replicas "$SYNOD_NAME") || code=$?
    if ((code == 2)) && [ -d /var/run/secrets/kubernetes.io ]; then
      echo "chart: this chart needs a newer image" >&2
      exit 2
    elif ((code != 0)); then
      [ -f /data/synod/format ] || exit "$code"
      replicas=$(</etc/synod-chart/replicas)
    fi

    # The ensemble uses the server lines only when it is formed. Later they only lead to the other servers.
    configure() {
      echo "$(</etc/synod-chart/zoo.cfg)"
      for ((n = 1; n <= replicas || n <= id; n++)); do
        echo "server.$n=$(host_of "$n"):$SYNOD_PEER_PORT:3888"
      done
      if [ -n "${SYNOD_PRIORITIES-}" ]; then
        read -ra priorities <<<"$SYNOD_PRIORITIES"
        echo "synod.priority=${priorities[id - 1]:-0}"
      fi
      if [ -f /etc/synod-config/zoo.cfg ]; then
        echo "$(</etc/synod-config/zoo.cfg)"
      fi
    }

    echo "$id" >/data/myid
    (umask 077 && configure >/tmp/zoo.cfg)
    if [ -f /etc/synod-tls/tls.key ]; then
      (umask 077 && printf '%s\n' "$(</etc/synod-tls/tls.key)" "$(</etc/synod-tls/tls.crt)" >/tmp/keys.pem)
    fi
    SYNOD_OPTS=-Xmx128m synod token create chart --role admin --data-dir /data --from /etc/synod-admin/token

    exec synod server /tmp/zoo.cfg
  stop.sh: |
    # Runs before the server of a deleted pod gets SIGTERM. It keeps the server running while the ensemble needs it, for at most the
    # seconds in the first argument.
    . /etc/synod-chart/common.sh

    id=$((${POD_NAME##*-} + 1))
    votes=$'\n'"$id +voter +(leads|follows)"
    is_down=$'\n'"[0-9]+ +voter +(not|silent|recovering)"

    # Succeeds while the leader has yet to remove the voters above the number of replicas.
    is_shrinking() {
      local number role
      while read -r number role _; do
        [[ $role != voter || -z $replicas ]] || ((number <= replicas)) || return 0
      done <<<"$members"
      [[ $members == *"do not stop servers that have left"* ]]
    }

    while ((SECONDS < $1)); do
      code=0
      replicas=$(synod container replicas "$SYNOD_NAME") || code=$?
      # Without a StatefulSet or without replicas, all servers stop.
      ((code != 4)) && [[ $replicas != 0 ]] || exit 0
      members=$(SYNOD_OPTS=-Xmx128m synod member list --admin "127.0.0.1:$SYNOD_ADMIN_PORT" --auth-file /tmp/auth) || exit 0
      if is_shrinking; then
        echo "chart: server $id keeps running until the ensemble has $replicas voters"
      elif [[ $members == *"May fail now: 0."* && $members =~ $votes && $members =~ $is_down ]]; then
        echo "chart: server $id keeps running, because the quorum needs it"
      else
        exit 0
      fi
      read -r -t 3 <> <(:) || true # Waits without another program.
    done
---
# The servers read only the number of their replicas.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [synod]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: synod}
subjects:
  - {kind: ServiceAccount, name: synod, namespace: "synod"}
---
# Gives each server its name. A server is not ready without a quorum, so the names must not depend on readiness.
apiVersion: v1
kind: Service
metadata:
  name: synod-servers
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
    app.kubernetes.io/component: server
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
    app.kubernetes.io/component: server
  ports:
    - {name: peer, port: 2888}
    - {name: admin, port: 8080}
---
# Leads clients to the servers that are ready.
apiVersion: v1
kind: Service
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
    app.kubernetes.io/component: server
  ports:
    - {name: client, port: 2181}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: synod
  labels:
    app.kubernetes.io/name: synod
    app.kubernetes.io/instance: "synod"
    app.kubernetes.io/component: server
spec:
  replicas: 3
  serviceName: synod-servers
  # A new ensemble needs all its servers at the same time. With this policy, an update does not wait for lower pods.
  # stop.sh does that.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: synod
      app.kubernetes.io/instance: "synod"
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        app.kubernetes.io/name: synod
        app.kubernetes.io/instance: "synod"
        app.kubernetes.io/component: server
      annotations:
        checksum/config: "bb0295908ac38498"
    spec:
      # A stopping server waits until the others do not need it.
      terminationGracePeriodSeconds: 660
      serviceAccountName: synod
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: synod
                  app.kubernetes.io/instance: "synod"
                  app.kubernetes.io/component: server
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: synod
              app.kubernetes.io/instance: "synod"
              app.kubernetes.io/component: server
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - {name: chart, configMap: {name: synod}}
        - {name: admin, secret: {secretName: synod-admin}}
        - {name: tmp, emptyDir: {}}
      containers:
        - name: synod
          command: [bash, /etc/synod-chart/start.sh]
          image: "synod:0.5.0-SNAPSHOT"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          env:
            - {name: SYNOD_NAME, value: synod}
            - {name: SYNOD_DOMAIN, value: synod-servers.synod.svc.cluster.local}
            - {name: SYNOD_ADMIN_PORT, value: "8080"}
            - {name: SYNOD_PEER_PORT, value: "2888"}
            # Commands in the pod send credentials only to an admin port that is named.
            - {name: SYNOD_ADMIN, value: "127.0.0.1:8080"}
            - {name: SYNOD_OPTS, value: "-Xmx1g"}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          ports:
            - {name: client, containerPort: 2181}
            - {name: peer, containerPort: 2888}
            - {name: admin, containerPort: 8080}
          lifecycle:
            preStop:
              exec: {command: [bash, /etc/synod-chart/stop.sh, "600"]}
          # A server may need an hour to load its data.
          startupProbe:
            httpGet: {path: /health/started, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1800
          # This probe does not fail without a quorum: a restart would not help.
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1536Mi
          volumeMounts:
            - {name: chart, mountPath: /etc/synod-chart, readOnly: true}
            - {name: admin, mountPath: /etc/synod-admin, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
