# Generated from src/api by `make generate`; changes belong there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: storageshards.quorate.io
spec:
  group: quorate.io
  names:
    kind: StorageShard
    listKind: StorageShardList
    plural: storageshards
    singular: storageshard
    shortNames:
      - stsh
    categories:
      - quorate
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.ready
        - name: Leader
          type: string
          jsonPath: .status.leader
        - name: Slots
          type: integer
          jsonPath: .status.slots
        - name: Version
          type: string
          jsonPath: .status.version
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: A further shard of a StorageCluster. The operator creates and deletes it according to spec.shards.
          type: object
          properties:
            apiVersion:
              description: Version of this resource.
              type: string
            kind:
              description: StorageShard.
              type: string
            metadata:
              type: object
            spec:
              description: The identity of the shard. Only the operator writes it; all settings are in the StorageCluster.
              type: object
              properties:
                cluster:
                  description: Name of the StorageCluster.
                  type: string
                  minLength: 1
                  maxLength: 253
                shard:
                  description: Number of the shard.
                  type: integer
                  minimum: 1
                  maximum: 999
                  format: int32
                clusterId:
                  description: ID that its members write to their volumes. A shard that is added again gets a new one.
                  type: string
                  minLength: 1
                  maxLength: 63
                removing:
                  description: True once the shard owns no slots, and its pods and claims are being deleted.
                  type: boolean
              required:
                - cluster
                - shard
                - clusterId
              x-kubernetes-validations:
                - rule: self.cluster == oldSelf.cluster && self.shard == oldSelf.shard && self.clusterId == oldSelf.clusterId
                  message: cluster, shard and clusterId cannot be changed
                  reason: FieldValueForbidden
                - rule: '!has(oldSelf.removing) || !oldSelf.removing || has(self.removing) && self.removing'
                  message: 'removing cannot be undone: the volumes of the shard may already be deleted'
                  reason: FieldValueForbidden
            status:
              description: The observed state, with the same fields as in a StorageCluster. observedGeneration refers to the StorageCluster.
              type: object
              properties:
                observedGeneration:
                  description: metadata.generation of the spec that the operator last acted on.
                  type: integer
                  minimum: 0
                  format: int64
                observedAt:
                  description: >-
                    When the operator last observed the cluster. Refreshed at least every 5 minutes, so an older time means that
                    no operator is watching it.
                  type: string
                  format: date-time
                replicas:
                  description: Number of pods.
                  type: integer
                  minimum: 0
                  format: int32
                readyReplicas:
                  description: Number of ready pods.
                  type: integer
                  minimum: 0
                  format: int32
                updatedReplicas:
                  description: Number of pods with the current template and version.
                  type: integer
                  minimum: 0
                  format: int32
                ready:
                  description: >-
                    Ready members out of the requested ones, such as 3/3. Members that are still to be removed by scaling in are
                    included.
                  type: string
                  maxLength: 16
                clusterId:
                  description: >-
                    ID of the cluster, written to every volume. Keep it: if you delete the StorageCluster, a new one needs it in
                    spec.adoptClusterId to reuse the volumes.
                  type: string
                  minLength: 1
                  maxLength: 63
                generation:
                  description: >-
                    Generation of the cluster. It is raised when the cluster is recovered, restored or created again. Members only
                    connect to members of the same generation.
                  type: object
                  properties:
                    number:
                      description: Number of the generation. A member halts when it learns of a higher one.
                      type: integer
                      minimum: 1
                      format: int64
                    id:
                      description: Distinguishes two recoveries with the same number; zeros in the first generation.
                      type: string
                      minLength: 16
                      maxLength: 16
                  required:
                    - number
                    - id
                bootstrap:
                  description: The list of initial members. The operator writes it here before it creates the cluster.
                  type: object
                  properties:
                    epoch:
                      description: >-
                        Number of the attempt to create the cluster. Starts at 1 and increases each time a user requests a new
                        attempt.
                      type: integer
                      minimum: 1
                      format: int64
                    members:
                      description: The initial members. A majority of them is needed to create the cluster.
                      type: array
                      maxItems: 7
                      items:
                        type: object
                        properties:
                          id:
                            description: ID of the member.
                            type: string
                            minLength: 16
                            maxLength: 16
                          name:
                            description: Name of the member.
                            type: string
                            maxLength: 253
                        required:
                          - id
                          - name
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - id
                  required:
                    - epoch
                    - members
                configuration:
                  description: The last committed configuration reported by a confirmed leader.
                  type: object
                  properties:
                    index:
                      description: Index of the log entry with this configuration. Every change must specify the index that it is based on.
                      type: integer
                      minimum: 0
                      format: int64
                    members:
                      description: The members.
                      type: array
                      maxItems: 16
                      items:
                        type: object
                        properties:
                          id:
                            description: ID of the member. IDs are never reused.
                            type: string
                            minLength: 16
                            maxLength: 16
                          name:
                            description: Name of the member and of its pod.
                            type: string
                            maxLength: 253
                          role:
                            description: 'voter: counts towards the quorum. learner: receives the log but does not vote yet.'
                            type: string
                            enum:
                              - voter
                              - learner
                        required:
                          - id
                          - name
                          - role
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - id
                  required:
                    - index
                    - members
                leader:
                  description: Name of the leader; absent while no leader is confirmed.
                  type: string
                  maxLength: 253
                term:
                  description: The leader's term; it increases with each election.
                  type: integer
                  minimum: 0
                  format: int64
                quorum:
                  description: Running voters that are caught up, out of all voters, such as 3/3. More than half form a quorum.
                  type: string
                  maxLength: 16
                version:
                  description: Version that the members run; the lowest if they differ.
                  type: string
                  maxLength: 64
                protocol:
                  description: Protocol with which the members replicate writes, as the last confirmed leader reported it.
                  type: string
                  maxLength: 64
                reads:
                  description: >-
                    How the last confirmed leader confirms reads: Lease, or Quorum if spec.replication.reads asks for a lease that
                    it does not use. Otherwise absent.
                  type: string
                  maxLength: 64
                featureLevel:
                  description: >-
                    Active version of the data formats and commands. It is raised when all members support the next one. From then
                    on, versions that do not support it are rejected.
                  type: integer
                  minimum: 0
                  format: int32
                contentComparedAt:
                  description: End of the last pass in which all members of this shard had the same content.
                  type: string
                  maxLength: 64
                slots:
                  description: >-
                    Number of slots that this shard owns, out of 16384. Absent in a cluster with one shard, and while the shard
                    has no leader.
                  type: integer
                  minimum: 0
                  format: int32
                placementWarning:
                  description: Present if so many members share a node or a zone that its failure would make the cluster unavailable.
                  type: string
                  maxLength: 1024
                leaderZone:
                  description: Whether the leader of this shard runs in spec.replication.preferredLeaderZone.
                  type: object
                  properties:
                    zone:
                      description: The preferred zone.
                      type: string
                      maxLength: 63
                    state:
                      description: 'Met: the last confirmed leader runs there. Waiting: a member there can take over. Blocked: none can.'
                      type: string
                      enum:
                        - Met
                        - Waiting
                        - Blocked
                    since:
                      description: When this state began. An election restarts the state Waiting.
                      type: string
                      format: date-time
                    attempts:
                      description: Recent transfers to this zone. Each one makes the pause before the next one longer.
                      type: integer
                      minimum: 0
                      format: int32
                    notBefore:
                      description: The end of that pause.
                      type: string
                      format: date-time
                  required:
                    - zone
                    - state
                    - since
                    - attempts
                leaderZoneWarning:
                  description: Present while a leader runs outside of spec.replication.preferredLeaderZone, and says why.
                  type: string
                  maxLength: 1024
                phase:
                  description: Summary of the conditions in one word. Scripts should use the conditions.
                  type: string
                  enum:
                    - Unknown
                    - Pending
                    - Bootstrapping
                    - Ready
                    - Degraded
                    - Scaling
                    - Updating
                    - Unavailable
                    - Hibernated
                    - Deleting
                members:
                  description: The members, as last observed.
                  type: array
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      name:
                        description: Name of the member and of its pod.
                        type: string
                        maxLength: 253
                      memberId:
                        description: >-
                          Random ID that the member generated when it formatted its empty disk; absent until the member has
                          answered.
                        type: string
                        minLength: 16
                        maxLength: 16
                      role:
                        description: >-
                          Leader, Follower or Learner. NonMember if it answers but is not part of the cluster. Unknown if it does
                          not answer.
                        type: string
                        enum:
                          - Leader
                          - Follower
                          - Learner
                          - NonMember
                          - Unknown
                      ready:
                        description: Whether its pod is ready.
                        type: boolean
                      version:
                        description: Version that it runs.
                        type: string
                        maxLength: 64
                      lag:
                        description: Number of log entries that it is behind the leader, rounded up to a power of ten.
                        type: integer
                        minimum: 0
                        format: int64
                      damagesFound:
                        description: Number of damaged pages and files that it has found since its start.
                        type: integer
                        minimum: 0
                        format: int64
                      discardedWrites:
                        description: >-
                          With PrimaryReplica: number of log entries with writes that it discarded after the last failover,
                          because the new primary had not received them.
                        type: integer
                        minimum: 0
                        format: int64
                      node:
                        description: Kubernetes node that its pod runs on.
                        type: string
                        maxLength: 253
                      volumeUid:
                        description: >-
                          UID of the volume bound to its claim. A volume with another UID is no longer this member's disk, even if
                          it has the same name.
                        type: string
                        maxLength: 64
                      volumeSize:
                        description: >-
                          Actual size of its volume. If it differs from spec.storage.size, the volume is still growing, or
                          blockedBy gives the reason.
                        type: string
                        maxLength: 64
                      message:
                        description: Why the member is not active in the cluster.
                        type: string
                        maxLength: 1024
                    required:
                      - name
                      - role
                      - ready
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                endpoints:
                  description: Addresses of the APIs in spec.interfaces. Each appears once a ready member serves it.
                  type: object
                  properties:
                    s3:
                      description: URL of the S3 API inside Kubernetes.
                      type: string
                      maxLength: 320
                    etcd:
                      description: URL of the etcd API inside Kubernetes.
                      type: string
                      maxLength: 320
                volumeChange:
                  description: Present while the members move to volumes of another StorageClass, to smaller ones, or apart.
                  type: object
                  properties:
                    formerClasses:
                      description: The StorageClasses that the spec has named since the change began.
                      type: array
                      maxItems: 16
                      items:
                        type: string
                        maxLength: 253
                      x-kubernetes-list-type: atomic
                    extraMember:
                      description: The member whose claim is only created for the change, and deleted after it.
                      type: string
                      maxLength: 253
                    noRoomFor:
                      description: The members move without an extra one, because a pod of this revision found no room.
                      type: string
                      maxLength: 253
                    volumeSize:
                      description: Size of the largest old volume. New ones are no smaller, unless the spec asks for that.
                      type: string
                      maxLength: 64
                    askedSize:
                      description: spec.storage.size before it was lowered.
                      type: string
                      maxLength: 64
                    spread:
                      description: How widely the members have to be spread in the end.
                      type: object
                      properties:
                        nodes:
                          description: Number of nodes.
                          type: integer
                          minimum: 0
                          maximum: 16
                          format: int32
                        zones:
                          description: Number of zones.
                          type: integer
                          minimum: 0
                          maximum: 16
                          format: int32
                      required:
                        - nodes
                        - zones
                    misplacedClaims:
                      description: UIDs of the claims that are replaced to restore the spread.
                      type: array
                      maxItems: 16
                      items:
                        type: string
                        maxLength: 64
                      x-kubernetes-list-type: atomic
                    onlySpreads:
                      description: A scale-in began the change, so no other claims are replaced.
                      type: boolean
                  required:
                    - formerClasses
                retainedVolumes:
                  description: >-
                    Volumes that the operator has set to the reclaim policy Retain: those of the members, and those of replaced
                    members until the new one is a voter and has caught up.
                  type: array
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      volume:
                        description: Name of the PersistentVolume.
                        type: string
                        minLength: 1
                        maxLength: 253
                      member:
                        description: Name of the member that it belonged to.
                        type: string
                        maxLength: 253
                      memberId:
                        description: ID of the member that wrote to it; absent if unknown.
                        type: string
                        minLength: 16
                        maxLength: 16
                    required:
                      - volume
                      - member
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - volume
                replaceRequests:
                  description: Accepted requests to replace a member. Each is executed once, however often the annotation is applied.
                  type: array
                  maxItems: 32
                  items:
                    type: object
                    properties:
                      request:
                        description: The request, as written in the annotation quorate.io/replace.
                        type: string
                        minLength: 1
                        maxLength: 320
                      memberId:
                        description: >-
                          ID of the member that the request referred to when the operator first read it. Only this member is
                          replaced, not a later one with the same name.
                        type: string
                        minLength: 16
                        maxLength: 16
                      withdrawn:
                        description: True if the request was removed from the annotation. If it is added again, it has no effect.
                        type: boolean
                    required:
                      - request
                      - memberId
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - request
                confirmations:
                  description: The annotations that accept a loss of data. Each applies to one incident only.
                  type: array
                  maxItems: 1024
                  items:
                    type: object
                    properties:
                      annotation:
                        description: Name of the annotation, such as quorate.io/promote-site.
                        type: string
                        maxLength: 64
                      value:
                        description: Its value, or one of several.
                        type: string
                        maxLength: 256
                      shard:
                        description: The shard that it concerns.
                        type: integer
                        format: int32
                      state:
                        description: 'Armed: it can take effect. Expired: it was used, or its incident is over.'
                        type: string
                        enum:
                          - Armed
                          - Expired
                      since:
                        description: When the state last changed.
                        type: string
                        maxLength: 64
                        format: date-time
                    required:
                      - annotation
                      - value
                      - shard
                      - state
                      - since
                  x-kubernetes-list-type: atomic
                lastHealthyTemplate:
                  description: The last pod template with which every member was ready.
                  type: object
                  properties:
                    revision:
                      description: Revision of the StatefulSet; a failed update is rolled back to it.
                      type: string
                      minLength: 1
                      maxLength: 253
                    image:
                      description: >-
                        Image that spec.version stands for. It stays the same even if the operator's own image repository changes.
                        Absent if spec.image is set, and while an image cannot be pulled.
                      type: string
                      minLength: 1
                      maxLength: 512
                  required:
                    - revision
                canary:
                  description: Present while the first updated member has to prove that it is healthy.
                  type: object
                  properties:
                    member:
                      description: Name of the first member with the new template.
                      type: string
                      minLength: 1
                      maxLength: 253
                    since:
                      description: When its trial began. spec.update.canary.deadlineSeconds counts from then.
                      type: string
                      format: date-time
                  required:
                    - member
                    - since
                rolledBack:
                  description: >-
                    Present while an update is rolled back. If the StatefulSet is lost, it is recreated with this template instead
                    of the failed one.
                  type: object
                  properties:
                    note:
                      description: 'The annotation quorate.io/rolled-back of the StatefulSet: the update, and why it failed.'
                      type: string
                      maxLength: 2048
                    template:
                      description: The pod template in use, as JSON.
                      type: string
                      maxLength: 65536
                  required:
                    - note
                    - template
                blockedBy:
                  description: Steps that are blocked, and why.
                  type: array
                  maxItems: 32
                  items:
                    type: object
                    properties:
                      gate:
                        description: Name of the gate, such as QuorumMargin.
                        type: string
                        minLength: 1
                        maxLength: 64
                      member:
                        description: The member that the step is about; absent if the whole cluster is blocked.
                        type: string
                        maxLength: 253
                      since:
                        description: When the gate started to block.
                        type: string
                        format: date-time
                      message:
                        description: What is blocked, and why.
                        type: string
                        maxLength: 1024
                      unblock:
                        description: 'How to unblock it: a command to run, or what the operator is waiting for.'
                        type: string
                        maxLength: 1024
                    required:
                      - gate
                      - since
                      - message
                      - unblock
                  x-kubernetes-list-type: atomic
                conditions:
                  description: >-
                    Ready, QuorumAvailable, Progressing, Degraded, Updated, Reconciling and Stalled. They are Unknown until
                    observed. A hibernated cluster has no Ready.
                  type: array
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      type:
                        description: >-
                          Ready (all requested members are active and ready), QuorumAvailable (a leader has confirmed its
                          leadership with a quorum, and clients can connect), Progressing (a change is in progress), Degraded
                          (something is wrong, but the cluster may still be available), Updated (every pod has the current
                          template and version), Reconciling (the spec is not reached yet), Stalled (waiting is unlikely to help).
                        type: string
                        minLength: 1
                        maxLength: 316
                      status:
                        description: True, False, or Unknown if it could not be observed.
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      reason:
                        description: Stable code for scripts and alerts.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: Explanation for people. It can change between versions.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: metadata.generation that this condition refers to.
                        type: integer
                        minimum: 0
                        format: int64
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
          required:
            - spec
      subresources:
        status: {}
