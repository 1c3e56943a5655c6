# What a real API server answered; written by `make e2e-record`.
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                .: {}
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
                    .: {}
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        .: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    .: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
          manager: quorate-operator
          operation: Update
      name: paper-shard-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: paper
      serviceName: paper-members
      template:
        metadata:
          labels:
            app: paper
        spec:
          automountServiceAccountToken: false
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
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
                timeoutSeconds: 1
              resources: {}
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 1
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - name: peer
              secret:
                defaultMode: 420
                secretName: paper-peer
      updateStrategy:
        type: OnDelete
    status:
      availableReplicas: 0
      replicas: 0
  code: 201
  step: POST /apis/apps/v1/namespaces/$ns/statefulsets?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                .: {}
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
                    .: {}
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        .: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    .: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
          manager: quorate-operator
          operation: Update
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
      name: paper-shard-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: paper
      serviceName: paper-members
      template:
        metadata:
          labels:
            app: paper
        spec:
          automountServiceAccountToken: false
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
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
                timeoutSeconds: 1
              resources: {}
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 1
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - name: peer
              secret:
                defaultMode: 420
                secretName: paper-peer
      updateStrategy:
        type: OnDelete
    status:
      availableReplicas: 0
      collisionCount: 0
      currentRevision: <revision>
      observedGeneration: 1
      replicas: 0
      updateRevision: <revision>
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  warnings: []
- body:
    apiVersion: apps/v1
    data:
      spec:
        template:
          $patch: replace
          metadata:
            labels:
              app: paper
          spec:
            automountServiceAccountToken: false
            containers:
              - image: quorate:0.1.0
                imagePullPolicy: IfNotPresent
                livenessProbe:
                  failureThreshold: 3
                  httpGet:
                    path: /healthz
                    port: http
                    scheme: HTTP
                  periodSeconds: 10
                  successThreshold: 1
                  timeoutSeconds: 5
                name: node
                ports:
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
                  timeoutSeconds: 1
                resources: {}
                startupProbe:
                  failureThreshold: 60
                  httpGet:
                    path: /healthz
                    port: http
                    scheme: HTTP
                  periodSeconds: 2
                  successThreshold: 1
                  timeoutSeconds: 1
                terminationMessagePath: /dev/termination-log
                terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Always
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
            volumes:
              - name: peer
                secret:
                  defaultMode: 420
                  secretName: paper-peer
    kind: ControllerRevision
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      labels:
        app: paper
        controller.kubernetes.io/hash: <hash>
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:data: {}
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
              f:labels:
                .: {}
                f:app: {}
                f:controller.kubernetes.io/hash: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:revision: {}
          manager: kube-controller-manager
          operation: Update
      name: <revision>
      namespace: golden-features
      ownerReferences:
        - apiVersion: apps/v1
          blockOwnerDeletion: true
          controller: true
          kind: StatefulSet
          name: paper-shard-0
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 2>
    revision: 1
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/controllerrevisions/$revision
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                .: {}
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
                    .: {}
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        .: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    .: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:template:
                f:spec:
                  f:containers:
                    k:{"name":"node"}:
                      f:image: {}
          manager: golden
          operation: Update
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
      name: paper-shard-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: paper
      serviceName: paper-members
      template:
        metadata:
          labels:
            app: paper
        spec:
          automountServiceAccountToken: false
          containers:
            - image: quorate:9.9.9
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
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
                timeoutSeconds: 1
              resources: {}
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 1
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - name: peer
              secret:
                defaultMode: 420
                secretName: paper-peer
      updateStrategy:
        type: OnDelete
    status:
      availableReplicas: 0
      collisionCount: 0
      currentRevision: <revision>
      observedGeneration: 1
      replicas: 0
      updateRevision: <revision>
  code: 200
  step: PATCH /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                .: {}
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
                    .: {}
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        .: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    .: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:template:
                f:spec:
                  f:containers:
                    k:{"name":"node"}:
                      f:image: {}
          manager: golden
          operation: Update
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
      name: paper-shard-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: paper
      serviceName: paper-members
      template:
        metadata:
          labels:
            app: paper
        spec:
          automountServiceAccountToken: false
          containers:
            - image: quorate:9.9.9
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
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
                timeoutSeconds: 1
              resources: {}
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 1
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - name: peer
              secret:
                defaultMode: 420
                secretName: paper-peer
      updateStrategy:
        type: OnDelete
    status:
      availableReplicas: 0
      collisionCount: 0
      currentRevision: <revision>
      observedGeneration: 2
      replicas: 0
      updateRevision: <revision-two>
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
        quorate.io/rolled-back: '{"generation":2,"member":"paper-shard-0-1","reason":"ImagePullBackOff"}'
      creationTimestamp: <time>
      generation: 3
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                .: {}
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
                    .: {}
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        .: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    .: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/rolled-back: {}
            f:spec:
              f:podManagementPolicy: {}
              f:replicas: {}
              f:selector: {}
              f:serviceName: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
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
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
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
      name: paper-shard-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: paper
      serviceName: paper-members
      template:
        metadata:
          labels:
            app: paper
        spec:
          automountServiceAccountToken: false
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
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
                timeoutSeconds: 1
              resources: {}
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 1
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - name: peer
              secret:
                defaultMode: 420
                secretName: paper-peer
      updateStrategy:
        type: OnDelete
    status:
      availableReplicas: 0
      collisionCount: 0
      currentRevision: <revision>
      observedGeneration: 2
      replicas: 0
      updateRevision: <revision-two>
  code: 200
  step: PATCH /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0?fieldManager=quorate-operator&force=true
  warnings: []
