# One member, for development. Its data survives restarts, but every update and every node failure is an outage.
apiVersion: quorate.io/v1alpha1
kind: StorageCluster
metadata:
  name: single
spec:
  replicas: 1
  version: 0.7.0
  storage:
    size: 1Gi
    retention:
      whenDeleted: Delete
