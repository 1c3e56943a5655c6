# What a real API server answered; written by `make e2e-record`.
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 1
      labels:
        app: shop
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:app: {}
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
                f:metadata:
                  .: {}
                  f:annotations:
                    .: {}
                    f:example.com/note: {}
                  f:labels:
                    .: {}
                    f:team: {}
                f:spec:
                  .: {}
                  f:affinity:
                    .: {}
                    f:podAntiAffinity:
                      .: {}
                      f:preferredDuringSchedulingIgnoredDuringExecution: {}
                  f:imagePullSecrets:
                    .: {}
                    k:{"name":"pull"}:
                      .: {}
                      f:name: {}
                  f:nodeSelector: {}
                  f:priorityClassName: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                  f:securityContext:
                    .: {}
                    f:fsGroup: {}
                    f:runAsUser: {}
                  f:terminationGracePeriodSeconds: {}
                  f:tolerations: {}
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
      namespace: golden-reads
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: false
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: false
      podTemplate:
        metadata:
          annotations:
            example.com/note: 'yes'
          labels:
            team: orders
        spec:
          affinity:
            podAntiAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    topologyKey: zone
                  weight: 1
          imagePullSecrets:
            - name: pull
          nodeSelector:
            disk: ssd
          priorityClassName: high
          resources:
            limits:
              cpu: '2'
              memory: 2Gi
            requests:
              cpu: '1'
              memory: 1Gi
          securityContext:
            fsGroup: 1000
            runAsUser: 1000
          terminationGracePeriodSeconds: 60
          tolerations:
            - effect: NoSchedule
              key: dedicated
              operator: Equal
              value: storage
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: zone
              whenUnsatisfiable: DoNotSchedule
      replicas: 3
      replication:
        protocol: Raft
      shards: 1
      storage:
        retention:
          whenDeleted: Delete
          whenScaled: Delete
        size: 10Gi
      tls:
        caOverlapSeconds: 3600
        clients: AcceptBoth
        http: Require
        members: Require
      update:
        canary:
          deadlineSeconds: 60
          steadySeconds: 5
        strategy: OnDelete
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
      name: b
      namespace: golden-reads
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
  step: POST /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?dryRun=All
  warnings: []