- body:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
        quorate.io/rolled-back: '{"generation":2,"member":"paper-shard-0-1","reason":"ImagePullBackOff"}'
      creationTimestamp: <time>
      generation: 3
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
            f:spec:
              f:persistentVolumeClaimRetentionPolicy:
                .: {}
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
                    .: {}
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
                        .: {}
                        k:{"containerPort":8080,"protocol":"TCP"}:
                          .: {}
                          f:containerPort: {}
                          f:name: {}
                          f:protocol: {}
                      f:readinessProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        .: {}
                        f:failureThreshold: {}
                        f:httpGet:
                          .: {}
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    .: {}
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        .: {}
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:quorate.io/rolled-back: {}
            f:spec:
              f:podManagementPolicy: {}
              f:replicas: {}
              f:selector: {}
              f:serviceName: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:automountServiceAccountToken: {}
                  f:containers:
                    k:{"name":"node"}:
                      .: {}
                      f:image: {}
                      f:imagePullPolicy: {}
                      f:livenessProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:name: {}
                      f:ports:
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
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:resources: {}
                      f:startupProbe:
                        f:failureThreshold: {}
                        f:httpGet:
                          f:path: {}
                          f:port: {}
                          f:scheme: {}
                        f:periodSeconds: {}
                        f:successThreshold: {}
                        f:timeoutSeconds: {}
                      f:terminationMessagePath: {}
                      f:terminationMessagePolicy: {}
                  f:dnsPolicy: {}
                  f:restartPolicy: {}
                  f:schedulerName: {}
                  f:securityContext: {}
                  f:terminationGracePeriodSeconds: {}
                  f:volumes:
                    k:{"name":"peer"}:
                      .: {}
                      f:name: {}
                      f:secret:
                        f:defaultMode: {}
                        f:secretName: {}
              f:updateStrategy:
                f:type: {}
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
      name: paper-shard-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain
        whenScaled: Retain
      podManagementPolicy: Parallel
      replicas: 0
      revisionHistoryLimit: 10
      selector:
        matchLabels:
          app: paper
      serviceName: paper-members
      template:
        metadata:
          labels:
            app: paper
        spec:
          automountServiceAccountToken: false
          containers:
            - image: quorate:0.1.0
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 5
              name: node
              ports:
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
                timeoutSeconds: 1
              resources: {}
              startupProbe:
                failureThreshold: 60
                httpGet:
                  path: /healthz
                  port: http
                  scheme: HTTP
                periodSeconds: 2
                successThreshold: 1
                timeoutSeconds: 1
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
          dnsPolicy: ClusterFirst
          restartPolicy: Always
          schedulerName: default-scheduler
          securityContext: {}
          terminationGracePeriodSeconds: 30
          volumes:
            - name: peer
              secret:
                defaultMode: 420
                secretName: paper-peer
      updateStrategy:
        type: OnDelete
    status:
      availableReplicas: 0
      collisionCount: 0
      currentRevision: <revision>
      observedGeneration: 3
      replicas: 0
      updateRevision: <revision>
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/statefulsets/paper-shard-0
  warnings: []
