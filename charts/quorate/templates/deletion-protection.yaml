{{- if and .Values.deletionProtection.install .Values.rbac.clusterWide (semverCompare ">=1.30-0" .Capabilities.KubeVersion.Version) }}
{{- $name := printf "%s-%s-deletion-protection" .Release.Namespace (include "quorate.fullname" .) }}
# The API server enforces this policy itself, so it also works while the operator is down.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [quorate.io]
        apiVersions: ['*']
        resources: [storageclusters]
        operations: [DELETE]
      # Deleting a Namespace deletes everything in it, and deleting the CRD deletes every StorageCluster.
      - apiGroups: ['']
        apiVersions: [v1]
        resources: [namespaces]
        operations: [DELETE]
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: [v1]
        resources: [customresourcedefinitions]
        operations: [DELETE]
  matchConditions:
    - name: protected
      expression: >-
        oldObject != null && has(oldObject.metadata.annotations) &&
        'quorate.io/deletion-protection' in oldObject.metadata.annotations &&
        oldObject.metadata.annotations['quorate.io/deletion-protection'] == 'true'
    # Once a Namespace is being deleted, protecting its contents would only leave it half deleted.
    - name: not-with-its-namespace
      expression: >-
        !(request.userInfo.username in
        ['system:serviceaccount:kube-system:namespace-controller', 'system:kube-controller-manager'])
  validations:
    - expression: 'false'
      reason: Forbidden
      messageExpression: >-
        oldObject.kind + ' ' + oldObject.metadata.name +
        ' is protected from deletion: remove the annotation quorate.io/deletion-protection first'
      message: 'protected from deletion: remove the annotation quorate.io/deletion-protection first'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
