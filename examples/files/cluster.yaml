# One cluster for a JuiceFS volume: names in the Redis keyspace, content in the S3 API. See docs/guides/s3.md.
apiVersion: quorate.io/v1alpha1
kind: StorageCluster
metadata:
  name: files
spec:
  replicas: 3
  version: 0.7.0
  interfaces:
    s3:
      enabled: true
  storage:
    # Every member keeps a copy of all files.
    size: 20Gi
