apiVersion: v2
name: cadastre
description: A replicated metadata service for data lakes on S3, HDFS and NFS
type: application
version: 0.6.0
appVersion: 0.6.0
annotations:
  licenses: Apache-2.0
