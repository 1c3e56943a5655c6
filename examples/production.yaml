# Three members in three zones, with room for 20 GiB of data and backups in S3 (docs/guides/production.md).
# Create the bucket and the Secrets s3-credentials and archive-key first (docs/guides/back-up.md).
apiVersion: quorate.io/v1alpha1
kind: StorageCluster
metadata:
  name: orders
spec:
  replicas: 3
  version: 0.7.0
  # replication:
  #   reads: Lease # local reads, if your machines are never paused or migrated
  storage:
    size: 50Gi
    # storageClassName: ssd
  # limits:
  #   dataBytesMax: 16Gi # only if volumes are folders of a shared disk, as with local-path
  podTemplate:
    spec:
      resources:
        requests:
          cpu: 2
        limits:
          memory: 4Gi
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              quorate.io/cluster: orders # the name of this StorageCluster
              app.kubernetes.io/component: storage
          matchLabelKeys: [quorate.io/shard] # spreads each shard separately
  tls:
    clients: Require
  backup:
    recoveryWindow: 7d
    storage:
      s3:
        bucket: backups
        region: eu-central-1
        credentialsSecret: s3-credentials
      encryptionSecret: archive-key
    scratch:
      size: 80Gi # four times the data
      # storageClassName: ssd
    drill:
      schedule: '0 4 * * 0'
  inheritedMetadata:
    labels:
      velero.io/exclude-from-backup: 'true' # the data comes back from the archive, not from copies of the volumes
---
apiVersion: quorate.io/v1alpha1
kind: ScheduledBackup
metadata:
  name: orders-nightly
spec:
  cluster: orders
  schedule: '0 3 * * *'
