# Mistakes of users, and the calls with which the operator undoes or reports them.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders }
    spec: { version: 0.1.0, storage: { size: 10Ti }, limits: { maxDataBytes: 100Mi, maxClients: 7 } }
  keep: { version: metadata.resourceVersion }
- PATCH: &status /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
  as: merge
  body:
    status:
      restore: null
      placementWarning: one node
      members: [{ name: orders-shard-0-0, role: Leader, ready: true, volumeSize: 10Gi }]
- PATCH: &cluster /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body: { spec: { limits: { maxDataBytes: 1Gi } } }
- PATCH: *cluster
  as: merge
  body: { spec: { storage: { size: 10Gi }, restoreFrom: { cluster: orders, storage: { volume: { claimName: archive } } } } }
- PATCH: &service /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
  as: apply
  body: &wanted
    apiVersion: v1
    kind: Service
    metadata: { name: orders }
    spec: { ports: [{ name: http, port: 8080, targetPort: http, protocol: TCP, appProtocol: tcp }] }
- PATCH: /api/v1/namespaces/$ns/services/orders?fieldManager=kubectl-edit
  as: merge
  body: { spec: { ports: [{ name: http, port: 80, targetPort: http, protocol: TCP }] } }
- PATCH: *service
  as: apply
  body: *wanted
- PATCH: /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator
  as: merge
  body: { spec: { ports: [{ name: http, port: 8080, targetPort: http, protocol: TCP }] } }
- PATCH: *service
  as: apply
  body: *wanted
- GET: /api/v1/namespaces/$ns/services?labelSelector=none&limit=500
- watch: /api/v1/namespaces/$ns/services?resourceVersion=$version&timeoutSeconds=1&labelSelector=none
  events: 0
- watch: /apis/policy/v1/namespaces/$ns/poddisruptionbudgets?resourceVersion=$version&timeoutSeconds=1
  events: 0
- watch: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies?resourceVersion=$version&timeoutSeconds=1
  events: 0
- DELETE: /api/v1/namespaces/$ns/persistentvolumeclaims/none
  body: { propagationPolicy: Background }
