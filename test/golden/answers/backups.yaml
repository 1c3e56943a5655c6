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
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:encryptionSecret: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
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
              f:restoreFrom:
                .: {}
                f:cluster: {}
                f:storage:
                  .: {}
                  f:encryptionSecret: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
                f:time: {}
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
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 1
        recoveryWindow: 7d
        storage:
          encryptionSecret: key
          volume:
            claimName: archive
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
      restoreFrom:
        cluster: old
        storage:
          encryptionSecret: key
          volume:
            claimName: archive
        time: <time>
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
      version: 0.1.0
    status:
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.restoreFrom
          message: >-
            Forbidden: spec.restoreFrom cannot be added later, removed during the restore, or changed after it; create a new
            StorageCluster instead
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.restoreFrom: Forbidden: spec.restoreFrom cannot be added later, removed
      during the restore, or changed after it; create a new StorageCluster instead
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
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
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:encryptionSecret: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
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
              f:restoreFrom:
                .: {}
                f:cluster: {}
                f:storage:
                  .: {}
                  f:encryptionSecret: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
                f:time: {}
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
            f:status:
              f:backup:
                .: {}
                f:earliestRecoverableTime: {}
                f:gaps: {}
                f:lastBackupTime: {}
                f:lastVerifiedTime: {}
                f:latestRecoverableTime: {}
                f:message: {}
                f:since: {}
                f:state: {}
              f:clusterId: {}
              f:restore:
                .: {}
                f:memberId: {}
                f:message: {}
                f:since: {}
                f:state: {}
                f:time: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 1
        recoveryWindow: 7d
        storage:
          encryptionSecret: key
          volume:
            claimName: archive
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
      restoreFrom:
        cluster: old
        storage:
          encryptionSecret: key
          volume:
            claimName: archive
        time: <time>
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
      version: 0.1.0
    status:
      backup:
        earliestRecoverableTime: <time>
        gaps: []
        lastBackupTime: <time>
        lastVerifiedTime: <time>
        latestRecoverableTime: <time>
        message: no space
        since: <time>
        state: Failing
      clusterId: orders-1
      observedGeneration: 0
      restore:
        memberId: 00000000000000aa
        message: no key
        since: <time>
        state: Failing
        time: <time>
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
            f:status:
              f:backup:
                .: {}
                f:earliestRecoverableTime: {}
                f:gaps: {}
                f:lastBackupTime: {}
                f:lastVerifiedTime: {}
                f:latestRecoverableTime: {}
                f:message: {}
                f:since: {}
                f:state: {}
              f:clusterId: {}
              f:restore:
                .: {}
                f:memberId: {}
                f:message: {}
                f:since: {}
                f:state: {}
                f:time: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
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
      version: 0.1.0
    status:
      backup:
        earliestRecoverableTime: <time>
        gaps: []
        lastBackupTime: <time>
        lastVerifiedTime: <time>
        latestRecoverableTime: <time>
        message: no space
        since: <time>
        state: Failing
      clusterId: orders-1
      observedGeneration: 0
      restore:
        memberId: 00000000000000aa
        message: no key
        since: <time>
        state: Failing
        time: <time>
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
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
            f:status:
              f:clusterId: {}
              f:restore:
                .: {}
                f:memberId: {}
                f:message: {}
                f:since: {}
                f:state: {}
                f:time: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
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
      version: 0.1.0
    status:
      clusterId: orders-1
      observedGeneration: 0
      restore:
        memberId: 00000000000000aa
        message: no key
        since: <time>
        state: Failing
        time: <time>
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    items: []
    kind: ScheduledBackupList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: ScheduledBackup
    metadata:
      annotations:
        team: shop
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:team: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
              f:immediate: {}
              f:schedule: {}
              f:suspend: {}
              f:timeZone: {}
          manager: kubectl-create
          operation: Update
      name: nightly
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      deadlineSeconds: 60
      immediate: true
      schedule: '@daily'
      suspend: false
      timeZone: UTC
    status:
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups?fieldManager=kubectl-create
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: ScheduledBackup
    metadata:
      annotations:
        team: shop
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:team: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
              f:immediate: {}
              f:schedule: {}
              f:suspend: {}
              f:timeZone: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:lastBackup: {}
              f:lastScheduleTime: {}
              f:lastSuccessfulTime: {}
              f:nextScheduleTime: {}
              f:observedGeneration: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: nightly
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      deadlineSeconds: 60
      immediate: true
      schedule: '@daily'
      suspend: false
      timeZone: UTC
    status:
      conditions:
        - lastTransitionTime: <time>
          message: ok
          reason: Scheduled
          status: 'True'
          type: Ready
      lastBackup: first
      lastScheduleTime: <time>
      lastSuccessfulTime: <time>
      nextScheduleTime: <time>
      observedGeneration: 1
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups/nightly/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: ScheduledBackup
    metadata:
      annotations:
        team: shop
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:team: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
              f:immediate: {}
              f:schedule: {}
              f:suspend: {}
              f:timeZone: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:lastBackup: {}
              f:lastScheduleTime: {}
              f:lastSuccessfulTime: {}
              f:nextScheduleTime: {}
              f:observedGeneration: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: nightly
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      deadlineSeconds: 60
      immediate: true
      schedule: '@daily'
      suspend: false
      timeZone: UTC
    status:
      conditions:
        - lastTransitionTime: <time>
          message: ok
          reason: Scheduled
          status: 'True'
          type: Ready
      lastBackup: first
      lastScheduleTime: <time>
      lastSuccessfulTime: <time>
      nextScheduleTime: <time>
      observedGeneration: 1
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups/nightly
  warnings: []
