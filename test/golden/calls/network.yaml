# Services that are exposed and then hidden again, and narrowed NetworkPolicies.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, namespace: $ns }
    spec:
      version: 0.1.0
      podTemplate: { spec: { securityContext: { runAsUser: 1000680000, fsGroup: 1000680000 } } }
      service: { type: NodePort, externalAddresses: ['*.example.com', 192.0.2.1, '2001:db8::1'] }
      networkPolicy:
        enabled: true
        clients: [{ podSelector: { matchLabels: { app: shop } } }]
        monitoring: [{ ipBlock: { cidr: 192.0.2.0/24 } }]
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { networkPolicy: { monitoring: [] } } }
- PATCH: /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: v1
    kind: Service
    metadata: { name: orders, namespace: $ns }
    spec:
      type: LoadBalancer
      loadBalancerSourceRanges: [192.0.2.0/24]
      ports: [{ name: client, port: 6379, targetPort: client, protocol: TCP }]
- PATCH: /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: v1
    kind: Service
    metadata: { name: orders, namespace: $ns }
    spec:
      ports: [{ name: client, port: 6379, targetPort: client, protocol: TCP }]
- POST: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies?fieldManager=helm
  body:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: { name: orders, namespace: $ns }
    spec:
      podSelector: { matchLabels: { app: orders } }
      policyTypes: [Ingress]
      ingress:
        - from: [{ namespaceSelector: { matchLabels: { team: shop } } }, { ipBlock: { cidr: 192.0.2.0/24 } }]
- DELETE: /apis/networking.k8s.io/v1/namespaces/$ns/networkpolicies/orders
# The preference for a zone. The answers to the patches are not recorded; the step after each checks what was stored.
- PATCH: /api/v1/namespaces/$ns/services/orders?fieldManager=quorate-operator&force=true
  as: apply
  body:
    apiVersion: v1
    kind: Service
    metadata: { name: orders, namespace: $ns }
    spec:
      trafficDistribution: PreferClose
      ports: [{ name: client, port: 6379, targetPort: client, protocol: TCP }]
  unseen: true
- until: /api/v1/namespaces/$ns/services/orders
  holds: { spec.trafficDistribution: PreferClose }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { replication: { preferredLeaderZone: a }, service: { trafficDistribution: None } } }
  unseen: true
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      leaderZone: { zone: a, state: Waiting, since: '2026-01-01T00:00:00Z', attempts: 1, notBefore: '2026-01-01T00:10:00Z' }
      leaderZoneWarning: elsewhere
  unseen: true
- until: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  holds:
    spec.replication.preferredLeaderZone: a
    spec.service.trafficDistribution: None
    status.leaderZone.attempts: 1
    status.leaderZoneWarning: elsewhere
