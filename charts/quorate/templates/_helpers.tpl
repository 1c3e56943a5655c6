{{- define "quorate.name" -}}
{{- .Values.nameOverride | default .Chart.Name -}}
{{- end -}}

{{/* Name of the chart's objects: by default, the release name. */}}
{{- define "quorate.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else if contains (include "quorate.name" .) .Release.Name -}}
{{- .Release.Name | trunc 53 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name (include "quorate.name" .) | trunc 53 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* Labels that select the operator's pods. They can't change, because a Deployment's selector is immutable. */}}
{{- define "quorate.selectorLabels" -}}
app.kubernetes.io/name: {{ include "quorate.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: operator
{{- end -}}

{{- define "quorate.labels" -}}
{{ include "quorate.selectorLabels" . }}
app.kubernetes.io/part-of: quorate
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* The labels and annotations of an object. Takes the root context, and optionally further labels and further annotations. */}}
{{- define "quorate.metadata" -}}
{{- $root := first . -}}
{{- $further := concat (rest .) (list dict dict) -}}
labels:
  {{- merge dict (index $further 0 | default dict) (include "quorate.labels" $root | fromYaml) ($root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with merge dict (index $further 1 | default dict) ($root.Values.commonAnnotations | default dict) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "quorate.serviceAccountName" -}}
{{- if .Values.serviceAccount.name -}}
{{- .Values.serviceAccount.name -}}
{{- else if .Values.serviceAccount.create -}}
{{- include "quorate.fullname" . -}}
{{- else -}}
default
{{- end -}}
{{- end -}}

{{/* Takes the root context and a repository. As in Docker, the first part of a name is a registry only if it looks like a host. */}}
{{- define "quorate.repository" -}}
{{- $registry := (first .).Values.global.imageRegistry -}}
{{- if $registry -}}
{{- printf "%s/%s" (trimSuffix "/" $registry) (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" (last .) "") -}}
{{- else -}}
{{- last . -}}
{{- end -}}
{{- end -}}

{{- define "quorate.image" -}}
{{- $repository := include "quorate.repository" (list . .Values.image.repository) -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end -}}
{{- end -}}

{{/* What the restricted Pod Security Standard requires of a container. */}}
{{- define "quorate.containerSecurityContext" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
runAsNonRoot: true
capabilities:
  drop: [ALL]
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{/* Permissions in the namespaces of the StorageClusters. */}}
{{- define "quorate.namespacedRules" -}}
- apiGroups: [quorate.io]
  resources: [storageclusters]
  verbs: [get, list, watch]
- apiGroups: [quorate.io]
  resources: [storageclusters/status]
  verbs: [patch]
# Some API servers require this for owner references with blockOwnerDeletion. To change an object's owner, they also require the
# permission to delete that object.
- apiGroups: [quorate.io]
  resources: [storageclusters/finalizers]
  verbs: [update]
# Each shard after the first has a StorageShard with its status.
- apiGroups: [quorate.io]
  resources: [storageshards]
  verbs: [list, watch, create, patch, delete]
- apiGroups: [quorate.io]
  resources: [storageshards/status]
  verbs: [patch]
# A StatefulSet is deleted to recreate it with larger volume claims, which keeps its pods, and when its shard is removed.
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
# Each cluster with spec.backup or spec.restoreFrom has an archiver.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
# Schedules create Backups, and delete them once they have expired.
- apiGroups: [quorate.io]
  resources: [backups]
  verbs: [list, watch, create, delete]
- apiGroups: [quorate.io]
  resources: [scheduledbackups]
  verbs: [list, watch]
- apiGroups: [quorate.io]
  resources: [backups/status, scheduledbackups/status]
  verbs: [patch]
# Previous pod templates, to roll back a failed update.
- apiGroups: [apps]
  resources: [controllerrevisions]
  verbs: [get]
# Pods get a label with their role. Broken pods are deleted, healthy ones are evicted (S8).
- apiGroups: ['']
  resources: [pods]
  verbs: [list, watch, patch, delete]
- apiGroups: ['']
  resources: [pods/eviction]
  verbs: [create]
# Running pods get more memory, or other CPU settings, without a restart.
- apiGroups: ['']
  resources: [pods/resize]
  verbs: [patch]
# Volume claims are enlarged, get an owner, and are deleted after their member was removed (S4). They are created for volumes whose
# claim was deleted (S9).
- apiGroups: ['']
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: ['']
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
# The operator reads and writes Secrets by name. It can't list or watch them.
- apiGroups: ['']
  resources: [secrets]
  verbs: [get, create, patch, delete]
# Only for clusters with spec.tls.issuerRef.
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
# Events are listed only while a pod is missing, to find out why Kubernetes doesn't create it.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, list, patch]
{{- end -}}

{{/* Cluster-wide permissions: to find out whether a member is lost, and to keep its volume until it is replaced (S9). */}}
{{- define "quorate.clusterRules" -}}
# A local volume names its node by the hostname label, which can differ from the node's name.
- apiGroups: ['']
  resources: [nodes]
  verbs: [get, list]
# The kept volumes of deleted clusters are listed, to restore their reclaim policy after some days.
- apiGroups: ['']
  resources: [persistentvolumes]
  verbs: [get, list, patch]
# A volume stays if its claim is deleted with the namespace.
- apiGroups: ['']
  resources: [namespaces]
  verbs: [get]
# To check whether a StorageClass allows volume expansion.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
# To check whether another operator, which is recorded in the status of a cluster, is still running.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get]
{{- end -}}