- events:
    - object:
        apiVersion: quorate.io/v1alpha1
        kind: ScheduledBackup
        metadata:
          annotations:
            team: shop
          creationTimestamp: <time>
          generation: 1
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:annotations:
                    .: {}
                    f:team: {}
                f:spec:
                  .: {}
                  f:cluster: {}
                  f:deadlineSeconds: {}
                  f:immediate: {}
                  f:schedule: {}
                  f:suspend: {}
                  f:timeZone: {}
              manager: kubectl-create
              operation: Update
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:status:
                  f:conditions:
                    .: {}
                    k:{"type":"Ready"}:
                      .: {}
                      f:lastTransitionTime: {}
                      f:message: {}
                      f:reason: {}
                      f:status: {}
                      f:type: {}
                  f:lastBackup: {}
                  f:lastScheduleTime: {}
                  f:lastSuccessfulTime: {}
                  f:nextScheduleTime: {}
                  f:observedGeneration: {}
              manager: quorate-operator
              operation: Update
              subresource: status
          name: nightly
          namespace: golden-backups
          resourceVersion: <version>
          uid: <uid 2>
        spec:
          cluster: orders
          deadlineSeconds: 60
          immediate: true
          schedule: '@daily'
          suspend: false
          timeZone: UTC
        status:
          conditions:
            - lastTransitionTime: <time>
              message: ok
              reason: Scheduled
              status: 'True'
              type: Ready
          lastBackup: first
          lastScheduleTime: <time>
          lastSuccessfulTime: <time>
          nextScheduleTime: <time>
          observedGeneration: 1
      type: MODIFIED
  step: watch /apis/quorate.io/v1alpha1/namespaces/$ns/scheduledbackups?resourceVersion=$first
- body:
    apiVersion: quorate.io/v1alpha1
    items: []
    kind: BackupList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/backups
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: Backup
    metadata:
      annotations:
        team: shop
      creationTimestamp: <time>
      generation: 1
      labels:
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:team: {}
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 2>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
          manager: quorate-operator
          operation: Update
      name: first
      namespace: golden-backups
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          controller: true
          kind: ScheduledBackup
          name: nightly
          uid: <uid 2>
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      cluster: orders
      deadlineSeconds: 60
    status:
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/backups?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: Backup
    metadata:
      annotations:
        team: shop
      creationTimestamp: <time>
      generation: 1
      labels:
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:team: {}
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 2>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:bytes: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:full: {}
              f:id: {}
              f:index: {}
              f:keys: {}
              f:observedGeneration: {}
              f:phase: {}
              f:stateHash: {}
              f:time: {}
              f:uploadedBytes: {}
              f:verifiedTime: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: first
      namespace: golden-backups
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          controller: true
          kind: ScheduledBackup
          name: nightly
          uid: <uid 2>
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      cluster: orders
      deadlineSeconds: 60
    status:
      bytes: 300
      clusterId: orders-1
      conditions:
        - lastTransitionTime: <time>
          message: ok
          reason: Completed
          status: 'True'
          type: Ready
      full: true
      id: 1577836800123-0a1b2c3d
      index: 7
      keys: 1
      observedGeneration: 1
      phase: Completed
      stateHash: 243f6a8885a308d3
      time: <time>
      uploadedBytes: 300
      verifiedTime: <time>
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/backups/first/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: Backup
    metadata:
      annotations:
        team: shop
      creationTimestamp: <time>
      generation: 1
      labels:
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:team: {}
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 2>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:deadlineSeconds: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:bytes: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:full: {}
              f:id: {}
              f:index: {}
              f:keys: {}
              f:observedGeneration: {}
              f:phase: {}
              f:stateHash: {}
              f:time: {}
              f:uploadedBytes: {}
              f:verifiedTime: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: first
      namespace: golden-backups
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          controller: true
          kind: ScheduledBackup
          name: nightly
          uid: <uid 2>
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      cluster: orders
      deadlineSeconds: 60
    status:
      bytes: 300
      clusterId: orders-1
      conditions:
        - lastTransitionTime: <time>
          message: ok
          reason: Completed
          status: 'True'
          type: Ready
      full: true
      id: 1577836800123-0a1b2c3d
      index: 7
      keys: 1
      observedGeneration: 1
      phase: Completed
      stateHash: 243f6a8885a308d3
      time: <time>
      uploadedBytes: 300
      verifiedTime: <time>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/backups/first
  warnings: []
