# What a real API server answered; written by `make e2e-record`.
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
              f:backup:
                .: {}
                f:drill:
                  .: {}
                  f:schedule: {}
                  f:timeZone: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:s3:
                    .: {}
                    f:bucket: {}
                    f:caSecret: {}
                    f:endpoint: {}
                    f:stsEndpoint: {}
                    f:webIdentity:
                      .: {}
                      f:audience: {}
                      f:roleArn: {}
                  f:serviceAccountName: {}
              f:hibernate: {}
              f:imagePullPolicy: {}
              f:limits: {}
              f:paused: {}
              f:podTemplate:
                .: {}
                f:metadata: {}
                f:spec:
                  .: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                  f:terminationGracePeriodSeconds: {}
              f:replicas: {}
              f:replication:
                .: {}
                f:protocol: {}
              f:shards: {}
              f:storage:
                .: {}
                f:retention:
                  .: {}
                  f:whenDeleted: {}
                  f:whenScaled: {}
                f:size: {}
              f:tls:
                .: {}
                f:caOverlapSeconds: {}
                f:clients: {}
                f:http: {}
                f:members: {}
              f:update:
                .: {}
                f:canary:
                  .: {}
                  f:deadlineSeconds: {}
                  f:steadySeconds: {}
                f:strategy: {}
              f:version: {}
          manager: kubectl-create
          operation: Update
      name: orders
      namespace: golden-restores
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        drill:
          schedule: '@weekly'
          timeZone: UTC
        logIntervalSeconds: 10
        recoveryWindow: 7d
        storage:
          s3:
            bucket: backups
            caSecret: ca
            endpoint: https://s3.example.com
            stsEndpoint: https://sts.example.com
            webIdentity:
              audience: sts.example.com
              roleArn: arn:aws:iam::123456789012:role/backups
          serviceAccountName: archiver
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: false
      podTemplate:
        metadata: {}
        spec:
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          terminationGracePeriodSeconds: 30
      replicas: 3
      replication:
        protocol: Raft
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 3600
        clients: AcceptBoth
        http: Require
        members: Require
      update:
        canary:
          deadlineSeconds: 600
          steadySeconds: 10
        strategy: Rolling
      version: 0.3.0
    status:
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
              f:backup:
                .: {}
                f:drill:
                  .: {}
                  f:schedule: {}
                  f:timeZone: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:s3:
                    .: {}
                    f:bucket: {}
                    f:caSecret: {}
                    f:endpoint: {}
                    f:stsEndpoint: {}
                    f:webIdentity:
                      .: {}
                      f:audience: {}
                      f:roleArn: {}
                  f:serviceAccountName: {}
              f:hibernate: {}
              f:imagePullPolicy: {}
              f:limits: {}
              f:paused: {}
              f:podTemplate:
                .: {}
                f:metadata: {}
                f:spec:
                  .: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                  f:terminationGracePeriodSeconds: {}
              f:replicas: {}
              f:replication:
                .: {}
                f:protocol: {}
              f:shards: {}
              f:storage:
                .: {}
                f:retention:
                  .: {}
                  f:whenDeleted: {}
                  f:whenScaled: {}
                f:size: {}
              f:tls:
                .: {}
                f:caOverlapSeconds: {}
                f:clients: {}
                f:http: {}
                f:members: {}
              f:update:
                .: {}
                f:canary:
                  .: {}
                  f:deadlineSeconds: {}
                  f:steadySeconds: {}
                f:strategy: {}
              f:version: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:restoreInPlace:
                .: {}
                f:attempt: {}
                f:backup: {}
                f:confirm: {}
                f:finalBackup: {}
          manager: kubectl-quorate
          operation: Update
      name: orders
      namespace: golden-restores
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        drill:
          schedule: '@weekly'
          timeZone: UTC
        logIntervalSeconds: 10
        recoveryWindow: 7d
        storage:
          s3:
            bucket: backups
            caSecret: ca
            endpoint: https://s3.example.com
            stsEndpoint: https://sts.example.com
            webIdentity:
              audience: sts.example.com
              roleArn: arn:aws:iam::123456789012:role/backups
          serviceAccountName: archiver
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: false
      podTemplate:
        metadata: {}
        spec:
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          terminationGracePeriodSeconds: 30
      replicas: 3
      replication:
        protocol: Raft
      restoreInPlace:
        attempt: 1
        backup: good
        confirm: old/1
        finalBackup: true
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 3600
        clients: AcceptBoth
        http: Require
        members: Require
      update:
        canary:
          deadlineSeconds: 600
          steadySeconds: 10
        strategy: Rolling
      version: 0.3.0
    status:
      observedGeneration: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-quorate
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
              f:backup:
                .: {}
                f:drill:
                  .: {}
                  f:schedule: {}
                  f:timeZone: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:s3:
                    .: {}
                    f:bucket: {}
                    f:caSecret: {}
                    f:endpoint: {}
                    f:stsEndpoint: {}
                    f:webIdentity:
                      .: {}
                      f:audience: {}
                      f:roleArn: {}
                  f:serviceAccountName: {}
              f:hibernate: {}
              f:imagePullPolicy: {}
              f:limits: {}
              f:paused: {}
              f:podTemplate:
                .: {}
                f:metadata: {}
                f:spec:
                  .: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                  f:terminationGracePeriodSeconds: {}
              f:replicas: {}
              f:replication:
                .: {}
                f:protocol: {}
              f:shards: {}
              f:storage:
                .: {}
                f:retention:
                  .: {}
                  f:whenDeleted: {}
                  f:whenScaled: {}
                f:size: {}
              f:tls:
                .: {}
                f:caOverlapSeconds: {}
                f:clients: {}
                f:http: {}
                f:members: {}
              f:update:
                .: {}
                f:canary:
                  .: {}
                  f:deadlineSeconds: {}
                  f:steadySeconds: {}
                f:strategy: {}
              f:version: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:restoreInPlace:
                .: {}
                f:attempt: {}
                f:backup: {}
                f:confirm: {}
                f:finalBackup: {}
          manager: kubectl-quorate
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:restoreDrill:
                .: {}
                f:durationSeconds: {}
                f:keys: {}
                f:nextTime: {}
                f:restoredTime: {}
                f:result: {}
                f:time: {}
              f:restoreInPlace:
                .: {}
                f:clusterId: {}
                f:confirm: {}
                f:finalBackup: {}
                f:finalBackupUid: {}
                f:generation: {}
                f:message: {}
                f:point:
                  .: {}
                  f:backup: {}
                  f:clusterId: {}
                  f:time: {}
                f:request: {}
                f:since: {}
                f:state: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-restores
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        drill:
          schedule: '@weekly'
          timeZone: UTC
        logIntervalSeconds: 10
        recoveryWindow: 7d
        storage:
          s3:
            bucket: backups
            caSecret: ca
            endpoint: https://s3.example.com
            stsEndpoint: https://sts.example.com
            webIdentity:
              audience: sts.example.com
              roleArn: arn:aws:iam::123456789012:role/backups
          serviceAccountName: archiver
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: false
      podTemplate:
        metadata: {}
        spec:
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          terminationGracePeriodSeconds: 30
      replicas: 3
      replication:
        protocol: Raft
      restoreInPlace:
        attempt: 1
        backup: good
        confirm: old/1
        finalBackup: true
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 3600
        clients: AcceptBoth
        http: Require
        members: Require
      update:
        canary:
          deadlineSeconds: 600
          steadySeconds: 10
        strategy: Rolling
      version: 0.3.0
    status:
      observedGeneration: 0
      restoreDrill:
        durationSeconds: 1
        keys: 1
        nextTime: <time>
        restoredTime: <time>
        result: Passed
        time: <time>
      restoreInPlace:
        clusterId: orders-1
        confirm: old/1
        finalBackup: before-restore
        finalBackupUid: ea20196dfd74a565
        generation: 2
        message: creating new members
        point:
          backup: good
          clusterId: orders-1
          time: <time>
        request: 8b036b81a92a35d7
        since: <time>
        state: Restoring
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: Backup
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
              f:keep: {}
          manager: kubectl-create
          operation: Update
      name: good
      namespace: golden-restores
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      deadlineSeconds: 3600
      keep: true
    status:
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/backups?fieldManager=kubectl-create
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: Backup
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
              f:keep: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:kept: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: good
      namespace: golden-restores
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      deadlineSeconds: 3600
      keep: true
    status:
      kept: true
      observedGeneration: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/backups/good/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    items:
      - apiVersion: quorate.io/v1alpha1
        kind: Backup
        metadata:
          creationTimestamp: <time>
          generation: 1
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:spec:
                  .: {}
                  f:cluster: {}
                  f:deadlineSeconds: {}
                  f:keep: {}
              manager: kubectl-create
              operation: Update
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:status:
                  f:kept: {}
              manager: quorate-operator
              operation: Update
              subresource: status
          name: good
          namespace: golden-restores
          resourceVersion: <version>
          uid: <uid 2>
        spec:
          cluster: orders
          deadlineSeconds: 3600
          keep: true
        status:
          kept: true
          observedGeneration: 0
    kind: BackupList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/backups?fieldSelector=metadata.name%3Dgood
  warnings: []
