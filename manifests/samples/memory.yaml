# Data in memory: fast, but each Pod loses its data when it stops. Only for tests, and for data that you can create again.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: memory
spec:
  size: 3
  storage:
    medium: Memory
    size: 512Mi # counts against the memory limit below
  resources:
    requests:
      cpu: 100m
      memory: 1Gi
    limits:
      memory: 1Gi
