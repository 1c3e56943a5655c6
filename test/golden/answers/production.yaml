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
                f:scratch:
                  .: {}
                  f:size: {}
                f:storage:
                  .: {}
                  f:s3:
                    .: {}
                    f:bucket: {}
                    f:credentialsSecret: {}
                    f:region: {}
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
                  f:sidecars:
                    .: {}
                    k:{"name":"exporter"}:
                      .: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:name: {}
                  f:terminationGracePeriodSeconds: {}
                  f:topologySpreadConstraints: {}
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
      namespace: golden-production
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 10
        recoveryWindow: 7d
        scratch:
          size: 80Gi
        storage:
          s3:
            bucket: backups
            credentialsSecret: s3
            region: eu-central-1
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
          sidecars:
            - image: exporter
              imagePullPolicy: Never
              name: exporter
          terminationGracePeriodSeconds: 30
          topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app: a
              matchLabelKeys:
                - quorate.io/shard
              maxSkew: 1
              minDomains: 3
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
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
              f:backup:
                .: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:scratch:
                  .: {}
                  f:size: {}
                f:storage:
                  .: {}
                  f:s3:
                    .: {}
                    f:bucket: {}
                    f:credentialsSecret: {}
                    f:region: {}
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
                  f:topologySpreadConstraints: {}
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
      namespace: golden-production
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 10
        recoveryWindow: 7d
        scratch:
          size: 80Gi
        storage:
          s3:
            bucket: backups
            credentialsSecret: s3
            region: eu-central-1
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
          topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app: a
              matchLabelKeys:
                - quorate.io/shard
              maxSkew: 1
              minDomains: 3
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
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
              f:backup:
                .: {}
                f:logIntervalSeconds: {}
                f:recoveryWindow: {}
                f:scratch:
                  .: {}
                  f:size: {}
                f:storage:
                  .: {}
                  f:s3:
                    .: {}
                    f:bucket: {}
                    f:credentialsSecret: {}
                    f:region: {}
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
                  f:topologySpreadConstraints: {}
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
              f:backup:
                .: {}
                f:silentSince: {}
                f:state: {}
              f:contentComparedAt: {}
              f:volumeChange:
                .: {}
                f:askedSize: {}
                f:formerClasses: {}
                f:misplacedClaims: {}
                f:noRoomFor: {}
                f:onlySpreads: {}
                f:spread:
                  .: {}
                  f:nodes: {}
                  f:zones: {}
                f:volumeSize: {}
          manager: quorate-operator
          operation: Update
          subresource: status
      name: orders
      namespace: golden-production
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      backup:
        logIntervalSeconds: 10
        recoveryWindow: 7d
        scratch:
          size: 80Gi
        storage:
          s3:
            bucket: backups
            credentialsSecret: s3
            region: eu-central-1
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
          topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app: a
              matchLabelKeys:
                - quorate.io/shard
              maxSkew: 1
              minDomains: 3
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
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
        silentSince: <time>
        state: Starting
      contentComparedAt: <time>
      observedGeneration: 0
      volumeChange:
        askedSize: 10Gi
        formerClasses: []
        misplacedClaims:
          - a
        noRoomFor: a
        onlySpreads: true
        spread:
          nodes: 3
          zones: 3
        volumeSize: 10Gi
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
              f:persistentVolumeClaimRetentionPolicy:
                .: {}
                f:whenDeleted: {}
                f:whenScaled: {}
              f:podManagementPolicy: {}
              f:replicas: {}
              f:revisionHistoryLimit: {}
              f:selector: {}
              f:template:
                f:metadata:
                  f:labels:
                    .: {}
                    f:app: {}
                f:spec:
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:name: {}
                      f:resources: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:topologySpreadConstraints:
                    .: {}
                    k:{"topologyKey":"topology.kubernetes.io/zone","whenUnsatisfiable":"DoNotSchedule"}:
                      .: {}
                      f:labelSelector: {}
                      f:matchLabelKeys: {}
                      f:maxSkew: {}
                      f:minDomains: {}
                      f:topologyKey: {}
                      f:whenUnsatisfiable: {}
              f:updateStrategy:
                f:rollingUpdate:
                  .: {}
                  f:partition: {}
                f:type: {}
          manager: golden
          operation: Update
      name: a
      namespace: golden-production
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
          app: a
      serviceName: ''
      template:
        metadata:
          labels:
            app: a
        spec:
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              name: node
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app: a
              matchLabelKeys:
                - quorate.io/shard
              maxSkew: 1
              minDomains: 3
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
      updateStrategy:
        rollingUpdate:
          partition: 0
        type: RollingUpdate
    status:
      availableReplicas: 0
      replicas: 0
  code: 201
  step: POST /apis/apps/v1/namespaces/$ns/statefulsets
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
              f:progressDeadlineSeconds: {}
              f:replicas: {}
              f:revisionHistoryLimit: {}
              f:selector: {}
              f:strategy:
                f:rollingUpdate:
                  .: {}
                  f:maxSurge: {}
                  f:maxUnavailable: {}
                f:type: {}
              f:template:
                f:metadata:
                  f:labels:
                    .: {}
                    f:app: {}
                f:spec:
                  f:containers:
                    k:{"name":"archiver"}:
                      .: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:name: {}
                      f:resources: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    .: {}
                    k:{"name":"scratch"}:
                      .: {}
                      f:ephemeral:
                        .: {}
                        f:volumeClaimTemplate:
                          .: {}
                          f:metadata:
                            .: {}
                            f:labels:
                              .: {}
                              f:app: {}
                          f:spec:
                            .: {}
                            f:accessModes: {}
                            f:resources:
                              .: {}
                              f:requests:
                                .: {}
                                f:storage: {}
                            f:volumeMode: {}
                      f:name: {}
          manager: golden
          operation: Update
      name: b
      namespace: golden-production
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      progressDeadlineSeconds: 600
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: b
      strategy:
        rollingUpdate:
          maxSurge: 25%
          maxUnavailable: 25%
        type: RollingUpdate
      template:
        metadata:
          labels:
            app: b
        spec:
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              name: archiver
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - ephemeral:
                volumeClaimTemplate:
                  metadata:
                    labels:
                      app: b
                  spec:
                    accessModes:
                      - ReadWriteOnce
                    resources:
                      requests:
                        storage: 80Gi
                    volumeMode: Filesystem
              name: scratch
    status: {}
  code: 201
  step: POST /apis/apps/v1/namespaces/$ns/deployments
  warnings: []
