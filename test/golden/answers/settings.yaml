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
                f:featureLevel:
                  .: {}
                  f:soakSeconds: {}
                f:strategy: {}
              f:version: {}
          manager: kubectl-create
          operation: Update
      name: orders
      namespace: golden-settings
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
        featureLevel:
          soakSeconds: 5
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
                f:featureLevel:
                  .: {}
                  f:soakSeconds: {}
                f:strategy: {}
              f:version: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:lastHealthyTemplate:
                .: {}
                f:image: {}
                f:revision: {}
              f:operator: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-settings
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
        featureLevel:
          soakSeconds: 5
        strategy: Rolling
      version: 0.1.0
    status:
      lastHealthyTemplate:
        image: quorate:0.1.0
        revision: orders-shard-0-1
      observedGeneration: 0
      operator: quorate-system/quorate
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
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
              f:serviceName: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:image: {}
                      f:name: {}
                  f:imagePullSecrets:
                    k:{"name":"registry"}: {}
                  f:nodeSelector: {}
                  f:priorityClassName: {}
                  f:tolerations: {}
          manager: quorate-operator
          operation: Apply
      name: orders-shard-0
      namespace: golden-settings
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: OrderedReady
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: orders
      serviceName: orders-members
      template:
        metadata:
          labels:
            app: orders
        spec:
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              name: node
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          imagePullSecrets:
            - name: registry
          nodeSelector:
            disk: fast
          priorityClassName: system-cluster-critical
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          tolerations:
            - effect: NoSchedule
              key: storage
              operator: Equal
              value: only
      updateStrategy:
        rollingUpdate:
          partition: 0
        type: RollingUpdate
    status:
      availableReplicas: 0
      replicas: 0
  code: 201
  step: PATCH /apis/apps/v1/namespaces/$ns/statefulsets/orders-shard-0?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: events.k8s.io/v1
    items: []
    kind: EventList
    metadata:
      resourceVersion: <version>
  code: 200
  step: >-
    GET
    /apis/events.k8s.io/v1/namespaces/$ns/events?fieldSelector=regarding.kind%3DStatefulSet,regarding.name%3Dorders-shard-0,reason%3DFailedCreate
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
                f:featureLevel:
                  .: {}
                  f:soakSeconds: {}
                f:strategy: {}
              f:version: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:auth:
                f:previousPasswordSeconds: {}
              f:users:
                .: {}
                k:{"name":"cart"}:
                  .: {}
                  f:name: {}
                  f:passwordSecretRef:
                    .: {}
                    f:key: {}
                    f:name: {}
                  f:rules: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:lastHealthyTemplate:
                .: {}
                f:image: {}
                f:revision: {}
              f:operator: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-settings
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
        previousPasswordSeconds: 60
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
        featureLevel:
          soakSeconds: 5
        strategy: Rolling
      users:
        - name: cart
          passwordSecretRef:
            key: password
            name: cart
          rules: ~cart:* +@all
      version: 0.1.0
    status:
      lastHealthyTemplate:
        image: quorate:0.1.0
        revision: orders-shard-0-1
      observedGeneration: 0
      operator: quorate-system/quorate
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
                f:featureLevel:
                  .: {}
                  f:soakSeconds: {}
                f:strategy: {}
              f:version: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:auth:
                f:previousPasswordSeconds: {}
              f:users:
                .: {}
                k:{"name":"cart"}:
                  .: {}
                  f:name: {}
                  f:passwordSecretRef:
                    .: {}
                    f:key: {}
                    f:name: {}
                  f:rules: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:binding:
                .: {}
                f:name: {}
              f:lastHealthyTemplate:
                .: {}
                f:image: {}
                f:revision: {}
              f:operator: {}
              f:users:
                .: {}
                k:{"name":"cart"}:
                  .: {}
                  f:binding:
                    .: {}
                    f:name: {}
                  f:message: {}
                  f:name: {}
                  f:previousPasswordExpiresAt: {}
                  f:state: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-settings
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
        previousPasswordSeconds: 60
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
        featureLevel:
          soakSeconds: 5
        strategy: Rolling
      users:
        - name: cart
          passwordSecretRef:
            key: password
            name: cart
          rules: ~cart:* +@all
      version: 0.1.0
    status:
      binding:
        name: orders-binding
      lastHealthyTemplate:
        image: quorate:0.1.0
        revision: orders-shard-0-1
      observedGeneration: 0
      operator: quorate-system/quorate
      users:
        - binding:
            name: orders-user-cart
          message: no member answers
          name: cart
          previousPasswordExpiresAt: <time>
          state: Pending
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
