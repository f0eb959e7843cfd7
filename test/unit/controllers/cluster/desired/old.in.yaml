# The oldest minor, as a learner. It runs another version than the spec wants, so it doesn't get the spec's digest.
cluster: { name: shop, namespace: prod, uid: 7b0d1c9e-5c5e-4b0a-9d5e-1f2a3b4c5d6e, domain: cluster.local }
settings:
  clusterDomain: cluster.local
  etcdImageRepository: gcr.io/etcd-development/etcd
  etcdImagePullSecrets: []
  defaultVersion: 3.6.16
token: 0123456789abcdef
member: shop-abcde
members: [shop-abcde, shop-fghij]
version: 3.4.31
role: learner
spec:
  size: 3
  version: 3.5.35
  image: { pullPolicy: IfNotPresent, digest: 'sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa' }
  resources: { requests: { cpu: 100m, memory: 256Mi } }
  storage:
    size: 8Gi
    medium: Disk
    retention: { whenDeleted: Retain, whenScaled: Delete, whenReplaced: Delete }
  etcd: { autoCompaction: { mode: Revision, revisions: 1000 } }
  integrity: { checkAtBoot: true, onCorruption: Replace }
  service: { type: ClusterIP }
  paused: false
