# Two pods that append to files in the same folder. Each mounts the volume with a sidecar, which needs a privileged container for FUSE.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: writers
spec:
  replicas: 2
  selector:
    matchLabels:
      app: writers
  template:
    metadata:
      labels:
        app: writers
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: writers } } }
      initContainers:
        - name: juicefs
          image: juicedata/mount:ce-v1.4.2
          restartPolicy: Always
          command:
            - sh
            - -ec
            # `format` creates the bucket and the volume, unless they exist.
            - |
              juicefs format --storage s3 --bucket "$AWS_ENDPOINT_URL/files" redis://files:6379/1 files
              exec juicefs mount --no-usage-report redis://files:6379/1 /shared/files
          env:
            - name: META_PASSWORD
              valueFrom: { secretKeyRef: { name: files-binding, key: password } }
            - name: AWS_ENDPOINT_URL
              valueFrom: { secretKeyRef: { name: files-binding, key: AWS_ENDPOINT_URL } }
            - name: AWS_ACCESS_KEY_ID
              valueFrom: { secretKeyRef: { name: files-binding, key: AWS_ACCESS_KEY_ID } }
            - name: AWS_SECRET_ACCESS_KEY
              valueFrom: { secretKeyRef: { name: files-binding, key: AWS_SECRET_ACCESS_KEY } }
          securityContext:
            privileged: true
          startupProbe:
            exec: { command: [test, -e, /shared/files/.config] }
            periodSeconds: 2
            failureThreshold: 60
          volumeMounts:
            - { name: shared, mountPath: /shared, mountPropagation: Bidirectional }
      containers:
        - name: writer
          image: busybox:1.37
          # A write can fail while a member is down, so the loop continues after an error.
          command: [sh, -c, 'while sleep 1; do date >> "/shared/files/$HOSTNAME.log"; done']
          volumeMounts:
            - { name: shared, mountPath: /shared, mountPropagation: HostToContainer }
      volumes:
        - name: shared
          emptyDir: {}
