# What examples/production.yaml adds: required zones, a scratch claim, a drain, and the record of a volume change.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders }
    spec:
      version: 0.1.0
      backup: { scratch: { size: 80Gi }, storage: { s3: { bucket: backups, region: eu-central-1, credentialsSecret: s3 } } }
      podTemplate:
        spec:
          sidecars: [{ name: exporter, image: exporter, imagePullPolicy: Never }]
          topologySpreadConstraints: &zones
            - topologyKey: topology.kubernetes.io/zone
              maxSkew: 1
              minDomains: 3
              whenUnsatisfiable: DoNotSchedule
              labelSelector: { matchLabels: { app: a } }
              matchLabelKeys: [quorate.io/shard]
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  as: merge
  body: { spec: { podTemplate: { spec: { sidecars: null } } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      contentComparedAt: '2020-01-01T00:00:00.000Z'
      backup: { state: Starting, silentSince: '2020-01-01T00:00:00Z' }
      volumeChange:
        formerClasses: []
        volumeSize: 10Gi
        askedSize: 10Gi
        spread: { nodes: 3, zones: 3 }
        noRoomFor: a
        misplacedClaims: [a]
        onlySpreads: true
# Only cleans up.
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  unseen: true
- POST: /apis/apps/v1/namespaces/$ns/statefulsets
  body:
    metadata: { name: a }
    spec:
      replicas: 0
      selector: { matchLabels: { app: a } }
      template:
        metadata: { labels: { app: a } }
        spec: { containers: [{ name: node, image: 'quorate:0.1.0' }], topologySpreadConstraints: *zones }
- POST: /apis/apps/v1/namespaces/$ns/deployments
  body:
    metadata: { name: b }
    spec:
      replicas: 0
      selector: { matchLabels: { app: b } }
      template:
        metadata: { labels: { app: b } }
        spec:
          containers: [{ name: archiver, image: 'quorate:0.1.0' }]
          volumes:
            - name: scratch
              ephemeral:
                volumeClaimTemplate:
                  metadata: { labels: { app: b } }
                  spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 80Gi } } }
- POST: /api/v1/namespaces/$ns/pods
  body:
    metadata: { name: c }
    spec:
      {
        nodeName: nowhere,
        terminationGracePeriodSeconds: 0,
        automountServiceAccountToken: false,
        containers: [{ name: app, image: 'quorate:0.1.0' }],
      }
- POST: /api/v1/namespaces/$ns/pods/c/eviction
  body: { apiVersion: policy/v1, kind: Eviction, metadata: { name: c }, deleteOptions: {} }
- PATCH: /api/v1/nodes/none?fieldManager=kubectl-label
  as: merge
  body: { metadata: { labels: { topology.kubernetes.io/zone: a } } }
