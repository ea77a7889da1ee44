#!/bin/bash
# Runs the control plane of Kubernetes until the standard input ends. Arguments: FOLDER ADDRESS.
# FOLDER gets a kubeconfig, and a socket that leads to the API server without a login.
set -eu
cd "$1"
trap 'kill -KILL $(jobs -p)' EXIT
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
openssl genrsa -out accounts.key 2048
cat >kubeconfig <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$2:6443", certificate-authority: $1/certificates/apiserver.crt}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
current-context: test
END
export KUBECONFIG=$1/kubeconfig HOME=$1

etcd --data-dir etcd --unsafe-no-fsync --log-level error &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --advertise-address "$2" \
    --service-cluster-ip-range 10.2.0.0/24 --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-account-issuer test --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --disable-admission-plugins TaintNodesByCondition 2>api.log &
until kubectl get --raw /readyz >/dev/null 2>&1; do
    kill -0 $!
    sleep 1
done
kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
    --controllers statefulset,job,disruption,garbagecollector,serviceaccount,persistentvolume-binder,pvc-protection 2>controllers.log &
kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0 2>scheduler.log &
kubectl proxy --unix-socket api.socket --accept-hosts '.*' &
cat >/dev/null
