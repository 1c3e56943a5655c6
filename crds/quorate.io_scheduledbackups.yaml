# Generated from src/api by `make generate`; changes belong there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: scheduledbackups.quorate.io
spec:
  group: quorate.io
  names:
    kind: ScheduledBackup
    listKind: ScheduledBackupList
    plural: scheduledbackups
    singular: scheduledbackup
    shortNames:
      - qschedule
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
        - name: Schedule
          type: string
          jsonPath: .spec.schedule
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Last success
          type: date
          jsonPath: .status.lastSuccessfulTime
        - name: Next
          type: string
          jsonPath: .status.nextScheduleTime
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: Creates Backups of a StorageCluster on a schedule.
          type: object
          properties:
            apiVersion:
              description: Version of this resource.
              type: string
            kind:
              description: ScheduledBackup.
              type: string
            metadata:
              type: object
              properties:
                name:
                  type: string
                  maxLength: 63
            spec:
              description: The cluster to back up, and when.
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
                immediate:
                  description: If true, the first Backup is created immediately.
                  type: boolean
                  default: false
                suspend:
                  description: If true, no Backups are created.
                  type: boolean
                  default: false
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
                - schedule
            status:
              description: The observed state. Only the operator writes it.
              type: object
              properties:
                lastBackup:
                  description: Name of the newest Backup.
                  type: string
                  maxLength: 253
                lastScheduleTime:
                  description: When it was created.
                  type: string
                  format: date-time
                lastSuccessfulTime:
                  description: Time of the newest completed Backup.
                  type: string
                  format: date-time
                nextScheduleTime:
                  description: When the next Backup is due.
                  type: string
                  format: date-time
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
