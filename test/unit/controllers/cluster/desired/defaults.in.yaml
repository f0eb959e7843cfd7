# An EtcdCluster of which nothing but the name was written.
cluster: { name: shop, namespace: prod, uid: 7b0d1c9e-5c5e-4b0a-9d5e-1f2a3b4c5d6e, domain: cluster.local }
settings:
  clusterDomain: cluster.local
  etcdImageRepository: gcr.io/etcd-development/etcd
  etcdImagePullSecrets: []
  defaultVersion: 3.6.16
token: 0123456789abcdef
member: shop-abcde
members: [shop-abcde, shop-fghij, shop-klmno]
version: 3.6.16
role: voter
spec:
  size: 3
  image: { pullPolicy: IfNotPresent }
  resources: { requests: { cpu: 100m, memory: 256Mi } }
  storage:
    size: 8Gi
    medium: Disk
    retention: { whenDeleted: Retain, whenScaled: Delete, whenReplaced: Delete }
  etcd: { autoCompaction: { mode: Periodic, period: 5m } }
  integrity: { checkAtBoot: true, onCorruption: Replace }
  service: { type: ClusterIP }
  paused: false
