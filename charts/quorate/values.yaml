global:
  # -- Registry for the images of the operator and the members, such as a mirror. It replaces the one in their repositories.
  imageRegistry: ''

image:
  # -- Image repository of the operator. Members use it too, with `spec.version` as the tag.
  repository: quorate
  # -- Image tag of the operator. Defaults to the chart's appVersion.
  tag: ''
  # -- Image digest of the operator, such as `sha256:…`. If set, the tag is not used.
  digest: ''
  # -- Pull policy of the operator's image: Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

nodeImage:
  # -- Image repository of the members. Defaults to `image.repository`.
  repository: ''

# -- Secrets for pulling the operator's image, such as `[{name: registry}]`.
imagePullSecrets: []

# -- Number of operators. One is active, and the others are on standby. Clusters stay available without an operator.
replicaCount: 1

podDisruptionBudget:
  # -- Keep one operator running while nodes are drained. Needs a `replicaCount` of 2 or more.
  create: false

# -- Namespaces to watch. Defaults to all. If set, the operator's permissions are limited to these namespaces.
watchNamespaces: []

# -- Days for which the volumes of a deleted cluster outlive their claims, such as after the deletion of the namespace.
releasedVolumeDays: 7

# -- Let OpenShift assign the user and group IDs of members: true, false, or auto to detect OpenShift.
openshift: auto

# -- Log level of the operator: trace, debug, info, warn, error or fatal.
logLevel: info

# -- Additional environment variables of the operator, such as `[{name: HTTPS_PROXY, value: http://proxy}]`.
extraEnv: []

crds:
  # -- Install and upgrade the CRDs. `helm uninstall` keeps them, because deleting them would delete all clusters.
  install: true

deletionProtection:
  # -- Install the policy behind the annotation `quorate.io/deletion-protection`. Needs Kubernetes 1.30 or later.
  install: true

rbac:
  # -- Create the operator's roles and bindings.
  create: true
  # -- Let everyone with the role `view`, `edit` or `admin` in a namespace do the same with its StorageClusters.
  aggregate: true
  # -- If false, the operator gets no cluster-wide permissions, and the only cluster-wide objects are CRDs. Needs `watchNamespaces`.
  clusterWide: true

networkPolicy:
  # -- Restrict who can connect to the operator's pods. For members, see `spec.networkPolicy` of the StorageCluster.
  create: false
  # -- Who can connect, such as Prometheus, as in the `from` of a NetworkPolicy.
  from: []

serviceAccount:
  # -- Create the operator's ServiceAccount.
  create: true
  # -- Name of the ServiceAccount. Defaults to the release name.
  name: ''
  # -- Annotations of the ServiceAccount.
  annotations: {}

console:
  # -- Serve the web console from the operator's pod. `kubectl quorate console` works without this.
  enabled: false
  # -- TLS Secret of the console. Without it, the console is only reachable with `kubectl port-forward`.
  tlsSecretName: ''
  # -- Host names under which browsers reach the console. It rejects all others, except localhost.
  hosts: []
  # -- Resource requests and limits of the console.
  resources: { requests: { cpu: 10m, memory: 128Mi }, limits: { cpu: 500m, memory: 256Mi } }

metrics:
  monitors:
    # -- Create monitors, with which the Prometheus Operator collects the metrics of the operator and of all members.
    create: false
    # -- Labels by which your Prometheus selects monitors.
    labels: {}
    # -- Time between two collections, such as `30s`. Defaults to that of your Prometheus.
    interval: ''
  alerts:
    # -- Create a PrometheusRule with alerts.
    create: false
    # -- Labels by which your Prometheus selects rules.
    labels: {}
    # -- Address of the runbooks that alerts link to. Defaults to those in the web console.
    runbookUrl: ''
  dashboard:
    # -- Create a ConfigMap with a dashboard for Grafana.
    create: false
    # -- Labels by which Grafana finds dashboards.
    labels:
      grafana_dashboard: '1'

# -- Resource requests and limits of the operator.
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    memory: 256Mi

# -- Additions to the security context of the operator's pods, such as `runAsUser`.
podSecurityContext: {}
# -- Node selector of the operator's pods.
nodeSelector: {}
# -- Tolerations of the operator's pods.
tolerations: []
# -- Affinity of the operator's pods.
affinity: {}
# -- Topology spread constraints of the operator's pods.
topologySpreadConstraints: []
# -- Annotations of the operator's pods.
podAnnotations: {}
# -- Additional labels of the operator's pods.
podLabels: {}
# -- PriorityClass of the operator's pods.
priorityClassName: ''

# -- Labels of all objects of the chart. For those of a cluster, see `spec.inheritedMetadata`.
commonLabels: {}
# -- Annotations of all objects of the chart.
commonAnnotations: {}

# -- Name of the application in labels and object names, instead of `quorate`.
nameOverride: ''
# -- Name for the chart's objects, instead of the release name.
fullnameOverride: ''
