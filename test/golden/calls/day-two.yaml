# Maintenance windows, and a change of the volumes.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  body: { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: orders }, spec: { version: 0.1.0 } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body:
    spec:
      storage: { size: 5Gi, storageClassName: fast }
      maintenanceWindows: [{ schedule: 0 2 * * SAT, timeZone: Europe/Berlin, durationMinutes: 180 }]
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { volumeChange: { extraMember: orders-shard-0-3, formerClasses: [slow] } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { volumeChange: { formerClasses: [] } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { volumeChange: null } }
# Only cleans up.
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  unseen: true
