apiVersion: quorate.io/v1alpha1
kind: StorageCluster
metadata: { name: carts }
spec: { version: 0.7.0, replicas: 3 }
