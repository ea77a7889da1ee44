#!/bin/bash
# The init container of Bitnami's chart turns PEM files into Java's stores with openssl and keytool. Here it first makes the
# PEM files, which the chart takes from a secret.
set -e
cd /tmp
password=$ZOO_TLS_CLIENT_KEYSTORE_PASSWORD
out=/opt/bitnami/zookeeper/config/certs/client
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=zk -addext 'subjectAltName=DNS:*.zk-headless.test' -keyout key -out cert
openssl pkcs12 -export -inkey key -in cert -passout "pass:$password" -out both.p12
keytool -importkeystore -srcstoretype PKCS12 -srckeystore both.p12 -srcstorepass "$password" \
    -destkeystore $out/zookeeper.keystore.jks -deststorepass "$password"
keytool -import -noprompt -file cert -keystore $out/zookeeper.truststore.jks -storepass "$password"
