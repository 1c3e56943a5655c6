# The operator reserves a volume for the claim that it is about to create.
- POST: /api/v1/persistentvolumes
  body:
    metadata: { name: golden-reserved }
    spec:
      capacity: { storage: 1Gi }
      accessModes: [ReadWriteOnce]
      persistentVolumeReclaimPolicy: Retain
      storageClassName: golden-reserved
      csi: { driver: golden.example, volumeHandle: reserved }
- until: /api/v1/persistentvolumes/golden-reserved
  holds: { status.phase: Available }
- GET: /api/v1/persistentvolumes/golden-reserved
  keep: { version: metadata.resourceVersion }
- GET: /api/v1/persistentvolumes?fieldSelector=metadata.name%3Dgolden-reserved
- PATCH: /api/v1/persistentvolumes/golden-reserved?fieldManager=quorate-operator
  as: merge
  body:
    metadata: { resourceVersion: $version }
    spec:
      claimRef: { apiVersion: v1, kind: PersistentVolumeClaim, namespace: $ns, name: data, uid: null, resourceVersion: null }
- watch: /api/v1/persistentvolumes?fieldSelector=metadata.name%3Dgolden-reserved&resourceVersion=$version
  events: 1
# Only cleans up. The answer depends on whether a controller has seen the reservation yet.
- DELETE: /api/v1/persistentvolumes/golden-reserved
  body: { propagationPolicy: Background }
  unseen: true
