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
              f:limits:
                .: {}
                f:maxClients: {}
                f:maxDataBytes: {}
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
      name: orders
      namespace: golden-mistakes
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        maxClients: 7
        maxDataBytes: 100Mi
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
        size: 10Ti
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
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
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
              f:limits:
                .: {}
                f:maxClients: {}
                f:maxDataBytes: {}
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
              f:placementWarning: {}
          manager: golden
          operation: Update
          subresource: status
      name: orders
      namespace: golden-mistakes
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        maxClients: 7
        maxDataBytes: 100Mi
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
        size: 10Ti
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
      members:
        - name: orders-shard-0-0
          ready: true
          role: Leader
          volumeSize: 10Gi
      observedGeneration: 0
      placementWarning: one node
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.limits.dataBytesMax
          message: >-
            Invalid value: "object": limits.dataBytesMax must be at most 40% of podTemplate.spec.resources.limits.memory: all
            members hold the same data and would run out of memory at the same time
          reason: FieldValueInvalid
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.limits.dataBytesMax: Invalid value: "object": limits.dataBytesMax must
      be at most 40% of podTemplate.spec.resources.limits.memory: all members hold the same data and would run out of memory at
      the same time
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
              f:limits:
                .: {}
                f:maxClients: {}
                f:maxDataBytes: {}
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
                  f:volume:
                    .: {}
                    f:claimName: {}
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
              f:placementWarning: {}
          manager: golden
          operation: Update
          subresource: status
      name: orders
      namespace: golden-mistakes
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits:
        maxClients: 7
        maxDataBytes: 100Mi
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
        cluster: orders
        storage:
          volume:
            claimName: archive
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
      members:
        - name: orders-shard-0-0
          ready: true
          role: Leader
          volumeSize: 10Gi
      observedGeneration: 0
      placementWarning: one node
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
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
                k:{"port":8080,"protocol":"TCP"}:
                  .: {}
                  f:appProtocol: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: quorate-operator
          operation: Apply
      name: orders
      namespace: golden-mistakes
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
          name: http
          port: 8080
          protocol: TCP
          targetPort: http
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 201
  step: PATCH /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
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
                k:{"port":80,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: kubectl-edit
          operation: Update
      name: orders
      namespace: golden-mistakes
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
        - name: http
          port: 80
          protocol: TCP
          targetPort: http
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 200
  step: PATCH /api/v1/namespaces/$ns/services/orders?fieldManager=kubectl-edit
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.ports[1].name
          message: 'Duplicate value: "http"'
          reason: FieldValueDuplicate
      kind: Service
      name: orders
    kind: Status
    message: 'Service "orders" is invalid: spec.ports[1].name: Duplicate value: "http"'
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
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
                k:{"port":8080,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: quorate-operator
          operation: Update
      name: orders
      namespace: golden-mistakes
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
        - name: http
          port: 8080
          protocol: TCP
          targetPort: http
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 200
  step: PATCH /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator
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
                k:{"port":8080,"protocol":"TCP"}:
                  .: {}
                  f:appProtocol: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: quorate-operator
          operation: Apply
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:ports:
                k:{"port":8080,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: quorate-operator
          operation: Update
      name: orders
      namespace: golden-mistakes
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
          name: http
          port: 8080
          protocol: TCP
          targetPort: http
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 200
  step: PATCH /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    items: []
    kind: ServiceList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/namespaces/$ns/services?labelSelector=none&limit=500
  warnings: []
- events: []
  step: watch /api/v1/namespaces/$ns/services?resourceVersion=$version&timeoutSeconds=1&labelSelector=none
- events: []
  step: watch /apis/policy/v1/namespaces/$ns/poddisruptionbudgets?resourceVersion=$version&timeoutSeconds=1
- events: []
  step: watch /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies?resourceVersion=$version&timeoutSeconds=1
- body:
    apiVersion: v1
    code: 404
    details:
      kind: persistentvolumeclaims
      name: none
    kind: Status
    message: persistentvolumeclaims "none" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: DELETE /api/v1/namespaces/$ns/persistentvolumeclaims/none
  warnings: []
