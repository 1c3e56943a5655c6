# StorageClusters without an operator: defaults, validation rules, status and scale.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, namespace: $ns, annotations: { quorate.io/maintenance: '' } }
    spec: { version: 0.1.0, paused: true, hibernate: true }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All&fieldValidation=Strict
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: tried }
    spec: { version: 0.1.0, replicas: 4 }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  body:
    { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: tried }, spec: { version: 0.1.0, replicas: 0 } }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  body: { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: tried }, spec: {} }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  body: { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: tried }, spec: { version: 0.1.0, image: x } }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  body:
    { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: tried }, spec: { version: 0.1.0, paused: three } }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  body:
    {
      apiVersion: quorate.io/v1alpha1,
      kind: StorageCluster,
      metadata: { name: tried },
      spec: { version: 0.1.0, storage: { size: 1Mi } },
    }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  body:
    {
      apiVersion: quorate.io/v1alpha1,
      kind: StorageCluster,
      metadata: { name: tried },
      spec: { version: 0.1.0, replication: { protocol: Paxos } },
    }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All&fieldValidation=Strict
  body: { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: tried }, spec: { version: 0.1.0, replica: 3 } }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All&fieldValidation=Warn
  body: { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: tried }, spec: { version: 0.1.0, replica: 3 } }
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?labelSelector=app%3Dshop
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?limit=500
- GET: /apis/quorate.io/v1alpha1/storageclusters?fieldSelector=metadata.namespace%3D$ns
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/none
- GET: /apis/quorate.io/v1/namespaces/$ns/storageclusters
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { replicas: 5, hibernate: false, storage: { size: 20Gi }, limits: { dataBytesMax: 100Mi, clientsMax: 100 } } }
  keep: { uid: metadata.uid, version: metadata.resourceVersion }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body: { spec: { adoptClusterId: not-a-uuid } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body: { spec: { version: null } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: strategic
  body: { spec: { replicas: 3 } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: json patch
  body: [{ op: replace, path: /spec/replicas, value: 3 }]
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: json patch
  body: [{ op: replace, path: /spec/replicas, value: 2 }]
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body: { metadata: { uid: 00000000-0000-4000-8000-000000000000 }, spec: { paused: false } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body: { metadata: { uid: $uid, resourceVersion: $version, annotations: { quorate.io/replace: orders-shard-0-1 } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    metadata: { uid: $uid }
    status:
      observedGeneration: 2
      phase: Bootstrapping
      ready: 0/3
      conditions:
        - {
            type: Ready,
            status: 'False',
            reason: Creating,
            message: none yet,
            observedGeneration: 2,
            lastTransitionTime: '2026-01-01T00:00:00Z',
          }
  keep: { version: metadata.resourceVersion }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { metadata: { uid: 00000000-0000-4000-8000-000000000000 }, status: { ready: 1/3 } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { metadata: { uid: $uid, resourceVersion: $version }, status: { ready: 2/3 } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
  as: merge
  body: { spec: { replicas: 7 }, status: { ready: 3/3, term: 5, leader: orders-shard-0-0 } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
  as: merge
  body: { status: null }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body: { status: { ready: 9/9 } }
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
  as: merge
  body: { spec: { replicas: 5 } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
  as: merge
  body: { spec: { replicas: 4 } }
- PUT: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
  body: { kind: Scale, apiVersion: autoscaling/v1, metadata: { name: orders, namespace: $ns }, spec: { replicas: 3 } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl&force=false
  as: apply
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, labels: { app: shop } }
    spec: { version: 0.2.0, podTemplate: { metadata: { annotations: { a: b } }, spec: { nodeSelector: { disk: fast } } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl&force=true
  as: apply
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, labels: { app: shop } }
    spec: { version: 0.2.0, podTemplate: { metadata: { annotations: { a: b } }, spec: { nodeSelector: { disk: fast } } } }
- PUT: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, namespace: $ns }
    spec: { version: 0.2.0 }
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  body: { preconditions: { uid: 00000000-0000-4000-8000-000000000000 } }
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?dryRun=All
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  body: { propagationPolicy: Background }
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
