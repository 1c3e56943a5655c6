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
                f:strategy: {}
              f:version: {}
          manager: golden
          operation: Update
      name: orders
      namespace: golden-operator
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
      observedGeneration: 0
  code: 201
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters
  warnings: []
- body:
    apiVersion: v1
    kind: Service
    metadata:
      annotations:
        quorate.io/applied: 05e0cdd5c410634e
      creationTimestamp: <time>
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/applied: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:clusterIP: {}
              f:ports:
                k:{"port":6379,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
                k:{"port":7946,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
                k:{"port":8080,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
              f:publishNotReadyAddresses: {}
              f:selector: {}
          manager: quorate-operator
          operation: Apply
      name: orders-members
      namespace: golden-operator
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
      clusterIP: None
      clusterIPs:
        - None
      internalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      ports:
        - name: peer
          port: 7946
          protocol: TCP
          targetPort: peer
        - name: http
          port: 8080
          protocol: TCP
          targetPort: http
        - name: client
          port: 6379
          protocol: TCP
          targetPort: client
      publishNotReadyAddresses: true
      selector:
        app.kubernetes.io/component: storage
        quorate.io/cluster: orders
        quorate.io/shard: '0'
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 201
  step: PATCH /api/v1/namespaces/$ns/services/orders-members?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    kind: Service
    metadata:
      annotations:
        quorate.io/applied: 43f9b72ce2a35a8e
      creationTimestamp: <time>
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/applied: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:ports:
                k:{"port":6379,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
              f:selector: {}
          manager: quorate-operator
          operation: Apply
      name: orders-leader
      namespace: golden-operator
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      clusterIP: <address>
      clusterIPs:
        - <address>
      internalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      ports:
        - name: client
          port: 6379
          protocol: TCP
          targetPort: client
      selector:
        app.kubernetes.io/component: storage
        quorate.io/cluster: orders
        quorate.io/role: leader
        quorate.io/shard: '0'
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 201
  step: PATCH /api/v1/namespaces/$ns/services/orders-leader?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      group: networking.k8s.io
      kind: networkpolicies
      name: orders-members
    kind: Status
    message: networkpolicies.networking.k8s.io "orders-members" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: GET /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-members
  warnings: []
- body:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations:
        quorate.io/applied: bd8b428049ea79be
      creationTimestamp: <time>
      generation: 1
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: networking.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/applied: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:ingress: {}
              f:podSelector: {}
              f:policyTypes: {}
          manager: quorate-operator
          operation: Apply
      name: orders-members
      namespace: golden-operator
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
      ingress:
        - from:
            - podSelector:
                matchLabels:
                  app.kubernetes.io/component: storage
                  quorate.io/cluster: orders
                  quorate.io/shard: '0'
          ports:
            - port: 7946
              protocol: TCP
        - ports:
            - port: 6379
              protocol: TCP
        - ports:
            - port: 8080
              protocol: TCP
      podSelector:
        matchLabels:
          app.kubernetes.io/component: storage
          quorate.io/cluster: orders
          quorate.io/shard: '0'
      policyTypes:
        - Ingress
  code: 201
  step: PATCH /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders-members?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata:
      annotations:
        quorate.io/applied: 347d12a8d6fa245e
      creationTimestamp: <time>
      generation: 1
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: policy/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/applied: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:maxUnavailable: {}
              f:selector: {}
              f:unhealthyPodEvictionPolicy: {}
          manager: quorate-operator
          operation: Apply
      name: orders-members
      namespace: golden-operator
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 5>
    spec:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/component: storage
          quorate.io/cluster: orders
          quorate.io/shard: '0'
      unhealthyPodEvictionPolicy: AlwaysAllow
    status:
      currentHealthy: 0
      desiredHealthy: 0
      disruptionsAllowed: 0
      expectedPods: 0
  code: 201
  step: PATCH /apis/policy/v1/namespaces/$ns/poddisruptionbudgets/orders-members?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: v1
    data:
      password: ZjA4YWJkYzY3MWViNGZlMzhmOWRiYmU1NGU1ZjJjNzk=
    kind: Secret
    metadata:
      creationTimestamp: <time>
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              .: {}
              f:password: {}
            f:metadata:
              f:labels:
                .: {}
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:type: {}
          manager: quorate-operator
          operation: Update
      name: orders-client
      namespace: golden-operator
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 6>
    type: Opaque
  code: 201
  step: POST /api/v1/namespaces/$ns/secrets?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      generation: 1
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/applied: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                f:whenDeleted: {}
                f:whenScaled: {}
              f:podManagementPolicy: {}
              f:replicas: {}
              f:revisionHistoryLimit: {}
              f:selector: {}
              f:serviceName: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app.kubernetes.io/component: {}
                    f:app.kubernetes.io/instance: {}
                    f:app.kubernetes.io/managed-by: {}
                    f:app.kubernetes.io/name: {}
                    f:app.kubernetes.io/part-of: {}
                    f:quorate.io/cluster: {}
                    f:quorate.io/shard: {}
                f:spec:
                  f:affinity:
                    f:podAntiAffinity:
                      f:preferredDuringSchedulingIgnoredDuringExecution: {}
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:args: {}
                      f:env:
                        k:{"name":"NODE_OPTIONS"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_ADMIN_TOKEN_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_CLIENT_PASSWORD_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_CLIENT_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_DATA_FOLDER"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_HTTP_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_MEMORY_LIMIT_BYTES"}:
                          .: {}
                          f:name: {}
                          f:valueFrom:
                            f:resourceFieldRef: {}
                        k:{"name":"QUORATE_NAME"}:
                          .: {}
                          f:name: {}
                          f:valueFrom:
                            f:fieldRef: {}
                        k:{"name":"QUORATE_PEERS"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_PEER_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_PEER_SECRET_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        k:{"containerPort":6379,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                        k:{"containerPort":7946,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:resources:
                        f:limits:
                          f:memory: {}
                        f:requests:
                          f:cpu: {}
                          f:memory: {}
                      f:securityContext:
                        f:allowPrivilegeEscalation: {}
                        f:capabilities:
                          f:drop: {}
                        f:readOnlyRootFilesystem: {}
                        f:runAsNonRoot: {}
                        f:seccompProfile:
                          f:type: {}
                      f:startupProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:volumeMounts:
                        k:{"mountPath":"/data"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                        k:{"mountPath":"/etc/quorate/admin"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                        k:{"mountPath":"/etc/quorate/client"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                        k:{"mountPath":"/etc/quorate/peer"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                  f:enableServiceLinks: {}
                  f:securityContext:
                    f:fsGroup: {}
                    f:fsGroupChangePolicy: {}
                    f:runAsGroup: {}
                    f:runAsNonRoot: {}
                    f:runAsUser: {}
                    f:seccompProfile:
                      f:type: {}
                  f:terminationGracePeriodSeconds: {}
                  f:topologySpreadConstraints:
                    k:{"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway"}:
                      .: {}
                      f:labelSelector: {}
                      f:maxSkew: {}
                      f:topologyKey: {}
                      f:whenUnsatisfiable: {}
                  f:volumes:
                    k:{"name":"admin"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
                    k:{"name":"client"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
              f:volumeClaimTemplates: {}
          manager: quorate-operator
          operation: Apply
      name: orders-shard-0
      namespace: golden-operator
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 7>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app.kubernetes.io/component: storage
          quorate.io/cluster: orders
          quorate.io/shard: '0'
      serviceName: orders-members
      template:
        metadata:
          labels:
            app.kubernetes.io/component: storage
            app.kubernetes.io/instance: orders
            app.kubernetes.io/managed-by: quorate-operator
            app.kubernetes.io/name: quorate
            app.kubernetes.io/part-of: quorate
            quorate.io/cluster: orders
            quorate.io/shard: '0'
        spec:
          affinity:
            podAntiAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/component: storage
                        quorate.io/cluster: orders
                        quorate.io/shard: '0'
                    topologyKey: kubernetes.io/hostname
                  weight: 100
          automountServiceAccountToken: false
          containers:
            - args:
                - node
              env:
                - name: QUORATE_NAME
                  valueFrom:
                    fieldRef:
                      apiVersion: v1
                      fieldPath: metadata.name
                - name: QUORATE_DATA_FOLDER
                  value: /data
                - name: QUORATE_PEERS
                  value: '{name}.orders-members.golden-operator.svc'
                - name: QUORATE_CLIENT_PORT
                  value: '6379'
                - name: QUORATE_PEER_PORT
                  value: '7946'
                - name: QUORATE_HTTP_PORT
                  value: '8080'
                - name: QUORATE_PEER_SECRET_FILE
                  value: /etc/quorate/peer/secret
                - name: QUORATE_ADMIN_TOKEN_FILE
                  value: /etc/quorate/admin/token
                - name: QUORATE_CLIENT_PASSWORD_FILE
                  value: /etc/quorate/client/password
                - name: QUORATE_MEMORY_LIMIT_BYTES
                  valueFrom:
                    resourceFieldRef:
                      containerName: node
                      divisor: '1'
                      resource: limits.memory
                - name: NODE_OPTIONS
                  value: --max-old-space-size=179
              image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 6
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
                - containerPort: 6379
                  name: client
                  protocol: TCP
                - containerPort: 7946
                  name: peer
                  protocol: TCP
                - containerPort: 8080
                  name: http
                  protocol: TCP
              readinessProbe:
                failureThreshold: 3
                httpGet:
                  path: /readyz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 3
              resources:
                limits:
                  memory: 256Mi
                requests:
                  cpu: 20m
                  memory: 128Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
                readOnlyRootFilesystem: true
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 5
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              volumeMounts:
                - mountPath: /data
                  name: data
                - mountPath: /etc/quorate/client
                  name: client
                  readOnly: true
                - mountPath: /etc/quorate/admin
                  name: admin
                  readOnly: true
                - mountPath: /etc/quorate/peer
                  name: peer
                  readOnly: true
          dnsPolicy: ClusterFirst
          enableServiceLinks: false
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext:
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile:
              type: RuntimeDefault
          terminationGracePeriodSeconds: 30
          topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: storage
                  quorate.io/cluster: orders
                  quorate.io/shard: '0'
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
          volumes:
            - name: client
              secret:
                defaultMode: 288
                secretName: orders-client
            - name: admin
              secret:
                defaultMode: 288
                secretName: orders-admin
            - name: peer
              secret:
                defaultMode: 288
                secretName: orders-peer
      updateStrategy:
        type: OnDelete
      volumeClaimTemplates:
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata:
            labels:
              app.kubernetes.io/component: storage
              app.kubernetes.io/instance: orders
              app.kubernetes.io/managed-by: quorate-operator
              app.kubernetes.io/name: quorate
              app.kubernetes.io/part-of: quorate
              quorate.io/cluster: orders
              quorate.io/shard: '0'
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
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      generation: 1
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/applied: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                f:whenDeleted: {}
                f:whenScaled: {}
              f:podManagementPolicy: {}
              f:replicas: {}
              f:revisionHistoryLimit: {}
              f:selector: {}
              f:serviceName: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app.kubernetes.io/component: {}
                    f:app.kubernetes.io/instance: {}
                    f:app.kubernetes.io/managed-by: {}
                    f:app.kubernetes.io/name: {}
                    f:app.kubernetes.io/part-of: {}
                    f:quorate.io/cluster: {}
                    f:quorate.io/shard: {}
                f:spec:
                  f:affinity:
                    f:podAntiAffinity:
                      f:preferredDuringSchedulingIgnoredDuringExecution: {}
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:args: {}
                      f:env:
                        k:{"name":"NODE_OPTIONS"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_ADMIN_TOKEN_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_CLIENT_PASSWORD_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_CLIENT_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_DATA_FOLDER"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_HTTP_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_MEMORY_LIMIT_BYTES"}:
                          .: {}
                          f:name: {}
                          f:valueFrom:
                            f:resourceFieldRef: {}
                        k:{"name":"QUORATE_NAME"}:
                          .: {}
                          f:name: {}
                          f:valueFrom:
                            f:fieldRef: {}
                        k:{"name":"QUORATE_PEERS"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_PEER_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_PEER_SECRET_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        k:{"containerPort":6379,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                        k:{"containerPort":7946,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:resources:
                        f:limits:
                          f:memory: {}
                        f:requests:
                          f:cpu: {}
                          f:memory: {}
                      f:securityContext:
                        f:allowPrivilegeEscalation: {}
                        f:capabilities:
                          f:drop: {}
                        f:readOnlyRootFilesystem: {}
                        f:runAsNonRoot: {}
                        f:seccompProfile:
                          f:type: {}
                      f:startupProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:volumeMounts:
                        k:{"mountPath":"/data"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                        k:{"mountPath":"/etc/quorate/admin"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                        k:{"mountPath":"/etc/quorate/client"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                        k:{"mountPath":"/etc/quorate/peer"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                  f:enableServiceLinks: {}
                  f:securityContext:
                    f:fsGroup: {}
                    f:fsGroupChangePolicy: {}
                    f:runAsGroup: {}
                    f:runAsNonRoot: {}
                    f:runAsUser: {}
                    f:seccompProfile:
                      f:type: {}
                  f:terminationGracePeriodSeconds: {}
                  f:topologySpreadConstraints:
                    k:{"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway"}:
                      .: {}
                      f:labelSelector: {}
                      f:maxSkew: {}
                      f:topologyKey: {}
                      f:whenUnsatisfiable: {}
                  f:volumes:
                    k:{"name":"admin"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
                    k:{"name":"client"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
              f:volumeClaimTemplates: {}
          manager: quorate-operator
          operation: Apply
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:collisionCount: {}
              f:currentRevision: {}
              f:observedGeneration: {}
              f:updateRevision: {}
          manager: kube-controller-manager
          operation: Update
          subresource: status
      name: orders-shard-0
      namespace: golden-operator
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 7>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app.kubernetes.io/component: storage
          quorate.io/cluster: orders
          quorate.io/shard: '0'
      serviceName: orders-members
      template:
        metadata:
          labels:
            app.kubernetes.io/component: storage
            app.kubernetes.io/instance: orders
            app.kubernetes.io/managed-by: quorate-operator
            app.kubernetes.io/name: quorate
            app.kubernetes.io/part-of: quorate
            quorate.io/cluster: orders
            quorate.io/shard: '0'
        spec:
          affinity:
            podAntiAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/component: storage
                        quorate.io/cluster: orders
                        quorate.io/shard: '0'
                    topologyKey: kubernetes.io/hostname
                  weight: 100
          automountServiceAccountToken: false
          containers:
            - args:
                - node
              env:
                - name: QUORATE_NAME
                  valueFrom:
                    fieldRef:
                      apiVersion: v1
                      fieldPath: metadata.name
                - name: QUORATE_DATA_FOLDER
                  value: /data
                - name: QUORATE_PEERS
                  value: '{name}.orders-members.golden-operator.svc'
                - name: QUORATE_CLIENT_PORT
                  value: '6379'
                - name: QUORATE_PEER_PORT
                  value: '7946'
                - name: QUORATE_HTTP_PORT
                  value: '8080'
                - name: QUORATE_PEER_SECRET_FILE
                  value: /etc/quorate/peer/secret
                - name: QUORATE_ADMIN_TOKEN_FILE
                  value: /etc/quorate/admin/token
                - name: QUORATE_CLIENT_PASSWORD_FILE
                  value: /etc/quorate/client/password
                - name: QUORATE_MEMORY_LIMIT_BYTES
                  valueFrom:
                    resourceFieldRef:
                      containerName: node
                      divisor: '1'
                      resource: limits.memory
                - name: NODE_OPTIONS
                  value: --max-old-space-size=179
              image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 6
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
                - containerPort: 6379
                  name: client
                  protocol: TCP
                - containerPort: 7946
                  name: peer
                  protocol: TCP
                - containerPort: 8080
                  name: http
                  protocol: TCP
              readinessProbe:
                failureThreshold: 3
                httpGet:
                  path: /readyz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 3
              resources:
                limits:
                  memory: 256Mi
                requests:
                  cpu: 20m
                  memory: 128Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
                readOnlyRootFilesystem: true
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 5
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              volumeMounts:
                - mountPath: /data
                  name: data
                - mountPath: /etc/quorate/client
                  name: client
                  readOnly: true
                - mountPath: /etc/quorate/admin
                  name: admin
                  readOnly: true
                - mountPath: /etc/quorate/peer
                  name: peer
                  readOnly: true
          dnsPolicy: ClusterFirst
          enableServiceLinks: false
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext:
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile:
              type: RuntimeDefault
          terminationGracePeriodSeconds: 30
          topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: storage
                  quorate.io/cluster: orders
                  quorate.io/shard: '0'
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
          volumes:
            - name: client
              secret:
                defaultMode: 288
                secretName: orders-client
            - name: admin
              secret:
                defaultMode: 288
                secretName: orders-admin
            - name: peer
              secret:
                defaultMode: 288
                secretName: orders-peer
      updateStrategy:
        type: OnDelete
      volumeClaimTemplates:
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata:
            labels:
              app.kubernetes.io/component: storage
              app.kubernetes.io/instance: orders
              app.kubernetes.io/managed-by: quorate-operator
              app.kubernetes.io/name: quorate
              app.kubernetes.io/part-of: quorate
              quorate.io/cluster: orders
              quorate.io/shard: '0'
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
      collisionCount: 0
      currentRevision: <revision>
      observedGeneration: 1
      replicas: 0
      updateRevision: <revision>
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/statefulsets/orders-shard-0
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      generation: 2
      labels:
        app.kubernetes.io/component: storage
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: quorate-operator
        app.kubernetes.io/name: quorate
        app.kubernetes.io/part-of: quorate
        quorate.io/cluster: orders
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/applied: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:app.kubernetes.io/part-of: {}
                f:quorate.io/cluster: {}
              f:ownerReferences:
                k:{"uid":"<uid 1>"}: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                f:whenDeleted: {}
                f:whenScaled: {}
              f:podManagementPolicy: {}
              f:replicas: {}
              f:revisionHistoryLimit: {}
              f:selector: {}
              f:serviceName: {}
              f:template:
                f:metadata:
                  f:annotations:
                    f:quorate.io/rolled-back: {}
                  f:labels:
                    f:app.kubernetes.io/component: {}
                    f:app.kubernetes.io/instance: {}
                    f:app.kubernetes.io/managed-by: {}
                    f:app.kubernetes.io/name: {}
                    f:app.kubernetes.io/part-of: {}
                    f:quorate.io/cluster: {}
                    f:quorate.io/shard: {}
                f:spec:
                  f:affinity:
                    f:podAntiAffinity:
                      f:preferredDuringSchedulingIgnoredDuringExecution: {}
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:args: {}
                      f:env:
                        k:{"name":"NODE_OPTIONS"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_ADMIN_TOKEN_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_CLIENT_PASSWORD_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_CLIENT_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_DATA_FOLDER"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_HTTP_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_MEMORY_LIMIT_BYTES"}:
                          .: {}
                          f:name: {}
                          f:valueFrom:
                            f:resourceFieldRef: {}
                        k:{"name":"QUORATE_NAME"}:
                          .: {}
                          f:name: {}
                          f:valueFrom:
                            f:fieldRef: {}
                        k:{"name":"QUORATE_PEERS"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_PEER_PORT"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"QUORATE_PEER_SECRET_FILE"}:
                          .: {}
                          f:name: {}
                          f:value: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        k:{"containerPort":6379,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                        k:{"containerPort":7946,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:resources:
                        f:limits:
                          f:memory: {}
                        f:requests:
                          f:cpu: {}
                          f:memory: {}
                      f:securityContext:
                        f:allowPrivilegeEscalation: {}
                        f:capabilities:
                          f:drop: {}
                        f:readOnlyRootFilesystem: {}
                        f:runAsNonRoot: {}
                        f:seccompProfile:
                          f:type: {}
                      f:startupProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:timeoutSeconds: {}
                      f:volumeMounts:
                        k:{"mountPath":"/data"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                        k:{"mountPath":"/etc/quorate/admin"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                        k:{"mountPath":"/etc/quorate/client"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                        k:{"mountPath":"/etc/quorate/peer"}:
                          .: {}
                          f:mountPath: {}
                          f:name: {}
                          f:readOnly: {}
                  f:enableServiceLinks: {}
                  f:securityContext:
                    f:fsGroup: {}
                    f:fsGroupChangePolicy: {}
                    f:runAsGroup: {}
                    f:runAsNonRoot: {}
                    f:runAsUser: {}
                    f:seccompProfile:
                      f:type: {}
                  f:terminationGracePeriodSeconds: {}
                  f:topologySpreadConstraints:
                    k:{"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway"}:
                      .: {}
                      f:labelSelector: {}
                      f:maxSkew: {}
                      f:topologyKey: {}
                      f:whenUnsatisfiable: {}
                  f:volumes:
                    k:{"name":"admin"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
                    k:{"name":"client"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
              f:volumeClaimTemplates: {}
          manager: quorate-operator
          operation: Apply
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:collisionCount: {}
              f:currentRevision: {}
              f:observedGeneration: {}
              f:updateRevision: {}
          manager: kube-controller-manager
          operation: Update
          subresource: status
      name: orders-shard-0
      namespace: golden-operator
      ownerReferences:
        - apiVersion: quorate.io/v1alpha1
          blockOwnerDeletion: true
          controller: true
          kind: StorageCluster
          name: orders
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 7>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app.kubernetes.io/component: storage
          quorate.io/cluster: orders
          quorate.io/shard: '0'
      serviceName: orders-members
      template:
        metadata:
          annotations:
            quorate.io/rolled-back: '1'
          labels:
            app.kubernetes.io/component: storage
            app.kubernetes.io/instance: orders
            app.kubernetes.io/managed-by: quorate-operator
            app.kubernetes.io/name: quorate
            app.kubernetes.io/part-of: quorate
            quorate.io/cluster: orders
            quorate.io/shard: '0'
        spec:
          affinity:
            podAntiAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/component: storage
                        quorate.io/cluster: orders
                        quorate.io/shard: '0'
                    topologyKey: kubernetes.io/hostname
                  weight: 100
          automountServiceAccountToken: false
          containers:
            - args:
                - node
              env:
                - name: QUORATE_NAME
                  valueFrom:
                    fieldRef:
                      apiVersion: v1
                      fieldPath: metadata.name
                - name: QUORATE_DATA_FOLDER
                  value: /data
                - name: QUORATE_PEERS
                  value: '{name}.orders-members.golden-operator.svc'
                - name: QUORATE_CLIENT_PORT
                  value: '6379'
                - name: QUORATE_PEER_PORT
                  value: '7946'
                - name: QUORATE_HTTP_PORT
                  value: '8080'
                - name: QUORATE_PEER_SECRET_FILE
                  value: /etc/quorate/peer/secret
                - name: QUORATE_ADMIN_TOKEN_FILE
                  value: /etc/quorate/admin/token
                - name: QUORATE_CLIENT_PASSWORD_FILE
                  value: /etc/quorate/client/password
                - name: QUORATE_MEMORY_LIMIT_BYTES
                  valueFrom:
                    resourceFieldRef:
                      containerName: node
                      divisor: '1'
                      resource: limits.memory
                - name: NODE_OPTIONS
                  value: --max-old-space-size=179
              image: quorate:0.2.0
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 6
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
                - containerPort: 6379
                  name: client
                  protocol: TCP
                - containerPort: 7946
                  name: peer
                  protocol: TCP
                - containerPort: 8080
                  name: http
                  protocol: TCP
              readinessProbe:
                failureThreshold: 3
                httpGet:
                  path: /readyz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 3
              resources:
                limits:
                  memory: 256Mi
                requests:
                  cpu: 20m
                  memory: 128Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
                readOnlyRootFilesystem: true
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 5
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              volumeMounts:
                - mountPath: /data
                  name: data
                - mountPath: /etc/quorate/client
                  name: client
                  readOnly: true
                - mountPath: /etc/quorate/admin
                  name: admin
                  readOnly: true
                - mountPath: /etc/quorate/peer
                  name: peer
                  readOnly: true
          dnsPolicy: ClusterFirst
          enableServiceLinks: false
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext:
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile:
              type: RuntimeDefault
          terminationGracePeriodSeconds: 30
          topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: storage
                  quorate.io/cluster: orders
                  quorate.io/shard: '0'
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
          volumes:
            - name: client
              secret:
                defaultMode: 288
                secretName: orders-client
            - name: admin
              secret:
                defaultMode: 288
                secretName: orders-admin
            - name: peer
              secret:
                defaultMode: 288
                secretName: orders-peer
      updateStrategy:
        type: OnDelete
      volumeClaimTemplates:
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata:
            labels:
              app.kubernetes.io/component: storage
              app.kubernetes.io/instance: orders
              app.kubernetes.io/managed-by: quorate-operator
              app.kubernetes.io/name: quorate
              app.kubernetes.io/part-of: quorate
              quorate.io/cluster: orders
              quorate.io/shard: '0'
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
      collisionCount: 0
      currentRevision: <revision>
      observedGeneration: 1
      replicas: 0
      updateRevision: <revision>
  code: 200
  step: PATCH /apis/apps/v1/namespaces/$ns/statefulsets/orders-shard-0?fieldManager=quorate-operator&force=true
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
              f:observedAt: {}
              f:observedGeneration: {}
              f:phase: {}
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:selector: {}
              f:updatedReplicas: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      conditions:
        - lastTransitionTime: <time>
          message: the StatefulSet is missing; 3 pods have to run
          observedGeneration: 1
          reason: Bootstrapping
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No cluster is formed yet.
          observedGeneration: 1
          reason: NotCreated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: the StatefulSet is missing; 3 pods have to run
          observedGeneration: 1
          reason: Starting
          status: 'True'
          type: Progressing
        - lastTransitionTime: <time>
          message: No leader was heard yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Degraded
        - lastTransitionTime: <time>
          message: There is no StatefulSet yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Updated
      members:
        - message: has no pod
          name: orders-shard-0-0
          ready: false
          role: Unknown
        - message: has no pod
          name: orders-shard-0-1
          ready: false
          role: Unknown
        - message: has no pod
          name: orders-shard-0-2
          ready: false
          role: Unknown
      observedAt: <time>
      observedGeneration: 1
      phase: Pending
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      updatedReplicas: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
              f:observedAt: {}
              f:observedGeneration: {}
              f:phase: {}
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:selector: {}
              f:updatedReplicas: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      conditions:
        - lastTransitionTime: <time>
          message: the StatefulSet is missing; 3 pods have to run
          observedGeneration: 1
          reason: Bootstrapping
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No cluster is formed yet.
          observedGeneration: 1
          reason: NotCreated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: the StatefulSet is missing; 3 pods have to run
          observedGeneration: 1
          reason: Starting
          status: 'True'
          type: Progressing
        - lastTransitionTime: <time>
          message: No leader was heard yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Degraded
        - lastTransitionTime: <time>
          message: There is no StatefulSet yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Updated
      members:
        - message: 'pending: its container is being created'
          name: orders-shard-0-0
          ready: false
          role: Unknown
        - message: 'pending: its container is being created'
          name: orders-shard-0-1
          ready: false
          role: Unknown
        - message: 'pending: its container is being created'
          name: orders-shard-0-2
          ready: false
          role: Unknown
          volumeSize: 1Gi
      observedAt: <time>
      observedGeneration: 1
      phase: Pending
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      updatedReplicas: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:ready: {}
                  f:role: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
              f:observedAt: {}
              f:observedGeneration: {}
              f:phase: {}
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:selector: {}
              f:updatedReplicas: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      conditions:
        - lastTransitionTime: <time>
          message: the StatefulSet is missing; 3 pods have to run
          observedGeneration: 1
          reason: Bootstrapping
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No cluster is formed yet.
          observedGeneration: 1
          reason: NotCreated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: the StatefulSet is missing; 3 pods have to run
          observedGeneration: 1
          reason: Starting
          status: 'True'
          type: Progressing
        - lastTransitionTime: <time>
          message: No leader was heard yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Degraded
        - lastTransitionTime: <time>
          message: There is no StatefulSet yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Updated
      members:
        - message: 'pending: its container is being created'
          name: orders-shard-0-0
          ready: false
          role: Unknown
        - message: 'pending: its container is being created'
          name: orders-shard-0-1
          ready: false
          role: Unknown
        - message: 'pending: its container is being created'
          name: orders-shard-0-2
          node: quorate-e2e-worker2
          ready: false
          role: Unknown
          volumeSize: 1Gi
      observedAt: <time>
      observedGeneration: 1
      phase: Pending
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      updatedReplicas: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:memberId: {}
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
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:selector: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      conditions:
        - lastTransitionTime: <time>
          message: waiting to hear orders-shard-0-0, orders-shard-0-1
          observedGeneration: 1
          reason: Bootstrapping
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No cluster is formed yet.
          observedGeneration: 1
          reason: NotCreated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: waiting to hear orders-shard-0-0, orders-shard-0-1
          observedGeneration: 1
          reason: Bootstrapping
          status: 'True'
          type: Progressing
        - lastTransitionTime: <time>
          message: No leader was heard yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Degraded
        - lastTransitionTime: <time>
          message: Every pod is of the wanted template.
          observedGeneration: 1
          reason: AllMembersUpdated
          status: 'True'
          type: Updated
      members:
        - message: does not answer
          name: orders-shard-0-0
          node: quorate-e2e-worker
          ready: false
          role: Unknown
          volumeSize: 1Gi
        - message: 'pending: its container is being created'
          name: orders-shard-0-1
          node: quorate-e2e-worker3
          ready: false
          role: Unknown
          volumeSize: 1Gi
        - memberId: 4619de9cf7bafbca
          name: orders-shard-0-2
          node: quorate-e2e-worker2
          ready: false
          role: NonMember
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 8>
      observedAt: <time>
      observedGeneration: 1
      phase: Pending
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:bootstrap:
                .: {}
                f:epoch: {}
                f:members:
                  .: {}
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:message: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:volumeSize: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:memberId: {}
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
              f:ready: {}
              f:readyReplicas: {}
              f:replicas: {}
              f:selector: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      bootstrap:
        epoch: 1
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
          - id: d34984711b4cf4be
            name: orders-shard-0-1
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: waiting to hear orders-shard-0-0, orders-shard-0-1
          observedGeneration: 1
          reason: Bootstrapping
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No cluster is formed yet.
          observedGeneration: 1
          reason: NotCreated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: waiting to hear orders-shard-0-0, orders-shard-0-1
          observedGeneration: 1
          reason: Bootstrapping
          status: 'True'
          type: Progressing
        - lastTransitionTime: <time>
          message: No leader was heard yet.
          observedGeneration: 1
          reason: NotObserved
          status: Unknown
          type: Degraded
        - lastTransitionTime: <time>
          message: Every pod is of the wanted template.
          observedGeneration: 1
          reason: AllMembersUpdated
          status: 'True'
          type: Updated
      generation:
        id: '0000000000000000'
        number: 1
      members:
        - message: does not answer
          name: orders-shard-0-0
          node: quorate-e2e-worker
          ready: false
          role: Unknown
          volumeSize: 1Gi
        - message: 'pending: its container is being created'
          name: orders-shard-0-1
          node: quorate-e2e-worker3
          ready: false
          role: Unknown
          volumeSize: 1Gi
        - memberId: 4619de9cf7bafbca
          name: orders-shard-0-2
          node: quorate-e2e-worker2
          ready: false
          role: NonMember
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 8>
      observedAt: <time>
      observedGeneration: 1
      phase: Pending
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:bootstrap:
                .: {}
                f:epoch: {}
                f:members:
                  .: {}
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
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
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:leader: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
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
              f:selector: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      bootstrap:
        epoch: 1
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
          - id: d34984711b4cf4be
            name: orders-shard-0-1
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: orders-shard-0-1, orders-shard-0-2 not ready.
          observedGeneration: 1
          reason: MembersNotReady
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: orders-shard-0-1 confirmed with a quorum that it leads; 3 of 3 voters are caught up.
          observedGeneration: 1
          reason: QuorumConfirmed
          status: 'True'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: Nothing is under way.
          observedGeneration: 1
          reason: Stable
          status: 'False'
          type: Progressing
        - lastTransitionTime: <time>
          message: orders-shard-0-1, orders-shard-0-2 not ready.
          observedGeneration: 1
          reason: MembersNotReady
          status: 'True'
          type: Degraded
        - lastTransitionTime: <time>
          message: Every pod is of the wanted template.
          observedGeneration: 1
          reason: AllMembersUpdated
          status: 'True'
          type: Updated
      configuration:
        index: 0
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
            role: voter
          - id: d34984711b4cf4be
            name: orders-shard-0-1
            role: voter
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
            role: voter
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      leader: orders-shard-0-1
      members:
        - lag: 0
          memberId: 59b76b71761ce9f2
          name: orders-shard-0-0
          node: quorate-e2e-worker
          ready: true
          role: Follower
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 10>
        - lag: 0
          memberId: d34984711b4cf4be
          name: orders-shard-0-1
          node: quorate-e2e-worker3
          ready: false
          role: Leader
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 11>
        - lag: 0
          memberId: 4619de9cf7bafbca
          name: orders-shard-0-2
          node: quorate-e2e-worker2
          ready: false
          role: Follower
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 8>
      observedAt: <time>
      observedGeneration: 1
      phase: Degraded
      protocol: Raft
      quorum: 3/3
      ready: 1/3
      readyReplicas: 1
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      term: 1
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:bootstrap:
                .: {}
                f:epoch: {}
                f:members:
                  .: {}
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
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
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"b9d3ae99bc73ee5b"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:leader: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-3"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-4"}:
                  .: {}
                  f:memberId: {}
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
              f:selector: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy:
        - gate: CaughtUp
          member: orders-shard-0-3
          message: orders-shard-0-3 is a learner and not caught up by the leader's word.
          since: <time>
          unblock: Waits until it has the log up to the present.
      bootstrap:
        epoch: 1
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
          - id: d34984711b4cf4be
            name: orders-shard-0-1
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: orders-shard-0-1, orders-shard-0-2 not ready.
          observedGeneration: 1
          reason: MembersNotReady
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: orders-shard-0-1 confirmed with a quorum that it leads; 3 of 3 voters are caught up.
          observedGeneration: 1
          reason: QuorumConfirmed
          status: 'True'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: Nothing is under way.
          observedGeneration: 1
          reason: Stable
          status: 'False'
          type: Progressing
        - lastTransitionTime: <time>
          message: orders-shard-0-1, orders-shard-0-2 not ready.
          observedGeneration: 1
          reason: MembersNotReady
          status: 'True'
          type: Degraded
        - lastTransitionTime: <time>
          message: Every pod is of the wanted template.
          observedGeneration: 1
          reason: AllMembersUpdated
          status: 'True'
          type: Updated
      configuration:
        index: 3074
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
            role: voter
          - id: d34984711b4cf4be
            name: orders-shard-0-1
            role: voter
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
            role: voter
          - id: b9d3ae99bc73ee5b
            name: orders-shard-0-3
            role: learner
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      leader: orders-shard-0-1
      members:
        - lag: 0
          memberId: 59b76b71761ce9f2
          name: orders-shard-0-0
          node: quorate-e2e-worker
          ready: true
          role: Leader
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 10>
        - lag: 0
          memberId: d34984711b4cf4be
          name: orders-shard-0-1
          node: quorate-e2e-worker3
          ready: true
          role: Follower
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 11>
        - lag: 0
          memberId: 4619de9cf7bafbca
          name: orders-shard-0-2
          node: quorate-e2e-worker2
          ready: true
          role: Follower
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 8>
        - lag: 10000
          memberId: b9d3ae99bc73ee5b
          name: orders-shard-0-3
          node: quorate-e2e-worker2
          ready: false
          role: Learner
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 12>
        - memberId: 9ec8a39402b0135b
          name: orders-shard-0-4
          node: quorate-e2e-worker
          ready: false
          role: NonMember
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 13>
      observedAt: <time>
      observedGeneration: 1
      phase: Degraded
      protocol: Raft
      quorum: 3/3
      ready: 1/3
      readyReplicas: 1
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      term: 1
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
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
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"b9d3ae99bc73ee5b"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
              f:leader: {}
              f:members:
                .: {}
                k:{"name":"orders-shard-0-0"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-1"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-2"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-3"}:
                  .: {}
                  f:lag: {}
                  f:memberId: {}
                  f:name: {}
                  f:node: {}
                  f:ready: {}
                  f:role: {}
                  f:version: {}
                  f:volumeSize: {}
                  f:volumeUid: {}
                k:{"name":"orders-shard-0-4"}:
                  .: {}
                  f:memberId: {}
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
              f:selector: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy:
        - gate: CaughtUp
          member: orders-shard-0-3
          message: orders-shard-0-3 is a learner and not caught up by the leader's word.
          since: <time>
          unblock: Waits until it has the log up to the present.
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: orders-shard-0-1, orders-shard-0-2 not ready.
          observedGeneration: 1
          reason: MembersNotReady
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: orders-shard-0-1 confirmed with a quorum that it leads; 3 of 3 voters are caught up.
          observedGeneration: 1
          reason: QuorumConfirmed
          status: 'True'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: Nothing is under way.
          observedGeneration: 1
          reason: Stable
          status: 'False'
          type: Progressing
        - lastTransitionTime: <time>
          message: orders-shard-0-1, orders-shard-0-2 not ready.
          observedGeneration: 1
          reason: MembersNotReady
          status: 'True'
          type: Degraded
        - lastTransitionTime: <time>
          message: Every pod is of the wanted template.
          observedGeneration: 1
          reason: AllMembersUpdated
          status: 'True'
          type: Updated
      configuration:
        index: 3074
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
            role: voter
          - id: d34984711b4cf4be
            name: orders-shard-0-1
            role: voter
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
            role: voter
          - id: b9d3ae99bc73ee5b
            name: orders-shard-0-3
            role: learner
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      leader: orders-shard-0-1
      members:
        - lag: 0
          memberId: 59b76b71761ce9f2
          name: orders-shard-0-0
          node: quorate-e2e-worker
          ready: true
          role: Leader
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 10>
        - lag: 0
          memberId: d34984711b4cf4be
          name: orders-shard-0-1
          node: quorate-e2e-worker3
          ready: true
          role: Follower
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 11>
        - lag: 0
          memberId: 4619de9cf7bafbca
          name: orders-shard-0-2
          node: quorate-e2e-worker2
          ready: true
          role: Follower
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 8>
        - lag: 10000
          memberId: b9d3ae99bc73ee5b
          name: orders-shard-0-3
          node: quorate-e2e-worker2
          ready: false
          role: Learner
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 12>
        - memberId: 9ec8a39402b0135b
          name: orders-shard-0-4
          node: quorate-e2e-worker
          ready: false
          role: NonMember
          version: 0.1.0
          volumeSize: 1Gi
          volumeUid: <uid 13>
      observedAt: <time>
      observedGeneration: 1
      phase: Degraded
      protocol: Raft
      quorum: 3/3
      ready: 1/3
      readyReplicas: 1
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0
      term: 1
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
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
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"b9d3ae99bc73ee5b"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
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
              f:selector: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: spec.hibernate is set.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No pod runs; the volumes stay.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: Nothing is under way.
          observedGeneration: 1
          reason: Stable
          status: 'False'
          type: Progressing
        - lastTransitionTime: <time>
          message: Hibernated as asked for.
          observedGeneration: 1
          reason: AsExpected
          status: 'False'
          type: Degraded
        - lastTransitionTime: <time>
          message: No pod runs.
          observedGeneration: 1
          reason: Hibernated
          status: Unknown
          type: Updated
      configuration:
        index: 3074
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
            role: voter
          - id: d34984711b4cf4be
            name: orders-shard-0-1
            role: voter
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
            role: voter
          - id: b9d3ae99bc73ee5b
            name: orders-shard-0-3
            role: learner
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      leader: orders-shard-0-1
      members: []
      observedAt: <time>
      observedGeneration: 1
      phase: Hibernated
      protocol: Raft
      quorum: 3/3
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=stored,quorate.io/shard=0
      term: 1
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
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
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"b9d3ae99bc73ee5b"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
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
              f:retainedVolumes:
                .: {}
                k:{"volume":"pvc-<uid 14>"}:
                  .: {}
                  f:member: {}
                  f:memberId: {}
                  f:volume: {}
              f:selector: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: spec.hibernate is set.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No pod runs; the volumes stay.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: Nothing is under way.
          observedGeneration: 1
          reason: Stable
          status: 'False'
          type: Progressing
        - lastTransitionTime: <time>
          message: Hibernated as asked for.
          observedGeneration: 1
          reason: AsExpected
          status: 'False'
          type: Degraded
        - lastTransitionTime: <time>
          message: No pod runs.
          observedGeneration: 1
          reason: Hibernated
          status: Unknown
          type: Updated
      configuration:
        index: 3074
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
            role: voter
          - id: d34984711b4cf4be
            name: orders-shard-0-1
            role: voter
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
            role: voter
          - id: b9d3ae99bc73ee5b
            name: orders-shard-0-3
            role: learner
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      leader: orders-shard-0-1
      members: []
      observedAt: <time>
      observedGeneration: 1
      phase: Hibernated
      protocol: Raft
      quorum: 3/3
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      retainedVolumes:
        - member: stock-shard-0-0
          memberId: 346577c1508c0758
          volume: pvc-<uid 14>
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=stored,quorate.io/shard=0
      term: 1
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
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
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"b9d3ae99bc73ee5b"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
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
              f:retainedVolumes: {}
              f:selector: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: spec.hibernate is set.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No pod runs; the volumes stay.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: Nothing is under way.
          observedGeneration: 1
          reason: Stable
          status: 'False'
          type: Progressing
        - lastTransitionTime: <time>
          message: Hibernated as asked for.
          observedGeneration: 1
          reason: AsExpected
          status: 'False'
          type: Degraded
        - lastTransitionTime: <time>
          message: No pod runs.
          observedGeneration: 1
          reason: Hibernated
          status: Unknown
          type: Updated
      configuration:
        index: 3074
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
            role: voter
          - id: d34984711b4cf4be
            name: orders-shard-0-1
            role: voter
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
            role: voter
          - id: b9d3ae99bc73ee5b
            name: orders-shard-0-3
            role: learner
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      leader: orders-shard-0-1
      members: []
      observedAt: <time>
      observedGeneration: 1
      phase: Hibernated
      protocol: Raft
      quorum: 3/3
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      retainedVolumes: []
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=stored,quorate.io/shard=0
      term: 1
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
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
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:blockedBy: {}
              f:clusterId: {}
              f:conditions:
                .: {}
                k:{"type":"Degraded"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Progressing"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"QuorumAvailable"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Ready"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:observedGeneration: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"Updated"}:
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
                  k:{"id":"4619de9cf7bafbca"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"59b76b71761ce9f2"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"b9d3ae99bc73ee5b"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
                  k:{"id":"d34984711b4cf4be"}:
                    .: {}
                    f:id: {}
                    f:name: {}
                    f:role: {}
              f:featureLevel: {}
              f:generation:
                .: {}
                f:id: {}
                f:number: {}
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
              f:retainedVolumes: {}
              f:selector: {}
              f:term: {}
              f:updatedReplicas: {}
              f:version: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-operator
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
      blockedBy: []
      clusterId: <uid 9>
      conditions:
        - lastTransitionTime: <time>
          message: spec.hibernate is set.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: Ready
        - lastTransitionTime: <time>
          message: No pod runs; the volumes stay.
          observedGeneration: 1
          reason: Hibernated
          status: 'False'
          type: QuorumAvailable
        - lastTransitionTime: <time>
          message: Nothing is under way.
          observedGeneration: 1
          reason: Stable
          status: 'False'
          type: Progressing
        - lastTransitionTime: <time>
          message: Hibernated as asked for.
          observedGeneration: 1
          reason: AsExpected
          status: 'False'
          type: Degraded
        - lastTransitionTime: <time>
          message: No pod runs.
          observedGeneration: 1
          reason: Hibernated
          status: Unknown
          type: Updated
      configuration:
        index: 3074
        members:
          - id: 59b76b71761ce9f2
            name: orders-shard-0-0
            role: voter
          - id: d34984711b4cf4be
            name: orders-shard-0-1
            role: voter
          - id: 4619de9cf7bafbca
            name: orders-shard-0-2
            role: voter
          - id: b9d3ae99bc73ee5b
            name: orders-shard-0-3
            role: learner
      featureLevel: 1
      generation:
        id: '0000000000000000'
        number: 1
      leader: orders-shard-0-1
      members: []
      observedAt: <time>
      observedGeneration: 1
      phase: Hibernated
      protocol: Raft
      quorum: 3/3
      ready: 0/3
      readyReplicas: 0
      replicas: 0
      retainedVolumes: []
      selector: app.kubernetes.io/component=storage,quorate.io/cluster=stored,quorate.io/shard=0
      term: 1
      updatedReplicas: 0
      version: 0.1.0
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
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
