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
              f:sites:
                .: {}
                f:keySecret: {}
                f:peer:
                  .: {}
                  f:address: {}
                f:primary: {}
                f:self: {}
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
      namespace: golden-sites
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
      sites:
        keySecret: site-key
        peer:
          address: orders-link.east.svc:7948
        primary: east
        self: west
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
              f:sites:
                .: {}
                f:keySecret: {}
                f:peer:
                  .: {}
                  f:address: {}
                f:self: {}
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
              f:sites:
                f:primary: {}
          manager: kubectl-patch
          operation: Update
      name: orders
      namespace: golden-sites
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
      sites:
        keySecret: site-key
        peer:
          address: orders-link.east.svc:7948
        primary: west
        self: west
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
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.shards
          message: 'Invalid value: "object": shards and autoscale.shardsMax must be 1 with sites.peer.archive: use sites.peer.address'
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.shards: Invalid value: "object": shards and autoscale.shardsMax must be
      1 with sites.peer.archive: use sites.peer.address
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.sites
          message: 'Invalid value: "object": interfaces.s3 cannot be enabled with sites.peer.archive: use sites.peer.address'
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.sites: Invalid value: "object": interfaces.s3 cannot be enabled with
      sites.peer.archive: use sites.peer.address
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.sites.keySecret
          message: 'Invalid value: "object": peer.address needs keySecret, the Secret with the key of both sites'
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.sites.keySecret: Invalid value: "object": peer.address needs keySecret,
      the Secret with the key of both sites
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.sites.peer.address
          message: >-
            Invalid value: "east.example.com": spec.sites.peer.address in body should match
            '^([a-zA-Z0-9][-a-zA-Z0-9.]*|\[[0-9a-fA-F:]+\]):[1-9][0-9]{0,4}$'
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.sites.peer.address: Invalid value: "east.example.com":
      spec.sites.peer.address in body should match '^([a-zA-Z0-9][-a-zA-Z0-9.]*|\[[0-9a-fA-F:]+\]):[1-9][0-9]{0,4}$'
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.backup
          message: 'Invalid value: "object": sites.peer.archive needs backup: the other site reads the archive of this one'
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.backup: Invalid value: "object": sites.peer.archive needs backup: the
      other site reads the archive of this one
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
              f:sites:
                .: {}
                f:keySecret: {}
                f:peer:
                  .: {}
                  f:address: {}
                f:self: {}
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
              f:sites:
                f:primary: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:sites:
                .: {}
                f:completeThrough: {}
                f:confirmation: {}
                f:lagBytes: {}
                f:lagSeconds: {}
                f:lostAfter: {}
                f:message: {}
                f:role: {}
                f:since: {}
                f:state: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-sites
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
      sites:
        keySecret: site-key
        peer:
          address: orders-link.east.svc:7948
        primary: west
        self: west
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
      sites:
        completeThrough: <time>
        confirmation: 0a1b2c3d-0
        lagBytes: 0
        lagSeconds: 12
        lostAfter: <time>
        message: no answer
        role: Standby
        since: <time>
        state: Disconnected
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
              f:sites:
                .: {}
                f:keySecret: {}
                f:peer:
                  .: {}
                  f:address: {}
                f:self: {}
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
              f:sites:
                f:primary: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:sites:
                .: {}
                f:since: {}
                f:state: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-sites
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
      sites:
        keySecret: site-key
        peer:
          address: orders-link.east.svc:7948
        primary: west
        self: west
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
      sites:
        since: <time>
        state: Disconnected
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    kind: Service
    metadata:
      creationTimestamp: <time>
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:ports:
                k:{"port":7948,"protocol":"TCP"}:
                  .: {}
                  f:appProtocol: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
              f:selector: {}
          manager: quorate-operator
          operation: Apply
      name: orders-link
      namespace: golden-sites
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      clusterIP: <address>
      clusterIPs:
        - <address>
      internalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      ports:
        - appProtocol: tcp
          name: link
          port: 7948
          protocol: TCP
          targetPort: link
      selector:
        app: link
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 201
  step: PATCH /api/v1/namespaces/$ns/services/orders-link?fieldManager=quorate-operator&force=true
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
                    k:{"name":"link"}:
                      .: {}
                      f:image: {}
                      f:name: {}
          manager: quorate-operator
          operation: Apply
      name: orders-link
      namespace: golden-sites
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      progressDeadlineSeconds: 600
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: link
      strategy:
        rollingUpdate:
          maxSurge: 25%
          maxUnavailable: 25%
        type: RollingUpdate
      template:
        metadata:
          labels:
            app: link
        spec:
          affinity: {}
          containers:
            - image: quorate:0.3.0
              imagePullPolicy: IfNotPresent
              name: link
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
    status: {}
  code: 201
  step: PATCH /apis/apps/v1/namespaces/$ns/deployments/orders-link?fieldManager=quorate-operator&force=true
  warnings: []
