# What a real API server answered; written by `make e2e-record`.
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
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
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: true
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: true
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
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.replicas
          message: >-
            Invalid value: "integer": replicas must be 1, 3, 5 or 7: 4 members tolerate no more failures than 3, and with more
            than 7, each write waits for too many members
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: tried
    kind: Status
    message: >-
      StorageCluster.quorate.io "tried" is invalid: spec.replicas: Invalid value: "integer": replicas must be 1, 3, 5 or 7: 4
      members tolerate no more failures than 3, and with more than 7, each write waits for too many members
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All&fieldValidation=Strict
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.replicas
          message: >-
            Forbidden: replicas must not be 0, because no member would keep the data; to stop all pods and keep their volumes, set
            spec.hibernate to true
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: tried
    kind: Status
    message: >-
      StorageCluster.quorate.io "tried" is invalid: spec.replicas: Forbidden: replicas must not be 0, because no member would keep
      the data; to stop all pods and keep their volumes, set spec.hibernate to true
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec
          message: >-
            Invalid value: "object": set either spec.version (the tag in the operator's own image repository) or spec.image, but
            not both
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: tried
    kind: Status
    message: >-
      StorageCluster.quorate.io "tried" is invalid: spec: Invalid value: "object": set either spec.version (the tag in the
      operator's own image repository) or spec.image, but not both
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec
          message: >-
            Invalid value: "object": set either spec.version (the tag in the operator's own image repository) or spec.image, but
            not both
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: tried
    kind: Status
    message: >-
      StorageCluster.quorate.io "tried" is invalid: spec: Invalid value: "object": set either spec.version (the tag in the
      operator's own image repository) or spec.image, but not both
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.paused
          message: 'Invalid value: "string": spec.paused in body must be of type boolean: "string"'
          reason: FieldValueTypeInvalid
        - field: <nil>
          message: >-
            Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing
            errors to complete validation
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: tried
    kind: Status
    message: >-
      StorageCluster.quorate.io "tried" is invalid: [spec.paused: Invalid value: "string": spec.paused in body must be of type
      boolean: "string", <nil>: Invalid value: null: some validation rules were not checked because the object was invalid;
      correct the existing errors to complete validation]
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.storage.size
          message: >-
            Invalid value: "object": storage.size is too small for the data: it must be at least three times limits.dataBytesMax
            (by default 40% of the memory limit) plus 256Mi, to hold the snapshot, the log and the reserve
          reason: FieldValueInvalid
        - field: spec.storage.size
          message: >-
            Invalid value: "string": storage.size must be at least 1Gi: a volume must hold the log, a snapshot, and a reserve of
            one more snapshot and two log segments
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: tried
    kind: Status
    message: >-
      StorageCluster.quorate.io "tried" is invalid: [spec.storage.size: Invalid value: "object": storage.size is too small for the
      data: it must be at least three times limits.dataBytesMax (by default 40% of the memory limit) plus 256Mi, to hold the
      snapshot, the log and the reserve, spec.storage.size: Invalid value: "string": storage.size must be at least 1Gi: a volume
      must hold the log, a snapshot, and a reserve of one more snapshot and two log segments]
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.replication.protocol
          message: 'Forbidden: replication.protocol must be Raft, MultiPaxos, ThreePhaseCommit or PrimaryReplica'
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: tried
    kind: Status
    message: >-
      StorageCluster.quorate.io "tried" is invalid: spec.replication.protocol: Forbidden: replication.protocol must be Raft,
      MultiPaxos, ThreePhaseCommit or PrimaryReplica
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    code: 400
    kind: Status
    message: >-
      StorageCluster in version "v1alpha1" cannot be handled as a StorageCluster: strict decoding error: unknown field
      "spec.replica"
    metadata: {}
    reason: BadRequest
    status: Failure
  code: 400
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All&fieldValidation=Strict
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
                f:strategy: {}
              f:version: {}
          manager: golden
          operation: Update
      name: tried
      namespace: golden-clusters
      uid: <uid 2>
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
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All&fieldValidation=Warn
  warnings:
    - unknown field "spec.replica"
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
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
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: true
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: true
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
      observedGeneration: 0
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    items: []
    kind: StorageClusterList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?labelSelector=app%3Dshop
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    items:
      - apiVersion: quorate.io/v1alpha1
        kind: StorageCluster
        metadata:
          annotations:
            quorate.io/maintenance: ''
          creationTimestamp: <time>
          generation: 1
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:annotations:
                    .: {}
                    f:quorate.io/maintenance: {}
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
          name: orders
          namespace: golden-clusters
          resourceVersion: <version>
          uid: <uid 1>
        spec:
          auth:
            enabled: true
          hibernate: true
          imagePullPolicy: IfNotPresent
          limits: {}
          paused: true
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
          observedGeneration: 0
    kind: StorageClusterList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?limit=500
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    items:
      - apiVersion: quorate.io/v1alpha1
        kind: StorageCluster
        metadata:
          annotations:
            quorate.io/maintenance: ''
          creationTimestamp: <time>
          generation: 1
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:annotations:
                    .: {}
                    f:quorate.io/maintenance: {}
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
          name: orders
          namespace: golden-clusters
          resourceVersion: <version>
          uid: <uid 1>
        spec:
          auth:
            enabled: true
          hibernate: true
          imagePullPolicy: IfNotPresent
          limits: {}
          paused: true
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
          observedGeneration: 0
    kind: StorageClusterList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/storageclusters?fieldSelector=metadata.namespace%3D$ns
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      group: quorate.io
      kind: storageclusters
      name: none
    kind: Status
    message: storageclusters.quorate.io "none" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/none
  warnings: []
- body: |
    404 page not found
  code: 404
  step: GET /apis/quorate.io/v1/namespaces/$ns/storageclusters
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:replicas: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
          operation: Update
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
      podTemplate:
        metadata: {}
        spec:
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          terminationGracePeriodSeconds: 30
      replicas: 5
      replication:
        protocol: Raft
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 20Gi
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
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 3
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:replicas: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
          operation: Update
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
      podTemplate:
        metadata: {}
        spec:
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          terminationGracePeriodSeconds: 30
      replicas: 5
      replication:
        protocol: Raft
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 20Gi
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
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec
          message: >-
            Invalid value: "object": set either spec.version (the tag in the operator's own image repository) or spec.image, but
            not both
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec: Invalid value: "object": set either spec.version (the tag in the
      operator's own image repository) or spec.image, but not both
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    code: 415
    kind: Status
    message: >-
      the body of the request was in an unknown format - accepted media types include: application/json-patch+json,
      application/merge-patch+json, application/apply-patch+yaml
    metadata: {}
    reason: UnsupportedMediaType
    status: Failure
  code: 415
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 4
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
              f:replicas: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
          operation: Update
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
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
        size: 20Gi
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
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.replicas
          message: >-
            Invalid value: "integer": replicas must be 1, 3, 5 or 7: 4 members tolerate no more failures than 3, and with more
            than 7, each write waits for too many members
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.replicas: Invalid value: "integer": replicas must be 1, 3, 5 or 7: 4
      members tolerate no more failures than 3, and with more than 7, each write waits for too many members
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: metadata.uid
          message: 'Invalid value: "<uid 3>": field is immutable'
          reason: FieldValueInvalid
        - field: metadata.uid
          message: 'Invalid value: "<uid 3>": field is immutable'
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: 'StorageCluster.quorate.io "orders" is invalid: metadata.uid: Invalid value: "<uid 3>": field is immutable'
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      group: quorate.io
      kind: storageclusters
      name: orders
    kind: Status
    message: >-
      Operation cannot be fulfilled on storageclusters.quorate.io "orders": the object has been modified; please apply your
      changes to the latest version and try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 4
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
              f:replicas: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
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
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:observedGeneration: {}
              f:phase: {}
              f:ready: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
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
        size: 20Gi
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
      conditions:
        - lastTransitionTime: <time>
          message: none yet
          observedGeneration: 2
          reason: Creating
          status: 'False'
          type: Ready
      observedGeneration: 2
      phase: Bootstrapping
      ready: 0/3
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 4
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
              f:replicas: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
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
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:observedGeneration: {}
              f:phase: {}
              f:ready: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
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
        size: 20Gi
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
      conditions:
        - lastTransitionTime: <time>
          message: none yet
          observedGeneration: 2
          reason: Creating
          status: 'False'
          type: Ready
      observedGeneration: 2
      phase: Bootstrapping
      ready: 1/3
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      group: quorate.io
      kind: storageclusters
      name: orders
    kind: Status
    message: >-
      Operation cannot be fulfilled on storageclusters.quorate.io "orders": the object has been modified; please apply your
      changes to the latest version and try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 4
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
              f:replicas: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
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
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:observedGeneration: {}
              f:phase: {}
          manager: quorate-operator
          operation: Update
          subresource: status
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:leader: {}
              f:ready: {}
              f:term: {}
          manager: golden
          operation: Update
          subresource: status
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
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
        size: 20Gi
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
      conditions:
        - lastTransitionTime: <time>
          message: none yet
          observedGeneration: 2
          reason: Creating
          status: 'False'
          type: Ready
      leader: orders-shard-0-0
      observedGeneration: 2
      phase: Bootstrapping
      ready: 3/3
      term: 5
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 4
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
              f:replicas: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:observedGeneration: {}
          manager: golden
          operation: Update
          subresource: status
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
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
        size: 20Gi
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
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 4
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
              f:replicas: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:observedGeneration: {}
          manager: golden
          operation: Update
          subresource: status
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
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
        size: 20Gi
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
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 4
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
              f:adoptClusterId: {}
              f:replicas: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:observedGeneration: {}
          manager: golden
          operation: Update
          subresource: status
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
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
        size: 20Gi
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
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
  warnings: []
- body:
    apiVersion: autoscaling/v1
    kind: Scale
    metadata:
      creationTimestamp: <time>
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      replicas: 3
    status:
      replicas: 0
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
  warnings: []
- body:
    apiVersion: autoscaling/v1
    kind: Scale
    metadata:
      creationTimestamp: <time>
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      replicas: 5
    status:
      replicas: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.replicas
          message: >-
            Invalid value: "integer": replicas must be 1, 3, 5 or 7: 4 members tolerate no more failures than 3, and with more
            than 7, each write waits for too many members
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.replicas: Invalid value: "integer": replicas must be 1, 3, 5 or 7: 4
      members tolerate no more failures than 3, and with more than 7, each write waits for too many members
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
  warnings: []
- body:
    apiVersion: autoscaling/v1
    kind: Scale
    metadata:
      creationTimestamp: <time>
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      replicas: 3
    status:
      replicas: 0
  code: 200
  step: PUT /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/scale
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      causes:
        - field: .spec.version
          message: conflict with "kubectl-create" using quorate.io/v1alpha1
          reason: FieldManagerConflict
    kind: Status
    message: 'Apply failed with 1 conflict: conflict with "kubectl-create" using quorate.io/v1alpha1: .spec.version'
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl&force=false
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      annotations:
        quorate.io/maintenance: ''
      creationTimestamp: <time>
      generation: 7
      labels:
        app: shop
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/maintenance: {}
            f:spec:
              .: {}
              f:auth:
                .: {}
                f:enabled: {}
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
          manager: kubectl-create
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                f:app: {}
            f:spec:
              f:podTemplate:
                f:metadata:
                  f:annotations:
                    f:a: {}
                f:spec:
                  f:nodeSelector: {}
              f:version: {}
          manager: kubectl
          operation: Apply
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:adoptClusterId: {}
          manager: golden
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:hibernate: {}
              f:limits:
                f:clientsMax: {}
                f:dataBytesMax: {}
              f:storage:
                f:size: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:replicas: {}
          manager: golden
          operation: Update
          subresource: scale
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:observedGeneration: {}
          manager: golden
          operation: Update
          subresource: status
      name: orders
      namespace: golden-clusters
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      adoptClusterId: not-a-uuid
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        clientsMax: 100
        dataBytesMax: 100Mi
      paused: true
      podTemplate:
        metadata:
          annotations:
            a: b
        spec:
          nodeSelector:
            disk: fast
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
        size: 20Gi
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
      version: 0.2.0
    status:
      observedGeneration: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl&force=true
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: metadata.resourceVersion
          message: 'Invalid value: 0: must be specified for an update'
          reason: FieldValueInvalid
      group: quorate.io
      kind: storageclusters
      name: orders
    kind: Status
    message: 'storageclusters.quorate.io "orders" is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update'
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PUT /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      Operation cannot be fulfilled on StorageCluster.quorate.io "orders": the UID in the precondition (<uid 3>) does not match
      the UID in record (<uid 1>). The object might have been deleted and then recreated
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: DELETE /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    details:
      group: quorate.io
      kind: storageclusters
      name: orders
      uid: <uid 1>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    details:
      group: quorate.io
      kind: storageclusters
      name: orders
      uid: <uid 1>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      group: quorate.io
      kind: storageclusters
      name: orders
    kind: Status
    message: storageclusters.quorate.io "orders" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
