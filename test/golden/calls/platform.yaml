# The fields for a platform's rules: inherited metadata, further containers, client certificates and IP families.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders }
    spec:
      version: 0.3.0
      inheritedMetadata: { labels: { team: a }, annotations: { example.com/owner: a } }
      auth: { passwordSecretRef: { name: vault, key: redis } }
      tls: { clients: Require, clientCASecretName: client-ca, clientCertificates: Required }
      service: { ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv4] }
      podTemplate:
        spec:
          env: [{ name: SITE, value: berlin }]
          volumes: [{ name: shared, emptyDir: {} }, { name: cart, secret: { secretName: cart } }]
          volumeMounts: [{ name: shared, mountPath: /shared }]
          initContainers: [{ name: first, image: 'a:1', command: [a], volumeMounts: [{ name: shared, mountPath: /shared }] }]
          sidecars: [{ name: helper, image: 'a:1', command: [a], volumeMounts: [{ name: shared, mountPath: /shared }] }]
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { inheritedMetadata: { labels: { app.kubernetes.io/name: a } } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { podTemplate: { spec: { volumeMounts: [{ name: shared, mountPath: /data/more }] } } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { podTemplate: { spec: { sidecars: [{ name: a, image: 'a:1', ports: [{ containerPort: 8080 }] }] } } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { inheritedMetadata: null, service: null } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      rolledBack: { note: '{}', template: '{}' }
      tls:
        clients: Require
        clientCertificates: Required
        members: Require
        http: Require
        source: Operator
        expiresAt: '2027-01-01T00:00:00Z'
- PATCH: /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: v1
    kind: Service
    metadata: { name: orders, namespace: $ns, labels: { team: a }, annotations: { example.com/owner: a } }
    spec:
      ipFamilyPolicy: PreferDualStack
      ipFamilies: [IPv4]
      ports: [{ name: client, port: 6379, targetPort: client, protocol: TCP }]
  keep: { version: metadata.resourceVersion }
- PATCH: /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator
  as: merge
  body: { metadata: { resourceVersion: $version, labels: { team: b }, annotations: { example.com/owner: null } } }
- PATCH: /apis/apps/v1/namespaces/$ns/statefulsets/orders-shard-0?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: orders-shard-0, namespace: $ns }
    spec:
      replicas: 0
      selector: { matchLabels: { app: orders } }
      template: &template
        metadata: { labels: { app: orders } }
        spec:
          initContainers:
            - name: first
              image: a:1
              command: [a]
              imagePullPolicy: IfNotPresent
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              volumeMounts: [{ name: shared, mountPath: /shared }]
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                runAsNonRoot: true
                capabilities: { drop: [ALL] }
                seccompProfile: { type: RuntimeDefault }
          containers: [{ name: node, image: 'a:1', command: [a] }]
          volumes:
            - { name: shared, emptyDir: {} }
            - { name: client-ca, secret: { secretName: client-ca, optional: false, items: [{ key: ca.crt, path: ca.crt }] } }
      volumeClaimTemplates:
        - metadata: { name: data, labels: { team: a }, annotations: { example.com/owner: a } }
          spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
- PATCH: /apis/apps/v1/namespaces/$ns/deployments/orders-archiver?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: apps/v1
    kind: Deployment
    metadata: { name: orders-archiver, namespace: $ns }
    spec: { replicas: 0, selector: { matchLabels: { app: orders } }, template: *template }
# A patch of inherited metadata is rejected if the object has changed.
# Other lists compare the new object.
- POST: /api/v1/namespaces/$ns/persistentvolumeclaims
  unseen: true
  body:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: stale }
    spec: { storageClassName: none-such, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
- PATCH: /api/v1/namespaces/$ns/persistentvolumeclaims/stale?fieldManager=quorate-operator
  as: merge
  body: { metadata: { resourceVersion: '1', labels: { team: b } } }
# Other lists compare the new object.
- POST: /apis/policy/v1/namespaces/$ns/poddisruptionbudgets
  unseen: true
  body:
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: { name: stale }
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: orders } } }
- PATCH: /apis/policy/v1/namespaces/$ns/poddisruptionbudgets/stale?fieldManager=quorate-operator
  as: merge
  body: { metadata: { resourceVersion: '1', labels: { team: b } } }
# Other lists compare the new object.
- POST: /api/v1/namespaces/$ns/pods
  unseen: true
  body:
    apiVersion: v1
    kind: Pod
    metadata: { name: stale }
    spec: { schedulerName: nobody, automountServiceAccountToken: false, containers: [{ name: node, image: 'a:1' }] }
- PATCH: /api/v1/namespaces/$ns/pods/stale?fieldManager=quorate-operator
  as: merge
  body: { metadata: { resourceVersion: '1', labels: { team: b } } }