- body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata:
      creationTimestamp: <time>
      generation: 1
      labels:
        app: other
      managedFields:
        - apiVersion: quorate.io/v1alpha1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:app: {}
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
                f:metadata:
                  .: {}
                  f:annotations:
                    .: {}
                    f:example.com/note: {}
                  f:labels:
                    .: {}
                    f:team: {}
                f:spec:
                  .: {}
                  f:affinity:
                    .: {}
                    f:podAntiAffinity:
                      .: {}
                      f:preferredDuringSchedulingIgnoredDuringExecution: {}
                  f:imagePullSecrets:
                    .: {}
                    k:{"name":"pull"}:
                      .: {}
                      f:name: {}
                  f:nodeSelector: {}
                  f:priorityClassName: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                  f:securityContext:
                    .: {}
                    f:fsGroup: {}
                    f:runAsUser: {}
                  f:terminationGracePeriodSeconds: {}
                  f:tolerations: {}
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
      namespace: golden-reads
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: false
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      paused: false
      podTemplate:
        metadata:
          annotations:
            example.com/note: 'yes'
          labels:
            team: orders
        spec:
          affinity:
            podAntiAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    topologyKey: zone
                  weight: 1
          imagePullSecrets:
            - name: pull
          nodeSelector:
            disk: ssd
          priorityClassName: high
          resources:
            limits:
              cpu: '2'
              memory: 2Gi
            requests:
              cpu: '1'
              memory: 1Gi
          securityContext:
            fsGroup: 1000
            runAsUser: 1000
          terminationGracePeriodSeconds: 60
          tolerations:
            - effect: NoSchedule
              key: dedicated
              operator: Equal
              value: storage
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: zone
              whenUnsatisfiable: DoNotSchedule
      replicas: 3
      replication:
        protocol: Raft
      shards: 1
      storage:
        retention:
          whenDeleted: Delete
          whenScaled: Delete
        size: 10Gi
      tls:
        caOverlapSeconds: 3600
        clients: AcceptBoth
        http: Require
        members: Require
      update:
        canary:
          deadlineSeconds: 60
          steadySeconds: 5
        strategy: OnDelete
      version: 0.1.0
    status:
      observedGeneration: 0
  code: 200
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  warnings: []
- events:
    - object:
        apiVersion: quorate.io/v1alpha1
        kind: StorageCluster
        metadata:
          creationTimestamp: <time>
          generation: 1
          labels:
            app: other
          managedFields:
            - apiVersion: quorate.io/v1alpha1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:labels:
                    .: {}
                    f:app: {}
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
                    f:metadata:
                      .: {}
                      f:annotations:
                        .: {}
                        f:example.com/note: {}
                      f:labels:
                        .: {}
                        f:team: {}
                    f:spec:
                      .: {}
                      f:affinity:
                        .: {}
                        f:podAntiAffinity:
                          .: {}
                          f:preferredDuringSchedulingIgnoredDuringExecution: {}
                      f:imagePullSecrets:
                        .: {}
                        k:{"name":"pull"}:
                          .: {}
                          f:name: {}
                      f:nodeSelector: {}
                      f:priorityClassName: {}
                      f:resources:
                        .: {}
                        f:limits:
                          .: {}
                          f:cpu: {}
                          f:memory: {}
                        f:requests:
                          .: {}
                          f:cpu: {}
                          f:memory: {}
                      f:securityContext:
                        .: {}
                        f:fsGroup: {}
                        f:runAsUser: {}
                      f:terminationGracePeriodSeconds: {}
                      f:tolerations: {}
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
          namespace: golden-reads
          resourceVersion: <version>
          uid: <uid 1>
        spec:
          auth:
            enabled: false
          hibernate: false
          imagePullPolicy: IfNotPresent
          limits: {}
          paused: false
          podTemplate:
            metadata:
              annotations:
                example.com/note: 'yes'
              labels:
                team: orders
            spec:
              affinity:
                podAntiAffinity:
                  preferredDuringSchedulingIgnoredDuringExecution:
                    - podAffinityTerm:
                        topologyKey: zone
                      weight: 1
              imagePullSecrets:
                - name: pull
              nodeSelector:
                disk: ssd
              priorityClassName: high
              resources:
                limits:
                  cpu: '2'
                  memory: 2Gi
                requests:
                  cpu: '1'
                  memory: 1Gi
              securityContext:
                fsGroup: 1000
                runAsUser: 1000
              terminationGracePeriodSeconds: 60
              tolerations:
                - effect: NoSchedule
                  key: dedicated
                  operator: Equal
                  value: storage
              topologySpreadConstraints:
                - maxSkew: 1
                  topologyKey: zone
                  whenUnsatisfiable: DoNotSchedule
          replicas: 3
          replication:
            protocol: Raft
          shards: 1
          storage:
            retention:
              whenDeleted: Delete
              whenScaled: Delete
            size: 10Gi
          tls:
            caOverlapSeconds: 3600
            clients: AcceptBoth
            http: Require
            members: Require
          update:
            canary:
              deadlineSeconds: 60
              steadySeconds: 5
            strategy: OnDelete
          version: 0.1.0
        status:
          observedGeneration: 0
      type: MODIFIED
  step: >-
    watch
    /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?resourceVersion=$version&allowWatchBookmarks=true&timeoutSeconds=30
- events: []
  step: watch /apis/apps/v1/namespaces/$ns/statefulsets?resourceVersion=$version&timeoutSeconds=1&labelSelector=none
- events: []
  step: watch /apis/apps/v1/namespaces/$ns/deployments?resourceVersion=$version&timeoutSeconds=1&fieldSelector=metadata.name%3Dnone
- events: []
  step: watch /api/v1/namespaces/$ns/pods?resourceVersion=$version&timeoutSeconds=1&fieldSelector=metadata.name%3Dnone
- events: []
  step: watch /api/v1/namespaces/$ns/persistentvolumeclaims?resourceVersion=$version&timeoutSeconds=1
- events: []
  step: watch /api/v1/nodes?resourceVersion=$version&timeoutSeconds=1&fieldSelector=metadata.name%3Dnone
- body:
    apiVersion: apps/v1
    items: []
    kind: StatefulSetList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/statefulsets?limit=500
  warnings: []
- body:
    apiVersion: apps/v1
    items: []
    kind: DeploymentList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/deployments?limit=500
  warnings: []
