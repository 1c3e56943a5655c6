# Workload identity, a restore in place, drills and kept backups.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, namespace: $ns }
    spec:
      version: 0.3.0
      backup:
        drill: { schedule: '@weekly', timeZone: UTC }
        storage:
          serviceAccountName: archiver
          s3:
            bucket: backups
            endpoint: https://s3.example.com
            stsEndpoint: https://sts.example.com
            caSecret: ca
            webIdentity: { roleArn: 'arn:aws:iam::123456789012:role/backups', audience: sts.example.com }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-quorate
  as: merge
  body:
    spec:
      restoreInPlace:
        { backup: good, time: null, clusterId: null, damagedObjects: null, confirm: old/1, finalBackup: true, attempt: 1 }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      configuration: null
      generation: null
      restoreDrill:
        { result: Passed, time: &time '2020-01-01T00:00:00Z', durationSeconds: 1, restoredTime: *time, keys: 1, nextTime: *time }
      restoreInPlace:
        state: Restoring
        since: *time
        message: creating new members
        request: 8b036b81a92a35d7
        confirm: old/1
        point: { time: *time, backup: good, clusterId: orders-1 }
        finalBackup: before-restore
        finalBackupUid: ea20196dfd74a565
        clusterId: orders-1
        generation: 2
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/backups?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: Backup
    metadata: { name: good, namespace: $ns }
    spec: { cluster: orders, keep: true }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/backups/good/status?fieldManager=quorate-operator
  as: merge
  body: { status: { kept: true } }
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/backups?fieldSelector=metadata.name%3Dgood
- PATCH: /apis/apps/v1/namespaces/$ns/deployments/orders-archiver?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: apps/v1
    kind: Deployment
    metadata: { name: orders-archiver, namespace: $ns }
    spec:
      replicas: 0
      selector: { matchLabels: { app: archiver } }
      template:
        metadata: { labels: { app: archiver } }
        spec:
          affinity: {}
          containers: [{ name: archiver, image: 'quorate:0.3.0' }]
          volumes:
            - name: identity
              projected:
                { sources: [{ serviceAccountToken: { audience: sts.example.com, expirationSeconds: 3600, path: token } }] }
- POST: /api/v1/namespaces/$ns/pods?fieldManager=kubectl-create
  body:
    apiVersion: v1
    kind: Pod
    metadata: { name: storage, namespace: $ns }
    spec:
      schedulerName: nobody
      automountServiceAccountToken: false
      securityContext: {}
      containers: [{ name: storage, image: 'quorate:0.3.0', env: [{ name: KEY, value: secret }] }]
