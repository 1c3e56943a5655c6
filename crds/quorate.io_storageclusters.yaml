# Generated from src/api by `make generate`; changes belong there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: storageclusters.quorate.io
spec:
  group: quorate.io
  names:
    kind: StorageCluster
    listKind: StorageClusterList
    plural: storageclusters
    singular: storagecluster
    shortNames:
      - stc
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
          description: Ready members out of all members
        - name: Leader
          type: string
          jsonPath: .status.leader
          description: Name of the leader
        - name: Term
          type: integer
          jsonPath: .status.term
          description: Term of the leader, which increases with each election
        - name: Quorum
          type: string
          jsonPath: .status.quorum
          description: Running, caught-up voters out of all voters
        - name: Version
          type: string
          jsonPath: .status.version
          description: Version that every member runs
        - name: Phase
          type: string
          jsonPath: .status.phase
          description: One-word summary of the conditions
        - name: Observed
          type: date
          jsonPath: .status.observedAt
          description: >-
            Time since the operator last observed the cluster; if it is more than 5 minutes, no operator is running and the other
            columns are outdated
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Volume%
          jsonPath: .status.storage.volumeUsedPercent
          description: Used space on the fullest volume
          type: integer
          priority: 1
        - name: Data%
          jsonPath: .status.storage.dataUsedPercent
          description: Data as a share of its limit
          type: integer
          priority: 1
        - name: Hits%
          jsonPath: .status.storage.cacheHitPercent
          description: Pages that commands found in memory
          type: integer
          priority: 1
        - name: Wait%
          jsonPath: .status.storage.pageWaitPercent
          description: Time in which commands waited for pages
          type: integer
          priority: 1
      schema:
        openAPIV3Schema:
          description: A replicated, Redis-compatible store. It acknowledges a write once a majority of its members has it on disk.
          type: object
          properties:
            apiVersion:
              description: Version of this resource.
              type: string
            kind:
              description: StorageCluster.
              type: string
            metadata:
              type: object
              properties:
                name:
                  type: string
                  maxLength: 253
            spec:
              description: The desired state.
              type: object
              properties:
                replicas:
                  description: >-
                    Number of members in each shard: 1, 3, 5 or 7. The cluster tolerates the failure of fewer than half of them.
                    Each member holds all data of its shard.
                  type: integer
                  default: 3
                  format: int32
                  x-kubernetes-validations:
                    - rule: self != 0
                      message: >-
                        replicas must not be 0, because no member would keep the data; to stop all pods and keep their volumes,
                        set spec.hibernate to true
                      reason: FieldValueForbidden
                    - rule: self == 0 || self in [1, 3, 5, 7]
                      message: >-
                        replicas must be 1, 3, 5 or 7: 4 members tolerate no more failures than 3, and with more than 7, each
                        write waits for too many members
                shards:
                  description: >-
                    Number of shards. Each is a group of spec.replicas members that holds a part of the keys. If you change it,
                    the operator moves keys while the cluster stays available. With more than one shard, commands and transactions
                    whose keys are in different slots fail with CROSSSLOT.
                  type: integer
                  default: 1
                  minimum: 1
                  maximum: 1000
                  format: int32
                disruptionsMax:
                  description: >-
                    With several shards: how many disruptive changes may run at the same time; 1 by default. Each shard that
                    restarts or removes members counts as one, and so does each move of slots. Repairs of broken members never
                    wait.
                  type: integer
                  minimum: 1
                  maximum: 32
                  format: int32
                autoscale:
                  description: >-
                    Lets the cluster grow with its data. It never shrinks by itself. If you remove a bound, the value in the spec
                    applies again, so copy the one from status.autoscale first.
                  type: object
                  properties:
                    storageSizeMax:
                      description: >-
                        Volumes that are 80% full, or whose data has reached 80% of its limit, grow up to this size. Their
                        StorageClass must allow expansion.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                          message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                          messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                          message: a size this large is not supported; the limit is 4Pi
                    memoryMax:
                      description: >-
                        If commands keep waiting for pages from the disk, or the data reaches 80% of a limit that follows the
                        memory, the memory limit is raised up to this value.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                          message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                          messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                          message: a size this large is not supported; the limit is 4Pi
                    shardsMax:
                      description: >-
                        If the limit for data cannot be raised, shards are added up to this number, unless clients have sent
                        commands with keys in different slots.
                      type: integer
                      minimum: 1
                      maximum: 1000
                      format: int32
                version:
                  description: >-
                    Version that the members run: the tag of an image in the operator's own repository. A change is rolled out to
                    the followers first and to the leader last. Set either this or spec.image.
                  type: string
                  minLength: 1
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches('^[0-9]+\\.[0-9]+\\.[0-9]+(-[0-9A-Za-z.-]+)?$')
                      message: >-
                        version must be a release such as 0.2.0 or 0.2.0-rc.1: it is the tag of the image in the operator's own
                        repository
                image:
                  description: Image that the members run, with its registry and tag or digest. Set either this or spec.version.
                  type: string
                  minLength: 1
                  maxLength: 512
                imagePullPolicy:
                  description: Pull policy of the image.
                  type: string
                  default: IfNotPresent
                  enum:
                    - Always
                    - IfNotPresent
                    - Never
                replication:
                  description: How writes are replicated.
                  type: object
                  default:
                    protocol: Raft
                  properties:
                    protocol:
                      description: >-
                        Protocol that replicates writes: Raft, MultiPaxos, ThreePhaseCommit or PrimaryReplica. With
                        PrimaryReplica, a write is acknowledged once the primary has it on disk, so a failover can lose the last
                        ones. With the others, a majority of the voters must have it. You can change it while the cluster runs.
                      type: string
                      default: Raft
                      x-kubernetes-validations:
                        - rule: self in ['Raft', 'MultiPaxos', 'ThreePhaseCommit', 'PrimaryReplica']
                          message: replication.protocol must be Raft, MultiPaxos, ThreePhaseCommit or PrimaryReplica
                          reason: FieldValueForbidden
                    minReplicasToAck:
                      description: >-
                        With PrimaryReplica: how many replicas must also have a write on disk before it is acknowledged; 0 by
                        default. With half of the other members, a failover loses nothing.
                      type: integer
                      minimum: 0
                      maximum: 3
                      format: int32
                    preferredLeaderZone:
                      description: >-
                        Zone in which the leader of each shard should run, as in the nodes' label topology.kubernetes.io/zone. The
                        operator transfers leadership to a healthy member there while nothing else is changing. Failovers ignore
                        it, and a change restarts no member.
                      type: string
                      maxLength: 63
                      pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                    reads:
                      description: >-
                        How members confirm reads. Quorum (the default): with a round trip. Lease: each member by itself, which is
                        faster, but a read can be stale if a member's clock runs more than 25% faster than another's, or stops
                        while its machine is paused. It has no effect with PrimaryReplica; status.reads shows what the leader
                        uses.
                      type: string
                      enum:
                        - Quorum
                        - Lease
                storage:
                  description: The volume of each member.
                  type: object
                  default:
                    size: 10Gi
                    retention:
                      whenScaled: Retain
                      whenDeleted: Retain
                  properties:
                    size:
                      description: >-
                        Size of each member's volume, such as 10Gi. If you lower it, the members are replaced one at a time,
                        provided that the data fits. By default, the data may fill about 70% of it after compression. Without
                        spec.limits.dataBytesMax, it must be at least 1.2 times the memory limit plus 256Mi.
                      type: string
                      default: 10Gi
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                          message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                          messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                          message: a size this large is not supported; the limit is 4Pi
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''1Gi'')) >= 0'
                          message: >-
                            storage.size must be at least 1Gi: a volume must hold the log, a snapshot, and a reserve of one more
                            snapshot and two log segments
                    storageClassName:
                      description: >-
                        StorageClass of the volumes; by default, the cluster's default class. If you change it, the members are
                        replaced one at a time.
                      type: string
                      minLength: 1
                      maxLength: 253
                    volumeAttributesClassName:
                      description: >-
                        VolumeAttributesClass of the volumes, which sets their IOPS or throughput without a copy or a restart.
                        Needs Kubernetes 1.34 and a driver that supports it. If you remove the field, existing volumes keep the
                        class that they have by then.
                      type: string
                      minLength: 1
                      maxLength: 253
                    retention:
                      description: What happens to volumes that are no longer in use.
                      type: object
                      default:
                        whenScaled: Retain
                        whenDeleted: Retain
                      properties:
                        whenScaled:
                          description: >-
                            Volumes of members removed by a scale-in. Retain: the volumes are kept; when a later scale-out uses
                            them for new members, their old data is moved aside. Delete: each volume is deleted after its member
                            was removed.
                          type: string
                          default: Retain
                          enum:
                            - Retain
                            - Delete
                        whenDeleted:
                          description: >-
                            What happens to the volumes when this StorageCluster is deleted. Retain: the volumes are kept, and a
                            new StorageCluster can reuse them with spec.adoptClusterId. If the namespace is deleted, they are kept
                            for seven days by default. Delete: the volumes are deleted too.
                          type: string
                          default: Retain
                          enum:
                            - Retain
                            - Delete
                update:
                  description: How changes of version, image or podTemplate are rolled out.
                  type: object
                  default:
                    strategy: Rolling
                    canary:
                      steadySeconds: 10
                      deadlineSeconds: 600
                  properties:
                    strategy:
                      description: >-
                        Rolling: the operator replaces one pod at a time, the leader last, and only while the other members have a
                        quorum. OnDelete: a pod gets the change when you delete it. Paused: healthy members keep their pods and
                        volumes, and new pods get the previous template, but broken ones still get the change.
                      type: string
                      default: Rolling
                      enum:
                        - Rolling
                        - OnDelete
                        - Paused
                    canary:
                      description: >-
                        With Rolling, one follower is updated first, as a canary. The other pods are updated only after it has
                        proven to be healthy. If it fails, it is rolled back to the previous template, and the condition Updated
                        gives the reason. The spec stays as it is. Clusters with one member have no canary.
                      type: object
                      default:
                        steadySeconds: 10
                        deadlineSeconds: 600
                      properties:
                        steadySeconds:
                          description: Seconds that the canary must be ready and caught up with the leader before the next member is updated.
                          type: integer
                          default: 10
                          minimum: 0
                          maximum: 3600
                          format: int32
                        deadlineSeconds:
                          description: >-
                            Seconds after which the canary is rolled back if it is not healthy. They count from the creation of
                            its pod or from the start of the update, whichever is later.
                          type: integer
                          default: 600
                          minimum: 30
                          maximum: 86400
                          format: int32
                    featureLevel:
                      description: >-
                        When the formats and commands of a new version are activated. From then on, versions that cannot read them
                        are rejected.
                      type: object
                      properties:
                        soakSeconds:
                          description: >-
                            Seconds that all members must run the new version before the feature level is raised; 3600 by default.
                            Until then, you can go back to the previous version.
                          type: integer
                          minimum: 0
                          maximum: 2592000
                          format: int32
                        hold:
                          description: If true, the feature level is not raised, so you can still go back to the previous version.
                          type: boolean
                maintenanceWindows:
                  description: >-
                    The times in which the operator may restart healthy members: for updates, restarts and autoscaling. Repairs
                    and rollbacks never wait. Without a window, nothing waits.
                  type: array
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      schedule:
                        description: When the window opens, in the format of a CronJob, such as "0 2 * * SAT".
                        type: string
                        minLength: 1
                        maxLength: 128
                      timeZone:
                        description: Time zone of the schedule, such as Europe/Berlin.
                        type: string
                        default: UTC
                        minLength: 1
                        maxLength: 64
                      durationMinutes:
                        description: How long it stays open.
                        type: integer
                        minimum: 1
                        maximum: 10080
                        format: int32
                    required:
                      - schedule
                      - durationMinutes
                  x-kubernetes-list-type: atomic
                paused:
                  description: >-
                    If true, the operator changes nothing in this cluster, even if members fail. It only updates the status and
                    the role labels of the pods. The members stay available.
                  type: boolean
                  default: false
                hibernate:
                  description: >-
                    If true, all pods are deleted, and the cluster is unavailable. Volumes and Services are kept. Set it to false
                    to start all members again.
                  type: boolean
                  default: false
                auth:
                  description: Authentication of clients.
                  type: object
                  default:
                    enabled: true
                  properties:
                    enabled:
                      description: >-
                        Whether clients must authenticate (AUTH) with the password in the Secret <name>-client. If false, anyone
                        who can reach port 6379 can read and write. Cannot be changed.
                      type: boolean
                      default: true
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: >-
                            auth.enabled cannot be changed: during the rollout, some members would require a password and others
                            would not
                          reason: FieldValueForbidden
                    passwordSecretRef:
                      description: >-
                        Where the password of the default user is. The operator copies it into the Secret <name>-client; by
                        default, it generates one there. Changes restart no pods.
                      type: object
                      properties:
                        name:
                          description: Name of a Secret in the same namespace.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        key:
                          description: Key of the password in that Secret.
                          type: string
                          default: password
                          minLength: 1
                          maxLength: 253
                      required:
                        - name
                    previousPasswordSeconds:
                      description: >-
                        Seconds for which the previous password of a user stays valid after its binding got a new one; 3600 by
                        default. 0 revokes all previous passwords.
                      type: integer
                      minimum: 0
                      maximum: 2592000
                      format: int32
                users:
                  description: Users besides the default user, each with its own password and permissions. Changes restart no pods.
                  type: array
                  maxItems: 64
                  items:
                    type: object
                    properties:
                      name:
                        description: >-
                          Name of the user: lower-case letters, digits and "-". Applications find the credentials in the Secret
                          <name>-user-<user>.
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                        x-kubernetes-validations:
                          - rule: self != 'default'
                            message: the user default always exists and has all permissions; choose another name
                      rules:
                        description: >-
                          Permissions as Redis ACL rules, such as "~cart:* +@all -@dangerous". Everything else is denied.
                          Passwords are not allowed here.
                        type: string
                        maxLength: 4096
                      passwordSecretRef:
                        description: Where the password is. By default, the operator generates one in the Secret <name>-password-<user>.
                        type: object
                        properties:
                          name:
                            description: Name of a Secret in the same namespace.
                            type: string
                            maxLength: 253
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                          key:
                            description: Key of the password in that Secret.
                            type: string
                            default: password
                            minLength: 1
                            maxLength: 253
                        required:
                          - name
                    required:
                      - name
                      - rules
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                interfaces:
                  description: >-
                    APIs besides the Redis protocol. The members of shard 0 serve them, with the passwords and the TLS mode of
                    Redis clients. A change restarts these members one at a time. All shards store the content of objects, so
                    enabling s3 restarts their members, too.
                  type: object
                  properties:
                    s3:
                      description: Object storage with the S3 API, on port 9000. Once it is enabled, it cannot be disabled.
                      type: object
                      properties:
                        enabled:
                          description: Whether the members serve this API.
                          type: boolean
                    etcd:
                      description: A versioned key-value store with the etcd API, on port 2379.
                      type: object
                      properties:
                        enabled:
                          description: Whether the members serve this API.
                          type: boolean
                        clientCASecretName:
                          description: >-
                            Secret whose key ca.crt has the certificate authorities for client certificates. A client with such a
                            certificate needs no password: its common name is its user. Changing the content of the Secret needs
                            no restart.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    sentinel:
                      description: >-
                        The Sentinel protocol on port 26379, for applications that are configured for Redis Sentinel. They read
                        from replicas on port 6381.
                      type: object
                      properties:
                        enabled:
                          description: Whether the members serve this API.
                          type: boolean
                        masterNames:
                          description: >-
                            The names of the master that applications use; mymaster by default. Most clients work with any name,
                            but redis-py needs its name here.
                          type: array
                          minItems: 1
                          maxItems: 16
                          items:
                            type: string
                            maxLength: 128
                            pattern: ^[A-Za-z0-9._:@/-]{1,128}$
                          x-kubernetes-list-type: atomic
                service:
                  description: The Service <name>, to which applications connect. A change restarts no member.
                  type: object
                  properties:
                    type:
                      description: Type of the Service; ClusterIP by default.
                      type: string
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                    labels:
                      description: Additional labels of the Service.
                      type: object
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        maxLength: 63
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                          message: >-
                            labels under quorate.io/, and name, instance, component, part-of, managed-by under app.kubernetes.io/,
                            are reserved for the operator, which finds its pods by them
                          reason: FieldValueForbidden
                    annotations:
                      description: Annotations of the Service, for example for your load balancer or for ExternalDNS.
                      type: object
                      maxProperties: 64
                      additionalProperties:
                        type: string
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                          message: >-
                            annotations under quorate.io/, and name, instance, component, part-of, managed-by under
                            app.kubernetes.io/, are reserved for the operator, which finds its pods by them
                          reason: FieldValueForbidden
                    nodePort:
                      description: 'With NodePort or LoadBalancer: the port on each node. By default, Kubernetes chooses one.'
                      type: integer
                      minimum: 1
                      maximum: 65535
                      format: int32
                    externalTrafficPolicy:
                      description: >-
                        With NodePort or LoadBalancer: Local keeps the client's IP address, so that an ipBlock in
                        spec.networkPolicy can match it.
                      type: string
                      enum:
                        - Cluster
                        - Local
                    loadBalancerClass:
                      description: 'With LoadBalancer: the implementation to use. Kubernetes allows no change while the type is LoadBalancer.'
                      type: string
                      minLength: 1
                      maxLength: 317
                    loadBalancerSourceRanges:
                      description: 'With LoadBalancer: the networks that may connect, such as 192.0.2.0/24. By default, all may.'
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        maxLength: 49
                        pattern: ^[0-9a-fA-F:.]+[/][0-9]{1,3}$
                      x-kubernetes-list-type: atomic
                    externalAddresses:
                      description: >-
                        DNS names and IP addresses at which clients outside of Kubernetes reach either Service. They are added to
                        the members' certificates.
                      type: array
                      maxItems: 32
                      items:
                        type: string
                        maxLength: 253
                        pattern: ^(([*][.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*|([0-9a-f]{0,4}:){2,7}[0-9a-f]{0,4})$
                      x-kubernetes-list-type: set
                    ipFamilyPolicy:
                      description: >-
                        Whether all Services of the cluster have addresses of both IP families. To go back to one, set
                        SingleStack.
                      type: string
                      enum:
                        - SingleStack
                        - PreferDualStack
                        - RequireDualStack
                    ipFamilies:
                      description: The IP families of all Services of the cluster. Kubernetes allows no change of the first one.
                      type: array
                      minItems: 1
                      maxItems: 2
                      items:
                        type: string
                        enum:
                          - IPv4
                          - IPv6
                      x-kubernetes-list-type: atomic
                    trafficDistribution:
                      description: >-
                        Which members get new connections. PreferSameZone (the default, also called PreferClose): those in the
                        client's zone if one is ready, otherwise all. It has no effect before Kubernetes 1.31. PreferSameNode:
                        first one on the client's node; needs Kubernetes 1.34. None: all members.
                      type: string
                      enum:
                        - PreferSameZone
                        - PreferClose
                        - PreferSameNode
                        - None
                    publishSentinel:
                      description: >-
                        With NodePort or LoadBalancer: whether the Service has the port of Sentinel, which tells the addresses of
                        the members without a password. By default it does not, unless it already has.
                      type: boolean
                    leader:
                      description: The Service <name>-leader. It inherits only the IP families.
                      type: object
                      properties:
                        type:
                          description: Type of the Service; ClusterIP by default.
                          type: string
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                        labels:
                          description: Additional labels of the Service.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 63
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key,
                                !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                              message: >-
                                labels under quorate.io/, and name, instance, component, part-of, managed-by under
                                app.kubernetes.io/, are reserved for the operator, which finds its pods by them
                              reason: FieldValueForbidden
                        annotations:
                          description: Annotations of the Service, for example for your load balancer or for ExternalDNS.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key,
                                !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                              message: >-
                                annotations under quorate.io/, and name, instance, component, part-of, managed-by under
                                app.kubernetes.io/, are reserved for the operator, which finds its pods by them
                              reason: FieldValueForbidden
                        nodePort:
                          description: 'With NodePort or LoadBalancer: the port on each node. By default, Kubernetes chooses one.'
                          type: integer
                          minimum: 1
                          maximum: 65535
                          format: int32
                        externalTrafficPolicy:
                          description: >-
                            With NodePort or LoadBalancer: Local keeps the client's IP address, so that an ipBlock in
                            spec.networkPolicy can match it.
                          type: string
                          enum:
                            - Cluster
                            - Local
                        loadBalancerClass:
                          description: >-
                            With LoadBalancer: the implementation to use. Kubernetes allows no change while the type is
                            LoadBalancer.
                          type: string
                          minLength: 1
                          maxLength: 317
                        loadBalancerSourceRanges:
                          description: 'With LoadBalancer: the networks that may connect, such as 192.0.2.0/24. By default, all may.'
                          type: array
                          maxItems: 64
                          items:
                            type: string
                            maxLength: 49
                            pattern: ^[0-9a-fA-F:.]+[/][0-9]{1,3}$
                          x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                        - rule: '!has(self.nodePort) || has(self.type) && self.type in [''NodePort'', ''LoadBalancer'']'
                          message: nodePort needs the type NodePort or LoadBalancer
                          fieldPath: .nodePort
                        - rule: '!has(self.externalTrafficPolicy) || has(self.type) && self.type in [''NodePort'', ''LoadBalancer'']'
                          message: externalTrafficPolicy needs the type NodePort or LoadBalancer
                          fieldPath: .externalTrafficPolicy
                        - rule: '!has(self.loadBalancerClass) || has(self.type) && self.type in [''LoadBalancer'']'
                          message: loadBalancerClass needs the type LoadBalancer
                          fieldPath: .loadBalancerClass
                        - rule: '!has(self.loadBalancerSourceRanges) || has(self.type) && self.type in [''LoadBalancer'']'
                          message: loadBalancerSourceRanges needs the type LoadBalancer
                          fieldPath: .loadBalancerSourceRanges
                  x-kubernetes-validations:
                    - rule: '!has(self.nodePort) || has(self.type) && self.type in [''NodePort'', ''LoadBalancer'']'
                      message: nodePort needs the type NodePort or LoadBalancer
                      fieldPath: .nodePort
                    - rule: '!has(self.externalTrafficPolicy) || has(self.type) && self.type in [''NodePort'', ''LoadBalancer'']'
                      message: externalTrafficPolicy needs the type NodePort or LoadBalancer
                      fieldPath: .externalTrafficPolicy
                    - rule: '!has(self.loadBalancerClass) || has(self.type) && self.type in [''LoadBalancer'']'
                      message: loadBalancerClass needs the type LoadBalancer
                      fieldPath: .loadBalancerClass
                    - rule: '!has(self.loadBalancerSourceRanges) || has(self.type) && self.type in [''LoadBalancer'']'
                      message: loadBalancerSourceRanges needs the type LoadBalancer
                      fieldPath: .loadBalancerSourceRanges
                    - rule: >-
                        !has(self.ipFamilies) || size(self.ipFamilies) == 1 || self.ipFamilies[0] != self.ipFamilies[1] &&
                        has(self.ipFamilyPolicy) && self.ipFamilyPolicy != 'SingleStack'
                      message: two ipFamilies must differ, and need the ipFamilyPolicy PreferDualStack or RequireDualStack
                      fieldPath: .ipFamilies
                networkPolicy:
                  description: Who can connect to the members.
                  type: object
                  properties:
                    enabled:
                      description: >-
                        Whether the operator creates a NetworkPolicy; true by default. It allows only members to connect to port
                        7946, and always allows the operator and the cluster's own pods to connect to ports 6379, 6380 and 8080.
                        If false, your own policies must allow these connections.
                      type: boolean
                    clients:
                      description: >-
                        Who else can connect to ports 6379 and 6380 and to those of spec.interfaces, as in the `from` of a
                        NetworkPolicy. If absent, everyone can, unless another NetworkPolicy selects the pods: then that policy
                        decides. If empty, nobody else can.
                      type: array
                      maxItems: 32
                      items:
                        type: object
                        properties:
                          podSelector:
                            description: Pods with these labels. Without namespaceSelector, only those in the cluster's namespace.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must all match.
                                type: object
                                maxProperties: 64
                                additionalProperties:
                                  type: string
                                  maxLength: 63
                              matchExpressions:
                                description: Requirements that must all be met.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    key:
                                      description: Key of the label.
                                      type: string
                                      minLength: 1
                                      maxLength: 317
                                    operator:
                                      description: How the label is compared with the values.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: Values for In and NotIn.
                                      type: array
                                      maxItems: 64
                                      items:
                                        type: string
                                        maxLength: 63
                                      x-kubernetes-list-type: atomic
                                  required:
                                    - key
                                    - operator
                                x-kubernetes-list-type: atomic
                          namespaceSelector:
                            description: Pods in namespaces with these labels.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must all match.
                                type: object
                                maxProperties: 64
                                additionalProperties:
                                  type: string
                                  maxLength: 63
                              matchExpressions:
                                description: Requirements that must all be met.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    key:
                                      description: Key of the label.
                                      type: string
                                      minLength: 1
                                      maxLength: 317
                                    operator:
                                      description: How the label is compared with the values.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: Values for In and NotIn.
                                      type: array
                                      maxItems: 64
                                      items:
                                        type: string
                                        maxLength: 63
                                      x-kubernetes-list-type: atomic
                                  required:
                                    - key
                                    - operator
                                x-kubernetes-list-type: atomic
                          ipBlock:
                            description: A range of IP addresses.
                            type: object
                            properties:
                              cidr:
                                description: The network, such as 192.0.2.0/24.
                                type: string
                                maxLength: 49
                                pattern: ^[0-9a-fA-F:.]+[/][0-9]{1,3}$
                              except:
                                description: Parts of the network that may not connect.
                                type: array
                                maxItems: 64
                                items:
                                  type: string
                                  maxLength: 49
                                  pattern: ^[0-9a-fA-F:.]+[/][0-9]{1,3}$
                                x-kubernetes-list-type: atomic
                            required:
                              - cidr
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                        - rule: self.all(peer, has(peer.ipBlock) != (has(peer.podSelector) || has(peer.namespaceSelector)))
                          message: each entry needs either an ipBlock, or at least one of podSelector and namespaceSelector
                    monitoring:
                      description: >-
                        Who else can connect to port 8080, such as Prometheus, and the API server for kubectl quorate. If absent,
                        everyone can, unless another NetworkPolicy selects the pods. If empty, nobody else can.
                      type: array
                      maxItems: 32
                      items:
                        type: object
                        properties:
                          podSelector:
                            description: Pods with these labels. Without namespaceSelector, only those in the cluster's namespace.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must all match.
                                type: object
                                maxProperties: 64
                                additionalProperties:
                                  type: string
                                  maxLength: 63
                              matchExpressions:
                                description: Requirements that must all be met.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    key:
                                      description: Key of the label.
                                      type: string
                                      minLength: 1
                                      maxLength: 317
                                    operator:
                                      description: How the label is compared with the values.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: Values for In and NotIn.
                                      type: array
                                      maxItems: 64
                                      items:
                                        type: string
                                        maxLength: 63
                                      x-kubernetes-list-type: atomic
                                  required:
                                    - key
                                    - operator
                                x-kubernetes-list-type: atomic
                          namespaceSelector:
                            description: Pods in namespaces with these labels.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must all match.
                                type: object
                                maxProperties: 64
                                additionalProperties:
                                  type: string
                                  maxLength: 63
                              matchExpressions:
                                description: Requirements that must all be met.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    key:
                                      description: Key of the label.
                                      type: string
                                      minLength: 1
                                      maxLength: 317
                                    operator:
                                      description: How the label is compared with the values.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: Values for In and NotIn.
                                      type: array
                                      maxItems: 64
                                      items:
                                        type: string
                                        maxLength: 63
                                      x-kubernetes-list-type: atomic
                                  required:
                                    - key
                                    - operator
                                x-kubernetes-list-type: atomic
                          ipBlock:
                            description: A range of IP addresses.
                            type: object
                            properties:
                              cidr:
                                description: The network, such as 192.0.2.0/24.
                                type: string
                                maxLength: 49
                                pattern: ^[0-9a-fA-F:.]+[/][0-9]{1,3}$
                              except:
                                description: Parts of the network that may not connect.
                                type: array
                                maxItems: 64
                                items:
                                  type: string
                                  maxLength: 49
                                  pattern: ^[0-9a-fA-F:.]+[/][0-9]{1,3}$
                                x-kubernetes-list-type: atomic
                            required:
                              - cidr
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                        - rule: self.all(peer, has(peer.ipBlock) != (has(peer.podSelector) || has(peer.namespaceSelector)))
                          message: each entry needs either an ipBlock, or at least one of podSelector and namespaceSelector
                  x-kubernetes-validations:
                    - rule: '!has(self.enabled) || self.enabled || !has(self.clients) && !has(self.monitoring)'
                      message: >-
                        clients and monitoring would restrict nothing, because enabled is false; remove them, or set enabled to
                        true
                tls:
                  description: >-
                    Encryption of connections. Without secretName and issuerRef, the operator runs a certificate authority for
                    this cluster. Only the settings for client certificates need a restart.
                  type: object
                  default:
                    clients: AcceptBoth
                    members: Require
                    http: Require
                    caOverlapSeconds: 3600
                  properties:
                    clients:
                      description: >-
                        Redis clients on port 6379. Disabled: only plain text. AcceptBoth: each client chooses. Require:
                        connections in plain text are closed.
                      type: string
                      default: AcceptBoth
                      enum:
                        - Disabled
                        - AcceptBoth
                        - Require
                    members:
                      description: >-
                        Connections between members on port 7946. Disabled: members connect in plain text. AcceptBoth: they
                        connect with TLS, but also accept plain text. Require: only TLS.
                      type: string
                      default: Require
                      enum:
                        - Disabled
                        - AcceptBoth
                        - Require
                    http:
                      description: >-
                        HTTP on port 8080. Disabled: the operator connects in plain text. AcceptBoth: it connects with TLS.
                        Require: members also reject admin calls in plain text. Probes, metrics and status are available in plain
                        text in every mode.
                      type: string
                      default: Require
                      enum:
                        - Disabled
                        - AcceptBoth
                        - Require
                    secretName:
                      description: >-
                        Secret with your own certificate, with the keys tls.crt, tls.key and ca.crt. The certificate must be valid
                        for *.<name>-members.<namespace>.svc, both as a server and as a client.
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    issuerRef:
                      description: The cert-manager issuer from which the operator requests the certificate.
                      type: object
                      properties:
                        name:
                          description: Name of the issuer.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        kind:
                          description: Issuer, ClusterIssuer, or the kind of an external issuer.
                          type: string
                          default: Issuer
                          minLength: 1
                          maxLength: 63
                        group:
                          description: API group of the issuer.
                          type: string
                          default: cert-manager.io
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      required:
                        - name
                    clientCASecretName:
                      description: >-
                        Secret whose key ca.crt has the certificate authorities for Redis clients. A client whose certificate has
                        the name of a user as its common name needs no password. Setting it restarts the members; changing the
                        content of the Secret does not.
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    clientCertificates:
                      description: >-
                        With clientCASecretName: whether Redis clients need a certificate; Optional by default. Connections from
                        inside the pod, such as those of kubectl quorate, never do. A change restarts the members.
                      type: string
                      enum:
                        - Optional
                        - Required
                    caOverlapSeconds:
                      description: >-
                        Seconds that applications have to load a new certificate authority from the Secret <name>-ca before the
                        members use it.
                      type: integer
                      default: 3600
                      minimum: 0
                      maximum: 2592000
                      format: int32
                  x-kubernetes-validations:
                    - rule: '!has(self.secretName) || !has(self.issuerRef)'
                      message: set either tls.secretName or tls.issuerRef, but not both
                    - rule: '!has(self.clientCASecretName) || self.clients != ''Disabled'''
                      message: tls.clientCASecretName requires tls.clients to be AcceptBoth or Require
                      fieldPath: .clientCASecretName
                    - rule: >-
                        !has(self.clientCertificates) || has(self.clientCASecretName) && (self.clientCertificates == 'Optional' ||
                        self.clients == 'Require')
                      message: 'tls.clientCertificates requires tls.clientCASecretName, and Required also needs tls.clients: Require'
                      fieldPath: .clientCertificates
                adoptClusterId:
                  description: >-
                    ID of a deleted cluster whose volumes this StorageCluster reuses. It is in status.clusterId of the deleted
                    StorageCluster, and in the condition Ready of this one. Without it, volumes of another cluster are never
                    touched. Can be changed until status.clusterId is set.
                  type: string
                  minLength: 1
                  maxLength: 63
                  x-kubernetes-validations:
                    - rule: self.matches('^[A-Za-z0-9][A-Za-z0-9._-]*$')
                      message: >-
                        adoptClusterId must be a cluster ID, as shown in status.clusterId, with only letters, digits, ".", "_" and
                        "-"
                backup:
                  description: >-
                    Archives backups and the log continuously, so that you can restore to any time in the recovery window. If the
                    archive already has data when this StorageCluster is created, that data is restored. Changing it restarts no
                    member.
                  type: object
                  properties:
                    storage:
                      description: Where the archive is stored.
                      type: object
                      properties:
                        s3:
                          description: A bucket in S3-compatible storage.
                          type: object
                          properties:
                            bucket:
                              description: Name of the bucket, which must exist.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            endpoint:
                              description: URL of the server, such as https://s3.example.com; Amazon S3 by default.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# ]+\/?$
                            region:
                              description: Region of the bucket; us-east-1 by default.
                              type: string
                              maxLength: 64
                              pattern: ^[-a-zA-Z0-9_]+$
                            credentialsSecret:
                              description: >-
                                Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and optionally
                                AWS_SESSION_TOKEN. Without it, the archiver uses webIdentity, or the IAM role of its service
                                account.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            webIdentity:
                              description: >-
                                Exchanges a token of the archiver's service account for temporary credentials. Not needed with
                                IRSA or EKS Pod Identity.
                              type: object
                              properties:
                                roleArn:
                                  description: Role to assume, such as arn:aws:iam::123456789012:role/backups.
                                  type: string
                                  maxLength: 2048
                                  pattern: ^arn:[^ $]+$
                                audience:
                                  description: Audience of the token.
                                  type: string
                                  default: sts.amazonaws.com
                                  minLength: 1
                                  maxLength: 253
                              required:
                                - roleArn
                            stsEndpoint:
                              description: URL of the server that exchanges the token; by default, AWS STS in the bucket's region.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# ]+\/?$
                            caSecret:
                              description: >-
                                Secret with the key ca.crt, if a private CA has issued the certificate of the S3 or STS server.
                                The archiver reads it when it starts.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            proxySecret:
                              description: >-
                                Secret with any of the keys HTTPS_PROXY, HTTP_PROXY and NO_PROXY, if the server can only be
                                reached through a proxy. The archiver reads it when it starts.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - bucket
                          x-kubernetes-validations:
                            - rule: '!has(self.credentialsSecret) || !has(self.webIdentity)'
                              message: set either s3.credentialsSecret or s3.webIdentity, but not both
                        azure:
                          description: A container in Azure Blob Storage.
                          type: object
                          properties:
                            account:
                              description: Name of the storage account.
                              type: string
                              maxLength: 24
                              pattern: ^[a-z0-9]{3,24}$
                            container:
                              description: Name of the container, which must exist.
                              type: string
                              maxLength: 63
                              pattern: ^[a-z0-9][-a-z0-9]{1,61}[a-z0-9]$
                            endpoint:
                              description: URL of the account; by default, https://ACCOUNT.blob.core.windows.net.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# $]+(\/[a-z0-9]*)?$
                            credentialsSecret:
                              description: Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            workloadIdentity:
                              description: Exchanges a token of the archiver's service account for one of this identity.
                              type: object
                              properties:
                                tenantId:
                                  description: ID of the Microsoft Entra tenant.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-.a-zA-Z0-9]+$
                                clientId:
                                  description: Client ID of the managed identity or application.
                                  type: string
                                  maxLength: 64
                                  pattern: ^[-a-zA-Z0-9]+$
                                audience:
                                  description: Audience of the token.
                                  type: string
                                  default: api://AzureADTokenExchange
                                  minLength: 1
                                  maxLength: 253
                                authorityHost:
                                  description: By default, https://login.microsoftonline.com.
                                  type: string
                                  maxLength: 512
                                  pattern: ^https:\/\/[^/@?# $]+\/?$
                              required:
                                - tenantId
                                - clientId
                            caSecret:
                              description: Like s3.caSecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            proxySecret:
                              description: Like s3.proxySecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - account
                            - container
                          x-kubernetes-validations:
                            - rule: has(self.credentialsSecret) != has(self.workloadIdentity)
                              message: set either azure.credentialsSecret or azure.workloadIdentity, but not both
                        gcs:
                          description: A bucket in Google Cloud Storage.
                          type: object
                          properties:
                            bucket:
                              description: Name of the bucket, which must exist.
                              type: string
                              maxLength: 222
                              pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                            endpoint:
                              description: URL of the server; by default, https://storage.googleapis.com.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# ]+\/?$
                            credentialsSecret:
                              description: Secret whose entry credentials.json is the key of a service account.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            gkeIdentity:
                              description: If true, the archiver gets its tokens from GKE's metadata server.
                              type: boolean
                            workloadIdentity:
                              description: Exchanges a token of the archiver's service account at this provider, outside GKE.
                              type: object
                              properties:
                                provider:
                                  description: projects/NUMBER/locations/global/workloadIdentityPools/POOL/providers/NAME.
                                  type: string
                                  maxLength: 256
                                  pattern: ^projects\/[0-9]+\/locations\/[-a-z0-9]+\/workloadIdentityPools\/[-a-z0-9]+\/providers\/[-a-z0-9]+$
                                stsEndpoint:
                                  description: By default, https://sts.googleapis.com.
                                  type: string
                                  maxLength: 512
                                  pattern: ^https?:\/\/[^/@?# ]+\/?$
                              required:
                                - provider
                            caSecret:
                              description: Like s3.caSecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            proxySecret:
                              description: Like s3.proxySecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - bucket
                          x-kubernetes-validations:
                            - rule: >-
                                (has(self.credentialsSecret) ? 1 : 0) + (has(self.workloadIdentity) ? 1 : 0) +
                                (has(self.gkeIdentity) && self.gkeIdentity ? 1 : 0) == 1
                              message: set exactly one of gcs.credentialsSecret, gcs.gkeIdentity and gcs.workloadIdentity
                        volume:
                          description: A volume in the namespace of this StorageCluster.
                          type: object
                          properties:
                            claimName:
                              description: Name of an existing PersistentVolumeClaim. ReadWriteOnce is enough.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - claimName
                        prefix:
                          description: >-
                            Folder in the bucket or on the volume, such as backups/production. Clusters can share it: each has a
                            subfolder <namespace>/<name>.
                          type: string
                          maxLength: 256
                          pattern: ^[a-zA-Z0-9][-a-zA-Z0-9_.]*(\/[a-zA-Z0-9][-a-zA-Z0-9_.]*)*$
                        serviceAccountName:
                          description: >-
                            Service account of the archiver, such as one with an IAM role for the bucket; by default, that of the
                            members.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        encryptionSecret:
                          description: >-
                            Secret whose entry "key", at least 32 random characters, encrypts the archive. Its other entries are
                            earlier keys, which only decrypt. To turn encryption on or off later, also change the prefix.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      x-kubernetes-validations:
                        - rule: >-
                            (has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) + (has(self.volume) ? 1 :
                            0) == 1
                          message: set exactly one of storage.s3, storage.azure, storage.gcs and storage.volume
                    recoveryWindow:
                      description: >-
                        How far back you can restore, in hours or days, such as 36h or 30d. What is not needed for this is
                        deleted, but never the newest backup.
                      type: string
                      default: 7d
                      maxLength: 5
                      pattern: ^[1-9][0-9]{0,3}[hd]$
                    logIntervalSeconds:
                      description: >-
                        Seconds between uploads of the log. If all members are lost, so are the writes after
                        status.backup.latestRecoverableTime.
                      type: integer
                      default: 10
                      minimum: 1
                      maximum: 300
                      format: int32
                    resources:
                      description: Resources of each archiver, also while it restores.
                      type: object
                      properties:
                        requests:
                          description: Reserved resources.
                          type: object
                          properties:
                            cpu:
                              description: Reserved CPU; by default 50m, or that of a member if it is less.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use an amount of CPU above zero such as 500m or 2
                                  messageExpression: string(self) + " is not a valid quantity; use an amount of CPU above zero such as 500m or 2"
                            memory:
                              description: Reserved memory; by default 256Mi, or that of a member if it is less.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                            ephemeral-storage:
                              description: Reserved disk space on the node. Without scratch, the pod needs up to twice the data of a shard.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                        limits:
                          description: Maximum resources.
                          type: object
                          properties:
                            cpu:
                              description: CPU limit; by default, that of a member.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use an amount of CPU above zero such as 500m or 2
                                  messageExpression: string(self) + " is not a valid quantity; use an amount of CPU above zero such as 500m or 2"
                            memory:
                              description: Memory limit; by default, that of a member, so that the longest value fits.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''256Mi'')) >= 0'
                                  message: the memory limit must be at least 256Mi
                            ephemeral-storage:
                              description: Limit for disk space on the node; a pod above it is evicted.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                    scratch:
                      description: >-
                        A volume for the pod's copy of the data, instead of the disk of its node. Its claim is created and deleted
                        with the pod.
                      type: object
                      properties:
                        size:
                          description: 'Size of the volume: at least twice the data of a shard, and preferably four times for an archiver.'
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                              message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                              messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                            - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                              message: a size this large is not supported; the limit is 4Pi
                            - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''64Mi'')) >= 0'
                              message: scratch.size must be at least 64Mi
                        storageClassName:
                          description: Its StorageClass; by default, the cluster's default class.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      required:
                        - size
                    placement:
                      description: >-
                        Where the pod runs. Without it, the pod has the node selector, tolerations and node affinity of the
                        members.
                      type: object
                      properties:
                        nodeSelector:
                          description: Labels of the nodes that the pods may run on.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 63
                          x-kubernetes-map-type: atomic
                        tolerations:
                          description: Taints that the pods tolerate.
                          type: array
                          maxItems: 64
                          items:
                            type: object
                            properties:
                              key:
                                description: Key of the taint. Without a key, and with operator Exists, all keys match.
                                type: string
                                maxLength: 317
                              operator:
                                description: How key and value are compared; Equal by default.
                                type: string
                                enum:
                                  - Exists
                                  - Equal
                              value:
                                description: Value of the taint, with operator Equal.
                                type: string
                                maxLength: 63
                              effect:
                                description: Effect of the taint; by default, all effects match.
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                              tolerationSeconds:
                                description: 'With effect NoExecute: seconds for which the taint is tolerated; forever by default.'
                                type: integer
                                minimum: 0
                                format: int64
                          x-kubernetes-list-type: atomic
                        affinity:
                          description: Affinity of the pods, as in a pod's spec.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                    drill:
                      description: >-
                        When the archiver restores everything from the storage as a test, without changing the cluster. The first
                        drill starts at once.
                      type: object
                      properties:
                        schedule:
                          description: Cron expression with five fields, such as "0 3 * * *", or @hourly, @daily, @weekly or @monthly.
                          type: string
                          minLength: 1
                          maxLength: 128
                        timeZone:
                          description: Time zone of the schedule, such as Europe/Berlin.
                          type: string
                          default: UTC
                          minLength: 1
                          maxLength: 64
                      required:
                        - schedule
                  required:
                    - storage
                restoreFrom:
                  description: >-
                    Creates this cluster with the data in an archive, instead of the latest data in spec.backup. It can be
                    corrected until the restore has completed, and removed afterwards, or if it is refused. It has no effect with
                    spec.adoptClusterId.
                  type: object
                  properties:
                    storage:
                      description: Where the archive is stored.
                      type: object
                      properties:
                        s3:
                          description: A bucket in S3-compatible storage.
                          type: object
                          properties:
                            bucket:
                              description: Name of the bucket, which must exist.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            endpoint:
                              description: URL of the server, such as https://s3.example.com; Amazon S3 by default.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# ]+\/?$
                            region:
                              description: Region of the bucket; us-east-1 by default.
                              type: string
                              maxLength: 64
                              pattern: ^[-a-zA-Z0-9_]+$
                            credentialsSecret:
                              description: >-
                                Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and optionally
                                AWS_SESSION_TOKEN. Without it, the archiver uses webIdentity, or the IAM role of its service
                                account.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            webIdentity:
                              description: >-
                                Exchanges a token of the archiver's service account for temporary credentials. Not needed with
                                IRSA or EKS Pod Identity.
                              type: object
                              properties:
                                roleArn:
                                  description: Role to assume, such as arn:aws:iam::123456789012:role/backups.
                                  type: string
                                  maxLength: 2048
                                  pattern: ^arn:[^ $]+$
                                audience:
                                  description: Audience of the token.
                                  type: string
                                  default: sts.amazonaws.com
                                  minLength: 1
                                  maxLength: 253
                              required:
                                - roleArn
                            stsEndpoint:
                              description: URL of the server that exchanges the token; by default, AWS STS in the bucket's region.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# ]+\/?$
                            caSecret:
                              description: >-
                                Secret with the key ca.crt, if a private CA has issued the certificate of the S3 or STS server.
                                The archiver reads it when it starts.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            proxySecret:
                              description: >-
                                Secret with any of the keys HTTPS_PROXY, HTTP_PROXY and NO_PROXY, if the server can only be
                                reached through a proxy. The archiver reads it when it starts.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - bucket
                          x-kubernetes-validations:
                            - rule: '!has(self.credentialsSecret) || !has(self.webIdentity)'
                              message: set either s3.credentialsSecret or s3.webIdentity, but not both
                        azure:
                          description: A container in Azure Blob Storage.
                          type: object
                          properties:
                            account:
                              description: Name of the storage account.
                              type: string
                              maxLength: 24
                              pattern: ^[a-z0-9]{3,24}$
                            container:
                              description: Name of the container, which must exist.
                              type: string
                              maxLength: 63
                              pattern: ^[a-z0-9][-a-z0-9]{1,61}[a-z0-9]$
                            endpoint:
                              description: URL of the account; by default, https://ACCOUNT.blob.core.windows.net.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# $]+(\/[a-z0-9]*)?$
                            credentialsSecret:
                              description: Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            workloadIdentity:
                              description: Exchanges a token of the archiver's service account for one of this identity.
                              type: object
                              properties:
                                tenantId:
                                  description: ID of the Microsoft Entra tenant.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-.a-zA-Z0-9]+$
                                clientId:
                                  description: Client ID of the managed identity or application.
                                  type: string
                                  maxLength: 64
                                  pattern: ^[-a-zA-Z0-9]+$
                                audience:
                                  description: Audience of the token.
                                  type: string
                                  default: api://AzureADTokenExchange
                                  minLength: 1
                                  maxLength: 253
                                authorityHost:
                                  description: By default, https://login.microsoftonline.com.
                                  type: string
                                  maxLength: 512
                                  pattern: ^https:\/\/[^/@?# $]+\/?$
                              required:
                                - tenantId
                                - clientId
                            caSecret:
                              description: Like s3.caSecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            proxySecret:
                              description: Like s3.proxySecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - account
                            - container
                          x-kubernetes-validations:
                            - rule: has(self.credentialsSecret) != has(self.workloadIdentity)
                              message: set either azure.credentialsSecret or azure.workloadIdentity, but not both
                        gcs:
                          description: A bucket in Google Cloud Storage.
                          type: object
                          properties:
                            bucket:
                              description: Name of the bucket, which must exist.
                              type: string
                              maxLength: 222
                              pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                            endpoint:
                              description: URL of the server; by default, https://storage.googleapis.com.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[^/@?# ]+\/?$
                            credentialsSecret:
                              description: Secret whose entry credentials.json is the key of a service account.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            gkeIdentity:
                              description: If true, the archiver gets its tokens from GKE's metadata server.
                              type: boolean
                            workloadIdentity:
                              description: Exchanges a token of the archiver's service account at this provider, outside GKE.
                              type: object
                              properties:
                                provider:
                                  description: projects/NUMBER/locations/global/workloadIdentityPools/POOL/providers/NAME.
                                  type: string
                                  maxLength: 256
                                  pattern: ^projects\/[0-9]+\/locations\/[-a-z0-9]+\/workloadIdentityPools\/[-a-z0-9]+\/providers\/[-a-z0-9]+$
                                stsEndpoint:
                                  description: By default, https://sts.googleapis.com.
                                  type: string
                                  maxLength: 512
                                  pattern: ^https?:\/\/[^/@?# ]+\/?$
                              required:
                                - provider
                            caSecret:
                              description: Like s3.caSecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            proxySecret:
                              description: Like s3.proxySecret.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - bucket
                          x-kubernetes-validations:
                            - rule: >-
                                (has(self.credentialsSecret) ? 1 : 0) + (has(self.workloadIdentity) ? 1 : 0) +
                                (has(self.gkeIdentity) && self.gkeIdentity ? 1 : 0) == 1
                              message: set exactly one of gcs.credentialsSecret, gcs.gkeIdentity and gcs.workloadIdentity
                        volume:
                          description: A volume in the namespace of this StorageCluster.
                          type: object
                          properties:
                            claimName:
                              description: Name of an existing PersistentVolumeClaim. ReadWriteOnce is enough.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - claimName
                        prefix:
                          description: >-
                            Folder in the bucket or on the volume, such as backups/production. Clusters can share it: each has a
                            subfolder <namespace>/<name>.
                          type: string
                          maxLength: 256
                          pattern: ^[a-zA-Z0-9][-a-zA-Z0-9_.]*(\/[a-zA-Z0-9][-a-zA-Z0-9_.]*)*$
                        serviceAccountName:
                          description: >-
                            Service account of the archiver, such as one with an IAM role for the bucket; by default, that of the
                            members.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        encryptionSecret:
                          description: >-
                            Secret whose entry "key", at least 32 random characters, encrypts the archive. Its other entries are
                            earlier keys, which only decrypt. To turn encryption on or off later, also change the prefix.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      x-kubernetes-validations:
                        - rule: >-
                            (has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) + (has(self.volume) ? 1 :
                            0) == 1
                          message: set exactly one of storage.s3, storage.azure, storage.gcs and storage.volume
                    cluster:
                      description: Name of the StorageCluster that wrote the archive. It does not have to exist any more.
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    namespace:
                      description: Its namespace; by default, the namespace of this StorageCluster.
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    clusterId:
                      description: Its status.clusterId. By default, the last cluster with this name that wrote to the storage.
                      type: string
                      minLength: 1
                      maxLength: 63
                    time:
                      description: >-
                        Time to restore to, such as 2026-03-01T14:30:00Z. Without time and backup, everything in the archive is
                        restored.
                      type: string
                      format: date-time
                    backup:
                      description: Name or ID of a backup to restore, without the writes after it.
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    damagedObjects:
                      description: >-
                        What to do if the archived content of an S3 object is missing or damaged: Fail, the default, or Skip that
                        object.
                      type: string
                      enum:
                        - Fail
                        - Skip
                    replaces:
                      description: >-
                        Confirms a restore that was refused as a repetition: the ID of the last cluster in the archive of
                        spec.backup, whose later writes are dropped. It works only once.
                      type: string
                      minLength: 1
                      maxLength: 63
                  required:
                    - storage
                    - cluster
                  x-kubernetes-validations:
                    - rule: '!has(self.time) || !has(self.backup)'
                      message: set either restoreFrom.time or restoreFrom.backup, but not both
                restoreInPlace:
                  description: >-
                    Replaces the data of this cluster with that of a time or a backup in spec.backup. Removing it cancels the
                    restore, unless the members are already being deleted.
                  type: object
                  properties:
                    time:
                      description: >-
                        Time to restore to, such as 2026-03-01T14:30:00Z. Without time and backup, everything in the archive is
                        restored.
                      type: string
                      format: date-time
                    backup:
                      description: Name or ID of a backup to restore, without the writes after it.
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    clusterId:
                      description: ID of the cluster that wrote it. Only needed if several clusters in the archive match.
                      type: string
                      minLength: 1
                      maxLength: 63
                    damagedObjects:
                      description: >-
                        What to do if the archived content of an S3 object is missing or damaged: Fail, the default, or Skip that
                        object.
                      type: string
                      enum:
                        - Fail
                        - Skip
                    confirm:
                      description: >-
                        metadata.uid, a slash, and status.generation.number. The restore raises the generation, so a confirmation
                        works only once.
                      type: string
                      maxLength: 128
                    finalBackup:
                      description: >-
                        If false, the members are stopped without a final backup, and writes that are not archived yet are lost.
                        Use it if there is no quorum.
                      type: boolean
                      default: true
                    attempt:
                      description: Change it to repeat a request that was refused.
                      type: integer
                      minimum: 0
                      format: int64
                  required:
                    - confirm
                  x-kubernetes-validations:
                    - rule: '!has(self.time) || !has(self.backup)'
                      message: set either restoreInPlace.time or restoreInPlace.backup, but not both
                limits:
                  description: Limits of each member.
                  type: object
                  default: {}
                  properties:
                    dataBytesMax:
                      description: >-
                        Maximum size of all keys and values in each member, uncompressed and with overhead. Above it, writes that
                        add data fail with OOM, unless spec.eviction makes room. The default is what the volume holds, and a
                        higher value has no effect. With spec.eviction, the default is what fits into memory, and "0" selects the
                        whole volume. Before version 0.7.0, it must be above 0 and at most 40% of the volume.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self == '0' || isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                          message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                          messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                          message: a size this large is not supported; the limit is 4Pi
                    clientsMax:
                      description: >-
                        Maximum number of client connections per member; 10000 by default. Further connections get an error and
                        are closed.
                      type: integer
                      minimum: 1
                      maximum: 100000
                      format: int32
                    scriptSecondsMax:
                      description: >-
                        Seconds after which a script is stopped and its writes are undone; 30 by default, at most 45. The scripts
                        of a transaction get at most 10 together. Other commands wait while a script that can write runs.
                      type: integer
                      minimum: 1
                      maximum: 45
                      format: int32
                    maxDataBytes:
                      description: Earlier name of dataBytesMax, which takes precedence.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                          message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                          messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                          message: a size this large is not supported; the limit is 4Pi
                    maxClients:
                      description: Earlier name of clientsMax, which takes precedence.
                      type: integer
                      minimum: 1
                      maximum: 100000
                      format: int32
                databases:
                  description: >-
                    How many Redis databases clients can select; 16 by default. Lowering it deletes nothing. A change restarts the
                    members one by one.
                  type: integer
                  minimum: 16
                  maximum: 254
                  format: int32
                eviction:
                  description: >-
                    Makes the cluster a cache: when the data reaches limits.dataBytesMax, keys are deleted to make room. Without
                    it, nothing is evicted, and such writes fail with OOM.
                  type: object
                  properties:
                    policy:
                      description: >-
                        Which keys are evicted, as with Redis' maxmemory-policy. The volatile policies only evict keys that have a
                        time to live.
                      type: string
                      enum:
                        - noeviction
                        - allkeys-lru
                        - allkeys-lfu
                        - allkeys-lrm
                        - allkeys-random
                        - volatile-lru
                        - volatile-lfu
                        - volatile-lrm
                        - volatile-random
                        - volatile-ttl
                    databases:
                      description: If set, only keys in these databases are evicted.
                      type: array
                      minItems: 1
                      maxItems: 254
                      items:
                        type: integer
                        minimum: 0
                        maximum: 253
                      x-kubernetes-list-type: atomic
                    prefixes:
                      description: >-
                        If set, only keys that start with one of these texts are evicted. They are not patterns. With databases, a
                        key must match both.
                      type: array
                      minItems: 1
                      maxItems: 32
                      items:
                        type: string
                        minLength: 1
                        maxLength: 256
                      x-kubernetes-list-type: atomic
                  required:
                    - policy
                inheritedMetadata:
                  description: >-
                    Labels and annotations for every object that the operator generates, including pods, claims and Secrets. A
                    change restarts no member. Those in spec.podTemplate and spec.service take precedence.
                  type: object
                  properties:
                    labels:
                      description: Labels of all objects.
                      type: object
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        maxLength: 63
                        pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: >-
                            each key must be a name of at most 63 letters, digits and "-_.", with an optional prefix such as
                            example.com/
                        - rule: >-
                            self.all(key,
                            !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)')
                            && (!key.matches('^(([^/]*[.])?(quorate|kubernetes)[.]io/|(controller-revision|pod-template)-hash$)')
                            ||
                            key.matches('^((app|cluster-autoscaler)[.]kubernetes[.]io/|kubernetes[.]io/(description|change-cause)$)')))
                          message: >-
                            keys that the operator or Kubernetes sets are reserved; under kubernetes.io/ and its subdomains, only
                            those for users are allowed, such as app.kubernetes.io/version
                          reason: FieldValueForbidden
                    annotations:
                      description: Annotations of all objects.
                      type: object
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        maxLength: 2048
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: >-
                            each key must be a name of at most 63 letters, digits and "-_.", with an optional prefix such as
                            example.com/
                        - rule: >-
                            self.all(key,
                            !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)')
                            && (!key.matches('^(([^/]*[.])?(quorate|kubernetes)[.]io/|(controller-revision|pod-template)-hash$)')
                            ||
                            key.matches('^((app|cluster-autoscaler)[.]kubernetes[.]io/|kubernetes[.]io/(description|change-cause)$)')))
                          message: >-
                            keys that the operator or Kubernetes sets are reserved; under kubernetes.io/ and its subdomains, only
                            those for users are allowed, such as app.kubernetes.io/version
                          reason: FieldValueForbidden
                sites:
                  description: Makes this cluster the primary or the standby of a cluster in another site. A change restarts no member.
                  type: object
                  properties:
                    self:
                      description: Name of this site, such as east.
                      type: string
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    primary:
                      description: Name of the site that takes writes. To switch over, change it in both sites.
                      type: string
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    peer:
                      description: The other site.
                      type: object
                      properties:
                        address:
                          description: >-
                            Host and port at which this cluster reaches the Service <name>-link of the other site, such as
                            west.example.com:7948.
                          type: string
                          maxLength: 260
                          pattern: ^([a-zA-Z0-9][-a-zA-Z0-9.]*|\[[0-9a-fA-F:]+\]):[1-9][0-9]{0,4}$
                        archive:
                          description: >-
                            The archive of the other site, if the sites cannot connect. It is only read. Needs one shard, and no
                            S3 API.
                          type: object
                          properties:
                            storage:
                              description: Where the archive is stored.
                              type: object
                              properties:
                                s3:
                                  description: A bucket in S3-compatible storage.
                                  type: object
                                  properties:
                                    bucket:
                                      description: Name of the bucket, which must exist.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    endpoint:
                                      description: URL of the server, such as https://s3.example.com; Amazon S3 by default.
                                      type: string
                                      maxLength: 512
                                      pattern: ^https?:\/\/[^/@?# ]+\/?$
                                    region:
                                      description: Region of the bucket; us-east-1 by default.
                                      type: string
                                      maxLength: 64
                                      pattern: ^[-a-zA-Z0-9_]+$
                                    credentialsSecret:
                                      description: >-
                                        Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and optionally
                                        AWS_SESSION_TOKEN. Without it, the archiver uses webIdentity, or the IAM role of its
                                        service account.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    webIdentity:
                                      description: >-
                                        Exchanges a token of the archiver's service account for temporary credentials. Not needed
                                        with IRSA or EKS Pod Identity.
                                      type: object
                                      properties:
                                        roleArn:
                                          description: Role to assume, such as arn:aws:iam::123456789012:role/backups.
                                          type: string
                                          maxLength: 2048
                                          pattern: ^arn:[^ $]+$
                                        audience:
                                          description: Audience of the token.
                                          type: string
                                          default: sts.amazonaws.com
                                          minLength: 1
                                          maxLength: 253
                                      required:
                                        - roleArn
                                    stsEndpoint:
                                      description: URL of the server that exchanges the token; by default, AWS STS in the bucket's region.
                                      type: string
                                      maxLength: 512
                                      pattern: ^https?:\/\/[^/@?# ]+\/?$
                                    caSecret:
                                      description: >-
                                        Secret with the key ca.crt, if a private CA has issued the certificate of the S3 or STS
                                        server. The archiver reads it when it starts.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    proxySecret:
                                      description: >-
                                        Secret with any of the keys HTTPS_PROXY, HTTP_PROXY and NO_PROXY, if the server can only
                                        be reached through a proxy. The archiver reads it when it starts.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  required:
                                    - bucket
                                  x-kubernetes-validations:
                                    - rule: '!has(self.credentialsSecret) || !has(self.webIdentity)'
                                      message: set either s3.credentialsSecret or s3.webIdentity, but not both
                                azure:
                                  description: A container in Azure Blob Storage.
                                  type: object
                                  properties:
                                    account:
                                      description: Name of the storage account.
                                      type: string
                                      maxLength: 24
                                      pattern: ^[a-z0-9]{3,24}$
                                    container:
                                      description: Name of the container, which must exist.
                                      type: string
                                      maxLength: 63
                                      pattern: ^[a-z0-9][-a-z0-9]{1,61}[a-z0-9]$
                                    endpoint:
                                      description: URL of the account; by default, https://ACCOUNT.blob.core.windows.net.
                                      type: string
                                      maxLength: 512
                                      pattern: ^https?:\/\/[^/@?# $]+(\/[a-z0-9]*)?$
                                    credentialsSecret:
                                      description: Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    workloadIdentity:
                                      description: Exchanges a token of the archiver's service account for one of this identity.
                                      type: object
                                      properties:
                                        tenantId:
                                          description: ID of the Microsoft Entra tenant.
                                          type: string
                                          maxLength: 253
                                          pattern: ^[-.a-zA-Z0-9]+$
                                        clientId:
                                          description: Client ID of the managed identity or application.
                                          type: string
                                          maxLength: 64
                                          pattern: ^[-a-zA-Z0-9]+$
                                        audience:
                                          description: Audience of the token.
                                          type: string
                                          default: api://AzureADTokenExchange
                                          minLength: 1
                                          maxLength: 253
                                        authorityHost:
                                          description: By default, https://login.microsoftonline.com.
                                          type: string
                                          maxLength: 512
                                          pattern: ^https:\/\/[^/@?# $]+\/?$
                                      required:
                                        - tenantId
                                        - clientId
                                    caSecret:
                                      description: Like s3.caSecret.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    proxySecret:
                                      description: Like s3.proxySecret.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  required:
                                    - account
                                    - container
                                  x-kubernetes-validations:
                                    - rule: has(self.credentialsSecret) != has(self.workloadIdentity)
                                      message: set either azure.credentialsSecret or azure.workloadIdentity, but not both
                                gcs:
                                  description: A bucket in Google Cloud Storage.
                                  type: object
                                  properties:
                                    bucket:
                                      description: Name of the bucket, which must exist.
                                      type: string
                                      maxLength: 222
                                      pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                                    endpoint:
                                      description: URL of the server; by default, https://storage.googleapis.com.
                                      type: string
                                      maxLength: 512
                                      pattern: ^https?:\/\/[^/@?# ]+\/?$
                                    credentialsSecret:
                                      description: Secret whose entry credentials.json is the key of a service account.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    gkeIdentity:
                                      description: If true, the archiver gets its tokens from GKE's metadata server.
                                      type: boolean
                                    workloadIdentity:
                                      description: Exchanges a token of the archiver's service account at this provider, outside GKE.
                                      type: object
                                      properties:
                                        provider:
                                          description: projects/NUMBER/locations/global/workloadIdentityPools/POOL/providers/NAME.
                                          type: string
                                          maxLength: 256
                                          pattern: ^projects\/[0-9]+\/locations\/[-a-z0-9]+\/workloadIdentityPools\/[-a-z0-9]+\/providers\/[-a-z0-9]+$
                                        stsEndpoint:
                                          description: By default, https://sts.googleapis.com.
                                          type: string
                                          maxLength: 512
                                          pattern: ^https?:\/\/[^/@?# ]+\/?$
                                      required:
                                        - provider
                                    caSecret:
                                      description: Like s3.caSecret.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    proxySecret:
                                      description: Like s3.proxySecret.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  required:
                                    - bucket
                                  x-kubernetes-validations:
                                    - rule: >-
                                        (has(self.credentialsSecret) ? 1 : 0) + (has(self.workloadIdentity) ? 1 : 0) +
                                        (has(self.gkeIdentity) && self.gkeIdentity ? 1 : 0) == 1
                                      message: set exactly one of gcs.credentialsSecret, gcs.gkeIdentity and gcs.workloadIdentity
                                volume:
                                  description: A volume in the namespace of this StorageCluster.
                                  type: object
                                  properties:
                                    claimName:
                                      description: Name of an existing PersistentVolumeClaim. ReadWriteOnce is enough.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  required:
                                    - claimName
                                prefix:
                                  description: >-
                                    Folder in the bucket or on the volume, such as backups/production. Clusters can share it: each
                                    has a subfolder <namespace>/<name>.
                                  type: string
                                  maxLength: 256
                                  pattern: ^[a-zA-Z0-9][-a-zA-Z0-9_.]*(\/[a-zA-Z0-9][-a-zA-Z0-9_.]*)*$
                                serviceAccountName:
                                  description: >-
                                    Service account of the archiver, such as one with an IAM role for the bucket; by default, that
                                    of the members.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                encryptionSecret:
                                  description: >-
                                    Secret whose entry "key", at least 32 random characters, encrypts the archive. Its other
                                    entries are earlier keys, which only decrypt. To turn encryption on or off later, also change
                                    the prefix.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              x-kubernetes-validations:
                                - rule: >-
                                    (has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) +
                                    (has(self.volume) ? 1 : 0) == 1
                                  message: set exactly one of storage.s3, storage.azure, storage.gcs and storage.volume
                            cluster:
                              description: Name of the StorageCluster in the other site.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            namespace:
                              description: Its namespace; by default, the namespace of this StorageCluster.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          required:
                            - storage
                            - cluster
                      x-kubernetes-validations:
                        - rule: has(self.address) != has(self.archive)
                          message: set either peer.address or peer.archive, but not both
                    keySecret:
                      description: >-
                        With peer.address: Secret whose entry "key", at least 32 random characters, is the same in both sites. It
                        authenticates and encrypts their connections.
                      type: string
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    resources:
                      description: Resources of the link.
                      type: object
                      properties:
                        requests:
                          description: Reserved resources.
                          type: object
                          properties:
                            cpu:
                              description: Reserved CPU; by default 50m, or that of a member if it is less.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use an amount of CPU above zero such as 500m or 2
                                  messageExpression: string(self) + " is not a valid quantity; use an amount of CPU above zero such as 500m or 2"
                            memory:
                              description: Reserved memory; by default 256Mi, or that of a member if it is less.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                            ephemeral-storage:
                              description: Reserved disk space on the node. Without scratch, the pod needs up to twice the data of a shard.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                        limits:
                          description: Maximum resources.
                          type: object
                          properties:
                            cpu:
                              description: CPU limit; by default, that of a member.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use an amount of CPU above zero such as 500m or 2
                                  messageExpression: string(self) + " is not a valid quantity; use an amount of CPU above zero such as 500m or 2"
                            memory:
                              description: Memory limit; by default, that of a member, so that the longest value fits.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''256Mi'')) >= 0'
                                  message: the memory limit must be at least 256Mi
                            ephemeral-storage:
                              description: Limit for disk space on the node; a pod above it is evicted.
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                  message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                  messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                  message: a size this large is not supported; the limit is 4Pi
                    scratch:
                      description: >-
                        A volume for the pod's copy of the data, instead of the disk of its node. Its claim is created and deleted
                        with the pod.
                      type: object
                      properties:
                        size:
                          description: 'Size of the volume: at least twice the data of a shard, and preferably four times for an archiver.'
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                              message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                              messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                            - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                              message: a size this large is not supported; the limit is 4Pi
                            - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''64Mi'')) >= 0'
                              message: scratch.size must be at least 64Mi
                        storageClassName:
                          description: Its StorageClass; by default, the cluster's default class.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      required:
                        - size
                    placement:
                      description: >-
                        Where the pod runs. Without it, the pod has the node selector, tolerations and node affinity of the
                        members.
                      type: object
                      properties:
                        nodeSelector:
                          description: Labels of the nodes that the pods may run on.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 63
                          x-kubernetes-map-type: atomic
                        tolerations:
                          description: Taints that the pods tolerate.
                          type: array
                          maxItems: 64
                          items:
                            type: object
                            properties:
                              key:
                                description: Key of the taint. Without a key, and with operator Exists, all keys match.
                                type: string
                                maxLength: 317
                              operator:
                                description: How key and value are compared; Equal by default.
                                type: string
                                enum:
                                  - Exists
                                  - Equal
                              value:
                                description: Value of the taint, with operator Equal.
                                type: string
                                maxLength: 63
                              effect:
                                description: Effect of the taint; by default, all effects match.
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                              tolerationSeconds:
                                description: 'With effect NoExecute: seconds for which the taint is tolerated; forever by default.'
                                type: integer
                                minimum: 0
                                format: int64
                          x-kubernetes-list-type: atomic
                        affinity:
                          description: Affinity of the pods, as in a pod's spec.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                    service:
                      description: 'With peer.address: the Service <name>-link, to which the other site connects.'
                      type: object
                      properties:
                        type:
                          description: Type of the Service; ClusterIP by default.
                          type: string
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                        labels:
                          description: Additional labels of the Service.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 63
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key,
                                !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                              message: >-
                                labels under quorate.io/, and name, instance, component, part-of, managed-by under
                                app.kubernetes.io/, are reserved for the operator, which finds its pods by them
                              reason: FieldValueForbidden
                        annotations:
                          description: Annotations of the Service, for example for your load balancer or for ExternalDNS.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key,
                                !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                              message: >-
                                annotations under quorate.io/, and name, instance, component, part-of, managed-by under
                                app.kubernetes.io/, are reserved for the operator, which finds its pods by them
                              reason: FieldValueForbidden
                        nodePort:
                          description: 'With NodePort or LoadBalancer: the port on each node. By default, Kubernetes chooses one.'
                          type: integer
                          minimum: 1
                          maximum: 65535
                          format: int32
                        externalTrafficPolicy:
                          description: >-
                            With NodePort or LoadBalancer: Local keeps the client's IP address, so that an ipBlock in
                            spec.networkPolicy can match it.
                          type: string
                          enum:
                            - Cluster
                            - Local
                        loadBalancerClass:
                          description: >-
                            With LoadBalancer: the implementation to use. Kubernetes allows no change while the type is
                            LoadBalancer.
                          type: string
                          minLength: 1
                          maxLength: 317
                        loadBalancerSourceRanges:
                          description: 'With LoadBalancer: the networks that may connect, such as 192.0.2.0/24. By default, all may.'
                          type: array
                          maxItems: 64
                          items:
                            type: string
                            maxLength: 49
                            pattern: ^[0-9a-fA-F:.]+[/][0-9]{1,3}$
                          x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                        - rule: '!has(self.nodePort) || has(self.type) && self.type in [''NodePort'', ''LoadBalancer'']'
                          message: nodePort needs the type NodePort or LoadBalancer
                          fieldPath: .nodePort
                        - rule: '!has(self.externalTrafficPolicy) || has(self.type) && self.type in [''NodePort'', ''LoadBalancer'']'
                          message: externalTrafficPolicy needs the type NodePort or LoadBalancer
                          fieldPath: .externalTrafficPolicy
                        - rule: '!has(self.loadBalancerClass) || has(self.type) && self.type in [''LoadBalancer'']'
                          message: loadBalancerClass needs the type LoadBalancer
                          fieldPath: .loadBalancerClass
                        - rule: '!has(self.loadBalancerSourceRanges) || has(self.type) && self.type in [''LoadBalancer'']'
                          message: loadBalancerSourceRanges needs the type LoadBalancer
                          fieldPath: .loadBalancerSourceRanges
                  required:
                    - self
                    - primary
                    - peer
                  x-kubernetes-validations:
                    - rule: '!has(self.peer.address) || has(self.keySecret)'
                      message: peer.address needs keySecret, the Secret with the key of both sites
                      fieldPath: .keySecret
                podTemplate:
                  description: Changes to the operator's template for the members' pods.
                  type: object
                  default:
                    metadata: {}
                    spec:
                      resources:
                        requests:
                          cpu: 100m
                        limits:
                          memory: 512Mi
                      terminationGracePeriodSeconds: 30
                  properties:
                    metadata:
                      description: Labels and annotations that are added to the pods.
                      type: object
                      default: {}
                      properties:
                        labels:
                          description: Additional labels of the pods.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 63
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key,
                                !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                              message: >-
                                labels under quorate.io/, and name, instance, component, part-of, managed-by under
                                app.kubernetes.io/, are reserved for the operator, which finds its pods by them
                              reason: FieldValueForbidden
                        annotations:
                          description: Additional annotations of the pods.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                          x-kubernetes-validations:
                            - rule: >-
                                self.all(key,
                                !key.matches('^(quorate[.]io/|app[.]kubernetes[.]io/(name|instance|component|part-of|managed-by)$)'))
                              message: >-
                                annotations under quorate.io/, and name, instance, component, part-of, managed-by under
                                app.kubernetes.io/, are reserved for the operator, which finds its pods by them
                              reason: FieldValueForbidden
                    spec:
                      description: The part of the pod's spec that you can change.
                      type: object
                      default:
                        resources:
                          requests:
                            cpu: 100m
                          limits:
                            memory: 512Mi
                        terminationGracePeriodSeconds: 30
                      properties:
                        resources:
                          description: Requests and limits of the member.
                          type: object
                          default:
                            requests:
                              cpu: 100m
                            limits:
                              memory: 512Mi
                          properties:
                            requests:
                              description: Resources reserved for a member.
                              type: object
                              default:
                                cpu: 100m
                              properties:
                                cpu:
                                  description: CPU reserved for a member.
                                  default: 100m
                                  anyOf:
                                    - type: integer
                                    - type: string
                                  x-kubernetes-int-or-string: true
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity("0"))
                                      message: not a valid quantity; use an amount of CPU above zero such as 500m or 2
                                      messageExpression: >-
                                        string(self) + " is not a valid quantity; use an amount of CPU above zero such as 500m or
                                        2"
                                memory:
                                  description: Memory reserved for a member; by default, the memory limit.
                                  type: string
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                      message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                      messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                    - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                      message: a size this large is not supported; the limit is 4Pi
                                ephemeral-storage:
                                  description: Local disk space reserved for a member; members write only to their volume.
                                  type: string
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                      message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                      messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                    - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                      message: a size this large is not supported; the limit is 4Pi
                            limits:
                              description: Maximum resources of a member.
                              type: object
                              default:
                                memory: 512Mi
                              properties:
                                cpu:
                                  description: >-
                                    CPU limit of a member. By default there is no limit, because a throttled member may lose its
                                    leadership.
                                  anyOf:
                                    - type: integer
                                    - type: string
                                  x-kubernetes-int-or-string: true
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity("0"))
                                      message: not a valid quantity; use an amount of CPU above zero such as 500m or 2
                                      messageExpression: >-
                                        string(self) + " is not a valid quantity; use an amount of CPU above zero such as 500m or
                                        2"
                                memory:
                                  description: >-
                                    Memory limit of a member. It determines how much of the data is cached, and how much a cluster
                                    with spec.eviction holds. Use at least 512Mi, because the runtime needs about half of that.
                                  type: string
                                  default: 512Mi
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                      message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                      messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                    - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                      message: a size this large is not supported; the limit is 4Pi
                                    - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''256Mi'')) >= 0'
                                      message: 'the memory limit must be at least 256Mi: with less, the runtime leaves no memory for data'
                                ephemeral-storage:
                                  description: Limit for local disk space; a pod above it is evicted.
                                  type: string
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity("0"))
                                      message: not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi
                                      messageExpression: self + " is not a valid quantity; use a size above zero such as 512Mi, 10G or 10Gi"
                                    - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''4Pi'')) <= 0'
                                      message: a size this large is not supported; the limit is 4Pi
                          x-kubernetes-validations:
                            - rule: >-
                                !has(self.requests.memory) || !isQuantity(self.requests.memory) || !isQuantity(self.limits.memory)
                                || quantity(self.requests.memory).compareTo(quantity(self.limits.memory)) <= 0
                              message: requests.memory must not exceed limits.memory (512Mi by default)
                              fieldPath: .requests.memory
                            - rule: >-
                                !has(self.limits.cpu) || !isQuantity(string(self.requests.cpu)) ||
                                !isQuantity(string(self.limits.cpu)) ||
                                quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limits.cpu))) <= 0
                              message: requests.cpu (100m by default) must not exceed limits.cpu
                              fieldPath: .requests.cpu
                        affinity:
                          description: >-
                            Affinity of the pods, as in a pod's spec. It replaces the operator's own, which prefers a separate
                            node for each member.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        tolerations:
                          description: Taints that the pods tolerate.
                          type: array
                          maxItems: 64
                          items:
                            type: object
                            properties:
                              key:
                                description: Key of the taint. Without a key, and with operator Exists, all keys match.
                                type: string
                                maxLength: 317
                              operator:
                                description: How key and value are compared; Equal by default.
                                type: string
                                enum:
                                  - Exists
                                  - Equal
                              value:
                                description: Value of the taint, with operator Equal.
                                type: string
                                maxLength: 63
                              effect:
                                description: Effect of the taint; by default, all effects match.
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                              tolerationSeconds:
                                description: 'With effect NoExecute: seconds for which the taint is tolerated; forever by default.'
                                type: integer
                                minimum: 0
                                format: int64
                          x-kubernetes-list-type: atomic
                        nodeSelector:
                          description: Labels of the nodes that the pods may run on.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 63
                          x-kubernetes-map-type: atomic
                        topologySpreadConstraints:
                          description: >-
                            How the pods are spread over nodes and zones, as in a pod's spec. It replaces the operator's own
                            constraints.
                          type: array
                          maxItems: 16
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                        serviceAccountName:
                          description: >-
                            Service account of the pods; by default, the namespace's. Its token for the Kubernetes API is not
                            mounted.
                          type: string
                          minLength: 1
                          maxLength: 253
                        priorityClassName:
                          description: PriorityClass of the pods.
                          type: string
                          minLength: 1
                          maxLength: 253
                        imagePullSecrets:
                          description: Secrets for pulling the image.
                          type: array
                          maxItems: 16
                          items:
                            type: object
                            properties:
                              name:
                                description: Name of a Secret in the namespace of the StorageCluster.
                                type: string
                                minLength: 1
                                maxLength: 253
                            required:
                              - name
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        securityContext:
                          description: >-
                            User and groups of the pods. All other settings are fixed, so that every pod passes the restricted Pod
                            Security Standard.
                          type: object
                          properties:
                            runAsUser:
                              description: User ID of the process; never 0.
                              type: integer
                              minimum: 1
                              maximum: 2147483647
                              format: int64
                            runAsGroup:
                              description: Group ID of the process; never 0.
                              type: integer
                              minimum: 1
                              maximum: 2147483647
                              format: int64
                            fsGroup:
                              description: Group that owns the volume; never 0.
                              type: integer
                              minimum: 1
                              maximum: 2147483647
                              format: int64
                            fsGroupChangePolicy:
                              description: When the ownership of the volume is changed.
                              type: string
                              enum:
                                - OnRootMismatch
                                - Always
                            supplementalGroups:
                              description: Additional groups of the process; never 0.
                              type: array
                              maxItems: 32
                              items:
                                type: integer
                                minimum: 1
                                maximum: 2147483647
                              x-kubernetes-list-type: atomic
                        terminationGracePeriodSeconds:
                          description: Seconds that a pod has to transfer leadership and finish open calls before it is killed.
                          type: integer
                          default: 30
                          minimum: 5
                          maximum: 3600
                          format: int64
                        env:
                          description: Additional environment variables of the members and the archiver.
                          type: array
                          maxItems: 64
                          items:
                            type: object
                            properties:
                              name:
                                description: Name of the variable.
                                type: string
                                minLength: 1
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self == 'QUORATE_LOG_LEVEL' || !self.matches('^(QUORATE_.*|NODE_OPTIONS|MALLOC_.*)$')
                                    message: >-
                                      NODE_OPTIONS, MALLOC_* and QUORATE_* are reserved for the operator, except for
                                      QUORATE_LOG_LEVEL
                                    reason: FieldValueForbidden
                              value:
                                description: Value of the variable.
                                type: string
                              valueFrom:
                                description: Source of its value, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                              - name
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        volumes:
                          description: Additional volumes of the pods.
                          type: array
                          maxItems: 16
                          items:
                            type: object
                            properties:
                              name:
                                description: Name of the volume.
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                x-kubernetes-validations:
                                  - rule: >-
                                      !(self in ['data', 'tls', 'client', 'admin', 'peer', 'acl', 'client-ca', 'etcd-client-ca',
                                      'archive', 'ca', 'identity', 'keys', 's3', 's3-ca', 'site'])
                                    message: >-
                                      the names data, tls, client, admin, peer, acl, client-ca, etcd-client-ca, archive, ca,
                                      identity, keys, s3, s3-ca, site are reserved for the operator
                                    reason: FieldValueForbidden
                              configMap:
                                description: A ConfigMap, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              secret:
                                description: A Secret, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              emptyDir:
                                description: An empty folder, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              projected:
                                description: Several sources in one folder, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              downwardAPI:
                                description: Fields of the pod, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              csi:
                                description: A volume of a CSI driver, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              persistentVolumeClaim:
                                description: A claim that all pods share, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                              - name
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        volumeMounts:
                          description: Where the members and the archiver mount these volumes.
                          type: array
                          maxItems: 16
                          items:
                            type: object
                            properties:
                              name:
                                description: Name of a volume in podTemplate.spec.volumes. Sidecars can also read the volume data.
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              mountPath:
                                description: Absolute path in the container.
                                type: string
                                maxLength: 255
                                pattern: ^[/]
                                x-kubernetes-validations:
                                  - rule: >-
                                      !self.matches('^/+((data|archive|app|etc/+quorate|usr/+local/+bin)(/.*)?|(etc|usr|usr/+local)?/*)$')
                                      && !self.matches('/[.][.]?(/|$)')
                                    message: >-
                                      the path must not be in or above /data, /archive, /app, /etc/quorate or /usr/local/bin, and
                                      must not have . or .. as a part
                                    reason: FieldValueForbidden
                              subPath:
                                description: Path in the volume; its root by default.
                                type: string
                                maxLength: 255
                              readOnly:
                                description: Whether the container can only read.
                                type: boolean
                            required:
                              - name
                              - mountPath
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - mountPath
                        initContainers:
                          description: Containers that run before each member and before the archiver.
                          type: array
                          maxItems: 8
                          items:
                            type: object
                            properties:
                              name:
                                description: Name of the container.
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                x-kubernetes-validations:
                                  - rule: '!(self in [''node'', ''archiver'', ''link''])'
                                    message: the names node, archiver and link are reserved for the operator
                                    reason: FieldValueForbidden
                              image:
                                description: Image of the container.
                                type: string
                                minLength: 1
                                maxLength: 512
                              imagePullPolicy:
                                description: Pull policy of the image.
                                type: string
                                enum:
                                  - Always
                                  - IfNotPresent
                                  - Never
                              command:
                                description: Replaces the entrypoint of the image.
                                type: array
                                maxItems: 256
                                items:
                                  type: string
                                x-kubernetes-list-type: atomic
                              args:
                                description: Arguments of the command.
                                type: array
                                maxItems: 256
                                items:
                                  type: string
                                x-kubernetes-list-type: atomic
                              workingDir:
                                description: Working directory.
                                type: string
                                maxLength: 255
                              env:
                                description: Environment variables.
                                type: array
                                maxItems: 64
                                items:
                                  type: object
                                  properties:
                                    name:
                                      description: Name of the variable.
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                    value:
                                      description: Value of the variable.
                                      type: string
                                    valueFrom:
                                      description: Source of its value, as in a pod.
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                    - name
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - name
                              envFrom:
                                description: Sources of variables, as in a pod.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-list-type: atomic
                              ports:
                                description: Ports of the container.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    containerPort:
                                      description: Number of the port.
                                      type: integer
                                      minimum: 1
                                      maximum: 65535
                                      format: int32
                                      x-kubernetes-validations:
                                        - rule: '!(self in [6379, 6380, 7946, 8080, 9000, 7947, 2379, 26379, 6381, 7948])'
                                          message: >-
                                            the ports 6379, 6380, 7946, 8080, 9000, 7947, 2379, 26379, 6381, 7948 are reserved for
                                            the operator
                                          reason: FieldValueForbidden
                                    name:
                                      description: Name of the port.
                                      type: string
                                      minLength: 1
                                      maxLength: 15
                                      x-kubernetes-validations:
                                        - rule: >-
                                            !(self in ['client', 'cluster', 'peer', 'http', 's3', 'chunk', 'etcd', 'sentinel',
                                            'replica', 'link'])
                                          message: >-
                                            the port names client, cluster, peer, http, s3, chunk, etcd, sentinel, replica, link
                                            are reserved for the operator
                                          reason: FieldValueForbidden
                                    protocol:
                                      description: TCP by default.
                                      type: string
                                      enum:
                                        - TCP
                                        - UDP
                                        - SCTP
                                  required:
                                    - containerPort
                                x-kubernetes-list-type: atomic
                              volumeMounts:
                                description: Volumes of the container.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    name:
                                      description: Name of a volume in podTemplate.spec.volumes. Sidecars can also read the volume data.
                                      type: string
                                      maxLength: 63
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                    mountPath:
                                      description: Absolute path in the container.
                                      type: string
                                      maxLength: 255
                                      pattern: ^[/]
                                    subPath:
                                      description: Path in the volume; its root by default.
                                      type: string
                                      maxLength: 255
                                    readOnly:
                                      description: Whether the container can only read.
                                      type: boolean
                                  required:
                                    - name
                                    - mountPath
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - mountPath
                              resources:
                                description: Requests and limits, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              startupProbe:
                                description: Startup probe, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              livenessProbe:
                                description: Liveness probe, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              readinessProbe:
                                description: Readiness probe, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              lifecycle:
                                description: Hooks, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              securityContext:
                                description: All other settings are those of the member, which pass the restricted Pod Security Standard.
                                type: object
                                properties:
                                  runAsUser:
                                    description: User ID; that of the member by default.
                                    type: integer
                                    minimum: 1
                                    maximum: 2147483647
                                    format: int64
                                  runAsGroup:
                                    description: Group ID; that of the member by default.
                                    type: integer
                                    minimum: 1
                                    maximum: 2147483647
                                    format: int64
                                  readOnlyRootFilesystem:
                                    description: True by default.
                                    type: boolean
                              restartPolicy:
                                description: With Always, it starts before the member and keeps running.
                                type: string
                                enum:
                                  - Always
                            required:
                              - name
                              - image
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        sidecars:
                          description: >-
                            Containers that run next to each member, but not next to the archiver. While one isn't ready, Services
                            leave out its member.
                          type: array
                          maxItems: 8
                          items:
                            type: object
                            properties:
                              name:
                                description: Name of the container.
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                x-kubernetes-validations:
                                  - rule: '!(self in [''node'', ''archiver'', ''link''])'
                                    message: the names node, archiver and link are reserved for the operator
                                    reason: FieldValueForbidden
                              image:
                                description: Image of the container.
                                type: string
                                minLength: 1
                                maxLength: 512
                              imagePullPolicy:
                                description: Pull policy of the image.
                                type: string
                                enum:
                                  - Always
                                  - IfNotPresent
                                  - Never
                              command:
                                description: Replaces the entrypoint of the image.
                                type: array
                                maxItems: 256
                                items:
                                  type: string
                                x-kubernetes-list-type: atomic
                              args:
                                description: Arguments of the command.
                                type: array
                                maxItems: 256
                                items:
                                  type: string
                                x-kubernetes-list-type: atomic
                              workingDir:
                                description: Working directory.
                                type: string
                                maxLength: 255
                              env:
                                description: Environment variables.
                                type: array
                                maxItems: 64
                                items:
                                  type: object
                                  properties:
                                    name:
                                      description: Name of the variable.
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                    value:
                                      description: Value of the variable.
                                      type: string
                                    valueFrom:
                                      description: Source of its value, as in a pod.
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                    - name
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - name
                              envFrom:
                                description: Sources of variables, as in a pod.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-list-type: atomic
                              ports:
                                description: Ports of the container.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    containerPort:
                                      description: Number of the port.
                                      type: integer
                                      minimum: 1
                                      maximum: 65535
                                      format: int32
                                      x-kubernetes-validations:
                                        - rule: '!(self in [6379, 6380, 7946, 8080, 9000, 7947, 2379, 26379, 6381, 7948])'
                                          message: >-
                                            the ports 6379, 6380, 7946, 8080, 9000, 7947, 2379, 26379, 6381, 7948 are reserved for
                                            the operator
                                          reason: FieldValueForbidden
                                    name:
                                      description: Name of the port.
                                      type: string
                                      minLength: 1
                                      maxLength: 15
                                      x-kubernetes-validations:
                                        - rule: >-
                                            !(self in ['client', 'cluster', 'peer', 'http', 's3', 'chunk', 'etcd', 'sentinel',
                                            'replica', 'link'])
                                          message: >-
                                            the port names client, cluster, peer, http, s3, chunk, etcd, sentinel, replica, link
                                            are reserved for the operator
                                          reason: FieldValueForbidden
                                    protocol:
                                      description: TCP by default.
                                      type: string
                                      enum:
                                        - TCP
                                        - UDP
                                        - SCTP
                                  required:
                                    - containerPort
                                x-kubernetes-list-type: atomic
                              volumeMounts:
                                description: Volumes of the container.
                                type: array
                                maxItems: 16
                                items:
                                  type: object
                                  properties:
                                    name:
                                      description: Name of a volume in podTemplate.spec.volumes. Sidecars can also read the volume data.
                                      type: string
                                      maxLength: 63
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                    mountPath:
                                      description: Absolute path in the container.
                                      type: string
                                      maxLength: 255
                                      pattern: ^[/]
                                    subPath:
                                      description: Path in the volume; its root by default.
                                      type: string
                                      maxLength: 255
                                    readOnly:
                                      description: Whether the container can only read.
                                      type: boolean
                                  required:
                                    - name
                                    - mountPath
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - mountPath
                              resources:
                                description: Requests and limits, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              startupProbe:
                                description: Startup probe, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              livenessProbe:
                                description: Liveness probe, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              readinessProbe:
                                description: Readiness probe, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              lifecycle:
                                description: Hooks, as in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              securityContext:
                                description: All other settings are those of the member, which pass the restricted Pod Security Standard.
                                type: object
                                properties:
                                  runAsUser:
                                    description: User ID; that of the member by default.
                                    type: integer
                                    minimum: 1
                                    maximum: 2147483647
                                    format: int64
                                  runAsGroup:
                                    description: Group ID; that of the member by default.
                                    type: integer
                                    minimum: 1
                                    maximum: 2147483647
                                    format: int64
                                  readOnlyRootFilesystem:
                                    description: True by default.
                                    type: boolean
                            required:
                              - name
                              - image
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                      x-kubernetes-validations:
                        - rule: >-
                            !has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name
                            == m.name))
                          message: each mount must name a volume in podTemplate.spec.volumes
                          fieldPath: .volumeMounts
                        - rule: >-
                            !has(self.initContainers) || self.initContainers.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m,
                            has(self.volumes) && self.volumes.exists(v, v.name == m.name)))
                          message: each mount must name a volume in podTemplate.spec.volumes
                          fieldPath: .initContainers
                        - rule: >-
                            !has(self.sidecars) || self.sidecars.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m, m.name ==
                            'data' && has(m.readOnly) && m.readOnly || has(self.volumes) && self.volumes.exists(v, v.name ==
                            m.name)))
                          message: each mount of a sidecar must name a volume in podTemplate.spec.volumes, or data with readOnly
                          fieldPath: .sidecars
                        - rule: >-
                            !has(self.sidecars) || !has(self.initContainers) || self.sidecars.all(c, self.initContainers.all(i,
                            i.name != c.name))
                          message: a sidecar must not have the name of an init container
                          fieldPath: .sidecars
              x-kubernetes-validations:
                - rule: '!has(self.auth.passwordSecretRef) || self.auth.enabled'
                  message: auth.passwordSecretRef requires auth.enabled
                  fieldPath: .auth.passwordSecretRef
                - rule: '!has(self.users) || size(self.users) == 0 || self.auth.enabled'
                  message: 'users require auth.enabled: without it, every client has all permissions'
                  fieldPath: .users
                - rule: >-
                    !has(self.replication.minReplicasToAck) || self.replication.minReplicasToAck == 0 || self.replication.protocol
                    == 'PrimaryReplica' && self.replication.minReplicasToAck * 2 < self.replicas
                  message: >-
                    replication.minReplicasToAck only applies to the protocol PrimaryReplica, and must be at most half of the
                    other members
                  fieldPath: .replication.minReplicasToAck
                - rule: has(self.version) != has(self.image)
                  message: set either spec.version (the tag in the operator's own image repository) or spec.image, but not both
                - rule: >-
                    !(isQuantity(self.storage.size) && isQuantity(self.podTemplate.spec.resources.limits.memory) &&
                    (!has(self.limits.dataBytesMax) || isQuantity(self.limits.dataBytesMax)) && (!has(self.limits.maxDataBytes) ||
                    isQuantity(self.limits.maxDataBytes))) || !has(self.version) || !self.version.matches('^0[.][1-4][.]') ||
                    (has(self.limits.dataBytesMax) && self.limits.dataBytesMax != '0' ?
                    quantity(self.limits.dataBytesMax).asApproximateFloat() : has(self.limits.maxDataBytes) &&
                    self.limits.maxDataBytes != '0' ? quantity(self.limits.maxDataBytes).asApproximateFloat() :
                    quantity(self.podTemplate.spec.resources.limits.memory).asApproximateFloat() * 0.4) <=
                    quantity(self.podTemplate.spec.resources.limits.memory).asApproximateFloat() * 0.4
                  message: >-
                    limits.dataBytesMax must be at most 40% of podTemplate.spec.resources.limits.memory: all members hold the same
                    data and would run out of memory at the same time
                  fieldPath: .limits.dataBytesMax
                - rule: >-
                    !(isQuantity(self.storage.size) && isQuantity(self.podTemplate.spec.resources.limits.memory) &&
                    (!has(self.limits.dataBytesMax) || isQuantity(self.limits.dataBytesMax)) && (!has(self.limits.maxDataBytes) ||
                    isQuantity(self.limits.maxDataBytes))) || (has(self.limits.dataBytesMax) && self.limits.dataBytesMax != '0' ||
                    has(self.limits.maxDataBytes) && self.limits.maxDataBytes != '0') && (!has(self.version) ||
                    !self.version.matches('^0[.][1-4][.]')) || quantity(self.storage.size).asApproximateFloat() >=
                    (has(self.limits.dataBytesMax) && self.limits.dataBytesMax != '0' ?
                    quantity(self.limits.dataBytesMax).asApproximateFloat() : has(self.limits.maxDataBytes) &&
                    self.limits.maxDataBytes != '0' ? quantity(self.limits.maxDataBytes).asApproximateFloat() :
                    quantity(self.podTemplate.spec.resources.limits.memory).asApproximateFloat() * 0.4) * 3.0 + 268435456.0
                  message: >-
                    storage.size is too small for the data: it must be at least three times limits.dataBytesMax (by default 40% of
                    the memory limit) plus 256Mi, to hold the snapshot, the log and the reserve
                  fieldPath: .storage.size
                - rule: >-
                    !has(self.version) || !self.version.matches('^0[.][1-6][.]') || !(isQuantity(self.storage.size) &&
                    isQuantity(self.podTemplate.spec.resources.limits.memory) && (!has(self.limits.dataBytesMax) ||
                    isQuantity(self.limits.dataBytesMax)) && (!has(self.limits.maxDataBytes) ||
                    isQuantity(self.limits.maxDataBytes))) || !(has(self.limits.dataBytesMax) && self.limits.dataBytesMax != '0'
                    || has(self.limits.maxDataBytes) && self.limits.maxDataBytes != '0') || (has(self.limits.dataBytesMax) &&
                    self.limits.dataBytesMax != '0' ? quantity(self.limits.dataBytesMax).asApproximateFloat() :
                    has(self.limits.maxDataBytes) && self.limits.maxDataBytes != '0' ?
                    quantity(self.limits.maxDataBytes).asApproximateFloat() :
                    quantity(self.podTemplate.spec.resources.limits.memory).asApproximateFloat() * 0.4) <=
                    quantity(self.storage.size).asApproximateFloat() * 0.4
                  message: 'storage.size is too small for the data: up to version 0.6, limits.dataBytesMax can be at most 40% of it'
                  fieldPath: .storage.size
                - rule: >-
                    !has(self.limits.dataBytesMax) || self.limits.dataBytesMax != '0' || !has(self.version) ||
                    !self.version.matches('^0[.][1-6][.]')
                  message: limits.dataBytesMax can only be 0 from version 0.7.0 on
                  fieldPath: .limits.dataBytesMax
                - rule: >-
                    !(has(self.interfaces) && has(self.interfaces.etcd) && has(self.interfaces.etcd.enabled) &&
                    self.interfaces.etcd.enabled) || self.replication.protocol != 'PrimaryReplica'
                  message: >-
                    interfaces.etcd cannot be used with the protocol PrimaryReplica: a failover could lose revisions that clients
                    have seen
                  reason: FieldValueForbidden
                  fieldPath: .interfaces.etcd
                - rule: >-
                    !(has(self.interfaces) && has(self.interfaces.etcd) && has(self.interfaces.etcd.enabled) &&
                    self.interfaces.etcd.enabled) || !has(self.interfaces.etcd.clientCASecretName) || (self.auth.enabled &&
                    self.tls.clients != 'Disabled')
                  message: interfaces.etcd.clientCASecretName requires auth.enabled, and tls.clients must be AcceptBoth or Require
                  reason: FieldValueForbidden
                  fieldPath: .interfaces.etcd.clientCASecretName
                - rule: >-
                    !(has(self.interfaces) && has(self.interfaces.s3) && has(self.interfaces.s3.enabled) &&
                    self.interfaces.s3.enabled) || self.replication.protocol != 'PrimaryReplica'
                  message: >-
                    interfaces.s3 cannot be used with the protocol PrimaryReplica: a failover could bring back objects whose
                    content was deleted
                  reason: FieldValueForbidden
                  fieldPath: .interfaces.s3
                - rule: >-
                    !(has(oldSelf.interfaces) && has(oldSelf.interfaces.s3) && has(oldSelf.interfaces.s3.enabled) &&
                    oldSelf.interfaces.s3.enabled) || (has(self.interfaces) && has(self.interfaces.s3) &&
                    has(self.interfaces.s3.enabled) && self.interfaces.s3.enabled)
                  message: 'interfaces.s3 cannot be disabled: the members would stop repairing the content of objects'
                  reason: FieldValueForbidden
                  fieldPath: .interfaces.s3
                - rule: >-
                    !has(self.eviction) || !has(self.eviction.databases) || self.eviction.databases.all(each, each <
                    (has(self.databases) ? self.databases : 16))
                  message: eviction.databases must be below spec.databases, which is 16 by default
                  fieldPath: .eviction.databases
                - rule: '!has(self.eviction) || !has(self.eviction.prefixes) || self.eviction.prefixes.all(each, !each.endsWith(''*''))'
                  message: 'eviction.prefixes are not patterns: remove the * at the end'
                  fieldPath: .eviction.prefixes
                - rule: >-
                    !has(self.sites) || !has(self.sites.peer.archive) || self.shards == 1 && (!has(self.autoscale) ||
                    !has(self.autoscale.shardsMax) || self.autoscale.shardsMax == 1)
                  message: 'shards and autoscale.shardsMax must be 1 with sites.peer.archive: use sites.peer.address'
                  fieldPath: .shards
                - rule: >-
                    !has(self.sites) || !has(self.sites.peer.archive) || !has(self.interfaces) || !has(self.interfaces.s3) ||
                    !has(self.interfaces.s3.enabled) || !self.interfaces.s3.enabled
                  message: 'interfaces.s3 cannot be enabled with sites.peer.archive: use sites.peer.address'
                  fieldPath: .sites
                - rule: '!has(self.sites) || !has(self.sites.peer.archive) || has(self.backup)'
                  message: 'sites.peer.archive needs backup: the other site reads the archive of this one'
                  fieldPath: .backup
            status:
              description: The observed state. Only the operator writes it.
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
                operator:
                  description: >-
                    The operator that manages this cluster: namespace and name of its Lease. Other operators do not touch the
                    cluster while observedAt is recent.
                  type: string
                  maxLength: 320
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
                selector:
                  description: Label selector of the pods, for the scale subresource.
                  type: string
                  maxLength: 1024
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
                sharding:
                  description: >-
                    Present while the cluster has, or should have, more than one shard. Then the conditions, phase, blockedBy,
                    ready, quorum and version cover all shards. The other fields about members describe shard 0; each further
                    shard has a StorageShard.
                  type: object
                  properties:
                    shards:
                      description: Number of shards that exist, including those that are being added or removed.
                      type: integer
                      minimum: 0
                      format: int32
                    slotsMin:
                      description: Slots of the shard with the fewest; absent unless all shards have a leader.
                      type: integer
                      minimum: 0
                      format: int32
                    slotsMax:
                      description: Slots of the shard with the most; absent unless all shards have a leader.
                      type: integer
                      minimum: 0
                      format: int32
                    slotsLeft:
                      description: Approximate number of slots that still have to move; absent if unknown.
                      type: integer
                      minimum: 0
                      format: int32
                    moves:
                      description: The moves of slots that are in progress.
                      type: array
                      maxItems: 32
                      items:
                        type: object
                        properties:
                          source:
                            description: The shard that owns the slots.
                            type: integer
                            minimum: 0
                            format: int32
                          target:
                            description: The shard that receives them.
                            type: integer
                            minimum: 0
                            format: int32
                          slots:
                            description: Number of slots.
                            type: integer
                            minimum: 0
                            format: int32
                          phase:
                            description: >-
                              starting, copying, throttled (writes to these slots are slowed down), sealed (their commands wait
                              for the new owner) or cancelling.
                            type: string
                            maxLength: 32
                          problem:
                            description: Why the last attempt failed. The members keep trying.
                            type: string
                            maxLength: 1024
                        required:
                          - source
                          - target
                          - slots
                          - phase
                      x-kubernetes-list-type: atomic
                    restores:
                      description: The shards that are being restored from an archive.
                      type: array
                      maxItems: 1000
                      items:
                        type: object
                        properties:
                          shard:
                            description: Number of the shard.
                            type: integer
                            minimum: 0
                            format: int32
                          memberId:
                            description: ID of the empty member that receives the data.
                            type: string
                            minLength: 16
                            maxLength: 16
                          newClusterId:
                            description: Cluster ID of the shard.
                            type: string
                            maxLength: 63
                          clusterId:
                            description: ID of the cluster that wrote the archive.
                            type: string
                            maxLength: 63
                          time:
                            description: 'In a restored cluster: the time that all shards are restored to.'
                            type: string
                            format: date-time
                          shards:
                            description: 'In a restored cluster: the number of shards that share the data.'
                            type: integer
                            minimum: 0
                            format: int32
                          generation:
                            description: 'For a lost shard: the generation that it starts.'
                            type: integer
                            minimum: 0
                            format: int32
                          owners:
                            description: 'For a lost shard: the slots of the running shards.'
                            type: string
                          alsoLost:
                            description: 'For a lost shard: the other lost shards.'
                            type: array
                            maxItems: 1000
                            items:
                              type: integer
                              minimum: 0
                            x-kubernetes-list-type: atomic
                        required:
                          - shard
                          - memberId
                          - newClusterId
                          - clusterId
                      x-kubernetes-list-type: atomic
                    lost:
                      description: The shards whose members all have new, empty volumes.
                      type: array
                      maxItems: 1000
                      items:
                        type: integer
                        minimum: 0
                      x-kubernetes-list-type: atomic
                    disrupted:
                      description: The shards that may restart or remove healthy members now. The others wait (spec.disruptionsMax).
                      type: array
                      maxItems: 32
                      items:
                        type: integer
                        minimum: 0
                      x-kubernetes-list-type: atomic
                  required:
                    - shards
                crossSlotWarning:
                  description: >-
                    Present if a running member has received commands with keys in different slots. Such commands fail if there is
                    more than one shard.
                  type: string
                  maxLength: 1024
                sentinelWarning:
                  description: >-
                    Present if Sentinel is enabled and spec.service.type is NodePort or LoadBalancer, until you set
                    spec.service.publishSentinel.
                  type: string
                  maxLength: 1024
                networkPolicyWarning:
                  description: Present if another NetworkPolicy selects the members, until you set spec.networkPolicy.clients.
                  type: string
                  maxLength: 1024
                volumeWarning:
                  description: >-
                    Present if the file system of a member is more than twice as large as its claim, so that spec.storage.size
                    limits nothing.
                  type: string
                  maxLength: 1024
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
                autoscale:
                  description: >-
                    What the operator has decided because of spec.autoscale. A value applies up to its bound, and only if the spec
                    has a lower one.
                  type: object
                  properties:
                    storageSize:
                      description: Replaces spec.storage.size.
                      type: string
                      maxLength: 32
                    storageGrowthTimes:
                      description: When the volumes last grew. Each further step within a day is larger.
                      type: array
                      maxItems: 4
                      items:
                        type: string
                        maxLength: 32
                      x-kubernetes-list-type: atomic
                    attributesClass:
                      description: The VolumeAttributesClass whose change was counted last.
                      type: string
                      maxLength: 253
                    attributesChangeTimes:
                      description: When the volumes last got another VolumeAttributesClass. Some disks count that like a growth.
                      type: array
                      maxItems: 4
                      items:
                        type: string
                        maxLength: 32
                      x-kubernetes-list-type: atomic
                    restoreRetryTime:
                      description: When a failing restore last got more shards, or more room for objects.
                      type: string
                      maxLength: 32
                    memory:
                      description: Replaces spec.podTemplate.spec.resources.limits.memory.
                      type: string
                      maxLength: 32
                    shards:
                      description: Replaces spec.shards.
                      type: integer
                      minimum: 1
                      maximum: 1000
                      format: int32
                tls:
                  description: The last TLS settings that all running members had loaded.
                  type: object
                  properties:
                    clients:
                      description: Mode for Redis clients.
                      type: string
                      enum:
                        - Disabled
                        - AcceptBoth
                        - Require
                    members:
                      description: Mode between members.
                      type: string
                      enum:
                        - Disabled
                        - AcceptBoth
                        - Require
                    http:
                      description: Mode for HTTP.
                      type: string
                      enum:
                        - Disabled
                        - AcceptBoth
                        - Require
                    clientCertificates:
                      description: Whether Redis clients may or must have a certificate.
                      type: string
                      enum:
                        - Optional
                        - Required
                    source:
                      description: Where the certificate came from.
                      type: string
                      enum:
                        - Operator
                        - Secret
                        - Issuer
                    expiresAt:
                      description: When the certificate expires.
                      type: string
                      maxLength: 64
                      format: date-time
                  required:
                    - clients
                    - members
                    - http
                    - source
                    - expiresAt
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
                backup:
                  description: State of the archive; absent without spec.backup.
                  type: object
                  properties:
                    state:
                      description: >-
                        Starting until the archiver has verified the archive, then Archiving or Failing. Stopped while the cluster
                        is hibernated or not created yet.
                      type: string
                      enum:
                        - Starting
                        - Archiving
                        - Failing
                        - Stopped
                    since:
                      description: When the state last changed.
                      type: string
                      format: date-time
                    silentSince:
                      description: When the archiver stopped answering in the middle of its start.
                      type: string
                      format: date-time
                    message:
                      description: Why the state is not Archiving.
                      type: string
                      maxLength: 1024
                    warning:
                      description: Why archiving will fail unless you act.
                      type: string
                      maxLength: 1024
                    archive:
                      description: Identifies the archive that has these times.
                      type: string
                      maxLength: 64
                    earliestRecoverableTime:
                      description: Earliest time that you can restore to.
                      type: string
                      format: date-time
                    latestRecoverableTime:
                      description: Latest time up to which the archive was restored and had the same state hash as the members.
                      type: string
                      format: date-time
                    lastVerifiedTime:
                      description: When that comparison was made.
                      type: string
                      format: date-time
                    lastBackupTime:
                      description: Time of the newest verified backup.
                      type: string
                      format: date-time
                    gaps:
                      description: >-
                        Periods that you cannot restore to, because the archive lacks their log or content of their objects. If
                        there are more than 8, the oldest are shown as one.
                      type: array
                      maxItems: 8
                      items:
                        type: object
                        properties:
                          from:
                            description: Last recoverable time before the gap.
                            type: string
                            format: date-time
                          to:
                            description: First recoverable time after the gap; absent until a new backup has ended it.
                            type: string
                            format: date-time
                      x-kubernetes-list-type: atomic
                  required:
                    - state
                sites:
                  description: Role of this site, and state of the replication; absent without spec.sites.
                  type: object
                  properties:
                    role:
                      description: 'Only a Primary takes writes. Fenced: it has stopped, and may have writes that the other site lacks.'
                      type: string
                      enum:
                        - Primary
                        - Standby
                        - Fenced
                    state:
                      description: >-
                        Connected while the standby follows the primary. ArchiveOnly: a primary that cannot see its standby.
                        Otherwise, see the message.
                      type: string
                      enum:
                        - Starting
                        - Connected
                        - ArchiveOnly
                        - Copying
                        - SwitchingOver
                        - Disconnected
                        - Diverged
                        - TwoPrimaries
                        - Failing
                        - Stopped
                    since:
                      description: When the state last changed.
                      type: string
                      format: date-time
                    message:
                      description: What happens, and what you can do.
                      type: string
                      maxLength: 1024
                    lagSeconds:
                      description: The standby has all writes that are older than this. Rounded up.
                      type: integer
                      format: int64
                    lagBytes:
                      description: Size of the log that the standby has not received, as far as it knows. For an archive, an estimate.
                      type: integer
                      format: int64
                    completeThrough:
                      description: 'On a standby that is not Connected: it has every write that was acknowledged by this time.'
                      type: string
                      format: date-time
                    lostAfter:
                      description: 'After a promotion: later writes of the previous primary may be lost.'
                      type: string
                      format: date-time
                    confirmation:
                      description: >-
                        The value for the annotations quorate.io/promote-site and quorate.io/discard-site-data. It changes with
                        every change of a role, when the standby follows again, and when the link restarts. Absent while a copy is
                        incomplete.
                      type: string
                      maxLength: 128
                  required:
                    - state
                restore:
                  description: Progress of the restore from spec.restoreFrom or spec.backup.
                  type: object
                  properties:
                    state:
                      description: >-
                        A failing restore is retried. Refused: it would repeat an earlier restore, and drop the writes since. A
                        completed one is never repeated.
                      type: string
                      enum:
                        - Restoring
                        - Failing
                        - Refused
                        - Completed
                    since:
                      description: When the state last changed.
                      type: string
                      format: date-time
                    message:
                      description: What the restore is waiting for, or why it fails.
                      type: string
                      maxLength: 1024
                    memberId:
                      description: ID of the empty member that receives the data.
                      type: string
                      minLength: 16
                      maxLength: 16
                    time:
                      description: Time that the data was restored to.
                      type: string
                      format: date-time
                    clusterId:
                      description: ID of the cluster whose data was restored.
                      type: string
                      minLength: 1
                      maxLength: 63
                    origin:
                      description: Identifies the requested data, also after spec.restoreFrom is removed.
                      type: string
                      maxLength: 64
                    surveyed:
                      description: Identifies the request that was checked against the archive of spec.backup.
                      type: string
                      maxLength: 64
                  required:
                    - state
                hibernation:
                  description: Whether the archive has the last writes before a hibernation; absent without spec.backup.
                  type: object
                  properties:
                    state:
                      description: >-
                        Archiving while the members reject writes and the archive catches up. Then they stop: Archived if it has
                        all writes, otherwise Incomplete.
                      type: string
                      enum:
                        - Archiving
                        - Archived
                        - Incomplete
                    since:
                      description: When the state last changed.
                      type: string
                      format: date-time
                    message:
                      description: What the hibernation is waiting for, or which writes the archive may lack.
                      type: string
                      maxLength: 1024
                    frozenTime:
                      description: No write was accepted after this time.
                      type: string
                      format: date-time
                    frozenTerms:
                      description: Identifies the leaders at that time.
                      type: string
                      maxLength: 64
                    archive:
                      description: Identifies the archive that has all writes.
                      type: string
                      maxLength: 64
                  required:
                    - state
                restoreInPlace:
                  description: Progress of spec.restoreInPlace. The operator records each state before it acts on it.
                  type: object
                  properties:
                    state:
                      description: >-
                        Checking the archive; Frozen against writes for the final backup; Deleting the members; Restoring;
                        Completed. Refused: the data is unchanged.
                      type: string
                      enum:
                        - Checking
                        - Frozen
                        - Deleting
                        - Restoring
                        - Completed
                        - Refused
                    since:
                      description: When the state last changed.
                      type: string
                      format: date-time
                    message:
                      description: What the restore is waiting for, or why it was refused.
                      type: string
                      maxLength: 1024
                    request:
                      description: Identifies the content of spec.restoreInPlace.
                      type: string
                      maxLength: 64
                    confirm:
                      description: Its confirmation.
                      type: string
                      maxLength: 128
                    point:
                      description: What is restored.
                      type: object
                      properties:
                        time:
                          description: >-
                            Time to restore to, such as 2026-03-01T14:30:00Z. Without time and backup, everything in the archive
                            is restored.
                          type: string
                          format: date-time
                        backup:
                          description: Name or ID of a backup to restore, without the writes after it.
                          type: string
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        clusterId:
                          description: ID of the cluster that wrote it. Only needed if several clusters in the archive match.
                          type: string
                          minLength: 1
                          maxLength: 63
                        damagedObjects:
                          description: >-
                            What to do if the archived content of an S3 object is missing or damaged: Fail, the default, or Skip
                            that object.
                          type: string
                          enum:
                            - Fail
                            - Skip
                    finalBackup:
                      description: Name of the backup with the data from before the restore.
                      type: string
                      maxLength: 253
                    finalBackupUid:
                      description: Identifies the request for that backup.
                      type: string
                      maxLength: 64
                    clusterId:
                      description: ID of the restored cluster. It only changes if there have been several shards.
                      type: string
                      minLength: 1
                      maxLength: 63
                    generation:
                      description: Number of the generation that the restore starts.
                      type: integer
                      minimum: 2
                      format: int64
                    kept:
                      description: What the new members get from the old ones. Present until they are healthy.
                      type: object
                      properties:
                        volumeSize:
                          description: Size of the old volumes, which may exceed spec.storage.size.
                          type: string
                          maxLength: 64
                        template:
                          description: The last healthy pod template as JSON, if an update was not finished.
                          type: string
                          maxLength: 65536
                        podSpec:
                          description: Identifies that update. Any other one replaces the template.
                          type: string
                          maxLength: 64
                      required:
                        - volumeSize
                    siteEpoch:
                      description: 'With spec.sites: the epoch of the primary, which the restored cluster keeps.'
                      type: integer
                      minimum: 0
                      format: int64
                  required:
                    - state
                    - request
                    - confirm
                    - point
                restoreDrill:
                  description: The restore drills of spec.backup.drill.
                  type: object
                  properties:
                    result:
                      description: Result of the last drill; absent before the first.
                      type: string
                      enum:
                        - Passed
                        - Failed
                    message:
                      description: Why it failed.
                      type: string
                      maxLength: 1024
                    time:
                      description: When it started.
                      type: string
                      format: date-time
                    durationSeconds:
                      description: How long it took to read and verify all data.
                      type: integer
                      minimum: 0
                      format: int64
                    restoredTime:
                      description: Time that it restored the data to.
                      type: string
                      format: date-time
                    keys:
                      description: Number of restored keys, including etcd keys and S3 objects.
                      type: integer
                      minimum: 0
                      format: int64
                    nextTime:
                      description: When the next drill is due. It is in the past while a drill runs.
                      type: string
                      format: date-time
                binding:
                  description: The Secret with which applications connect as the default user. It follows the Service Binding specification.
                  type: object
                  properties:
                    name:
                      description: Name of the Secret.
                      type: string
                      maxLength: 253
                  required:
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
                interfaces:
                  description: >-
                    What the APIs in spec.interfaces stored at observedAt; absent while no leader is confirmed. While clients
                    write, the numbers are refreshed about once a minute.
                  type: object
                  properties:
                    s3:
                      description: The data of the S3 API.
                      type: object
                      properties:
                        buckets:
                          description: Number of buckets.
                          type: integer
                          minimum: 0
                          format: int64
                        objects:
                          description: Number of objects in all buckets.
                          type: integer
                          minimum: 0
                          format: int64
                        uploads:
                          description: Number of multipart uploads in progress.
                          type: integer
                          minimum: 0
                          format: int64
                        contentBytes:
                          description: Size of one copy of the content of objects and uploads, in all shards together.
                          type: integer
                          minimum: 0
                          format: int64
                        memoryBytes:
                          description: Size of the names, and of small objects. It counts towards spec.limits.dataBytesMax.
                          type: integer
                          minimum: 0
                          format: int64
                        chunksLackingCopies:
                          description: Number of chunks that are not on a majority of the voters, including the lost ones.
                          type: integer
                          minimum: 0
                          format: int64
                        chunksLost:
                          description: Number of chunks of which no member has an intact copy.
                          type: integer
                          minimum: 0
                          format: int64
                        freeBytes:
                          description: Room for more objects on the fullest volume, after the reserve for the log.
                          type: integer
                          minimum: 0
                          format: int64
                        volumeUsedBytes:
                          description: Used space on that volume, including the log and the snapshots.
                          type: integer
                          minimum: 0
                          format: int64
                        volumeBytes:
                          description: Size of that volume.
                          type: integer
                          minimum: 0
                          format: int64
                      required:
                        - buckets
                        - objects
                        - uploads
                        - contentBytes
                        - memoryBytes
                        - chunksLackingCopies
                        - chunksLost
                    etcd:
                      description: The data of the etcd API; also present if it has keys but is not enabled.
                      type: object
                      properties:
                        keys:
                          description: Number of keys.
                          type: integer
                          minimum: 0
                          format: int64
                        revision:
                          description: Current revision.
                          type: integer
                          minimum: 0
                          format: int64
                        compactedRevision:
                          description: Oldest revision that clients can read or watch; 0 before the first compaction.
                          type: integer
                          minimum: 0
                          format: int64
                        leases:
                          description: Number of leases.
                          type: integer
                          minimum: 0
                          format: int64
                        watches:
                          description: Number of watches on all members that answered.
                          type: integer
                          minimum: 0
                          format: int64
                        memoryBytes:
                          description: Size of the keys, values and their history. It counts towards spec.limits.dataBytesMax.
                          type: integer
                          minimum: 0
                          format: int64
                      required:
                        - keys
                        - revision
                        - compactedRevision
                        - leases
                        - watches
                        - memoryBytes
                storage:
                  description: >-
                    Usage of the volumes and caches in all shards at observedAt; absent if no member reports it. Changes appear
                    within about a minute.
                  type: object
                  properties:
                    volumeUsedPercent:
                      description: Used space on the fullest volume.
                      type: integer
                      minimum: 0
                      format: int32
                    dataUsedPercent:
                      description: Data of the fullest member, as a share of its limit. At 100, writes fail or evict keys.
                      type: integer
                      minimum: 0
                      format: int32
                    cacheHitPercent:
                      description: Share of the pages that commands found in memory during a minute, on the member with the lowest.
                      type: integer
                      minimum: 0
                      format: int32
                    pageWaitPercent:
                      description: Share of that minute in which any command waited for a page, on the member with the highest.
                      type: integer
                      minimum: 0
                      format: int32
                  required:
                    - volumeUsedPercent
                    - dataUsedPercent
                    - cacheHitPercent
                    - pageWaitPercent
                localReads:
                  description: >-
                    With spec.replication.reads: Lease, the leases and reads in all shards at observedAt. Changes appear within
                    about a minute.
                  type: object
                  properties:
                    leaseHolders:
                      description: Members that hold a lease, at most 128. A follower has one only while clients read through it.
                      type: array
                      maxItems: 128
                      items:
                        type: string
                        maxLength: 253
                      x-kubernetes-list-type: atomic
                    percent:
                      description: Share of the reads in one minute that needed no round trip between members; absent if there were no reads.
                      type: integer
                      minimum: 0
                      maximum: 100
                      format: int32
                  required:
                    - leaseHolders
                users:
                  description: The users, including the default user.
                  type: array
                  maxItems: 256
                  items:
                    type: object
                    properties:
                      name:
                        description: Name of the user.
                        type: string
                        maxLength: 63
                      state:
                        description: >-
                          Applied: all ready members have the current rules and passwords. Pending: not all have confirmed them.
                          Removing: the user is no longer in the spec, but a member may still accept it. Failed: see the message.
                        type: string
                        enum:
                          - Applied
                          - Pending
                          - Removing
                          - Failed
                      message:
                        description: Why the state is not Applied.
                        type: string
                        maxLength: 1024
                      binding:
                        description: The Secret with which applications connect as this user.
                        type: object
                        properties:
                          name:
                            description: Name of the Secret.
                            type: string
                            maxLength: 253
                        required:
                          - name
                      previousPasswordExpiresAt:
                        description: When the operator revokes the previous password.
                        type: string
                        maxLength: 64
                        format: date-time
                    required:
                      - name
                      - state
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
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
                founding:
                  description: Written by version 0.1.0. The operator moves it to bootstrap.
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
                keptVolumes:
                  description: Written by version 0.1.0. The operator moves it to retainedVolumes.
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
                      reclaimPolicy:
                        description: Reclaim policy that it had before.
                        type: string
                        maxLength: 32
                    required:
                      - volume
                      - member
                      - reclaimPolicy
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - volume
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
              default:
                observedGeneration: 0
          required:
            - spec
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: >-
                the name of a StorageCluster must be a DNS label of at most 40 characters that starts with a letter: its Services
                and pods are named after it
            - rule: >-
                !has(self.status) || !has(self.status.clusterId) || (has(self.spec.adoptClusterId) ? self.spec.adoptClusterId ==
                (has(oldSelf.spec.adoptClusterId) ? oldSelf.spec.adoptClusterId : self.status.clusterId) :
                !has(oldSelf.spec.adoptClusterId))
              message: 'spec.adoptClusterId cannot be changed: this StorageCluster already has a cluster (see status.clusterId)'
              reason: FieldValueForbidden
              fieldPath: .spec.adoptClusterId
            - rule: >-
                has(self.status) && has(self.status.clusterId) ? !has(self.spec.restoreFrom) || has(oldSelf.spec.restoreFrom) &&
                self.spec.restoreFrom == oldSelf.spec.restoreFrom : has(self.spec.restoreFrom) || !has(oldSelf.spec.restoreFrom)
                || has(self.spec.backup) && has(self.status) && has(self.status.restore) && self.status.restore.state == "Refused"
              message: >-
                spec.restoreFrom cannot be added later, removed during the restore, or changed after it; create a new
                StorageCluster instead
              reason: FieldValueForbidden
              fieldPath: .spec.restoreFrom
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
