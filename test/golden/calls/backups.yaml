# Backups, schedules, restores, and the Deployment of an archiver.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, namespace: $ns }
    spec:
      version: 0.1.0
      backup: { logIntervalSeconds: 1, recoveryWindow: 7d, storage: { volume: { claimName: archive }, encryptionSecret: key } }
      restoreFrom:
        { cluster: old, time: '2020-01-01T00:00:00Z', storage: { volume: { claimName: archive }, encryptionSecret: key } }
  keep: { cluster: metadata.uid }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { restoreFrom: null } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      clusterId: orders-1
      restore:
        { state: Failing, since: &time '2020-01-01T00:00:00.123Z', message: no key, memberId: 00000000000000aa, time: *time }
      backup:
        state: Failing
        since: *time
        message: no space
        earliestRecoverableTime: *time
        latestRecoverableTime: *time
        lastVerifiedTime: *time
        lastBackupTime: *time
        gaps: []
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { restoreFrom: null, backup: null } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { backup: null } }
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: ScheduledBackup
    metadata: { name: nightly, namespace: $ns, annotations: { team: shop } }
    spec: { cluster: orders, schedule: '@daily', timeZone: UTC, immediate: true, suspend: false, deadlineSeconds: 60 }
  keep: { schedule: metadata.uid, first: metadata.resourceVersion }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups/nightly/status?fieldManager=quorate-operator
  as: merge
  body:
    metadata: { resourceVersion: $first }
    status:
      observedGeneration: 1
      lastBackup: first
      lastScheduleTime: *time
      lastSuccessfulTime: *time
      nextScheduleTime: *time
      conditions: [{ type: Ready, status: 'True', reason: Scheduled, message: ok, lastTransitionTime: *time }]
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups/nightly
- watch: /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups?resourceVersion=$first
  events: 1
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/backups
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/backups?fieldManager=quorate-operator
  body:
    apiVersion: quorate.io/v1alpha1
    kind: Backup
    metadata:
      name: first
      namespace: $ns
      labels: { quorate.io/cluster: orders }
      annotations: { team: shop }
      ownerReferences:
        [{ apiVersion: quorate.io/v1alpha1, kind: ScheduledBackup, name: nightly, uid: $schedule, controller: true }]
    spec: { cluster: orders, deadlineSeconds: 60 }
  keep: { backup: metadata.uid, second: metadata.resourceVersion }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/backups/first/status?fieldManager=quorate-operator
  as: merge
  body:
    metadata: { resourceVersion: $second }
    status:
      observedGeneration: 1
      phase: Completed
      id: 1577836800123-0a1b2c3d
      clusterId: orders-1
      time: *time
      verifiedTime: *time
      index: 7
      stateHash: 243f6a8885a308d3
      keys: 1
      bytes: 300
      full: true
      uploadedBytes: 300
      conditions: [{ type: Ready, status: 'True', reason: Completed, message: ok, lastTransitionTime: *time }]
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/backups/first
- watch: /apis/quorate.io/v1alpha1/namespaces/$ns/backups?resourceVersion=$second
  events: 1
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/backups/first
  body: { preconditions: { uid: $backup } }
- PATCH: /apis/apps/v1/namespaces/$ns/deployments/orders-archiver?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: orders-archiver
      namespace: $ns
      resourceVersion: '1'
      ownerReferences:
        - {
            apiVersion: quorate.io/v1alpha1,
            kind: StorageCluster,
            name: orders,
            uid: $cluster,
            controller: true,
            blockOwnerDeletion: true,
          }
    spec: &archiver
      replicas: 0
      strategy: { type: Recreate }
      selector: { matchLabels: { app: archiver } }
      template:
        metadata: { labels: { app: archiver } }
        spec:
          enableServiceLinks: false
          securityContext: { runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, fsGroupChangePolicy: OnRootMismatch }
          affinity:
            podAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - weight: 100
                  podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: archiver } } }
          containers:
            - name: archiver
              image: quorate:0.1.0
              volumeMounts: [{ name: keys, mountPath: /keys, readOnly: true }]
          volumes:
            - { name: keys, secret: { secretName: key, defaultMode: 288 } }
            - { name: archive, persistentVolumeClaim: { claimName: archive } }
  keep: { deployment: metadata.uid }
# The Deployment controller writes the status at the same time.
- PATCH: /apis/apps/v1/namespaces/$ns/deployments/orders-archiver?fieldManager=quorate-operator&force=true
  as: apply
  unseen: true
  body: { apiVersion: apps/v1, kind: Deployment, metadata: { name: orders-archiver, uid: $deployment }, spec: *archiver }
- DELETE: /apis/apps/v1/namespaces/$ns/deployments/orders-archiver
  body: { preconditions: { uid: $deployment } }
- PATCH: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-archiver?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: { name: orders-archiver, resourceVersion: '1' }
    spec: { podSelector: { matchLabels: { app: archiver } }, policyTypes: [Ingress] }
  keep: { policy: metadata.uid }
- PATCH: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-archiver?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: { name: orders-archiver, uid: $policy }
    spec:
      {
        podSelector: { matchLabels: { app: archiver } },
        policyTypes: [Ingress],
        ingress: [{ ports: [{ port: 8080, protocol: TCP }] }],
      }
- DELETE: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-archiver
  body: { preconditions: { uid: $policy } }
