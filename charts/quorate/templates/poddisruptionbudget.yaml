{{- if .Values.podDisruptionBudget.create }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
spec:
  minAvailable: 1
  selector:
    matchLabels:
      {{- include "quorate.selectorLabels" . | nindent 6 }}
{{- end }}
