# What a real API server answered; written by `make e2e-record`.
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
                k:{"name":"node"}:
                  .: {}
                  f:image: {}
                  f:imagePullPolicy: {}
                  f:name: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                  f:terminationMessagePath: {}
                  f:terminationMessagePolicy: {}
              f:dnsPolicy: {}
              f:enableServiceLinks: {}
              f:restartPolicy: {}
              f:schedulerName: {}
              f:securityContext: {}
              f:terminationGracePeriodSeconds: {}
          manager: golden
          operation: Update
      name: a
      namespace: golden-resize
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      automountServiceAccountToken: false
      containers:
        - image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          name: node
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 20m
              memory: 128Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      enableServiceLinks: true
      preemptionPolicy: PreemptLowerPriority
      priority: 0
      restartPolicy: Always
      schedulerName: nobody
      securityContext: {}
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
    status:
      phase: Pending
      qosClass: Burstable
  code: 201
  step: POST /api/v1/namespaces/$ns/pods
  warnings: []
- body:
    apiVersion: v1
    kind: Pod
    metadata:
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:automountServiceAccountToken: {}
              f:containers:
                k:{"name":"node"}:
                  .: {}
                  f:image: {}
                  f:imagePullPolicy: {}
                  f:name: {}
                  f:resources:
                    .: {}
                    f:limits: {}
                    f:requests:
                      .: {}
                      f:memory: {}
                  f:terminationMessagePath: {}
                  f:terminationMessagePolicy: {}
              f:dnsPolicy: {}
              f:enableServiceLinks: {}
              f:restartPolicy: {}
              f:schedulerName: {}
              f:securityContext: {}
              f:terminationGracePeriodSeconds: {}
          manager: golden
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:containers:
                k:{"name":"node"}:
                  f:resources:
                    f:limits:
                      f:memory: {}
                    f:requests:
                      f:cpu: {}
          manager: quorate-operator
          operation: Update
          subresource: resize
      name: a
      namespace: golden-resize
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      automountServiceAccountToken: false
      containers:
        - image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          name: node
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      enableServiceLinks: true
      preemptionPolicy: PreemptLowerPriority
      priority: 0
      restartPolicy: Always
      schedulerName: nobody
      securityContext: {}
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
    status:
      phase: Pending
      qosClass: Burstable
  code: 200
  step: PATCH /api/v1/namespaces/$ns/pods/a/resize?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    code: 409
    details:
      kind: pods
      name: a
    kind: Status
    message: >-
      Operation cannot be fulfilled on pods "a": the object has been modified; please apply your changes to the latest version and
      try again
    metadata: {}
    reason: Conflict
    status: Failure
  code: 409
  step: PATCH /api/v1/namespaces/$ns/pods/a/resize?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    code: 422
    details:
      causes:
        - field: spec
          message: 'Invalid value: "Burstable": Pod QOS Class may not change as a result of resizing'
          reason: FieldValueInvalid
      kind: Pod
      name: a
    kind: Status
    message: 'Pod "a" is invalid: spec: Invalid value: "Burstable": Pod QOS Class may not change as a result of resizing'
    metadata: {}
    reason: Invalid
    status: Failure
  code: 422
  step: PATCH /api/v1/namespaces/$ns/pods/a/resize?fieldManager=quorate-operator
  warnings: []
- body:
    apiVersion: v1
    kind: Pod
    metadata:
      creationTimestamp: <time>
      generation: 2
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:automountServiceAccountToken: {}
              f:containers:
                k:{"name":"node"}:
                  .: {}
                  f:image: {}
                  f:imagePullPolicy: {}
                  f:name: {}
                  f:resources:
                    .: {}
                    f:limits: {}
                    f:requests:
                      .: {}
                      f:memory: {}
                  f:terminationMessagePath: {}
                  f:terminationMessagePolicy: {}
              f:dnsPolicy: {}
              f:enableServiceLinks: {}
              f:restartPolicy: {}
              f:schedulerName: {}
              f:securityContext: {}
              f:terminationGracePeriodSeconds: {}
          manager: golden
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:containers:
                k:{"name":"node"}:
                  f:resources:
                    f:limits:
                      f:memory: {}
                    f:requests:
                      f:cpu: {}
          manager: quorate-operator
          operation: Update
          subresource: resize
      name: a
      namespace: golden-resize
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      automountServiceAccountToken: false
      containers:
        - image: quorate:0.1.0
          imagePullPolicy: IfNotPresent
          name: node
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      enableServiceLinks: true
      preemptionPolicy: PreemptLowerPriority
      priority: 0
      restartPolicy: Always
      schedulerName: nobody
      securityContext: {}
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
    status:
      phase: Pending
      qosClass: Burstable
  code: 200
  step: GET /api/v1/namespaces/$ns/pods/a/resize
  warnings: []
