# The lifecycle of a CustomResourceDefinition: names, schema, pruning, defaults, subresources and deletion.
- GET: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.golden.quorate.io
- POST: /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldManager=helm
  body:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: widgets.golden.quorate.io, annotations: { helm.sh/resource-policy: keep }, labels: { app: golden } }
    spec:
      group: golden.quorate.io
      names: { kind: Widget, listKind: WidgetList, plural: widgets, singular: widget, shortNames: [wg], categories: [golden] }
      scope: Namespaced
      conversion: { strategy: None }
      versions:
        - name: v1
          served: true
          storage: true
          additionalPrinterColumns: [{ name: Size, type: integer, jsonPath: .spec.size, description: how large }]
          schema:
            openAPIV3Schema:
              type: object
              required: [spec]
              properties:
                spec:
                  type: object
                  required: [kind]
                  properties:
                    kind:
                      {
                        type: string,
                        enum: [round, square],
                        x-kubernetes-validations: [{ rule: self == oldSelf, message: a kind stays }],
                      }
                    size: { type: integer, default: 3, minimum: 1, maximum: 9 }
                    parts: { type: array, maxItems: 3, items: { type: string, pattern: '^[a-z]+$' }, x-kubernetes-list-type: set }
                    free: { type: object, x-kubernetes-preserve-unknown-fields: true }
                  x-kubernetes-validations:
                    - {
                        rule: "self.kind != 'round' || self.size < 8",
                        message: too large for a round one,
                        fieldPath: .size,
                        reason: FieldValueForbidden,
                      }
                status:
                  type: object
                  properties: { size: { type: integer }, selector: { type: string } }
          subresources:
            status: {}
            scale: { specReplicasPath: .spec.size, statusReplicasPath: .status.size, labelSelectorPath: .status.selector }
- until: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  holds: { code: 200 }
- until: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.golden.quorate.io
  holds: { status.conditions.1.status: 'True' }
- POST: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  body:
    {
      apiVersion: golden.quorate.io/v1,
      kind: Widget,
      metadata: { name: a },
      spec: { kind: round, unknown: 1, free: { any: [1, two] } },
    }
- POST: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: b } }
- POST: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: b }, spec: { kind: flat } }
- POST: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: b }, spec: { kind: square, size: 10 } }
- POST: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: b }, spec: { kind: square, parts: two } }
- POST: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: b }, spec: { kind: round, size: 8 } }
- POST: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: b }, spec: { kind: square, parts: [a, B] } }
- PATCH: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a
  as: merge
  body: { spec: { kind: square } }
- PATCH: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a?fieldManager=one
  as: apply
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: a }, spec: { kind: round, parts: [x, y] } }
- PATCH: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a?fieldManager=two
  as: apply
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: a }, spec: { parts: [z] } }
- PATCH: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a?fieldManager=one
  as: apply
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: a }, spec: { kind: round, parts: [x] } }
- PATCH: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a/status
  as: merge
  body: { spec: { size: 5 }, status: { size: 2, selector: app=a } }
- GET: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a/scale
- PATCH: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a/scale
  as: merge
  body: { spec: { replicas: 4 } }
- GET: /apis/golden.quorate.io/v1/namespaces/$ns/widgets
- PUT: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a
  body: { apiVersion: golden.quorate.io/v1, kind: Widget, metadata: { name: a }, spec: { kind: round } }
- DELETE: /apis/golden.quorate.io/v1/namespaces/$ns/widgets/a
# While it deletes the objects, the API server adds a condition that the model doesn't have.
- DELETE: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.golden.quorate.io
  unseen: true
- until: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.golden.quorate.io
  holds: { code: 404 }
# A column for `-o wide`. The answer is not recorded; the next step checks that it was stored.
- POST: /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldManager=helm
  body:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: columns.wide.quorate.io }
    spec:
      group: wide.quorate.io
      names: { kind: Column, listKind: ColumnList, plural: columns, singular: column }
      scope: Cluster
      versions:
        - name: v1
          served: true
          storage: true
          additionalPrinterColumns: [{ name: Used%, type: integer, jsonPath: .used, priority: 1 }]
          schema: { openAPIV3Schema: { type: object, properties: { used: { type: integer } } } }
  unseen: true
- until: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/columns.wide.quorate.io
  holds: { spec.versions.0.additionalPrinterColumns.0.priority: 1, status.acceptedNames.kind: Column }
# Only cleans up.
- DELETE: /apis/apiextensions.k8s.io/v1/customresourcedefinitions/columns.wide.quorate.io
  unseen: true
