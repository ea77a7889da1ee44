# The variables in the ConfigMap of zookeeper-operator, for a cluster with the name zk.
CLUSTER_NAME=zk
CLUSTER_SIZE=3
DOMAIN=zk-headless.test
CLIENT_HOST=zk-client
CLIENT_PORT=2181
QUORUM_PORT=2888
LEADER_PORT=3888
