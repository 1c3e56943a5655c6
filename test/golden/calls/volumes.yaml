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
# The answers to the following calls are not recorded. The step after each checks its effect.
# The operator labels a volume that it keeps, and finds it by that label.
- PATCH: /api/v1/persistentvolumes/golden-reserved?fieldManager=quorate-operator
  as: merge
  body:
    metadata:
      labels: { quorate.io/kept-for: golden, quorate.io/generation: null }
      annotations: { quorate.io/kept-by: quorate/quorate, quorate.io/released: null }
  unseen: true
- GET: /api/v1/persistentvolumes?labelSelector=quorate.io%2Fkept-for%3Dgolden&limit=500
  unseen: true
- until: /api/v1/persistentvolumes?labelSelector=quorate.io%2Fkept-for%3Dgolden&limit=500
  holds: { items.0.metadata.name: golden-reserved, items.1: null }
# A policy without labels belongs to somebody else, and restricts incoming connections by default.
- POST: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies
  body: { metadata: { name: theirs }, spec: { podSelector: {} } }
  unseen: true
- until: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies?labelSelector=app.kubernetes.io%2Fmanaged-by!%3Dquorate-operator
  holds: { items.0.spec.policyTypes: [Ingress] }
# A claim template can have a VolumeAttributesClass.
- POST: /apis/apps/v1/namespaces/$ns/statefulsets
  body:
    metadata: { name: fast }
    spec:
      replicas: 0
      selector: { matchLabels: { app: fast } }
      template: { metadata: { labels: { app: fast } }, spec: { containers: [{ name: node, image: node }] } }
      volumeClaimTemplates:
        - metadata: { name: data }
          spec: { accessModes: [ReadWriteOnce], volumeAttributesClassName: gold, resources: { requests: { storage: 1Gi } } }
  unseen: true
- until: /apis/apps/v1/namespaces/$ns/statefulsets/fast
  holds: { spec.volumeClaimTemplates.0.spec.volumeAttributesClassName: gold }
# A bound claim can lose a class that its volume never got.
- POST: /api/v1/namespaces/$ns/persistentvolumeclaims
  body:
    metadata: { name: data }
    spec:
      accessModes: [ReadWriteOnce]
      storageClassName: golden-reserved
      volumeName: golden-reserved
      resources: { requests: { storage: 1Gi } }
  unseen: true
- until: /api/v1/namespaces/$ns/persistentvolumeclaims/data
  holds: { status.phase: Bound }
- PATCH: /api/v1/namespaces/$ns/persistentvolumeclaims/data?fieldManager=quorate-operator
  as: merge
  body: { metadata: { annotations: { quorate.io/attributes-class: typo } }, spec: { volumeAttributesClassName: typo } }
  unseen: true
- until: /api/v1/namespaces/$ns/persistentvolumeclaims/data
  holds: { spec.volumeAttributesClassName: typo }
- PATCH: /api/v1/namespaces/$ns/persistentvolumeclaims/data?fieldManager=quorate-operator
  as: merge
  body: { metadata: { annotations: { quorate.io/attributes-class: null } }, spec: { volumeAttributesClassName: null } }
  unseen: true
- until: /api/v1/namespaces/$ns/persistentvolumeclaims/data
  holds: { code: 200, spec.volumeAttributesClassName: null }
# Only cleans up. The answer depends on whether a controller has seen the reservation yet.
- DELETE: /api/v1/persistentvolumes/golden-reserved
  body: { propagationPolicy: Background }
  unseen: true
