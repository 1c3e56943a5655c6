{{- $fullname := include "quorate.fullname" . }}
{{- if .Values.metrics.monitors.create }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $fullname }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $ .Values.metrics.monitors.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "quorate.selectorLabels" . | nindent 6 }}
  endpoints:
    - port: http
      # Keeps the namespace of each StorageCluster.
      honorLabels: true
      {{- with .Values.metrics.monitors.interval }}
      interval: {{ . }}
      {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $fullname }}-members
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $ .Values.metrics.monitors.labels) | nindent 2 }}
spec:
  namespaceSelector:
    {{- if .Values.watchNamespaces }}
    matchNames:
      {{- toYaml .Values.watchNamespaces | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    # Archivers have no metrics.
    matchLabels:
      app.kubernetes.io/component: storage
    matchExpressions:
      - key: quorate.io/cluster
        operator: Exists
  podTargetLabels: [quorate.io/cluster, quorate.io/shard]
  podMetricsEndpoints:
    - port: http
      {{- with .Values.metrics.monitors.interval }}
      interval: {{ . }}
      {{- end }}
---
{{- end }}
{{- if .Values.metrics.alerts.create }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $fullname }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $ .Values.metrics.alerts.labels) | nindent 2 }}
spec:
  {{- include "quorate.alerts" . | nindent 2 }}
---
{{- end }}
{{- if .Values.metrics.dashboard.create }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $fullname }}-dashboard
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $ .Values.metrics.dashboard.labels) | nindent 2 }}
data:
  quorate.json: |-
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
