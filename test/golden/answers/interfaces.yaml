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
              f:interfaces:
                .: {}
                f:s3:
                  .: {}
                  f:enabled: {}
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
      name: files
      namespace: golden-interfaces
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      interfaces:
        s3:
          enabled: true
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
              f:interfaces:
                .: {}
                f:s3:
                  .: {}
                  f:enabled: {}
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
              f:interfaces:
                f:etcd:
                  .: {}
                  f:enabled: {}
              f:service:
                .: {}
                f:type: {}
          manager: kubectl-patch
          operation: Update
      name: files
      namespace: golden-interfaces
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      interfaces:
        etcd:
          enabled: true
        s3:
          enabled: true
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
      service:
        type: NodePort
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
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.interfaces.s3
          message: 'Forbidden: interfaces.s3 cannot be disabled: the members would stop repairing the content of objects'
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: files
    kind: Status
    message: >-
      StorageCluster.quorate.io "files" is invalid: spec.interfaces.s3: Forbidden: interfaces.s3 cannot be disabled: the members
      would stop repairing the content of objects
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.interfaces.etcd.clientCASecretName
          message: 'Forbidden: interfaces.etcd.clientCASecretName requires auth.enabled, and tls.clients must be AcceptBoth or Require'
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: files
    kind: Status
    message: >-
      StorageCluster.quorate.io "files" is invalid: spec.interfaces.etcd.clientCASecretName: Forbidden:
      interfaces.etcd.clientCASecretName requires auth.enabled, and tls.clients must be AcceptBoth or Require
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.interfaces.etcd
          message: >-
            Forbidden: interfaces.etcd cannot be used with the protocol PrimaryReplica: a failover could lose revisions that
            clients have seen
          reason: FieldValueForbidden
        - field: spec.interfaces.s3
          message: >-
            Forbidden: interfaces.s3 cannot be used with the protocol PrimaryReplica: a failover could bring back objects whose
            content was deleted
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: files
    kind: Status
    message: >-
      StorageCluster.quorate.io "files" is invalid: [spec.interfaces.etcd: Forbidden: interfaces.etcd cannot be used with the
      protocol PrimaryReplica: a failover could lose revisions that clients have seen, spec.interfaces.s3: Forbidden:
      interfaces.s3 cannot be used with the protocol PrimaryReplica: a failover could bring back objects whose content was
      deleted]
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files?fieldManager=kubectl-patch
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
              f:interfaces:
                .: {}
                f:s3:
                  .: {}
                  f:enabled: {}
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
              f:interfaces:
                f:etcd:
                  .: {}
                  f:enabled: {}
              f:service:
                .: {}
                f:type: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:endpoints:
                .: {}
                f:etcd: {}
                f:s3: {}
              f:interfaces:
                .: {}
                f:etcd:
                  .: {}
                  f:compactedRevision: {}
                  f:keys: {}
                  f:leases: {}
                  f:memoryBytes: {}
                  f:revision: {}
                  f:watches: {}
                f:s3:
                  .: {}
                  f:buckets: {}
                  f:chunksLackingCopies: {}
                  f:chunksLost: {}
                  f:contentBytes: {}
                  f:freeBytes: {}
                  f:memoryBytes: {}
                  f:objects: {}
                  f:uploads: {}
                  f:volumeBytes: {}
                  f:volumeUsedBytes: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: files
      namespace: golden-interfaces
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      interfaces:
        etcd:
          enabled: true
        s3:
          enabled: true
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
      service:
        type: NodePort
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
      endpoints:
        etcd: http://files.shop.svc:2379
        s3: http://files.shop.svc:9000
      interfaces:
        etcd:
          compactedRevision: 0
          keys: 3
          leases: 1
          memoryBytes: 1000
          revision: 9
          watches: 2
        s3:
          buckets: 1
          chunksLackingCopies: 1
          chunksLost: 0
          contentBytes: 5000000000
          freeBytes: 10000000000
          memoryBytes: 1000
          objects: 2
          uploads: 0
          volumeBytes: 20000000000
          volumeUsedBytes: 6000000000
      observedGeneration: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files/status?fieldManager=quorate-operator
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
              f:interfaces:
                .: {}
                f:s3:
                  .: {}
                  f:enabled: {}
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
              f:interfaces:
                f:etcd:
                  .: {}
                  f:enabled: {}
              f:service:
                .: {}
                f:type: {}
          manager: kubectl-patch
          operation: Update
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:endpoints:
                .: {}
                f:etcd: {}
                f:s3: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: files
      namespace: golden-interfaces
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      interfaces:
        etcd:
          enabled: true
        s3:
          enabled: true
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
      service:
        type: NodePort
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
      endpoints:
        etcd: http://files.shop.svc:2379
        s3: http://files.shop.svc:9000
      observedGeneration: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/files/status?fieldManager=quorate-operator
  warnings: []
