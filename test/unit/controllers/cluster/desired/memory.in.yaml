# A single member in memory: no claim, no budget, the latched version on the Pod, less left for Go.
cluster: { name: shop, namespace: prod, uid: 7b0d1c9e-5c5e-4b0a-9d5e-1f2a3b4c5d6e, domain: cluster.local }
settings:
  clusterDomain: cluster.local
  etcdImageRepository: gcr.io/etcd-development/etcd
  etcdImagePullSecrets: []
  defaultVersion: 3.6.16
token: 0123456789abcdef
member: shop-abcde
members: [shop-abcde]
version: 3.7.3
role: voter
spec:
  size: 1
  version: 3.7.3
  image: { pullPolicy: IfNotPresent }
  resources: { requests: { cpu: 100m, memory: 2Gi }, limits: { memory: 2Gi } }
  storage: { size: 1Gi, medium: Memory }
  etcd: { autoCompaction: { mode: Periodic, period: 5m } }
  integrity: { checkAtBoot: true, onCorruption: Replace }
  service: { type: ClusterIP }
  paused: false
