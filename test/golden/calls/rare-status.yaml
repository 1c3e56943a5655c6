# Status fields that appear in the e2e tests only if a failover happens at a particular moment.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  body: { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: orders }, spec: { version: 0.1.0 } }
# A required field is missing. The model must reject only that, and find the other fields valid.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      members: [{ name: orders-shard-0-0, role: Follower, discardedWrites: 2 }]
      backup: { state: Archiving, gaps: [{ from: '2026-01-01T00:00:00Z', to: '2026-01-01T00:01:00Z' }] }
      confirmations: [{ annotation: quorate.io/promote-site, value: a, shard: 0, state: Armed, since: '2026-01-01T00:00:00Z' }]
      sentinelWarning: published
      canary: { member: orders-shard-0-0, since: '2026-01-01T00:00:00Z' }
      sharding: { shards: 2, slotsMin: 0, slotsMax: 16384, slotsLeft: 0, lost: [1] }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      restore: null
      users: null
      rolledBack: null
      canary: null
      confirmations: null
      sentinelWarning: null
      replaceRequests: [{ request: orders-shard-0-0, memberId: 00000000000000aa }]
# The answers to these two patches are not recorded. The step after each checks that it was stored.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { storage: { volumeUsedPercent: 30, dataUsedPercent: 60, cacheHitPercent: 99, pageWaitPercent: 2 } } }
  unseen: true
- until: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  holds:
    status.storage.volumeUsedPercent: 30
    status.storage.dataUsedPercent: 60
    status.storage.cacheHitPercent: 99
    status.storage.pageWaitPercent: 2
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { storage: null } }
  unseen: true
- until: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  holds: { code: 200, status.storage: null }
# The same for the warnings about policies and volumes, and for a counted change of attributes.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      networkPolicyWarning: closed
      volumeWarning: shared
      autoscale: { attributesClass: gold, attributesChangeTimes: ['2026-01-01T00:00:00Z'] }
  unseen: true
- until: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  holds: { status.networkPolicyWarning: closed, status.volumeWarning: shared, status.autoscale.attributesClass: gold }
# The same for what a restore records.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      replaceRequests: [{ request: orders-shard-0-0, memberId: 00000000000000aa, withdrawn: true }]
      backup: { state: Archiving, archive: a, warning: tight }
      restore: { state: Refused, clusterId: earlier, origin: b, surveyed: c }
      restoreInPlace: { state: Deleting, request: d, confirm: g, point: {}, kept: { volumeSize: 3Gi, template: e, podSpec: f } }
  unseen: true
- until: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  holds: { status.backup.archive: a, status.restore.surveyed: c, status.restoreInPlace.kept.volumeSize: 3Gi }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: rebuilt }
    spec:
      version: 0.7.0
      restoreFrom:
        cluster: orders
        replaces: earlier
        storage: { s3: { bucket: backups, region: eu-central-1, endpoint: 'http://bucket:9000', credentialsSecret: s3 } }
  unseen: true
- until: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/rebuilt
  holds: { spec.restoreFrom.replaces: earlier, spec.restoreFrom.storage.s3.bucket: backups }
# Only cleans up.
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  unseen: true
