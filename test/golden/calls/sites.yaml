# spec.sites, its rules and its status.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, namespace: $ns }
    spec:
      version: 0.3.0
      sites: { self: west, primary: east, peer: { address: 'orders-link.east.svc:7948' }, keySecret: site-key }
- PATCH: &cluster /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { sites: { primary: west } } }
- PATCH: *cluster
  as: merge
  body:
    spec:
      shards: 2
      backup: &backup { storage: { volume: { claimName: archive } } }
      sites: &archived { peer: { address: null, archive: { cluster: orders, storage: { volume: { claimName: archive } } } } }
- { PATCH: *cluster, as: merge, body: { spec: { interfaces: { s3: { enabled: true } }, backup: *backup, sites: *archived } } }
- { PATCH: *cluster, as: merge, body: { spec: { sites: { keySecret: null } } } }
- { PATCH: *cluster, as: merge, body: { spec: { sites: { peer: { address: east.example.com } } } } }
- PATCH: *cluster
  as: merge
  body:
    { spec: { sites: { peer: { address: null, archive: { cluster: orders, storage: { volume: { claimName: archive } } } } } } }
- PATCH: &status /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      sites:
        role: Standby
        state: Disconnected
        since: &time '2020-01-01T00:00:00.123Z'
        message: no answer
        lagSeconds: 12
        lagBytes: 0
        completeThrough: *time
        lostAfter: *time
        confirmation: 0a1b2c3d-0
- PATCH: *status
  as: merge
  body:
    status:
      sites:
        {
          role: null,
          message: null,
          lagSeconds: null,
          lagBytes: null,
          completeThrough: null,
          lostAfter: null,
          confirmation: null,
        }
- PATCH: /api/v1/namespaces/$ns/services/orders-link?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: v1
    kind: Service
    metadata: { name: orders-link, resourceVersion: '1' }
    spec: { selector: { app: link }, ports: [{ name: link, port: 7948, targetPort: link, protocol: TCP, appProtocol: tcp }] }
- PATCH: /apis/apps/v1/namespaces/$ns/deployments/orders-link?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: apps/v1
    kind: Deployment
    metadata: { name: orders-link, resourceVersion: '1' }
    spec:
      replicas: 0
      selector: { matchLabels: { app: link } }
      template:
        metadata: { labels: { app: link } }
        spec: { affinity: {}, containers: [{ name: link, image: 'quorate:0.3.0' }] }
