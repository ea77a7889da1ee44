apiVersion: v2
name: synod
description: A coordination service for the clients of Apache ZooKeeper
type: application
version: 0.4.0
# The tag of the image that the build makes.
appVersion: 0.4.0
