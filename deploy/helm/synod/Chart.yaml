apiVersion: v2
name: synod
description: A coordination service for the clients of Apache ZooKeeper
type: application
version: 0.5.0-SNAPSHOT
# The tag of the image that the build makes.
appVersion: 0.5.0-SNAPSHOT
