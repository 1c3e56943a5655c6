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
                f:enabled: {}
                f:monitoring: {}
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
                  f:securityContext:
                    .: {}
                    f:fsGroup: {}
                    f:runAsUser: {}
                  f:terminationGracePeriodSeconds: {}
              f:replicas: {}
              f:replication:
                .: {}
                f:protocol: {}
              f:service:
                .: {}
                f:externalAddresses:
                  .: {}
                  v:"*.example.com": {}
                  v:"<address>": {}
                  v:"2001:db8::1": {}
                f:type: {}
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
      namespace: golden-network
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      networkPolicy:
        clients:
          - podSelector:
              matchLabels:
                app: shop
        enabled: true
        monitoring:
          - ipBlock:
              cidr: <address>/24
      paused: false
      podTemplate:
        metadata: {}
        spec:
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          securityContext:
            fsGroup: 1000680000
            runAsUser: 1000680000
          terminationGracePeriodSeconds: 30
      replicas: 3
      replication:
        protocol: Raft
      service:
        externalAddresses:
          - '*.example.com'
          - <address>
          - 2001:db8::1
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
              f:networkPolicy:
                .: {}
                f:clients: {}
                f:enabled: {}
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
                  f:securityContext:
                    .: {}
                    f:fsGroup: {}
                    f:runAsUser: {}
                  f:terminationGracePeriodSeconds: {}
              f:replicas: {}
              f:replication:
                .: {}
                f:protocol: {}
              f:service:
                .: {}
                f:externalAddresses:
                  .: {}
                  v:"*.example.com": {}
                  v:"<address>": {}
                  v:"2001:db8::1": {}
                f:type: {}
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
              f:networkPolicy:
                f:monitoring: {}
          manager: kubectl-patch
          operation: Update
      name: orders
      namespace: golden-network
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      auth:
        enabled: true
      hibernate: false
      imagePullPolicy: IfNotPresent
      limits: {}
      networkPolicy:
        clients:
          - podSelector:
              matchLabels:
                app: shop
        enabled: true
        monitoring: []
      paused: false
      podTemplate:
        metadata: {}
        spec:
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
          securityContext:
            fsGroup: 1000680000
            runAsUser: 1000680000
          terminationGracePeriodSeconds: 30
      replicas: 3
      replication:
        protocol: Raft
      service:
        externalAddresses:
          - '*.example.com'
          - <address>
          - 2001:db8::1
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
  step: PATCH /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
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
              f:loadBalancerSourceRanges: {}
              f:ports:
                k:{"port":6379,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
              f:type: {}
          manager: quorate-operator
          operation: Apply
      name: orders
      namespace: golden-network
      resourceVersion: <version>
      uid: <uid 2>
    spec:
      allocateLoadBalancerNodePorts: true
      clusterIP: <address>
      clusterIPs:
        - <address>
      externalTrafficPolicy: Cluster
      internalTrafficPolicy: Cluster
      ipFamilies:
        - IPv4
      ipFamilyPolicy: SingleStack
      loadBalancerSourceRanges:
        - <address>/24
      ports:
        - name: client
          nodePort: <port>
          port: 6379
          protocol: TCP
          targetPort: client
      sessionAffinity: None
      type: LoadBalancer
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
                k:{"port":6379,"protocol":"TCP"}:
                  .: {}
                  f:name: {}
                  f:port: {}
                  f:protocol: {}
                  f:targetPort: {}
          manager: quorate-operator
          operation: Apply
      name: orders
      namespace: golden-network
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
        - name: client
          port: 6379
          protocol: TCP
          targetPort: client
      sessionAffinity: None
      type: ClusterIP
    status:
      loadBalancer: {}
  code: 200
  step: PATCH /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: networking.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:ingress: {}
              f:podSelector: {}
              f:policyTypes: {}
          manager: helm
          operation: Update
      name: orders
      namespace: golden-network
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      ingress:
        - from:
            - namespaceSelector:
                matchLabels:
                  team: shop
            - ipBlock:
                cidr: <address>/24
      podSelector:
        matchLabels:
          app: orders
      policyTypes:
        - Ingress
  code: 201
  step: POST /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies?fieldManager=helm
  warnings: []
- body:
    apiVersion: v1
    details:
      group: networking.k8s.io
      kind: networkpolicies
      name: orders
      uid: <uid 3>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders
  warnings: []
