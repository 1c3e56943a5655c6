# Helm 4 applies its objects on the server. With --wait, it watches each kind, and gets the existing objects as events before a bookmark.
- PATCH: /api/v1/namespaces/$ns/serviceaccounts/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  as: apply
  body:
    apiVersion: v1
    kind: ServiceAccount
    metadata: { name: golden-applied }
- watch: /api/v1/namespaces/$ns/serviceaccounts?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 2
- PATCH: /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/roles/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  as: apply
  body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata: { name: golden-applied }
    rules: [{ apiGroups: [''], resources: [pods], verbs: [get] }]
- watch: /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/roles?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 2
- PATCH: /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/rolebindings/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  as: apply
  body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: { name: golden-applied }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: golden-applied }
    subjects: [{ kind: ServiceAccount, name: golden-applied, namespace: $ns }]
- watch: /apis/rbac.authorization.k8s.io/v1/namespaces/$ns/rolebindings?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 2
- PATCH: /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  as: apply
  body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: { name: golden-applied }
    rules: [{ apiGroups: [''], resources: [pods], verbs: [get] }]
- watch: /apis/rbac.authorization.k8s.io/v1/clusterroles?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 2
- DELETE: /apis/rbac.authorization.k8s.io/v1/clusterroles/golden-applied
- PATCH: /apis/rbac.authorization.k8s.io/v1/clusterrolebindings/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  as: apply
  body:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: { name: golden-applied }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: golden-applied }
    subjects: [{ kind: ServiceAccount, name: golden-applied, namespace: $ns }]
- watch: /apis/rbac.authorization.k8s.io/v1/clusterrolebindings?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 2
- DELETE: /apis/rbac.authorization.k8s.io/v1/clusterrolebindings/golden-applied
- PATCH: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  as: apply
  body:
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: { name: golden-applied }
    spec: { policyName: golden-none, validationActions: [Deny] }
- watch: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings?fieldSelector=metadata.name%3Dgolden-applied&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 2
- DELETE: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/golden-applied
# Controllers add a status to the next objects at once, so only their existence and the bookmark of an empty watch are compared.
- PATCH: /api/v1/namespaces/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  unseen: true
  as: apply
  body:
    apiVersion: v1
    kind: Namespace
    metadata: { name: golden-applied }
    status: {}
- until: /api/v1/namespaces/golden-applied
  holds: { code: 200 }
- watch: /api/v1/namespaces?fieldSelector=metadata.name%3Dgolden-none&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 1
- DELETE: /api/v1/namespaces/golden-applied
  unseen: true
- PATCH: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  unseen: true
  as: apply
  body:
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: { name: golden-applied }
    spec:
      matchConstraints:
        { resourceRules: [{ apiGroups: [golden.quorate.io], apiVersions: [v1], operations: [DELETE], resources: [nothings] }] }
      validations: [{ expression: 'true' }]
- until: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/golden-applied
  holds: { code: 200 }
- watch: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies?fieldSelector=metadata.name%3Dgolden-none&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 1
- DELETE: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/golden-applied
  unseen: true
- PATCH: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/parts.applied.quorate.io?fieldManager=helm&fieldValidation=Strict&force=false
  unseen: true
  as: apply
  body:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: parts.applied.quorate.io }
    spec:
      group: applied.quorate.io
      names: { kind: Part, listKind: PartList, plural: parts, singular: part }
      scope: Cluster
      versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
- until: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/parts.applied.quorate.io
  holds: { code: 200 }
- watch: /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldSelector=metadata.name%3Dgolden-none&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true
  events: 1
- DELETE: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/parts.applied.quorate.io
  unseen: true
# `helm test`. No node takes this pod.
- PATCH: /api/v1/namespaces/$ns/pods/golden-applied?fieldManager=helm&fieldValidation=Strict&force=false
  unseen: true
  as: apply
  body:
    apiVersion: v1
    kind: Pod
    metadata: { name: golden-applied }
    spec:
      {
        serviceAccountName: golden-applied,
        nodeSelector: { golden: none },
        containers: [{ name: probe, image: 'quorate:0.1.0' }],
      }
- until: /api/v1/namespaces/$ns/pods/golden-applied
  holds: { spec.containers.0.name: probe }