- body:
    apiVersion: apps/v1
    data:
      spec:
        template:
          $patch: replace
          metadata:
            labels:
              app: paper
          spec:
            automountServiceAccountToken: false
            containers:
              - image: quorate:0.1.0
                imagePullPolicy: IfNotPresent
                livenessProbe:
                  failureThreshold: 3
                  httpGet:
                    path: /healthz
                    port: http
                    scheme: HTTP
                  periodSeconds: 10
                  successThreshold: 1
                  timeoutSeconds: 5
                name: node
                ports:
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
                  timeoutSeconds: 1
                resources: {}
                startupProbe:
                  failureThreshold: 60
                  httpGet:
                    path: /healthz
                    port: http
                    scheme: HTTP
                  periodSeconds: 2
                  successThreshold: 1
                  timeoutSeconds: 1
                terminationMessagePath: /dev/termination-log
                terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Always
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
            volumes:
              - name: peer
                secret:
                  defaultMode: 420
                  secretName: paper-peer
    kind: ControllerRevision
    metadata:
      annotations:
        quorate.io/applied: b1bfbc3452dd4a82
      creationTimestamp: <time>
      labels:
        app: paper
        controller.kubernetes.io/hash: <hash>
      managedFields:
        - apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:data: {}
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/applied: {}
              f:labels:
                .: {}
                f:app: {}
                f:controller.kubernetes.io/hash: {}
              f:ownerReferences:
                .: {}
                k:{"uid":"<uid 1>"}: {}
            f:revision: {}
          manager: kube-controller-manager
          operation: Update
      name: <revision>
      namespace: golden-features
      ownerReferences:
        - apiVersion: apps/v1
          blockOwnerDeletion: true
          controller: true
          kind: StatefulSet
          name: paper-shard-0
          uid: <uid 1>
      resourceVersion: <version>
      uid: <uid 2>
    revision: 3
  code: 200
  step: GET /apis/apps/v1/namespaces/$ns/controllerrevisions/$revision
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.template.spec.containers[0].terminationMessagePolicy
          message: 'Unsupported value: "Somewhere": supported values: "File", "FallbackToLogsOnError"'
          reason: FieldValueNotSupported
        - field: spec.template.spec.containers[0].livenessProbe.successThreshold
          message: 'Invalid value: 2: must be 1'
          reason: FieldValueInvalid
        - field: spec.template.spec.containers[0].readinessProbe.successThreshold
          message: 'Invalid value: -1: must be greater than or equal to 0'
          reason: FieldValueInvalid
        - field: spec.template.spec.containers[0].startupProbe.successThreshold
          message: 'Invalid value: 2: must be 1'
          reason: FieldValueInvalid
        - field: spec.template.spec.dnsPolicy
          message: 'Unsupported value: "Nowhere": supported values: "ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"'
          reason: FieldValueNotSupported
        - field: spec.template.spec.restartPolicy
          message: 'Unsupported value: "Never": supported values: "Always"'
          reason: FieldValueNotSupported
      group: apps
      kind: StatefulSet
      name: bad
    kind: Status
    message: >-
      StatefulSet.apps "bad" is invalid: [spec.template.spec.containers[0].terminationMessagePolicy: Unsupported value:
      "Somewhere": supported values: "File", "FallbackToLogsOnError",
      spec.template.spec.containers[0].livenessProbe.successThreshold: Invalid value: 2: must be 1,
      spec.template.spec.containers[0].readinessProbe.successThreshold: Invalid value: -1: must be greater than or equal to 0,
      spec.template.spec.containers[0].startupProbe.successThreshold: Invalid value: 2: must be 1, spec.template.spec.dnsPolicy:
      Unsupported value: "Nowhere": supported values: "ClusterFirstWithHostNet", "ClusterFirst", "Default", "None",
      spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"]
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /apis/apps/v1/namespaces/$ns/statefulsets?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      annotations:
        kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"PersistentVolumeClaim"}'
      creationTimestamp: <time>
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        app.kubernetes.io/component: storage
        quorate.io/cluster: copies
        quorate.io/shard: '0'
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:kubectl.kubernetes.io/last-applied-configuration: {}
              f:labels:
                .: {}
                f:app.kubernetes.io/component: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
            f:spec:
              f:accessModes: {}
              f:resources:
                f:requests:
                  .: {}
                  f:storage: {}
              f:storageClassName: {}
              f:volumeMode: {}
          manager: kubectl-client-side-apply
          operation: Update
      name: data-copies-shard-0-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      accessModes:
        - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
      storageClassName: none-such
      volumeMode: Filesystem
    status:
      phase: Pending
  code: 201
  step: POST /api/v1/namespaces/$ns/persistentvolumeclaims?fieldManager=kubectl-client-side-apply&fieldValidation=Strict
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.volumeMode
          message: 'Unsupported value: "Drawer": supported values: "Block", "Filesystem"'
          reason: FieldValueNotSupported
      kind: PersistentVolumeClaim
      name: bad
    kind: Status
    message: >-
      PersistentVolumeClaim "bad" is invalid: spec.volumeMode: Unsupported value: "Drawer": supported values: "Block",
      "Filesystem"
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /api/v1/namespaces/$ns/persistentvolumeclaims?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    kind: Pod
    metadata:
      annotations:
        kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"Pod"}'
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:kubectl.kubernetes.io/last-applied-configuration: {}
            f:spec:
              f:automountServiceAccountToken: {}
              f:containers:
                k:{"name":"restore"}:
                  .: {}
                  f:command: {}
                  f:image: {}
                  f:imagePullPolicy: {}
                  f:name: {}
                  f:resources: {}
                  f:securityContext:
                    .: {}
                    f:allowPrivilegeEscalation: {}
                    f:capabilities:
                      .: {}
                      f:drop: {}
                  f:terminationMessagePath: {}
                  f:terminationMessagePolicy: {}
                  f:volumeMounts:
                    .: {}
                    k:{"mountPath":"/data"}:
                      .: {}
                      f:mountPath: {}
                      f:name: {}
                    k:{"mountPath":"/scratch"}:
                      .: {}
                      f:mountPath: {}
                      f:name: {}
              f:dnsPolicy: {}
              f:enableServiceLinks: {}
              f:restartPolicy: {}
              f:schedulerName: {}
              f:securityContext:
                .: {}
                f:fsGroup: {}
                f:runAsGroup: {}
                f:runAsNonRoot: {}
                f:runAsUser: {}
                f:seccompProfile:
                  .: {}
                  f:type: {}
              f:terminationGracePeriodSeconds: {}
              f:volumes:
                .: {}
                k:{"name":"data"}:
                  .: {}
                  f:name: {}
                  f:persistentVolumeClaim:
                    .: {}
                    f:claimName: {}
                k:{"name":"scratch"}:
                  .: {}
                  f:emptyDir: {}
                  f:name: {}
          manager: kubectl-client-side-apply
          operation: Update
      name: restore
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 4>
    spec:
      automountServiceAccountToken: false
      containers:
        - command:
            - sleep
            - '3600'
          image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          name: restore
          resources: {}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
            - mountPath: /data
              name: data
            - mountPath: /scratch
              name: scratch
      dnsPolicy: ClusterFirst
      enableServiceLinks: true
      preemptionPolicy: PreemptLowerPriority
      priority: 0
      restartPolicy: Never
      schedulerName: nobody
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccount: default
      serviceAccountName: default
      terminationGracePeriodSeconds: 30
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 300
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 300
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-copies-shard-0-0
        - emptyDir: {}
          name: scratch
    status:
      phase: Pending
      qosClass: BestEffort
  code: 201
  step: POST /api/v1/namespaces/$ns/pods?fieldManager=kubectl-client-side-apply&fieldValidation=Strict
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec.volumes[0].persistentVolumeClaim.claimName
          message: Required value
          reason: FieldValueRequired
        - field: spec.securityContext.runAsGroup
          message: 'Invalid value: -1: must be between 0 and 2147483647, inclusive'
          reason: FieldValueInvalid
      kind: Pod
      name: bad
    kind: Status
    message: >-
      Pod "bad" is invalid: [spec.volumes[0].persistentVolumeClaim.claimName: Required value, spec.securityContext.runAsGroup:
      Invalid value: -1: must be between 0 and 2147483647, inclusive]
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: POST /api/v1/namespaces/$ns/pods?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    kind: Pod
    metadata:
      annotations:
        kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"Pod"}'
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:kubectl.kubernetes.io/last-applied-configuration: {}
            f:spec:
              f:automountServiceAccountToken: {}
              f:containers:
                k:{"name":"restore"}:
                  .: {}
                  f:command: {}
                  f:image: {}
                  f:imagePullPolicy: {}
                  f:name: {}
                  f:resources: {}
                  f:securityContext:
                    .: {}
                    f:allowPrivilegeEscalation: {}
                    f:capabilities:
                      .: {}
                      f:drop: {}
                  f:terminationMessagePath: {}
                  f:terminationMessagePolicy: {}
                  f:volumeMounts:
                    .: {}
                    k:{"mountPath":"/data"}:
                      .: {}
                      f:mountPath: {}
                      f:name: {}
                    k:{"mountPath":"/scratch"}:
                      .: {}
                      f:mountPath: {}
                      f:name: {}
              f:dnsPolicy: {}
              f:enableServiceLinks: {}
              f:restartPolicy: {}
              f:schedulerName: {}
              f:securityContext:
                .: {}
                f:fsGroup: {}
                f:runAsGroup: {}
                f:runAsNonRoot: {}
                f:runAsUser: {}
                f:seccompProfile:
                  .: {}
                  f:type: {}
              f:terminationGracePeriodSeconds: {}
              f:volumes:
                .: {}
                k:{"name":"data"}:
                  .: {}
                  f:name: {}
                  f:persistentVolumeClaim:
                    .: {}
                    f:claimName: {}
                k:{"name":"scratch"}:
                  .: {}
                  f:emptyDir: {}
                  f:name: {}
          manager: kubectl-client-side-apply
          operation: Update
      name: restore
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 4>
    spec:
      automountServiceAccountToken: false
      containers:
        - command:
            - sleep
            - '3600'
          image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          name: restore
          resources: {}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
            - mountPath: /data
              name: data
            - mountPath: /scratch
              name: scratch
      dnsPolicy: ClusterFirst
      enableServiceLinks: true
      preemptionPolicy: PreemptLowerPriority
      priority: 0
      restartPolicy: Never
      schedulerName: nobody
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccount: default
      serviceAccountName: default
      terminationGracePeriodSeconds: 30
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 300
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 300
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-copies-shard-0-0
        - emptyDir: {}
          name: scratch
    status:
      phase: Pending
      qosClass: BestEffort
  code: 200
  step: GET /api/v1/namespaces/$ns/pods/restore
  warnings: []
