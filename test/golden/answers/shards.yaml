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
              f:disruptionsMax: {}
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
      namespace: golden-shards
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      disruptionsMax: 2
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
      shards: 2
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
              f:disruptionsMax: {}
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
              f:crossSlotWarning: {}
              f:sharding:
                .: {}
                f:disrupted: {}
                f:moves: {}
                f:restores: {}
                f:shards: {}
                f:slotsLeft: {}
                f:slotsMax: {}
                f:slotsMin: {}
              f:slots: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-shards
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      disruptionsMax: 2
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
      shards: 2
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
      crossSlotWarning: keys in different slots
      observedGeneration: 0
      sharding:
        disrupted:
          - 1
        moves:
          - phase: copying
            problem: no answer
            slots: 8192
            source: 0
            target: 1
        restores:
          - clusterId: old
            memberId: 00000000000000aa
            newClusterId: new
            shard: 1
            shards: 2
            time: <time>
          - alsoLost: []
            clusterId: old
            memberId: 00000000000000ac
            newClusterId: new
            shard: 3
          - alsoLost:
              - 3
            clusterId: old
            generation: 2
            memberId: 00000000000000ab
            newClusterId: new
            owners: 0-9:0@1
            shard: 2
        shards: 2
        slotsLeft: 8192
        slotsMax: 16384
        slotsMin: 0
      slots: 8192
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
              f:disruptionsMax: {}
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
              f:backup:
                .: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:crossSlotWarning: {}
              f:sharding:
                .: {}
                f:disrupted: {}
                f:moves: {}
                f:restores: {}
                f:shards: {}
                f:slotsLeft: {}
                f:slotsMax: {}
                f:slotsMin: {}
              f:slots: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-shards
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 10
        recoveryWindow: 7d
        storage:
          volume:
            claimName: archive
      disruptionsMax: 2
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
      shards: 2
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
      crossSlotWarning: keys in different slots
      observedGeneration: 0
      sharding:
        disrupted:
          - 1
        moves:
          - phase: copying
            problem: no answer
            slots: 8192
            source: 0
            target: 1
        restores:
          - clusterId: old
            memberId: 00000000000000aa
            newClusterId: new
            shard: 1
            shards: 2
            time: <time>
          - alsoLost: []
            clusterId: old
            memberId: 00000000000000ac
            newClusterId: new
            shard: 3
          - alsoLost:
              - 3
            clusterId: old
            generation: 2
            memberId: 00000000000000ab
            newClusterId: new
            owners: 0-9:0@1
            shard: 2
        shards: 2
        slotsLeft: 8192
        slotsMax: 16384
        slotsMin: 0
      slots: 8192
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 3
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
              f:disruptionsMax: {}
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
              f:backup:
                .: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
              f:restoreFrom:
                .: {}
                f:backup: {}
                f:cluster: {}
                f:storage:
                  .: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:crossSlotWarning: {}
              f:sharding:
                .: {}
                f:disrupted: {}
                f:moves: {}
                f:restores: {}
                f:shards: {}
                f:slotsLeft: {}
                f:slotsMax: {}
                f:slotsMin: {}
              f:slots: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-shards
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 10
        recoveryWindow: 7d
        storage:
          volume:
            claimName: archive
      disruptionsMax: 2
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
        backup: nightly
        cluster: old
        storage:
          volume:
            claimName: archive
      shards: 2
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
      crossSlotWarning: keys in different slots
      observedGeneration: 0
      sharding:
        disrupted:
          - 1
        moves:
          - phase: copying
            problem: no answer
            slots: 8192
            source: 0
            target: 1
        restores:
          - clusterId: old
            memberId: 00000000000000aa
            newClusterId: new
            shard: 1
            shards: 2
            time: <time>
          - alsoLost: []
            clusterId: old
            memberId: 00000000000000ac
            newClusterId: new
            shard: 3
          - alsoLost:
              - 3
            clusterId: old
            generation: 2
            memberId: 00000000000000ab
            newClusterId: new
            owners: 0-9:0@1
            shard: 2
        shards: 2
        slotsLeft: 8192
        slotsMax: 16384
        slotsMin: 0
      slots: 8192
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 3
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
              f:disruptionsMax: {}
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
              f:backup:
                .: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
              f:restoreFrom:
                .: {}
                f:backup: {}
                f:cluster: {}
                f:storage:
                  .: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:crossSlotWarning: {}
              f:sharding:
                .: {}
                f:shards: {}
                f:slotsLeft: {}
                f:slotsMax: {}
                f:slotsMin: {}
              f:slots: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-shards
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 10
        recoveryWindow: 7d
        storage:
          volume:
            claimName: archive
      disruptionsMax: 2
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
        backup: nightly
        cluster: old
        storage:
          volume:
            claimName: archive
      shards: 2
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
      crossSlotWarning: keys in different slots
      observedGeneration: 0
      sharding:
        shards: 2
        slotsLeft: 8192
        slotsMax: 16384
        slotsMin: 0
      slots: 8192
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 3
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
              f:disruptionsMax: {}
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
              f:backup:
                .: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:storage:
                  .: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
              f:restoreFrom:
                .: {}
                f:backup: {}
                f:cluster: {}
                f:storage:
                  .: {}
                  f:volume:
                    .: {}
                    f:claimName: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:crossSlotWarning: {}
              f:slots: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-shards
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 10
        recoveryWindow: 7d
        storage:
          volume:
            claimName: archive
      disruptionsMax: 2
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
        backup: nightly
        cluster: old
        storage:
          volume:
            claimName: archive
      shards: 2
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
      crossSlotWarning: keys in different slots
      observedGeneration: 0
      slots: 8192
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageShard
    metadata:
      creationTimestamp: <time>
      generation: 1
      labels:
        quorate.io/cluster: orders
        quorate.io/shard: '1'
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:clusterId: {}
              f:shard: {}
          manager: quorate-operator
          operation: Update
      name: orders-shard-1
      namespace: golden-shards
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      clusterId: orders.shard-1.a
      shard: 1
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageShard
    metadata:
      creationTimestamp: <time>
      generation: 1
      labels:
        quorate.io/cluster: orders
        quorate.io/shard: '1'
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:clusterId: {}
              f:shard: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              .: {}
              f:blockedBy: {}
              f:bootstrap:
                .: {}
                f:epoch: {}
                f:members:
                  .: {}
                  k:{"id":"00000000000000aa"}:
                    .: {}
                    f:id: {}
                    f:name: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:configuration:
                .: {}
                f:index: {}
                f:members:
                  .: {}
                  k:{"id":"00000000000000aa"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:confirmations: {}
              f:contentComparedAt: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:lastHealthyTemplate:
                .: {}
                f:image: {}
                f:revision: {}
              f:leader: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-1-0"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:message: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
              f:observedAt: {}
              f:observedGeneration: {}
              f:phase: {}
              f:protocol: {}
              f:quorum: {}
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:retainedVolumes:
                .: {}
                k:{"volume":"first"}:
                  .: {}
                  f:member: {}
                  f:memberId: {}
                  f:volume: {}
              f:slots: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
              f:volumeChange:
                .: {}
                f:formerClasses: {}
                f:misplacedClaims: {}
                f:onlySpreads: {}
                f:spread:
                  .: {}
                  f:nodes: {}
                  f:zones: {}
                f:volumeSize: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders-shard-1
      namespace: golden-shards
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      clusterId: orders.shard-1.a
      shard: 1
    status:
      blockedBy:
        - gate: CaughtUp
          member: orders-shard-1-0
          message: not yet
          since: <time>
          unblock: wait
      bootstrap:
        epoch: 1
        members:
          - id: 00000000000000aa
            name: orders-shard-1-0
      clusterId: orders.shard-1.a
      conditions:
        - lastTransitionTime: <time>
          message: ok
          observedGeneration: 1
          reason: AllMembersReady
          status: 'True'
          type: Ready
      configuration:
        index: 1
        members:
          - id: 00000000000000aa
            name: orders-shard-1-0
            role: voter
      confirmations:
        - annotation: quorate.io/lost-shards
          shard: 1
          since: <time>
          state: Armed
          value: a
      contentComparedAt: <time>
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      lastHealthyTemplate:
        image: quorate:0.1.0
        revision: orders-shard-1-a
      leader: orders-shard-1-0
      members:
        - lag: 0
          memberId: 00000000000000aa
          message: is terminating
          name: orders-shard-1-0
          node: worker
          ready: true
          role: Leader
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: volume
      observedAt: <time>
      observedGeneration: 1
      phase: Ready
      protocol: Raft
      quorum: 1/1
      ready: 1/1
      readyReplicas: 1
      replicas: 1
      retainedVolumes:
        - member: orders-shard-1-0
          memberId: 00000000000000aa
          volume: first
      slots: 8192
      term: 1
      updatedReplicas: 1
      version: 0.1.0
      volumeChange:
        formerClasses: []
        misplacedClaims:
          - a
        onlySpreads: true
        spread:
          nodes: 3
          zones: 0
        volumeSize: 1Gi
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1/status?fieldManager=quorate-operator
  warnings: []
- events:
    - object:
        apiVersion: quorate.io/v1alpha1
        kind: StorageShard
        metadata:
          creationTimestamp: <time>
          generation: 1
          labels:
            quorate.io/cluster: orders
            quorate.io/shard: '1'
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:labels:
                    .: {}
                    f:quorate.io/cluster: {}
                    f:quorate.io/shard: {}
                  f:ownerReferences:
                    .: {}
                    k:{"uid":"<uid 1>"}: {}
                f:spec:
                  .: {}
                  f:cluster: {}
                  f:clusterId: {}
                  f:shard: {}
              manager: quorate-operator
              operation: Update
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:status:
                  .: {}
                  f:blockedBy: {}
                  f:bootstrap:
                    .: {}
                    f:epoch: {}
                    f:members:
                      .: {}
                      k:{"id":"00000000000000aa"}:
                        .: {}
                        f:id: {}
                        f:name: {}
                  f:clusterId: {}
                  f:conditions:
                    .: {}
                    k:{"type":"Ready"}:
                      .: {}
                      f:lastTransitionTime: {}
                      f:message: {}
                      f:observedGeneration: {}
                      f:reason: {}
                      f:status: {}
                      f:type: {}
                  f:configuration:
                    .: {}
                    f:index: {}
                    f:members:
                      .: {}
                      k:{"id":"00000000000000aa"}:
                        .: {}
                        f:id: {}
                        f:name: {}
                        f:role: {}
                  f:confirmations: {}
                  f:contentComparedAt: {}
                  f:featureLevel: {}
                  f:generation:
                    .: {}
                    f:id: {}
                    f:number: {}
                  f:lastHealthyTemplate:
                    .: {}
                    f:image: {}
                    f:revision: {}
                  f:leader: {}
                  f:members:
                    .: {}
                    k:{"name":"orders-shard-1-0"}:
                      .: {}
                      f:lag: {}
                      f:memberId: {}
                      f:message: {}
                      f:name: {}
                      f:node: {}
                      f:ready: {}
                      f:role: {}
                      f:version: {}
                      f:volumeSize: {}
                      f:volumeUid: {}
                  f:observedAt: {}
                  f:observedGeneration: {}
                  f:phase: {}
                  f:protocol: {}
                  f:quorum: {}
                  f:ready: {}
                  f:readyReplicas: {}
                  f:replicas: {}
                  f:retainedVolumes:
                    .: {}
                    k:{"volume":"first"}:
                      .: {}
                      f:member: {}
                      f:memberId: {}
                      f:volume: {}
                  f:slots: {}
                  f:term: {}
                  f:updatedReplicas: {}
                  f:version: {}
                  f:volumeChange:
                    .: {}
                    f:formerClasses: {}
                    f:misplacedClaims: {}
                    f:onlySpreads: {}
                    f:spread:
                      .: {}
                      f:nodes: {}
                      f:zones: {}
                    f:volumeSize: {}
              manager: quorate-operator
              operation: Update
              subresource: status
          name: orders-shard-1
          namespace: golden-shards
          ownerReferences:
            - apiVersion: quorate.io/v1alpha1
              blockOwnerDeletion: true
              controller: true
              kind: StorageCluster
              name: orders
              uid: <uid 1>
          resourceVersion: <version>
          uid: <uid 2>
        spec:
          cluster: orders
          clusterId: orders.shard-1.a
          shard: 1
        status:
          blockedBy:
            - gate: CaughtUp
              member: orders-shard-1-0
              message: not yet
              since: <time>
              unblock: wait
          bootstrap:
            epoch: 1
            members:
              - id: 00000000000000aa
                name: orders-shard-1-0
          clusterId: orders.shard-1.a
          conditions:
            - lastTransitionTime: <time>
              message: ok
              observedGeneration: 1
              reason: AllMembersReady
              status: 'True'
              type: Ready
          configuration:
            index: 1
            members:
              - id: 00000000000000aa
                name: orders-shard-1-0
                role: voter
          confirmations:
            - annotation: quorate.io/lost-shards
              shard: 1
              since: <time>
              state: Armed
              value: a
          contentComparedAt: <time>
          featureLevel: 1
          generation:
            id: '0000000000000000'
            number: 1
          lastHealthyTemplate:
            image: quorate:0.1.0
            revision: orders-shard-1-a
          leader: orders-shard-1-0
          members:
            - lag: 0
              memberId: 00000000000000aa
              message: is terminating
              name: orders-shard-1-0
              node: worker
              ready: true
              role: Leader
              version: 0.1.0
              volumeSize: 1Gi
              volumeUid: volume
          observedAt: <time>
          observedGeneration: 1
          phase: Ready
          protocol: Raft
          quorum: 1/1
          ready: 1/1
          readyReplicas: 1
          replicas: 1
          retainedVolumes:
            - member: orders-shard-1-0
              memberId: 00000000000000aa
              volume: first
          slots: 8192
          term: 1
          updatedReplicas: 1
          version: 0.1.0
          volumeChange:
            formerClasses: []
            misplacedClaims:
              - a
            onlySpreads: true
            spread:
              nodes: 3
              zones: 0
            volumeSize: 1Gi
      type: MODIFIED
  step: watch /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards?resourceVersion=$first
- body:
    apiVersion: v1
    code: 409
    details:
      group: quorate.io
      kind: storageshards
      name: orders-shard-1
    kind: Status
    message: >-
      Operation cannot be fulfilled on storageshards.quorate.io "orders-shard-1": the object has been modified; please apply your
      changes to the latest version and try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageShard
    metadata:
      creationTimestamp: <time>
      generation: 1
      labels:
        quorate.io/cluster: orders
        quorate.io/shard: '1'
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:clusterId: {}
              f:shard: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              .: {}
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:configuration:
                .: {}
                f:index: {}
                f:members:
                  .: {}
                  k:{"id":"00000000000000aa"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:contentComparedAt: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:lastHealthyTemplate:
                .: {}
                f:image: {}
                f:revision: {}
              f:leader: {}
              f:members: {}
              f:observedAt: {}
              f:observedGeneration: {}
              f:phase: {}
              f:protocol: {}
              f:quorum: {}
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:slots: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders-shard-1
      namespace: golden-shards
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      clusterId: orders.shard-1.a
      shard: 1
    status:
      blockedBy: []
      clusterId: orders.shard-1.a
      conditions:
        - lastTransitionTime: <time>
          message: ok
          observedGeneration: 1
          reason: AllMembersReady
          status: 'True'
          type: Ready
      configuration:
        index: 1
        members:
          - id: 00000000000000aa
            name: orders-shard-1-0
            role: voter
      contentComparedAt: <time>
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      lastHealthyTemplate:
        image: quorate:0.1.0
        revision: orders-shard-1-a
      leader: orders-shard-1-0
      members: []
      observedAt: <time>
      observedGeneration: 1
      phase: Ready
      protocol: Raft
      quorum: 1/1
      ready: 1/1
      readyReplicas: 1
      replicas: 1
      slots: 8192
      term: 1
      updatedReplicas: 1
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageShard
    metadata:
      creationTimestamp: <time>
      generation: 2
      labels:
        quorate.io/cluster: orders
        quorate.io/shard: '1'
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:clusterId: {}
              f:removing: {}
              f:shard: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              .: {}
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:configuration:
                .: {}
                f:index: {}
                f:members:
                  .: {}
                  k:{"id":"00000000000000aa"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:contentComparedAt: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:lastHealthyTemplate:
                .: {}
                f:image: {}
                f:revision: {}
              f:leader: {}
              f:members: {}
              f:observedAt: {}
              f:observedGeneration: {}
              f:phase: {}
              f:protocol: {}
              f:quorum: {}
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:slots: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders-shard-1
      namespace: golden-shards
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      clusterId: orders.shard-1.a
      removing: true
      shard: 1
    status:
      blockedBy: []
      clusterId: orders.shard-1.a
      conditions:
        - lastTransitionTime: <time>
          message: ok
          observedGeneration: 1
          reason: AllMembersReady
          status: 'True'
          type: Ready
      configuration:
        index: 1
        members:
          - id: 00000000000000aa
            name: orders-shard-1-0
            role: voter
      contentComparedAt: <time>
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      lastHealthyTemplate:
        image: quorate:0.1.0
        revision: orders-shard-1-a
      leader: orders-shard-1-0
      members: []
      observedAt: <time>
      observedGeneration: 1
      phase: Ready
      protocol: Raft
      quorum: 1/1
      ready: 1/1
      readyReplicas: 1
      replicas: 1
      slots: 8192
      term: 1
      updatedReplicas: 1
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec
          message: 'Forbidden: cluster, shard and clusterId cannot be changed'
          reason: FieldValueForbidden
        - field: spec
          message: 'Forbidden: removing cannot be undone: the volumes of the shard may already be deleted'
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageShard
      name: orders-shard-1
    kind: Status
    message: >-
      StorageShard.quorate.io "orders-shard-1" is invalid: [spec: Forbidden: cluster, shard and clusterId cannot be changed, spec:
      Forbidden: removing cannot be undone: the volumes of the shard may already be deleted]
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    items:
      - apiVersion: quorate.io/v1alpha1
        kind: StorageShard
        metadata:
          creationTimestamp: <time>
          generation: 2
          labels:
            quorate.io/cluster: orders
            quorate.io/shard: '1'
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:labels:
                    .: {}
                    f:quorate.io/cluster: {}
                    f:quorate.io/shard: {}
                  f:ownerReferences:
                    .: {}
                    k:{"uid":"<uid 1>"}: {}
                f:spec:
                  .: {}
                  f:cluster: {}
                  f:clusterId: {}
                  f:removing: {}
                  f:shard: {}
              manager: quorate-operator
              operation: Update
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:status:
                  .: {}
                  f:blockedBy: {}
                  f:clusterId: {}
                  f:conditions:
                    .: {}
                    k:{"type":"Ready"}:
                      .: {}
                      f:lastTransitionTime: {}
                      f:message: {}
                      f:observedGeneration: {}
                      f:reason: {}
                      f:status: {}
                      f:type: {}
                  f:configuration:
                    .: {}
                    f:index: {}
                    f:members:
                      .: {}
                      k:{"id":"00000000000000aa"}:
                        .: {}
                        f:id: {}
                        f:name: {}
                        f:role: {}
                  f:contentComparedAt: {}
                  f:featureLevel: {}
                  f:generation:
                    .: {}
                    f:id: {}
                    f:number: {}
                  f:lastHealthyTemplate:
                    .: {}
                    f:image: {}
                    f:revision: {}
                  f:leader: {}
                  f:members: {}
                  f:observedAt: {}
                  f:observedGeneration: {}
                  f:phase: {}
                  f:protocol: {}
                  f:quorum: {}
                  f:ready: {}
                  f:readyReplicas: {}
                  f:replicas: {}
                  f:slots: {}
                  f:term: {}
                  f:updatedReplicas: {}
                  f:version: {}
              manager: quorate-operator
              operation: Update
              subresource: status
          name: orders-shard-1
          namespace: golden-shards
          ownerReferences:
            - apiVersion: quorate.io/v1alpha1
              blockOwnerDeletion: true
              controller: true
              kind: StorageCluster
              name: orders
              uid: <uid 1>
          resourceVersion: <version>
          uid: <uid 2>
        spec:
          cluster: orders
          clusterId: orders.shard-1.a
          removing: true
          shard: 1
        status:
          blockedBy: []
          clusterId: orders.shard-1.a
          conditions:
            - lastTransitionTime: <time>
              message: ok
              observedGeneration: 1
              reason: AllMembersReady
              status: 'True'
              type: Ready
          configuration:
            index: 1
            members:
              - id: 00000000000000aa
                name: orders-shard-1-0
                role: voter
          contentComparedAt: <time>
          featureLevel: 1
          generation:
            id: '0000000000000000'
            number: 1
          lastHealthyTemplate:
            image: quorate:0.1.0
            revision: orders-shard-1-a
          leader: orders-shard-1-0
          members: []
          observedAt: <time>
          observedGeneration: 1
          phase: Ready
          protocol: Raft
          quorum: 1/1
          ready: 1/1
          readyReplicas: 1
          replicas: 1
          slots: 8192
          term: 1
          updatedReplicas: 1
          version: 0.1.0
    kind: StorageShardList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards?labelSelector=quorate.io/shard%20in%20(0,1)
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageShard
    metadata:
      creationTimestamp: <time>
      generation: 2
      labels:
        quorate.io/cluster: orders
        quorate.io/shard: '1'
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              .: {}
              f:cluster: {}
              f:clusterId: {}
              f:removing: {}
              f:shard: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              .: {}
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:configuration:
                .: {}
                f:index: {}
                f:members:
                  .: {}
                  k:{"id":"00000000000000aa"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:contentComparedAt: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:lastHealthyTemplate:
                .: {}
                f:image: {}
                f:revision: {}
              f:leader: {}
              f:members: {}
              f:observedAt: {}
              f:observedGeneration: {}
              f:phase: {}
              f:protocol: {}
              f:quorum: {}
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:slots: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders-shard-1
      namespace: golden-shards
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      cluster: orders
      clusterId: orders.shard-1.a
      removing: true
      shard: 1
    status:
      blockedBy: []
      clusterId: orders.shard-1.a
      conditions:
        - lastTransitionTime: <time>
          message: ok
          observedGeneration: 1
          reason: AllMembersReady
          status: 'True'
          type: Ready
      configuration:
        index: 1
        members:
          - id: 00000000000000aa
            name: orders-shard-1-0
            role: voter
      contentComparedAt: <time>
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      lastHealthyTemplate:
        image: quorate:0.1.0
        revision: orders-shard-1-a
      leader: orders-shard-1-0
      members: []
      observedAt: <time>
      observedGeneration: 1
      phase: Ready
      protocol: Raft
      quorum: 1/1
      ready: 1/1
      readyReplicas: 1
      replicas: 1
      slots: 8192
      term: 1
      updatedReplicas: 1
      version: 0.1.0
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1
  warnings: []
- body:
    apiVersion: v1
    details:
      group: quorate.io
      kind: storageshards
      name: orders-shard-1
      uid: <uid 2>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1
  warnings: []
- body:
    apiVersion: v1
    details:
      group: policy
      kind: poddisruptionbudgets
      name: orders-shard-1
      uid: <uid 3>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/policy/v1/namespaces/$ns/poddisruptionbudgets/orders-shard-1
  warnings: []
