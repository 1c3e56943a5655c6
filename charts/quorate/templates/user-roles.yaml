{{- if and .Values.rbac.create .Values.rbac.aggregate .Values.rbac.clusterWide }}
{{- $name := printf "%s-%s" .Release.Namespace (include "quorate.fullname" .) }}
# Kubernetes adds these rules to the roles `view`, `edit` and `admin`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-view
  {{- include "quorate.metadata" (list $ (dict "rbac.authorization.k8s.io/aggregate-to-view" "true" "rbac.authorization.k8s.io/aggregate-to-edit" "true" "rbac.authorization.k8s.io/aggregate-to-admin" "true")) | nindent 2 }}
rules:
  - apiGroups: [quorate.io]
    resources: [storageclusters, storageshards, backups, scheduledbackups]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-edit
  {{- include "quorate.metadata" (list $ (dict "rbac.authorization.k8s.io/aggregate-to-edit" "true" "rbac.authorization.k8s.io/aggregate-to-admin" "true")) | nindent 2 }}
rules:
  - apiGroups: [quorate.io]
    resources: [storageclusters, backups, scheduledbackups]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [quorate.io]
    resources: [storageclusters/scale]
    verbs: [get, update, patch]
{{- end }}