- body:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      annotations:
        kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"PersistentVolumeClaim"}'
      creationTimestamp: <time>
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        app.kubernetes.io/component: storage
        quorate.io/cluster: copies
        quorate.io/cluster-id: one
        quorate.io/shard: '0'
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:kubectl.kubernetes.io/last-applied-configuration: {}
              f:labels:
                .: {}
                f:app.kubernetes.io/component: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
            f:spec:
              f:accessModes: {}
              f:resources:
                f:requests:
                  .: {}
                  f:storage: {}
              f:storageClassName: {}
              f:volumeMode: {}
          manager: kubectl-client-side-apply
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                f:quorate.io/cluster-id: {}
          manager: kubectl-label
          operation: Update
      name: data-copies-shard-0-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      accessModes:
        - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
      storageClassName: none-such
      volumeMode: Filesystem
    status:
      phase: Pending
  code: 200
  step: PATCH /api/v1/namespaces/$ns/persistentvolumeclaims/data-copies-shard-0-0?fieldManager=kubectl-label
  warnings: []
- body:
    apiVersion: v1
    items:
      - metadata:
          annotations:
            kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"PersistentVolumeClaim"}'
          creationTimestamp: <time>
          finalizers:
            - kubernetes.io/pvc-protection
          labels:
            app.kubernetes.io/component: storage
            quorate.io/cluster: copies
            quorate.io/cluster-id: one
            quorate.io/shard: '0'
          managedFields:
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:annotations:
                    .: {}
                    f:kubectl.kubernetes.io/last-applied-configuration: {}
                  f:labels:
                    .: {}
                    f:app.kubernetes.io/component: {}
                    f:quorate.io/cluster: {}
                    f:quorate.io/shard: {}
                f:spec:
                  f:accessModes: {}
                  f:resources:
                    f:requests:
                      .: {}
                      f:storage: {}
                  f:storageClassName: {}
                  f:volumeMode: {}
              manager: kubectl-client-side-apply
              operation: Update
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:labels:
                    f:quorate.io/cluster-id: {}
              manager: kubectl-label
              operation: Update
          name: data-copies-shard-0-0
          namespace: golden-features
          resourceVersion: <version>
          uid: <uid 3>
        spec:
          accessModes:
            - ReadWriteOnce
          resources:
            requests:
              storage: 10Gi
          storageClassName: none-such
          volumeMode: Filesystem
        status:
          phase: Pending
    kind: PersistentVolumeClaimList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/namespaces/$ns/persistentvolumeclaims?fieldSelector=metadata.name%3Ddata-copies-shard-0-0
  warnings: []
