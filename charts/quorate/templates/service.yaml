apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
spec:
  selector:
    {{- include "quorate.selectorLabels" . | nindent 4 }}
  ports:
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
    {{- if and .Values.console.enabled .Values.console.tlsSecretName }}
    - name: console
      port: 8642
      targetPort: console
      protocol: TCP
      appProtocol: https
    {{- end }}
