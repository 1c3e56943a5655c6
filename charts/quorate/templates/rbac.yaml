{{- if not (or .Values.rbac.clusterWide .Values.watchNamespaces) }}
{{- fail (printf "rbac.clusterWide=false needs watchNamespaces: add --set 'watchNamespaces={%s}'" .Release.Namespace) }}
{{- end }}
{{- if .Values.rbac.create }}
{{- $fullname := include "quorate.fullname" . }}
{{- $clusterName := printf "%s-%s" .Release.Namespace $fullname }}
{{- $subjects := printf "- kind: ServiceAccount\n  name: %s\n  namespace: %s" (include "quorate.serviceAccountName" .) .Release.Namespace }}
{{- if .Values.rbac.clusterWide }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterName }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
rules:
  {{- include "quorate.clusterRules" . | nindent 2 }}
  {{- if not .Values.watchNamespaces }}
  {{- include "quorate.namespacedRules" . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $clusterName }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $clusterName }}
subjects:
  {{- $subjects | nindent 2 }}
{{- end }}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $clusterName }}
  namespace: {{ . }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
rules:
  {{- include "quorate.namespacedRules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $clusterName }}
  namespace: {{ . }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $clusterName }}
subjects:
  {{- $subjects | nindent 2 }}
{{- end }}
---
# The Lease makes sure that only one operator is active. It has the same name as the operator's Service.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $fullname }}-lease
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $fullname }}]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $fullname }}-lease
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $fullname }}-lease
subjects:
  {{- $subjects | nindent 2 }}
{{- end }}