- body:
    apiVersion: v1
    items: []
    kind: PersistentVolumeClaimList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/namespaces/$ns/persistentvolumeclaims?fieldSelector=metadata.name!%3Ddata-copies-shard-0-0
  warnings: []
- body:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      annotations:
        kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"v1","kind":"PersistentVolumeClaim"}'
      creationTimestamp: <time>
      deletionGracePeriodSeconds: 0
      deletionTimestamp: <time>
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        app.kubernetes.io/component: storage
        quorate.io/cluster: copies
        quorate.io/cluster-id: one
        quorate.io/shard: '0'
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:kubectl.kubernetes.io/last-applied-configuration: {}
              f:labels:
                .: {}
                f:app.kubernetes.io/component: {}
                f:quorate.io/cluster: {}
                f:quorate.io/shard: {}
            f:spec:
              f:accessModes: {}
              f:resources:
                f:requests:
                  .: {}
                  f:storage: {}
              f:storageClassName: {}
              f:volumeMode: {}
          manager: kubectl-client-side-apply
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                f:quorate.io/cluster-id: {}
          manager: kubectl-label
          operation: Update
      name: data-copies-shard-0-0
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 3>
    spec:
      accessModes:
        - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
      storageClassName: none-such
      volumeMode: Filesystem
    status:
      phase: Pending
  code: 200
  step: DELETE /api/v1/namespaces/$ns/persistentvolumeclaims/data-copies-shard-0-0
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
      name: copies
      namespace: golden-features
      resourceVersion: <version>
      uid: <uid 5>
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
    apiVersion: quorate.io/v1alpha1
    items:
      - apiVersion: quorate.io/v1alpha1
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
          name: copies
          namespace: golden-features
          resourceVersion: <version>
          uid: <uid 5>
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
    kind: StorageClusterList
    metadata:
      continue: ''
      resourceVersion: <version>
  code: 200
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldSelector=metadata.name%3Dcopies
  warnings: []
