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
                f:passwordSecretRef:
                  .: {}
                  f:key: {}
                  f:name: {}
              f:hibernate: {}
              f:imagePullPolicy: {}
              f:inheritedMetadata:
                .: {}
                f:annotations:
                  .: {}
                  f:example.com/owner: {}
                f:labels:
                  .: {}
                  f:team: {}
              f:limits: {}
              f:paused: {}
              f:podTemplate:
                .: {}
                f:metadata: {}
                f:spec:
                  .: {}
                  f:env:
                    .: {}
                    k:{"name":"SITE"}:
                      .: {}
                      f:name: {}
                      f:value: {}
                  f:initContainers:
                    .: {}
                    k:{"name":"first"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                      f:volumeMounts:
                        .: {}
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                  f:sidecars:
                    .: {}
                    k:{"name":"helper"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                      f:volumeMounts:
                        .: {}
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumeMounts:
                    .: {}
                    k:{"mountPath":"/shared"}:
                      .: {}
                      f:mountPath: {}
                      f:name: {}
                  f:volumes:
                    .: {}
                    k:{"name":"cart"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:secretName: {}
                    k:{"name":"shared"}:
                      .: {}
                      f:emptyDir: {}
                      f:name: {}
              f:replicas: {}
              f:replication:
                .: {}
                f:protocol: {}
              f:service:
                .: {}
                f:ipFamilies: {}
                f:ipFamilyPolicy: {}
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
                f:clientCASecretName: {}
                f:clientCertificates: {}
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
      namespace: golden-platform
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
        passwordSecretRef:
          key: redis
          name: vault
      hibernate: false
      imagePullPolicy: IfNotPresent
      inheritedMetadata:
        annotations:
          example.com/owner: a
        labels:
          team: a
      limits: {}
      paused: false
      podTemplate:
        metadata: {}
        spec:
          env:
            - name: SITE
              value: berlin
          initContainers:
            - command:
                - a
              image: a:1
              name: first
              volumeMounts:
                - mountPath: /shared
                  name: shared
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          sidecars:
            - command:
                - a
              image: a:1
              name: helper
              volumeMounts:
                - mountPath: /shared
                  name: shared
          terminationGracePeriodSeconds: 30
          volumeMounts:
            - mountPath: /shared
              name: shared
          volumes:
            - emptyDir: {}
              name: shared
            - name: cart
              secret:
                secretName: cart
      replicas: 3
      replication:
        protocol: Raft
      service:
        ipFamilies:
          - IPv4
        ipFamilyPolicy: PreferDualStack
      shards: 1
      storage:
        retention:
          whenDeleted: Retain
          whenScaled: Retain
        size: 10Gi
      tls:
        caOverlapSeconds: 3600
        clientCASecretName: client-ca
        clientCertificates: Required
        clients: Require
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
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.inheritedMetadata.labels
          message: >-
            Forbidden: keys that the operator or Kubernetes sets are reserved; under kubernetes.io/ and its subdomains, only
            those for users are allowed, such as app.kubernetes.io/version
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.inheritedMetadata.labels: Forbidden:
      keys that the operator or Kubernetes sets are reserved; under kubernetes.io/ and its subdomains, only
      those for users are allowed, such as app.kubernetes.io/version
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
        - field: spec.podTemplate.spec.volumeMounts[0].mountPath
          message: >-
            Forbidden: the path must not be in or above /data, /archive, /app, /etc/quorate or /usr/local/bin, and must not have .
            or .. as a part
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.podTemplate.spec.volumeMounts[0].mountPath: Forbidden: the path must not
      be in or above /data, /archive, /app, /etc/quorate or /usr/local/bin, and must not have . or .. as a part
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
        - field: spec.podTemplate.spec.sidecars[0].ports[0].containerPort
          message: 'Forbidden: the ports 6379, 6380, 7946, 8080, 9000, 7947, 2379, 26379, 6381, 7948 are reserved for the operator'
          reason: FieldValueForbidden
      group: quorate.io
      kind: StorageCluster
      name: orders
    kind: Status
    message: >-
      StorageCluster.quorate.io "orders" is invalid: spec.podTemplate.spec.sidecars[0].ports[0].containerPort: Forbidden: the
      ports 6379, 6380, 7946, 8080, 9000, 7947, 2379, 26379, 6381, 7948 are reserved for the operator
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
                f:passwordSecretRef:
                  .: {}
                  f:key: {}
                  f:name: {}
              f:hibernate: {}
              f:imagePullPolicy: {}
              f:limits: {}
              f:paused: {}
              f:podTemplate:
                .: {}
                f:metadata: {}
                f:spec:
                  .: {}
                  f:env:
                    .: {}
                    k:{"name":"SITE"}:
                      .: {}
                      f:name: {}
                      f:value: {}
                  f:initContainers:
                    .: {}
                    k:{"name":"first"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                      f:volumeMounts:
                        .: {}
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                  f:sidecars:
                    .: {}
                    k:{"name":"helper"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                      f:volumeMounts:
                        .: {}
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumeMounts:
                    .: {}
                    k:{"mountPath":"/shared"}:
                      .: {}
                      f:mountPath: {}
                      f:name: {}
                  f:volumes:
                    .: {}
                    k:{"name":"cart"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:secretName: {}
                    k:{"name":"shared"}:
                      .: {}
                      f:emptyDir: {}
                      f:name: {}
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
                f:clientCASecretName: {}
                f:clientCertificates: {}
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
      namespace: golden-platform
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
        passwordSecretRef:
          key: redis
          name: vault
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: false
      podTemplate:
        metadata: {}
        spec:
          env:
            - name: SITE
              value: berlin
          initContainers:
            - command:
                - a
              image: a:1
              name: first
              volumeMounts:
                - mountPath: /shared
                  name: shared
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          sidecars:
            - command:
                - a
              image: a:1
              name: helper
              volumeMounts:
                - mountPath: /shared
                  name: shared
          terminationGracePeriodSeconds: 30
          volumeMounts:
            - mountPath: /shared
              name: shared
          volumes:
            - emptyDir: {}
              name: shared
            - name: cart
              secret:
                secretName: cart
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
        clientCASecretName: client-ca
        clientCertificates: Required
        clients: Require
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
                f:passwordSecretRef:
                  .: {}
                  f:key: {}
                  f:name: {}
              f:hibernate: {}
              f:imagePullPolicy: {}
              f:limits: {}
              f:paused: {}
              f:podTemplate:
                .: {}
                f:metadata: {}
                f:spec:
                  .: {}
                  f:env:
                    .: {}
                    k:{"name":"SITE"}:
                      .: {}
                      f:name: {}
                      f:value: {}
                  f:initContainers:
                    .: {}
                    k:{"name":"first"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                      f:volumeMounts:
                        .: {}
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                  f:sidecars:
                    .: {}
                    k:{"name":"helper"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                      f:volumeMounts:
                        .: {}
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumeMounts:
                    .: {}
                    k:{"mountPath":"/shared"}:
                      .: {}
                      f:mountPath: {}
                      f:name: {}
                  f:volumes:
                    .: {}
                    k:{"name":"cart"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:secretName: {}
                    k:{"name":"shared"}:
                      .: {}
                      f:emptyDir: {}
                      f:name: {}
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
                f:clientCASecretName: {}
                f:clientCertificates: {}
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
              f:rolledBack:
                .: {}
                f:note: {}
                f:template: {}
              f:tls:
                .: {}
                f:clientCertificates: {}
                f:clients: {}
                f:expiresAt: {}
                f:http: {}
                f:members: {}
                f:source: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-platform
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
        passwordSecretRef:
          key: redis
          name: vault
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: false
      podTemplate:
        metadata: {}
        spec:
          env:
            - name: SITE
              value: berlin
          initContainers:
            - command:
                - a
              image: a:1
              name: first
              volumeMounts:
                - mountPath: /shared
                  name: shared
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          sidecars:
            - command:
                - a
              image: a:1
              name: helper
              volumeMounts:
                - mountPath: /shared
                  name: shared
          terminationGracePeriodSeconds: 30
          volumeMounts:
            - mountPath: /shared
              name: shared
          volumes:
            - emptyDir: {}
              name: shared
            - name: cart
              secret:
                secretName: cart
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
        clientCASecretName: client-ca
        clientCertificates: Required
        clients: Require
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
      rolledBack:
        note: '{}'
        template: '{}'
      tls:
        clientCertificates: Required
        clients: Require
        expiresAt: <time>
        http: Require
        members: Require
        source: Operator
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    kind: Service
    metadata:
      annotations:
        example.com/owner: a
      creationTimestamp: <time>
      labels:
        team: a
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:example.com/owner: {}
              f:labels:
                f:team: {}
            f:spec:
              f:ipFamilies: {}
              f:ipFamilyPolicy: {}
              f:ports:
                k:{"port":6379,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: quorate-operator
          operation: Apply
      name: orders
      namespace: golden-platform
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      clusterIP: <address>
      clusterIPs:
        - <address>
      internalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: PreferDualStack
      ports:
        - name: client
          port: 6379
          protocol: TCP
          targetPort: client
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
      labels:
        team: b
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                f:team: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:ipFamilies: {}
              f:ipFamilyPolicy: {}
              f:ports:
                k:{"port":6379,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: quorate-operator
          operation: Apply
      name: orders
      namespace: golden-platform
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      clusterIP: <address>
      clusterIPs:
        - <address>
      internalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: PreferDualStack
      ports:
        - name: client
          port: 6379
          protocol: TCP
          targetPort: client
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 200
  step: PATCH /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator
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
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                  f:initContainers:
                    k:{"name":"first"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:name: {}
                      f:resources: {}
                      f:securityContext:
                        f:allowPrivilegeEscalation: {}
                        f:capabilities:
                          f:drop: {}
                        f:readOnlyRootFilesystem: {}
                        f:runAsNonRoot: {}
                        f:seccompProfile:
                          f:type: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                      f:volumeMounts:
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:volumes:
                    k:{"name":"client-ca"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:items: {}
                        f:optional: {}
                        f:secretName: {}
                    k:{"name":"shared"}:
                      .: {}
                      f:emptyDir: {}
                      f:name: {}
              f:volumeClaimTemplates: {}
          manager: quorate-operator
          operation: Apply
      name: orders-shard-0
      namespace: golden-platform
      resourceVersion: <version>
      uid: <uid 3>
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
      serviceName: ''
      template:
        metadata:
          labels:
            app: orders
        spec:
          containers:
            - command:
                - a
              image: a:1
              imagePullPolicy: IfNotPresent
              name: node
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          initContainers:
            - command:
                - a
              image: a:1
              imagePullPolicy: IfNotPresent
              name: first
              resources: {}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
                readOnlyRootFilesystem: true
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              volumeMounts:
                - mountPath: /shared
                  name: shared
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - emptyDir: {}
              name: shared
            - name: client-ca
              secret:
                defaultMode: 420
                items:
                  - key: ca.crt
                    path: ca.crt
                optional: false
                secretName: client-ca
      updateStrategy:
        rollingUpdate:
          partition: 0
        type: RollingUpdate
      volumeClaimTemplates:
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata:
            annotations:
              example.com/owner: a
            labels:
              team: a
            name: data
          spec:
            accessModes:
              - ReadWriteOnce
            resources:
              requests:
                storage: 1Gi
            volumeMode: Filesystem
          status:
            phase: Pending
    status:
      availableReplicas: 0
      replicas: 0
  code: 201
  step: PATCH /apis/apps/v1/namespaces/$ns/statefulsets/orders-shard-0?fieldManager=quorate-operator&force=true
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
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:name: {}
                  f:initContainers:
                    k:{"name":"first"}:
                      .: {}
                      f:command: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:name: {}
                      f:resources: {}
                      f:securityContext:
                        f:allowPrivilegeEscalation: {}
                        f:capabilities:
                          f:drop: {}
                        f:readOnlyRootFilesystem: {}
                        f:runAsNonRoot: {}
                        f:seccompProfile:
                          f:type: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                      f:volumeMounts:
                        k:{"mountPath":"/shared"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                  f:volumes:
                    k:{"name":"client-ca"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:items: {}
                        f:optional: {}
                        f:secretName: {}
                    k:{"name":"shared"}:
                      .: {}
                      f:emptyDir: {}
                      f:name: {}
          manager: quorate-operator
          operation: Apply
      name: orders-archiver
      namespace: golden-platform
      resourceVersion: <version>
      uid: <uid 4>
    spec:
      progressDeadlineSeconds: 600
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: orders
      strategy:
        rollingUpdate:
          maxSurge: 25%
          maxUnavailable: 25%
        type: RollingUpdate
      template:
        metadata:
          labels:
            app: orders
        spec:
          containers:
            - command:
                - a
              image: a:1
              imagePullPolicy: IfNotPresent
              name: node
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          initContainers:
            - command:
                - a
              image: a:1
              imagePullPolicy: IfNotPresent
              name: first
              resources: {}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
                readOnlyRootFilesystem: true
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              volumeMounts:
                - mountPath: /shared
                  name: shared
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - emptyDir: {}
              name: shared
            - name: client-ca
              secret:
                defaultMode: 420
                items:
                  - key: ca.crt
                    path: ca.crt
                optional: false
                secretName: client-ca
    status: {}
  code: 201
  step: PATCH /apis/apps/v1/namespaces/$ns/deployments/orders-archiver?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      kind: persistentvolumeclaims
      name: stale
    kind: Status
    message: >-
      Operation cannot be fulfilled on persistentvolumeclaims "stale": the object has been modified; please apply your changes to
      the latest version and try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /api/v1/namespaces/$ns/persistentvolumeclaims/stale?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      group: policy
      kind: poddisruptionbudgets
      name: stale
    kind: Status
    message: >-
      Operation cannot be fulfilled on poddisruptionbudgets.policy "stale": the object has been modified; please apply your
      changes to the latest version and try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /apis/policy/v1/namespaces/$ns/poddisruptionbudgets/stale?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      kind: pods
      name: stale
    kind: Status
    message: >-
      Operation cannot be fulfilled on pods "stale": the object has been modified; please apply your changes to the latest version
      and try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /api/v1/namespaces/$ns/pods/stale?fieldManager=quorate-operator
  warnings: []