- body:
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:replicas: {}
              f:selector: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:affinity: {}
                  f:containers:
                    k:{"name":"archiver"}:
                      .: {}
                      f:image: {}
                      f:name: {}
                  f:volumes:
                    k:{"name":"identity"}:
                      .: {}
                      f:name: {}
                      f:projected:
                        f:sources: {}
          manager: quorate-operator
          operation: Apply
      name: orders-archiver
      namespace: golden-restores
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      progressDeadlineSeconds: 600
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: archiver
      strategy:
        rollingUpdate:
          maxSurge: 25%
          maxUnavailable: 25%
        type: RollingUpdate
      template:
        metadata:
          labels:
            app: archiver
        spec:
          affinity: {}
          containers:
            - image: quorate:0.3.0
              imagePullPolicy: IfNotPresent
              name: archiver
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - name: identity
              projected:
                defaultMode: 420
                sources:
                  - serviceAccountToken:
                      audience: sts.example.com
                      expirationSeconds: 3600
                      path: token
    status: {}
  code: 201
  step: PATCH /apis/apps/v1/namespaces/$ns/deployments/orders-archiver?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    kind: Pod
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:automountServiceAccountToken: {}
              f:containers:
                k:{"name":"storage"}:
                  .: {}
                  f:env:
                    .: {}
                    k:{"name":"KEY"}:
                      .: {}
                      f:name: {}
                      f:value: {}
                  f:image: {}
                  f:imagePullPolicy: {}
                  f:name: {}
                  f:resources: {}
                  f:terminationMessagePath: {}
                  f:terminationMessagePolicy: {}
              f:dnsPolicy: {}
              f:enableServiceLinks: {}
              f:restartPolicy: {}
              f:schedulerName: {}
              f:securityContext: {}
              f:terminationGracePeriodSeconds: {}
          manager: kubectl-create
          operation: Update
      name: storage
      namespace: golden-restores
      resourceVersion: <version>
      uid: <uid 4>
    spec:
      automountServiceAccountToken: false
      containers:
        - env:
            - name: KEY
              value: secret
          image: quorate:0.3.0
          imagePullPolicy: IfNotPresent
          name: storage
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      enableServiceLinks: true
      preemptionPolicy: PreemptLowerPriority
      priority: 0
      restartPolicy: Always
      schedulerName: nobody
      securityContext: {}
      serviceAccount: default
      serviceAccountName: default
      terminationGracePeriodSeconds: 30
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 300
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 300
    status:
      phase: Pending
      qosClass: BestEffort
  code: 201
  step: POST /api/v1/namespaces/$ns/pods?fieldManager=kubectl-create
  warnings: []