- body:
    apiVersion: v1
    code: 400
    kind: Status
    message: 'field label not supported: spec.version'
    metadata: {}
    reason: BadRequest
    status: Failure
  code: 400
  step: GET /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldSelector=spec.version%3D0.1.0
  warnings: []
- body:
    apiVersion: v1
    items:
      - metadata:
          creationTimestamp: <time>
          labels:
            kubernetes.io/metadata.name: golden-features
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
          name: golden-features
          resourceVersion: <version>
          uid: <uid 6>
        spec:
          finalizers:
            - kubernetes
        status:
          phase: Active
    kind: NamespaceList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/namespaces?fieldSelector=metadata.name%3D$ns
  warnings: []
- body:
    apiVersion: v1
    kind: Namespace
    metadata:
      annotations:
        quorate.io/deletion-protection: 'true'
      creationTimestamp: <time>
      labels:
        kubernetes.io/metadata.name: golden-features
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:quorate.io/deletion-protection: {}
          manager: kubectl-annotate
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
      name: golden-features
      resourceVersion: <version>
      uid: <uid 6>
    spec:
      finalizers:
        - kubernetes
    status:
      phase: Active
  code: 200
  step: PATCH /api/v1/namespaces/$ns?fieldManager=kubectl-annotate
  warnings: []
- events:
    - object:
        apiVersion: v1
        kind: Namespace
        metadata:
          annotations:
            quorate.io/deletion-protection: 'true'
          creationTimestamp: <time>
          labels:
            kubernetes.io/metadata.name: golden-features
          managedFields:
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:metadata:
                  f:annotations:
                    .: {}
                    f:quorate.io/deletion-protection: {}
              manager: kubectl-annotate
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
          name: golden-features
          resourceVersion: <version>
          uid: <uid 6>
        spec:
          finalizers:
            - kubernetes
        status:
          phase: Active
      type: MODIFIED
  step: watch /api/v1/namespaces?fieldSelector=metadata.name%3D$ns&resourceVersion=$version-listed&timeoutSeconds=30
