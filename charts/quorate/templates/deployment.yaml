apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "quorate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "quorate.metadata" (list $) | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  selector:
    matchLabels:
      {{- include "quorate.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      {{- include "quorate.metadata" (list $ (merge (include "quorate.labels" . | fromYaml) (.Values.podLabels | default dict)) .Values.podAnnotations) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "quorate.serviceAccountName" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        {{- $restricted := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
        {{- mergeOverwrite $restricted .Values.podSecurityContext | toYaml | nindent 8 }}
      containers:
        - name: operator
          image: {{ include "quorate.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [operator]
          env:
            - name: QUORATE_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: QUORATE_POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            - name: QUORATE_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: QUORATE_LEASE_NAME
              value: {{ include "quorate.fullname" . }}
            - name: QUORATE_IMAGE_REPOSITORY
              value: {{ include "quorate.repository" (list . (.Values.nodeImage.repository | default .Values.image.repository)) | quote }}
            - name: QUORATE_WATCH_NAMESPACES
              value: {{ join "," .Values.watchNamespaces | quote }}
            {{- if not (kindIs "invalid" .Values.releasedVolumeDays) }}
            - name: QUORATE_RELEASED_VOLUME_DAYS
              value: {{ .Values.releasedVolumeDays | quote }}
            {{- end }}
            - name: QUORATE_LOG_LEVEL
              value: {{ .Values.logLevel }}
            {{- $openshift := toString .Values.openshift }}
            {{- if or (eq $openshift "true") (and (eq $openshift "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
            - name: QUORATE_OPENSHIFT
              value: 'true'
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          startupProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "quorate.containerSecurityContext" . | nindent 12 }}
      {{- if .Values.console.enabled }}
        {{- include "quorate.consoleContainer" . | nindent 8 }}
      volumes:
        {{- include "quorate.consoleVolumes" . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
