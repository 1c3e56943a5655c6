# `helm test` checks that the operator is ready and reachable through its Service.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "quorate.fullname" . }}-test-readyz
  namespace: {{ .Release.Namespace }}
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
  {{- include "quorate.metadata" (list $ (dict "app.kubernetes.io/component" "test") $hook) | nindent 2 }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: probe
      image: {{ include "quorate.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [probe, 'http://{{ include "quorate.fullname" . }}.{{ .Release.Namespace }}.svc:8080/readyz']
      resources:
        requests: { cpu: 10m, memory: 64Mi }
        limits: { memory: 128Mi }
      securityContext:
        {{- include "quorate.containerSecurityContext" . | nindent 8 }}
