# Resize a pod, with a version as the precondition. Its class of service must stay the same.
- POST: /api/v1/namespaces/$ns/pods
  body:
    metadata: { name: a }
    spec:
      schedulerName: nobody
      automountServiceAccountToken: false
      containers:
        - { name: node, image: 'quorate:0.1.0', resources: { requests: { cpu: 20m, memory: 128Mi }, limits: { memory: 256Mi } } }
  keep: { version: metadata.resourceVersion }
- PATCH: /api/v1/namespaces/$ns/pods/a/resize?fieldManager=quorate-operator
  as: strategic
  body:
    metadata: { resourceVersion: $version }
    spec: { containers: [{ name: node, resources: { requests: { cpu: 50m }, limits: { memory: 512Mi } } }] }
- PATCH: /api/v1/namespaces/$ns/pods/a/resize?fieldManager=quorate-operator
  as: strategic
  body:
    metadata: { resourceVersion: $version }
    spec: { containers: [{ name: node, resources: { limits: { memory: 1Gi } } }] }
- PATCH: /api/v1/namespaces/$ns/pods/a/resize?fieldManager=quorate-operator
  as: strategic
  body:
    spec: { containers: [{ name: node, resources: { requests: { memory: 512Mi }, limits: { cpu: 50m } } }] }
- GET: /api/v1/namespaces/$ns/pods/a/resize
