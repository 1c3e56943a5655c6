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
              f:networkPolicy:
                .: {}
                f:clients: {}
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
                f:minReplicasToAck: {}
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
                f:secretName: {}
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
      name: orders
      namespace: golden-tls
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      networkPolicy:
        clients: []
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
        minReplicasToAck: 1
        protocol: PrimaryReplica
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 0
        clients: Require
        http: Disabled
        members: AcceptBoth
        secretName: own
      update:
        canary:
          deadlineSeconds: 600
          steadySeconds: 10
        strategy: Rolling
      version: 0.1.0
    status:
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.tls
          message: 'Invalid value: "object": set either tls.secretName or tls.issuerRef, but not both'
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.tls: Invalid value: "object": set either tls.secretName or
      tls.issuerRef, but not both
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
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
                f:minReplicasToAck: {}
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
                f:issuerRef:
                  .: {}
                  f:group: {}
                  f:kind: {}
                  f:name: {}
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
      name: orders
      namespace: golden-tls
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
        minReplicasToAck: 1
        protocol: PrimaryReplica
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 0
        clients: Require
        http: Disabled
        issuerRef:
          group: cert-manager.io
          kind: Issuer
          name: company
        members: AcceptBoth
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
                f:minReplicasToAck: {}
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
                f:issuerRef:
                  .: {}
                  f:group: {}
                  f:kind: {}
                  f:name: {}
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:tls:
                .: {}
                f:clients: {}
                f:expiresAt: {}
                f:http: {}
                f:members: {}
                f:source: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-tls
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
        minReplicasToAck: 1
        protocol: PrimaryReplica
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 0
        clients: Require
        http: Disabled
        issuerRef:
          group: cert-manager.io
          kind: Issuer
          name: company
        members: AcceptBoth
      update:
        canary:
          deadlineSeconds: 600
          steadySeconds: 10
        strategy: Rolling
      version: 0.1.0
    status:
      observedGeneration: 0
      tls:
        clients: Require
        expiresAt: <time>
        http: Disabled
        members: AcceptBoth
        source: Secret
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
                f:minReplicasToAck: {}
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
                f:issuerRef:
                  .: {}
                  f:group: {}
                  f:kind: {}
                  f:name: {}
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
      name: orders
      namespace: golden-tls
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
        minReplicasToAck: 1
        protocol: PrimaryReplica
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 0
        clients: Require
        http: Disabled
        issuerRef:
          group: cert-manager.io
          kind: Issuer
          name: company
        members: AcceptBoth
      update:
        canary:
          deadlineSeconds: 600
          steadySeconds: 10
        strategy: Rolling
      version: 0.1.0
    status:
      observedGeneration: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    data:
      ca.crt: b2xk
      tls.crt: b2xk
    kind: Secret
    metadata:
      annotations:
        quorate.io/source: Operator
      creationTimestamp: <time>
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              .: {}
              f:ca.crt: {}
              f:tls.crt: {}
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/source: {}
            f:type: {}
          manager: quorate-operator
          operation: Update
      name: orders-members-tls
      namespace: golden-tls
      resourceVersion: <version>
      uid: <uid 2>
    type: Opaque
  code: 201
  step: POST /api/v1/namespaces/$ns/secrets?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    data:
      ca.crt: bmV3
      tls.crt: b2xk
    kind: Secret
    metadata:
      annotations:
        quorate.io/source: Operator
      creationTimestamp: <time>
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              .: {}
              f:ca.crt: {}
              f:tls.crt: {}
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/source: {}
            f:type: {}
          manager: quorate-operator
          operation: Update
      name: orders-members-tls
      namespace: golden-tls
      resourceVersion: <version>
      uid: <uid 2>
    type: Opaque
  code: 200
  step: PATCH /api/v1/namespaces/$ns/secrets/orders-members-tls?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      kind: secrets
      name: orders-members-tls
    kind: Status
    message: >-
      Operation cannot be fulfilled on secrets "orders-members-tls": the object has been modified; please apply your changes to
      the latest version and try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /api/v1/namespaces/$ns/secrets/orders-members-tls?fieldManager=quorate-operator
  warnings: []
