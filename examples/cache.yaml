# A cache and a queue in one cluster. When the memory is full, the least recently used keys that start with `cache:` are evicted.
# All other keys are kept. Remove `prefixes` for a cluster that is only a cache.
apiVersion: quorate.io/v1alpha1
kind: StorageCluster
metadata:
  name: cache
spec:
  replicas: 3
  version: 0.7.0
  eviction:
    policy: allkeys-lru
    prefixes: ['cache:']
  storage:
    size: 1Gi
