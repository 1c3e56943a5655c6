# Generated from src/api by `make generate`; changes belong there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backups.quorate.io
spec:
  group: quorate.io
  names:
    kind: Backup
    listKind: BackupList
    plural: backups
    singular: backup
    shortNames:
      - qbackup
    categories:
      - quorate
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .spec.cluster
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Time
          type: string
          jsonPath: .status.time
        - name: Keys
          type: integer
          jsonPath: .status.keys
        - name: Full
          type: boolean
          jsonPath: .status.full
        - name: Kept
          type: boolean
          jsonPath: .status.kept
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: A named state of a StorageCluster in its archive, verified by restoring it.
          type: object
          properties:
            apiVersion:
              description: Version of this resource.
              type: string
            kind:
              description: Backup.
              type: string
            metadata:
              type: object
              properties:
                name:
                  type: string
                  maxLength: 253
            spec:
              description: The cluster to back up.
              type: object
              properties:
                cluster:
                  description: Name of a StorageCluster in this namespace that has spec.backup.
                  type: string
                  maxLength: 253
                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: cluster cannot be changed
                      reason: FieldValueForbidden
                deadlineSeconds:
                  description: >-
                    Seconds after its creation at which an unfinished Backup fails, unless it still makes progress. Until then, it
                    is retried.
                  type: integer
                  default: 3600
                  minimum: 1
                  maximum: 86400
                  format: int32
                keep:
                  description: If true, the backup is exempt from the recovery window, even after this resource is deleted.
                  type: boolean
                full:
                  description: >-
                    If true, the backup uploads a snapshot of all data, as it does with keep. Otherwise, it only does so if one is
                    due.
                  type: boolean
              required:
                - cluster
            status:
              description: The observed state. Only the operator writes it.
              type: object
              properties:
                phase:
                  description: >-
                    Completed once the backup was restored from the archive and verified. Expired once it is no longer in the
                    archive.
                  type: string
                  enum:
                    - Pending
                    - Running
                    - Completed
                    - Failed
                    - Expired
                id:
                  description: ID of the backup in the archive.
                  type: string
                  maxLength: 64
                clusterId:
                  description: ID of the cluster.
                  type: string
                  maxLength: 63
                time:
                  description: The backup contains the data as of this time.
                  type: string
                  format: date-time
                verifiedTime:
                  description: When it was restored from the archive and compared.
                  type: string
                  format: date-time
                index:
                  description: Index of its last log entry.
                  type: integer
                  minimum: 0
                  format: int64
                stateHash:
                  description: State hash of the leader at this index, and of the restored data.
                  type: string
                  maxLength: 16
                keys:
                  description: Number of keys, including etcd keys and S3 objects.
                  type: integer
                  minimum: 0
                  format: int64
                bytes:
                  description: Size of the snapshot that a restore starts from, before compression.
                  type: integer
                  minimum: 0
                  format: int64
                full:
                  description: Whether it was taken with a snapshot of every shard, rather than as a point in the log.
                  type: boolean
                uploadedBytes:
                  description: >-
                    What it added to the archive: its snapshots, and the log since the previous backup. Before compression, and
                    without the content of S3 objects.
                  type: integer
                  minimum: 0
                  format: int64
                kept:
                  description: Whether the archive has marked it as exempt from the recovery window; absent if it cannot.
                  type: boolean
                observedGeneration:
                  description: metadata.generation of the spec that the operator last acted on.
                  type: integer
                  minimum: 0
                  format: int64
                conditions:
                  description: Ready, Reconciling and Stalled.
                  type: array
                  maxItems: 8
                  items:
                    type: object
                    properties:
                      type:
                        description: Ready, Reconciling (in progress) or Stalled (failed).
                        type: string
                        maxLength: 316
                      status:
                        description: True or False.
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      reason:
                        description: Stable code for scripts and alerts.
                        type: string
                        maxLength: 1024
                      message:
                        description: Explanation for people.
                        type: string
                        maxLength: 2048
                      lastTransitionTime:
                        description: When status last changed.
                        type: string
                        format: date-time
                    required:
                      - type
                      - status
                      - reason
                      - message
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
              default:
                observedGeneration: 0
          required:
            - spec
      subresources:
        status: {}
