# What a real API server answered; written by `make e2e-record`.
- body:
    apiVersion: v1
    kind: ServiceAccount
    metadata:
      creationTimestamp: <time>
      name: golden-applied
      namespace: golden-helm-apply
      resourceVersion: <version>
      uid: <uid 1>
  code: 201
  step: PATCH /api/v1/namespaces/$ns/serviceaccounts/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  warnings: []
- events:
    - object:
        apiVersion: v1
        kind: ServiceAccount
        metadata:
          creationTimestamp: <time>
          name: golden-applied
          namespace: golden-helm-apply
          resourceVersion: <version>
          uid: <uid 1>
      type: ADDED
    - object:
        apiVersion: v1
        kind: ServiceAccount
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /api/v1/namespaces/$ns/serviceaccounts?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      creationTimestamp: <time>
      managedFields:
        - apiVersion: rbac.authorization.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:rules: {}
          manager: helm
          operation: Apply
      name: golden-applied
      namespace: golden-helm-apply
      resourceVersion: <version>
      uid: <uid 2>
    rules:
      - apiGroups:
          - ''
        resources:
          - pods
        verbs:
          - get
  code: 201
  step: >-
    PATCH
    /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/roles/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  warnings: []
- events:
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata:
          creationTimestamp: <time>
          managedFields:
            - apiVersion: rbac.authorization.k8s.io/v1
              fieldsType: FieldsV1
              fieldsV1:
                f:rules: {}
              manager: helm
              operation: Apply
          name: golden-applied
          namespace: golden-helm-apply
          resourceVersion: <version>
          uid: <uid 2>
        rules:
          - apiGroups:
              - ''
            resources:
              - pods
            verbs:
              - get
      type: ADDED
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/roles?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata:
      creationTimestamp: <time>
      managedFields:
        - apiVersion: rbac.authorization.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:roleRef: {}
            f:subjects: {}
          manager: helm
          operation: Apply
      name: golden-applied
      namespace: golden-helm-apply
      resourceVersion: <version>
      uid: <uid 3>
    roleRef:
      apiGroup: rbac.authorization.k8s.io
      kind: Role
      name: golden-applied
    subjects:
      - kind: ServiceAccount
        name: golden-applied
        namespace: golden-helm-apply
  code: 201
  step: >-
    PATCH
    /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/rolebindings/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  warnings: []
- events:
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata:
          creationTimestamp: <time>
          managedFields:
            - apiVersion: rbac.authorization.k8s.io/v1
              fieldsType: FieldsV1
              fieldsV1:
                f:roleRef: {}
                f:subjects: {}
              manager: helm
              operation: Apply
          name: golden-applied
          namespace: golden-helm-apply
          resourceVersion: <version>
          uid: <uid 3>
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: Role
          name: golden-applied
        subjects:
          - kind: ServiceAccount
            name: golden-applied
            namespace: golden-helm-apply
      type: ADDED
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/rolebindings?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      creationTimestamp: <time>
      managedFields:
        - apiVersion: rbac.authorization.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:rules: {}
          manager: helm
          operation: Apply
      name: golden-applied
      resourceVersion: <version>
      uid: <uid 4>
    rules:
      - apiGroups:
          - ''
        resources:
          - pods
        verbs:
          - get
  code: 201
  step: PATCH /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  warnings: []
- events:
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata:
          creationTimestamp: <time>
          managedFields:
            - apiVersion: rbac.authorization.k8s.io/v1
              fieldsType: FieldsV1
              fieldsV1:
                f:rules: {}
              manager: helm
              operation: Apply
          name: golden-applied
          resourceVersion: <version>
          uid: <uid 4>
        rules:
          - apiGroups:
              - ''
            resources:
              - pods
            verbs:
              - get
      type: ADDED
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /apis/rbac.authorization.k8s.io/v1/clusterroles?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- body:
    apiVersion: v1
    details:
      group: rbac.authorization.k8s.io
      kind: clusterroles
      name: golden-applied
      uid: <uid 4>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-applied
  warnings: []
- body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata:
      creationTimestamp: <time>
      managedFields:
        - apiVersion: rbac.authorization.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:roleRef: {}
            f:subjects: {}
          manager: helm
          operation: Apply
      name: golden-applied
      resourceVersion: <version>
      uid: <uid 5>
    roleRef:
      apiGroup: rbac.authorization.k8s.io
      kind: ClusterRole
      name: golden-applied
    subjects:
      - kind: ServiceAccount
        name: golden-applied
        namespace: golden-helm-apply
  code: 201
  step: >-
    PATCH
    /apis/rbac.authorization.k8s.io/v1/clusterrolebindings/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  warnings: []
- events:
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata:
          creationTimestamp: <time>
          managedFields:
            - apiVersion: rbac.authorization.k8s.io/v1
              fieldsType: FieldsV1
              fieldsV1:
                f:roleRef: {}
                f:subjects: {}
              manager: helm
              operation: Apply
          name: golden-applied
          resourceVersion: <version>
          uid: <uid 5>
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: ClusterRole
          name: golden-applied
        subjects:
          - kind: ServiceAccount
            name: golden-applied
            namespace: golden-helm-apply
      type: ADDED
    - object:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /apis/rbac.authorization.k8s.io/v1/clusterrolebindings?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- body:
    apiVersion: v1
    details:
      group: rbac.authorization.k8s.io
      kind: clusterrolebindings
      name: golden-applied
      uid: <uid 5>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/rbac.authorization.k8s.io/v1/clusterrolebindings/golden-applied
  warnings: []
- body:
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata:
      creationTimestamp: <time>
      generation: 1
      managedFields:
        - apiVersion: admissionregistration.k8s.io/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:policyName: {}
              f:validationActions:
                v:"Deny": {}
          manager: helm
          operation: Apply
      name: golden-applied
      resourceVersion: <version>
      uid: <uid 6>
    spec:
      policyName: golden-none
      validationActions:
        - Deny
  code: 201
  step: >-
    PATCH
    /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  warnings: []
- events:
    - object:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata:
          creationTimestamp: <time>
          generation: 1
          managedFields:
            - apiVersion: admissionregistration.k8s.io/v1
              fieldsType: FieldsV1
              fieldsV1:
                f:spec:
                  f:policyName: {}
                  f:validationActions:
                    v:"Deny": {}
              manager: helm
              operation: Apply
          name: golden-applied
          resourceVersion: <version>
          uid: <uid 6>
        spec:
          policyName: golden-none
          validationActions:
            - Deny
      type: ADDED
    - object:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- body:
    apiVersion: v1
    details:
      group: admissionregistration.k8s.io
      kind: validatingadmissionpolicybindings
      name: golden-applied
      uid: <uid 6>
    kind: Status
    metadata: {}
    status: Success
  code: 200
  step: DELETE /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/golden-applied
  warnings: []
- events:
    - object:
        apiVersion: v1
        kind: Namespace
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /api/v1/namespaces?fieldSelector=metadata.name%3Dgolden-none&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- events:
    - object:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies?fieldSelector=metadata.name%3Dgolden-none&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
- events:
    - object:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata:
          annotations:
            k8s.io/initial-events-end: 'true'
          resourceVersion: <version>
      type: BOOKMARK
  step: >-
    watch
    /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldSelector=metadata.name%3Dgolden-none&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
