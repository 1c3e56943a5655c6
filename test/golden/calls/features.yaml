# Requests that only single features and the docs need: rollback to a revision's template, a user's pod on a claim, and waiting
# for objects by name.
- POST: /apis/apps/v1/namespaces/$ns/statefulsets?fieldManager=quorate-operator
  body:
    metadata: { name: paper-shard-0, annotations: { quorate.io/applied: b1bfbc3452dd4a82 } }
    spec:
      replicas: 0
      serviceName: paper-members
      podManagementPolicy: Parallel
      updateStrategy: { type: OnDelete }
      selector: { matchLabels: { app: paper } }
      template:
        metadata: { labels: { app: paper } }
        spec:
          automountServiceAccountToken: false
          containers:
            - name: node
              image: quorate:0.1.0
              ports: [{ name: http, containerPort: 8080 }]
              startupProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 2, failureThreshold: 60 }
              livenessProbe: { httpGet: { path: /healthz, port: http }, timeoutSeconds: 5 }
              readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          volumes: [{ name: peer, secret: { secretName: paper-peer } }]
  keep: { uid: metadata.uid }
- until: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  holds: { status.observedGeneration: 1 }
- GET: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  keep: { revision: status.updateRevision }
- GET: /apis/apps/v1/namespaces/$ns/controllerrevisions/$revision
- PATCH: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  as: strategic
  body: { spec: { template: { spec: { containers: [{ name: node, image: 'quorate:9.9.9' }] } } } }
- until: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  holds: { status.observedGeneration: 2 }
- GET: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  keep: { version: metadata.resourceVersion, revision-two: status.updateRevision }
# The template as stored in the revision, with all defaults of the API server.
- PATCH: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: paper-shard-0
      namespace: $ns
      uid: $uid
      resourceVersion: $version
      annotations: { quorate.io/rolled-back: '{"generation":2,"member":"paper-shard-0-1","reason":"ImagePullBackOff"}' }
    spec:
      replicas: 0
      serviceName: paper-members
      podManagementPolicy: Parallel
      updateStrategy: { type: OnDelete }
      selector: { matchLabels: { app: paper } }
      template:
        metadata: { labels: { app: paper } }
        spec:
          automountServiceAccountToken: false
          containers:
            - name: node
              image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              ports: [{ name: http, containerPort: 8080, protocol: TCP }]
              resources: {}
              startupProbe:
                httpGet: { path: /healthz, port: http, scheme: HTTP }
                timeoutSeconds: 1
                periodSeconds: 2
                successThreshold: 1
                failureThreshold: 60
              livenessProbe:
                httpGet: { path: /healthz, port: http, scheme: HTTP }
                timeoutSeconds: 5
                periodSeconds: 10
                successThreshold: 1
                failureThreshold: 3
              readinessProbe:
                httpGet: { path: /readyz, port: http, scheme: HTTP }
                timeoutSeconds: 1
                periodSeconds: 2
                successThreshold: 1
                failureThreshold: 3
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes: [{ name: peer, secret: { secretName: paper-peer, defaultMode: 420 } }]
- until: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  holds: { status.observedGeneration: 3 }
# The controller reuses the first revision and gives it a new number.
- GET: /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
- GET: /apis/apps/v1/namespaces/$ns/controllerrevisions/$revision
# Invalid objects, which the API server rejects.
- POST: /apis/apps/v1/namespaces/$ns/statefulsets?dryRun=All
  body:
    metadata: { name: bad }
    spec:
      selector: { matchLabels: { app: paper } }
      template:
        metadata: { labels: { app: paper } }
        spec:
          restartPolicy: Never
          dnsPolicy: Nowhere
          containers:
            - name: node
              image: quorate:0.1.0
              livenessProbe: { httpGet: { path: /healthz, port: 8080 }, successThreshold: 2 }
              startupProbe: { httpGet: { path: /healthz, port: 8080 }, successThreshold: 2 }
              readinessProbe: { httpGet: { path: /healthz, port: 8080 }, successThreshold: -1 }
              terminationMessagePolicy: Somewhere
- POST: /api/v1/namespaces/$ns/persistentvolumeclaims?fieldManager=kubectl-client-side-apply&fieldValidation=Strict
  body:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data-copies-shard-0-0
      namespace: $ns
      labels: { quorate.io/cluster: copies, quorate.io/shard: '0', app.kubernetes.io/component: storage }
      annotations: { kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"PersistentVolumeClaim"}' }
    spec:
      accessModes: [ReadWriteOnce]
      resources: { requests: { storage: 10Gi } }
      storageClassName: none-such
      volumeMode: Filesystem
- POST: /api/v1/namespaces/$ns/persistentvolumeclaims?dryRun=All
  body:
    metadata: { name: bad }
    spec:
      { accessModes: [ReadWriteOnce], volumeMode: Drawer, resources: { requests: { storage: 1Gi } }, storageClassName: none-such }
