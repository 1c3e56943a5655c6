apiVersion: v2
name: quorate
description: Operator for Quorate, a replicated, Redis-compatible key-value store
type: application
version: 0.7.0
appVersion: 0.7.0
# The validation rules of the CRD need CEL quantities, which are available since Kubernetes 1.29.
kubeVersion: '>=1.29.0-0'
keywords: [storage, database, raft, consensus, redis, operator]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: 'true'
