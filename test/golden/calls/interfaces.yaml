# The S3 API and the etcd API of a StorageCluster.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: files }
    spec: { version: 0.1.0, interfaces: { s3: { enabled: true } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
  as: merge
  body: { spec: { interfaces: { etcd: { enabled: true } }, service: { type: NodePort } } }
# Each of these three breaks a rule.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
  as: merge
  body: { spec: { interfaces: { s3: { enabled: false } } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
  as: merge
  body: { spec: { interfaces: { etcd: { clientCASecretName: etcd-client-ca } }, tls: { clients: Disabled } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
  as: merge
  body: { spec: { replication: { protocol: PrimaryReplica } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      endpoints: { s3: 'http://files.shop.svc:9000', etcd: 'http://files.shop.svc:2379' }
      interfaces:
        s3:
          buckets: 1
          objects: 2
          uploads: 0
          contentBytes: 5000000000
          memoryBytes: 1000
          chunksLackingCopies: 1
          chunksLost: 0
          freeBytes: 10000000000
          volumeUsedBytes: 6000000000
          volumeBytes: 20000000000
        etcd: { keys: 3, revision: 9, compactedRevision: 0, leases: 1, watches: 2, memoryBytes: 1000 }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files/status?fieldManager=quorate-operator
  as: merge
  body: { status: { interfaces: null } }