- events:
    - object:
        apiVersion: quorate.io/v1alpha1
        kind: Backup
        metadata:
          annotations:
            team: shop
          creationTimestamp: <time>
          generation: 1
          labels:
            quorate.io/cluster: orders
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:annotations:
                    .: {}
                    f:team: {}
                  f:labels:
                    .: {}
                    f:quorate.io/cluster: {}
                  f:ownerReferences:
                    .: {}
                    k:{"uid":"<uid 2>"}: {}
                f:spec:
                  .: {}
                  f:cluster: {}
                  f:deadlineSeconds: {}
              manager: quorate-operator
              operation: Update
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:status:
                  f:bytes: {}
                  f:clusterId: {}
                  f:conditions:
                    .: {}
                    k:{"type":"Ready"}:
                      .: {}
                      f:lastTransitionTime: {}
                      f:message: {}
                      f:reason: {}
                      f:status: {}
                      f:type: {}
                  f:full: {}
                  f:id: {}
                  f:index: {}
                  f:keys: {}
                  f:observedGeneration: {}
                  f:phase: {}
                  f:stateHash: {}
                  f:time: {}
                  f:uploadedBytes: {}
                  f:verifiedTime: {}
              manager: quorate-operator
              operation: Update
              subresource: status
          name: first
          namespace: golden-backups
          ownerReferences:
            - apiVersion: quorate.io/v1alpha1
              controller: true
              kind: ScheduledBackup
              name: nightly
              uid: <uid 2>
          resourceVersion: <version>
          uid: <uid 3>
        spec:
          cluster: orders
          deadlineSeconds: 60
        status:
          bytes: 300
          clusterId: orders-1
          conditions:
            - lastTransitionTime: <time>
              message: ok
              reason: Completed
              status: 'True'
              type: Ready
          full: true
          id: 1577836800123-0a1b2c3d
          index: 7
          keys: 1
          observedGeneration: 1
          phase: Completed
          stateHash: 243f6a8885a308d3
          time: <time>
          uploadedBytes: 300
          verifiedTime: <time>
      type: MODIFIED
  step: watch /apis/quorate.io/v1alpha1/namespaces/$ns/backups?resourceVersion=$second
- body:
    apiVersion: v1
    details:
      group: quorate.io
      kind: backups
      name: first
      uid: <uid 3>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/quorate.io/v1alpha1/namespaces/$ns/backups/first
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
            f:metadata:
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:replicas: {}
              f:selector: {}
              f:strategy:
                f:type: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:affinity:
                    f:podAffinity:
                      f:preferredDuringSchedulingIgnoredDuringExecution: {}
                  f:containers:
                    k:{"name":"archiver"}:
                      .: {}
                      f:image: {}
                      f:name: {}
                      f:volumeMounts:
                        k:{"mountPath":"/keys"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                  f:enableServiceLinks: {}
                  f:securityContext:
                    f:fsGroup: {}
                    f:fsGroupChangePolicy: {}
                    f:runAsGroup: {}
                    f:runAsUser: {}
                  f:volumes:
                    k:{"name":"archive"}:
                      .: {}
                      f:name: {}
                      f:persistentVolumeClaim:
                        f:claimName: {}
                    k:{"name":"keys"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
          manager: quorate-operator
          operation: Apply
      name: orders-archiver
      namespace: golden-backups
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 4>
    spec:
      progressDeadlineSeconds: 600
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: archiver
      strategy:
        type: Recreate
      template:
        metadata:
          labels:
            app: archiver
        spec:
          affinity:
            podAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app: archiver
                    topologyKey: kubernetes.io/hostname
                  weight: 100
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              name: archiver
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              volumeMounts:
                - mountPath: /keys
                  name: keys
                  readOnly: true
          dnsPolicy: ClusterFirst
          enableServiceLinks: false
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext:
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 65532
            runAsUser: 65532
          terminationGracePeriodSeconds: 30
          volumes:
            - name: keys
              secret:
                defaultMode: 288
                secretName: key
            - name: archive
              persistentVolumeClaim:
                claimName: archive
    status: {}
  code: 201
  step: PATCH /apis/apps/v1/namespaces/$ns/deployments/orders-archiver?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    details:
      group: apps
      kind: deployments
      name: orders-archiver
      uid: <uid 4>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/apps/v1/namespaces/$ns/deployments/orders-archiver
  warnings: []
- body:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: networking.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:podSelector: {}
              f:policyTypes: {}
          manager: quorate-operator
          operation: Apply
      name: orders-archiver
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 5>
    spec:
      podSelector:
        matchLabels:
          app: archiver
      policyTypes:
        - Ingress
  code: 201
  step: PATCH /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-archiver?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: networking.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:ingress: {}
              f:podSelector: {}
              f:policyTypes: {}
          manager: quorate-operator
          operation: Apply
      name: orders-archiver
      namespace: golden-backups
      resourceVersion: <version>
      uid: <uid 5>
    spec:
      ingress:
        - ports:
            - port: 8080
              protocol: TCP
      podSelector:
        matchLabels:
          app: archiver
      policyTypes:
        - Ingress
  code: 200
  step: PATCH /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-archiver?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    details:
      group: networking.k8s.io
      kind: networkpolicies
      name: orders-archiver
      uid: <uid 5>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-archiver
  warnings: []
