apiVersion: v2
name: synod
description: A coordination service for the clients of Apache ZooKeeper
type: application
version: 0.1.0
appVersion: 0.1.0