- POST: /api/v1/namespaces/$ns/pods?fieldManager=kubectl-client-side-apply&fieldValidation=Strict
  body:
    apiVersion: v1
    kind: Pod
    metadata:
      name: restore
      namespace: $ns
      annotations: { kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"Pod"}' }
    spec:
      schedulerName: nobody
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        { runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: restore
          image: quorate:0.1.0
          command: [sleep, '3600']
          resources: {}
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: scratch, mountPath: /scratch }]
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: data-copies-shard-0-0 } }
        - { name: scratch, emptyDir: {} }
- POST: /api/v1/namespaces/$ns/pods?dryRun=All
  body:
    metadata: { name: bad }
    spec:
      schedulerName: nobody
      securityContext: { runAsGroup: -1 }
      containers: [{ name: restore, image: 'quorate:0.1.0', command: [sleep] }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: '' } }]
- GET: /api/v1/namespaces/$ns/pods/restore
- PATCH: /api/v1/namespaces/$ns/persistentvolumeclaims/data-copies-shard-0-0?fieldManager=kubectl-label
  as: merge
  body: { metadata: { labels: { quorate.io/cluster-id: one } } }
- GET: /api/v1/namespaces/$ns/persistentvolumeclaims?fieldSelector=metadata.name%3Ddata-copies-shard-0-0
- GET: /api/v1/namespaces/$ns/persistentvolumeclaims?fieldSelector=metadata.name!%3Ddata-copies-shard-0-0
- DELETE: /api/v1/namespaces/$ns/persistentvolumeclaims/data-copies-shard-0-0
  body: { propagationPolicy: Background }
- until: /api/v1/namespaces/$ns/persistentvolumeclaims/data-copies-shard-0-0
  holds: { code: 404 }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  body: { apiVersion: quorate.io/v1alpha1, kind: StorageCluster, metadata: { name: copies }, spec: { version: 0.1.0 } }
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldSelector=metadata.name%3Dcopies
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldSelector=spec.version%3D0.1.0
- GET: /api/v1/namespaces?fieldSelector=metadata.name%3D$ns
  keep: { version-listed: metadata.resourceVersion }
- PATCH: /api/v1/namespaces/$ns?fieldManager=kubectl-annotate
  as: merge
  body: { metadata: { annotations: { quorate.io/deletion-protection: 'true' } } }
- watch: /api/v1/namespaces?fieldSelector=metadata.name%3D$ns&resourceVersion=$version-listed&timeoutSeconds=30
  events: 1
- PATCH: /api/v1/namespaces/$ns?fieldManager=kubectl-annotate
  as: merge
  body: { metadata: { annotations: { quorate.io/deletion-protection: null } } }
# Nodes differ between clusters, so this is only a dry run.
- POST: /api/v1/nodes?dryRun=All
  body:
    metadata: { name: golden-machine }
    spec:
      taints:
        - { key: node.kubernetes.io/out-of-service, value: e2e, effect: NoExecute, timeAdded: '2026-01-01T00:00:00Z' }
        - { key: node.kubernetes.io/unreachable, effect: NoExecute, timeAdded: '2026-01-01T00:00:01Z' }
- PATCH: /api/v1/nodes/golden-machine?fieldManager=kubectl-taint
  as: strategic
  body: { spec: { taints: [{ key: node.kubernetes.io/unreachable, effect: NoExecute, timeAdded: '2026-01-01T00:00:01Z' }] } }
- POST: /apis/rbac.authorization.k8s.io/v1/clusterroles?fieldManager=helm
  body:
    metadata: { name: golden-some-namespaces, labels: { app.kubernetes.io/managed-by: Helm } }
    rules:
      - { apiGroups: [quorate.io], resources: [storageclusters], verbs: [get, list, watch] }
      - { apiGroups: [''], resources: [nodes], verbs: [get] }
- PATCH: /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-some-namespaces?fieldManager=helm
  as: strategic
  body: { rules: [{ apiGroups: [''], resources: [nodes], verbs: [get, list] }] }
- PATCH: /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-some-namespaces?fieldManager=helm
  as: strategic
  body: { rules: [{ apiGroups: [''], resources: [nodes], verbs: [] }] }
- DELETE: /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-some-namespaces
  body: { propagationPolicy: Background }
- POST: /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldManager=kubectl-create
  body:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: notes.golden.quorate.io }
    spec:
      group: golden.quorate.io
      names: { kind: Note, plural: notes }
      scope: Namespaced
      versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
- until: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.golden.quorate.io
  holds: { status.conditions.0.status: 'True', status.conditions.1.status: 'True' }
- PATCH: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.golden.quorate.io?fieldManager=kubectl-annotate
  as: merge
  body: { metadata: { annotations: { meta.helm.sh/release-name: quorate, meta.helm.sh/release-namespace: quorate-system } } }
- PATCH: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.golden.quorate.io?fieldManager=kubectl-label
  as: merge
  body: { metadata: { labels: { app.kubernetes.io/managed-by: Helm } } }
# If the storage for the objects isn't ready when the definition is deleted, the API server can take minutes to try again.
- until: /apis/golden.quorate.io/v1/notes
  holds: { code: 200 }
# The API server adds a condition of its own, as in definitions.yaml.
- DELETE: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.golden.quorate.io
  unseen: true
- until: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.golden.quorate.io
  holds: { code: 404 }