- body:
    apiVersion: apps/v1
    items: []
    kind: ReplicaSetList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/replicasets?labelSelector=app%3Dnone
  warnings: []
- body:
    apiVersion: policy/v1
    items: []
    kind: PodDisruptionBudgetList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /apis/policy/v1/namespaces/$ns/poddisruptionbudgets
  warnings: []
- body:
    apiVersion: networking.k8s.io/v1
    items: []
    kind: NetworkPolicyList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies
  warnings: []
- body:
    apiVersion: events.k8s.io/v1
    items: []
    kind: EventList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /apis/events.k8s.io/v1/namespaces/$ns/events?limit=500
  warnings: []
- body:
    apiVersion: v1
    items: []
    kind: PodList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/namespaces/$ns/pods?fieldSelector=metadata.name%3Dnone
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      kind: pods
      name: none
    kind: Status
    message: pods "none" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: GET /api/v1/namespaces/$ns/pods/none/log?container=node&tailLines=10&follow=true
  warnings: []
- body:
    apiVersion: v1
    items: []
    kind: PersistentVolumeList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/persistentvolumes?labelSelector=none
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      kind: persistentvolumes
      name: none
    kind: Status
    message: persistentvolumes "none" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: GET /api/v1/persistentvolumes/none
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
  step: GET /api/v1/nodes/none
  warnings: []
- body:
    apiVersion: v1
    items: []
    kind: NodeList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/nodes?fieldSelector=metadata.name%3Dnone
  warnings: []
- body:
    apiVersion: v1
    items: []
    kind: NodeList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/nodes?labelSelector=kubernetes.io/hostname%3Dnone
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
  step: PATCH /api/v1/nodes/none?fieldManager=kubectl-taint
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
  step: PATCH /api/v1/nodes/none
  warnings: []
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
  step: GET /api/v1/namespaces/$ns/persistentvolumeclaims/none
  warnings: []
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
  step: GET /api/v1/namespaces/$ns/persistentvolumeclaims/none/status
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      group: coordination.k8s.io
      kind: leases
      name: none
    kind: Status
    message: leases.coordination.k8s.io "none" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: GET /apis/coordination.k8s.io/v1/namespaces/$ns/leases/none
  warnings: []
- body:
    apiVersion: coordination.k8s.io/v1
    items: []
    kind: LeaseList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /apis/coordination.k8s.io/v1/namespaces/$ns/leases
  warnings: []
- body:
    apiVersion: v1
    kind: Namespace
    metadata:
      annotations:
        quorate.io/deletion-protection: 'true'
      creationTimestamp: <time>
      labels:
        kubernetes.io/metadata.name: golden-reads
        pod-security.kubernetes.io/enforce: restricted
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/deletion-protection: {}
              f:labels:
                f:pod-security.kubernetes.io/enforce: {}
          manager: kubectl-client-side-apply
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:kubernetes.io/metadata.name: {}
          manager: golden
          operation: Update
      name: golden-reads
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      finalizers:
        - kubernetes
    status:
      phase: Active
  code: 200
  step: PATCH /api/v1/namespaces/$ns?fieldManager=kubectl-client-side-apply&fieldValidation=Strict
  warnings: []
- body:
    apiVersion: v1
    kind: Namespace
    metadata:
      creationTimestamp: <time>
      labels:
        kubernetes.io/metadata.name: golden-reads
        pod-security.kubernetes.io/enforce: restricted
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:kubernetes.io/metadata.name: {}
          manager: golden
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                f:pod-security.kubernetes.io/enforce: {}
          manager: kubectl-client-side-apply
          operation: Update
      name: golden-reads
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      finalizers:
        - kubernetes
    status:
      phase: Active
  code: 200
  step: PATCH /api/v1/namespaces/$ns
  warnings: []
- body:
    apiVersion: v1
    kind: Namespace
    metadata:
      creationTimestamp: <time>
      labels:
        kubernetes.io/metadata.name: golden-reads
        pod-security.kubernetes.io/enforce: restricted
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:kubernetes.io/metadata.name: {}
          manager: golden
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                f:pod-security.kubernetes.io/enforce: {}
          manager: kubectl-client-side-apply
          operation: Update
      name: golden-reads
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      finalizers:
        - kubernetes
    status:
      phase: Active
  code: 200
  step: GET /api/v1/namespaces/$ns
  warnings: []
