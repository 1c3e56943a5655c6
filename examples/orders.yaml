# Three members with a 10 GiB volume each. The password for Redis clients is in the Secret orders-client.
apiVersion: quorate.io/v1alpha1
kind: StorageCluster
metadata:
  name: orders
spec:
  replicas: 3
  version: 0.7.0
  storage:
    size: 10Gi
    retention:
      whenScaled: Retain
      whenDeleted: Retain
  podTemplate:
    spec:
      resources:
        requests:
          cpu: 100m
        limits:
          memory: 512Mi