- body:
    apiVersion: v1
    kind: Pod
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:automountServiceAccountToken: {}
              f:containers:
                k:{"name":"app"}:
                  .: {}
                  f:image: {}
                  f:imagePullPolicy: {}
                  f:name: {}
                  f:resources: {}
                  f:terminationMessagePath: {}
                  f:terminationMessagePolicy: {}
              f:dnsPolicy: {}
              f:enableServiceLinks: {}
              f:nodeName: {}
              f:restartPolicy: {}
              f:schedulerName: {}
              f:securityContext: {}
              f:terminationGracePeriodSeconds: {}
          manager: golden
          operation: Update
      name: c
      namespace: golden-production
      resourceVersion: <version>
      uid: <uid 4>
    spec:
      automountServiceAccountToken: false
      containers:
        - image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          name: app
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      enableServiceLinks: true
      nodeName: nowhere
      preemptionPolicy: PreemptLowerPriority
      priority: 0
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      serviceAccount: default
      serviceAccountName: default
      terminationGracePeriodSeconds: 0
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 300
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 300
    status:
      phase: Pending
      qosClass: BestEffort
  code: 201
  step: POST /api/v1/namespaces/$ns/pods
  warnings: []
- body:
    apiVersion: v1
    code: 201
    kind: Status
    metadata: {}
    status: Success
  code: 201
  step: POST /api/v1/namespaces/$ns/pods/c/eviction
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      kind: nodes
      name: none
    kind: Status
    message: nodes "none" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: PATCH /api/v1/nodes/none?fieldManager=kubectl-label
  warnings: []
