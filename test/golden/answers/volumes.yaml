# What a real API server answered; written by `make e2e-record`.
- body:
    apiVersion: v1
    kind: PersistentVolume
    metadata:
      creationTimestamp: <time>
      finalizers:
        - kubernetes.io/pv-protection
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:accessModes: {}
              f:capacity:
                .: {}
                f:storage: {}
              f:csi:
                .: {}
                f:driver: {}
                f:volumeHandle: {}
              f:persistentVolumeReclaimPolicy: {}
              f:storageClassName: {}
              f:volumeMode: {}
          manager: golden
          operation: Update
      name: golden-reserved
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      accessModes:
        - ReadWriteOnce
      capacity:
        storage: 1Gi
      csi:
        driver: golden.example
        volumeHandle: reserved
      persistentVolumeReclaimPolicy: Retain
      storageClassName: golden-reserved
      volumeMode: Filesystem
    status:
      lastPhaseTransitionTime: <time>
      phase: Pending
  code: 201
  step: POST /api/v1/persistentvolumes
  warnings: []
- body:
    apiVersion: v1
    kind: PersistentVolume
    metadata:
      creationTimestamp: <time>
      finalizers:
        - kubernetes.io/pv-protection
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:accessModes: {}
              f:capacity:
                .: {}
                f:storage: {}
              f:csi:
                .: {}
                f:driver: {}
                f:volumeHandle: {}
              f:persistentVolumeReclaimPolicy: {}
              f:storageClassName: {}
              f:volumeMode: {}
          manager: golden
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:phase: {}
          manager: kube-controller-manager
          operation: Update
          subresource: status
      name: golden-reserved
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      accessModes:
        - ReadWriteOnce
      capacity:
        storage: 1Gi
      csi:
        driver: golden.example
        volumeHandle: reserved
      persistentVolumeReclaimPolicy: Retain
      storageClassName: golden-reserved
      volumeMode: Filesystem
    status:
      lastPhaseTransitionTime: <time>
      phase: Available
  code: 200
  step: GET /api/v1/persistentvolumes/golden-reserved
  warnings: []
- body:
    apiVersion: v1
    items:
      - metadata:
          creationTimestamp: <time>
          finalizers:
            - kubernetes.io/pv-protection
          managedFields:
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:spec:
                  f:accessModes: {}
                  f:capacity:
                    .: {}
                    f:storage: {}
                  f:csi:
                    .: {}
                    f:driver: {}
                    f:volumeHandle: {}
                  f:persistentVolumeReclaimPolicy: {}
                  f:storageClassName: {}
                  f:volumeMode: {}
              manager: golden
              operation: Update
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:status:
                  f:phase: {}
              manager: kube-controller-manager
              operation: Update
              subresource: status
          name: golden-reserved
          resourceVersion: <version>
          uid: <uid 1>
        spec:
          accessModes:
            - ReadWriteOnce
          capacity:
            storage: 1Gi
          csi:
            driver: golden.example
            volumeHandle: reserved
          persistentVolumeReclaimPolicy: Retain
          storageClassName: golden-reserved
          volumeMode: Filesystem
        status:
          lastPhaseTransitionTime: <time>
          phase: Available
    kind: PersistentVolumeList
    metadata:
      resourceVersion: <version>
  code: 200
  step: GET /api/v1/persistentvolumes?fieldSelector=metadata.name%3Dgolden-reserved
  warnings: []
- body:
    apiVersion: v1
    kind: PersistentVolume
    metadata:
      creationTimestamp: <time>
      finalizers:
        - kubernetes.io/pv-protection
      managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:accessModes: {}
              f:capacity:
                .: {}
                f:storage: {}
              f:csi:
                .: {}
                f:driver: {}
                f:volumeHandle: {}
              f:persistentVolumeReclaimPolicy: {}
              f:storageClassName: {}
              f:volumeMode: {}
          manager: golden
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:claimRef:
                .: {}
                f:apiVersion: {}
                f:kind: {}
                f:name: {}
                f:namespace: {}
          manager: quorate-operator
          operation: Update
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:phase: {}
          manager: kube-controller-manager
          operation: Update
          subresource: status
      name: golden-reserved
      resourceVersion: <version>
      uid: <uid 1>
    spec:
      accessModes:
        - ReadWriteOnce
      capacity:
        storage: 1Gi
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: data
        namespace: golden-volumes
      csi:
        driver: golden.example
        volumeHandle: reserved
      persistentVolumeReclaimPolicy: Retain
      storageClassName: golden-reserved
      volumeMode: Filesystem
    status:
      lastPhaseTransitionTime: <time>
      phase: Available
  code: 200
  step: PATCH /api/v1/persistentvolumes/golden-reserved?fieldManager=quorate-operator
  warnings: []
- events:
    - object:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          creationTimestamp: <time>
          finalizers:
            - kubernetes.io/pv-protection
          managedFields:
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:spec:
                  f:accessModes: {}
                  f:capacity:
                    .: {}
                    f:storage: {}
                  f:csi:
                    .: {}
                    f:driver: {}
                    f:volumeHandle: {}
                  f:persistentVolumeReclaimPolicy: {}
                  f:storageClassName: {}
                  f:volumeMode: {}
              manager: golden
              operation: Update
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:spec:
                  f:claimRef:
                    .: {}
                    f:apiVersion: {}
                    f:kind: {}
                    f:name: {}
                    f:namespace: {}
              manager: quorate-operator
              operation: Update
            - apiVersion: v1
              fieldsType: FieldsV1
              fieldsV1:
                f:status:
                  f:phase: {}
              manager: kube-controller-manager
              operation: Update
              subresource: status
          name: golden-reserved
          resourceVersion: <version>
          uid: <uid 1>
        spec:
          accessModes:
            - ReadWriteOnce
          capacity:
            storage: 1Gi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: data
            namespace: golden-volumes
          csi:
            driver: golden.example
            volumeHandle: reserved
          persistentVolumeReclaimPolicy: Retain
          storageClassName: golden-reserved
          volumeMode: Filesystem
        status:
          lastPhaseTransitionTime: <time>
          phase: Available
      type: MODIFIED
  step: watch /api/v1/persistentvolumes?fieldSelector=metadata.name%3Dgolden-reserved&resourceVersion=$version
