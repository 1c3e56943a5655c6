# A cluster with several shards: its status, its StorageShards, and the children of a removed shard.
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters?fieldManager=kubectl-create
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageCluster
    metadata: { name: orders, namespace: $ns }
    spec: { version: 0.1.0, shards: 2, disruptionsMax: 2 }
  keep: { cluster: metadata.uid }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      slots: 8192
      crossSlotWarning: keys in different slots
      sharding:
        shards: 2
        slotsMin: 0
        slotsMax: 16384
        slotsLeft: 8192
        moves: [{ source: 0, target: 1, slots: 8192, phase: copying, problem: no answer }]
        disrupted: [1]
        restores:
          - { shard: 1, memberId: 00000000000000aa, newClusterId: new, clusterId: old, shards: 2, time: '2020-01-01T00:00:00Z' }
          - { shard: 3, memberId: 00000000000000ac, newClusterId: new, clusterId: old, alsoLost: [] }
          - {
              shard: 2,
              memberId: 00000000000000ab,
              newClusterId: new,
              clusterId: old,
              generation: 2,
              owners: '0-9:0@1',
              alsoLost: [3],
            }
# Backups and restores work with several shards.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { backup: { storage: &storage { volume: { claimName: archive } } } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders?fieldManager=kubectl-patch
  as: merge
  body: { spec: { restoreFrom: { storage: *storage, cluster: old, backup: nightly } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { sharding: { moves: null, disrupted: null, restores: null, lost: null } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders/status?fieldManager=quorate-operator
  as: merge
  body: { status: { sharding: null } }
- POST: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards?fieldManager=quorate-operator
  body:
    apiVersion: quorate.io/v1alpha1
    kind: StorageShard
    metadata:
      name: orders-shard-1
      namespace: $ns
      labels: { quorate.io/cluster: orders, quorate.io/shard: '1' }
      ownerReferences:
        - {
            apiVersion: quorate.io/v1alpha1,
            kind: StorageCluster,
            name: orders,
            uid: $cluster,
            controller: true,
            blockOwnerDeletion: true,
          }
    spec: { cluster: orders, shard: 1, clusterId: orders.shard-1.a }
  keep: { shard: metadata.uid, first: metadata.resourceVersion }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1/status?fieldManager=quorate-operator
  as: merge
  body:
    metadata: { uid: $shard, resourceVersion: $first }
    status:
      observedGeneration: 1
      observedAt: &time '2020-01-01T00:00:00Z'
      replicas: 1
      readyReplicas: 1
      updatedReplicas: 1
      ready: 1/1
      clusterId: orders.shard-1.a
      generation: { number: 1, id: '0000000000000000' }
      bootstrap: { epoch: 1, members: [{ id: &id 00000000000000aa, name: &member orders-shard-1-0 }] }
      configuration: { index: 1, members: [{ id: *id, name: *member, role: voter }] }
      leader: *member
      term: 1
      quorum: 1/1
      version: 0.1.0
      protocol: Raft
      featureLevel: 1
      slots: 8192
      phase: Ready
      members:
        - name: *member
          memberId: *id
          role: Leader
          ready: true
          version: 0.1.0
          lag: 0
          node: worker
          volumeUid: volume
          volumeSize: 1Gi
          message: is terminating
      retainedVolumes: [{ volume: first, member: *member, memberId: *id }]
      contentComparedAt: '2020-01-01T00:00:00.000Z'
      volumeChange:
        { formerClasses: [], volumeSize: 1Gi, spread: { nodes: 3, zones: 0 }, misplacedClaims: [a], onlySpreads: true }
      lastHealthyTemplate: { revision: orders-shard-1-a, image: 'quorate:0.1.0' }
      confirmations: [{ annotation: quorate.io/lost-shards, value: a, shard: 1, state: Armed, since: *time }]
      blockedBy: [{ gate: CaughtUp, member: *member, since: *time, message: not yet, unblock: wait }]
      conditions:
        [{ type: Ready, status: 'True', reason: AllMembersReady, message: ok, lastTransitionTime: *time, observedGeneration: 1 }]
- watch: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards?resourceVersion=$first
  events: 1
# The version is outdated.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1/status?fieldManager=quorate-operator
  as: merge
  body: { metadata: { uid: $shard, resourceVersion: $first }, status: { term: 2, canary: { member: *member, since: *time } } }
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1/status?fieldManager=quorate-operator
  as: merge
  body:
    status:
      members: []
      blockedBy: []
      retainedVolumes: null
      bootstrap: null
      placementWarning: null
      canary: null
      volumeChange: null
      confirmations: null
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1?fieldManager=quorate-operator
  as: merge
  body: { metadata: { uid: $shard }, spec: { removing: true } }
# Neither the removal nor the identity can be changed.
- PATCH: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1?fieldManager=kubectl-patch
  as: merge
  body: { spec: { removing: null, clusterId: another } }
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards?labelSelector=quorate.io/shard%20in%20(0,1)
- GET: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageshards/orders-shard-1
  body: { apiVersion: v1, kind: DeleteOptions, preconditions: { uid: $shard } }
# Its controller writes the status of a budget, so only the deletion is compared.
- POST: /apis/policy/v1/namespaces/$ns/poddisruptionbudgets
  body:
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: { name: orders-shard-1 }
    spec: { maxUnavailable: 1, selector: { matchLabels: { quorate.io/shard: '1' } } }
  keep: { budget: metadata.uid }
  unseen: true
- DELETE: /apis/policy/v1/namespaces/$ns/poddisruptionbudgets/orders-shard-1
  body: { apiVersion: v1, kind: DeleteOptions, preconditions: { uid: $budget } }
# Only cleans up.
- DELETE: /apis/quorate.io/v1alpha1/namespaces/$ns/storageclusters/orders
  unseen: true