- body:
    apiVersion: v1
    kind: Namespace
    metadata:
      creationTimestamp: <time>
      labels:
        kubernetes.io/metadata.name: golden-features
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
      name: golden-features
      resourceVersion: <version>
      uid: <uid 6>
    spec:
      finalizers:
        - kubernetes
    status:
      phase: Active
  code: 200
  step: PATCH /api/v1/namespaces/$ns?fieldManager=kubectl-annotate
  warnings: []
- body:
    apiVersion: v1
    kind: Node
    metadata:
      creationTimestamp: <time>
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:taints: {}
          manager: golden
          operation: Update
      name: golden-machine
      uid: <uid 7>
    spec:
      taints:
        - effect: NoExecute
          key: node.kubernetes.io/out-of-service
          timeAdded: <time>
          value: e2e
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          timeAdded: <time>
        - effect: NoSchedule
          key: node.kubernetes.io/not-ready
    status:
      daemonEndpoints:
        kubeletEndpoint:
          Port: 0
      nodeInfo:
        architecture: ''
        bootID: ''
        containerRuntimeVersion: ''
        kernelVersion: ''
        kubeProxyVersion: ''
        kubeletVersion: ''
        machineID: ''
        operatingSystem: ''
        osImage: ''
        systemUUID: ''
  code: 201
  step: POST /api/v1/nodes?dryRun=All
  warnings: []
- body:
    apiVersion: v1
    code: 404
    details:
      kind: nodes
      name: golden-machine
    kind: Status
    message: nodes "golden-machine" not found
    metadata: {}
    reason: NotFound
    status: Failure
  code: 404
  step: PATCH /api/v1/nodes/golden-machine?fieldManager=kubectl-taint
  warnings: []
- body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      creationTimestamp: <time>
      labels:
        app.kubernetes.io/managed-by: Helm
      managedFields:
        - apiVersion: rbac.authorization.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:app.kubernetes.io/managed-by: {}
            f:rules: {}
          manager: helm
          operation: Update
      name: golden-some-namespaces
      resourceVersion: <version>
      uid: <uid 8>
    rules:
      - apiGroups:
          - quorate.io
        resources:
          - storageclusters
        verbs:
          - get
          - list
          - watch
      - apiGroups:
          - ''
        resources:
          - nodes
        verbs:
          - get
  code: 201
  step: POST /apis/rbac.authorization.k8s.io/v1/clusterroles?fieldManager=helm
  warnings: []
- body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      creationTimestamp: <time>
      labels:
        app.kubernetes.io/managed-by: Helm
      managedFields:
        - apiVersion: rbac.authorization.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:app.kubernetes.io/managed-by: {}
            f:rules: {}
          manager: helm
          operation: Update
      name: golden-some-namespaces
      resourceVersion: <version>
      uid: <uid 8>
    rules:
      - apiGroups:
          - ''
        resources:
          - nodes
        verbs:
          - get
          - list
  code: 200
  step: PATCH /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-some-namespaces?fieldManager=helm
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: rules[0].verbs
          message: 'Required value: verbs must contain at least one value'
          reason: FieldValueRequired
        - field: rules[0].verbs
          message: 'Required value: verbs must contain at least one value'
          reason: FieldValueRequired
      group: rbac.authorization.k8s.io
      kind: ClusterRole
      name: golden-some-namespaces
    kind: Status
    message: >-
      ClusterRole.rbac.authorization.k8s.io "golden-some-namespaces" is invalid: rules[0].verbs: Required value: verbs must
      contain at least one value
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-some-namespaces?fieldManager=helm
  warnings: []
- body:
    apiVersion: v1
    details:
      group: rbac.authorization.k8s.io
      kind: clusterroles
      name: golden-some-namespaces
      uid: <uid 8>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-some-namespaces
  warnings: []
- body:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:conversion:
                .: {}
                f:strategy: {}
              f:group: {}
              f:names:
                f:kind: {}
                f:listKind: {}
                f:plural: {}
                f:singular: {}
              f:scope: {}
              f:versions: {}
          manager: kubectl-create
          operation: Update
      name: notes.golden.quorate.io
      resourceVersion: <version>
      uid: <uid 9>
    spec:
      conversion:
        strategy: None
      group: golden.quorate.io
      names:
        kind: Note
        listKind: NoteList
        plural: notes
        singular: note
      scope: Namespaced
      versions:
        - name: v1
          schema:
            openAPIV3Schema:
              type: object
          served: true
          storage: true
    status:
      acceptedNames:
        kind: ''
        plural: ''
      conditions: null
      storedVersions:
        - v1
  code: 201
  step: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldManager=kubectl-create
  warnings: []
- body:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        meta.helm.sh/release-name: quorate
        meta.helm.sh/release-namespace: quorate-system
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:meta.helm.sh/release-name: {}
                f:meta.helm.sh/release-namespace: {}
          manager: kubectl-annotate
          operation: Update
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:conversion:
                .: {}
                f:strategy: {}
              f:group: {}
              f:names:
                f:kind: {}
                f:listKind: {}
                f:plural: {}
                f:singular: {}
              f:scope: {}
              f:versions: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:acceptedNames:
                f:kind: {}
                f:listKind: {}
                f:plural: {}
                f:singular: {}
              f:conditions:
                k:{"type":"Established"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"NamesAccepted"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
          manager: kube-apiserver
          operation: Update
          subresource: status
      name: notes.golden.quorate.io
      resourceVersion: <version>
      uid: <uid 9>
    spec:
      conversion:
        strategy: None
      group: golden.quorate.io
      names:
        kind: Note
        listKind: NoteList
        plural: notes
        singular: note
      scope: Namespaced
      versions:
        - name: v1
          schema:
            openAPIV3Schema:
              type: object
          served: true
          storage: true
    status:
      acceptedNames:
        kind: Note
        listKind: NoteList
        plural: notes
        singular: note
      conditions:
        - lastTransitionTime: <time>
          message: no conflicts found
          reason: NoConflicts
          status: 'True'
          type: NamesAccepted
        - lastTransitionTime: <time>
          message: the initial names have been accepted
          reason: InitialNamesAccepted
          status: 'True'
          type: Established
      storedVersions:
        - v1
  code: 200
  step: PATCH /apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.golden.quorate.io?fieldManager=kubectl-annotate
  warnings: []
- body:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      annotations:
        meta.helm.sh/release-name: quorate
        meta.helm.sh/release-namespace: quorate-system
      creationTimestamp: <time>
      generation: 1
      labels:
        app.kubernetes.io/managed-by: Helm
      managedFields:
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                .: {}
                f:meta.helm.sh/release-name: {}
                f:meta.helm.sh/release-namespace: {}
          manager: kubectl-annotate
          operation: Update
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                .: {}
                f:app.kubernetes.io/managed-by: {}
          manager: kubectl-label
          operation: Update
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:conversion:
                .: {}
                f:strategy: {}
              f:group: {}
              f:names:
                f:kind: {}
                f:listKind: {}
                f:plural: {}
                f:singular: {}
              f:scope: {}
              f:versions: {}
          manager: kubectl-create
          operation: Update
        - apiVersion: apiextensions.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:acceptedNames:
                f:kind: {}
                f:listKind: {}
                f:plural: {}
                f:singular: {}
              f:conditions:
                k:{"type":"Established"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
                k:{"type":"NamesAccepted"}:
                  .: {}
                  f:lastTransitionTime: {}
                  f:message: {}
                  f:reason: {}
                  f:status: {}
                  f:type: {}
          manager: kube-apiserver
          operation: Update
          subresource: status
      name: notes.golden.quorate.io
      resourceVersion: <version>
      uid: <uid 9>
    spec:
      conversion:
        strategy: None
      group: golden.quorate.io
      names:
        kind: Note
        listKind: NoteList
        plural: notes
        singular: note
      scope: Namespaced
      versions:
        - name: v1
          schema:
            openAPIV3Schema:
              type: object
          served: true
          storage: true
    status:
      acceptedNames:
        kind: Note
        listKind: NoteList
        plural: notes
        singular: note
      conditions:
        - lastTransitionTime: <time>
          message: no conflicts found
          reason: NoConflicts
          status: 'True'
          type: NamesAccepted
        - lastTransitionTime: <time>
          message: the initial names have been accepted
          reason: InitialNamesAccepted
          status: 'True'
          type: Established
      storedVersions:
        - v1
  code: 200
  step: PATCH /apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.golden.quorate.io?fieldManager=kubectl-label
  warnings: []
