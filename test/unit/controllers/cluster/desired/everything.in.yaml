# Every field of the spec.
cluster: { name: shop, namespace: prod, uid: 7b0d1c9e-5c5e-4b0a-9d5e-1f2a3b4c5d6e, domain: cluster.local }
settings:
  clusterDomain: cluster.local
  etcdImageRepository: gcr.io/etcd-development/etcd
  etcdImagePullSecrets: []
  defaultVersion: 3.6.16
token: 0123456789abcdef
member: shop-abcde
members: [shop-abcde, shop-fghij, shop-klmno, shop-pqrst, shop-uvwxy]
version: 3.5.35
role: voter
spec:
  size: 5
  version: 3.5.35
  image:
    repository: registry.example.com:5000/mirror/etcd
    digest: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    pullPolicy: Always
    pullSecrets: [{ name: registry }]
  resources:
    requests: { cpu: 1, memory: 4Gi }
    limits: { cpu: 2500m, memory: 8Gi }
  storage:
    size: 100Gi
    storageClassName: fast
    medium: Disk
    retention: { whenDeleted: Delete, whenScaled: Retain, whenReplaced: Retain }
    claimLabels: { team: shop }
    claimAnnotations: { backup.example.com/plan: gold }
  inheritedMetadata:
    labels: { app.kubernetes.io/instance: shop, team: all }
    annotations: { example.com/owner: shop }
  pod:
    labels: { team: shop }
    annotations: { example.com/scrape: 'true' }
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { team: shop } } }
    nodeSelector: { disk: nvme }
    tolerations: [{ key: dedicated, operator: Equal, value: etcd, effect: NoSchedule }]
    topologySpreadConstraints:
      - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule }
    priorityClassName: high
    schedulerName: own-scheduler
    runtimeClassName: gvisor
    serviceAccountName: etcd
    securityContext: { runAsUser: 1000, fsGroup: 1000 }
    containerSecurityContext: { readOnlyRootFilesystem: false }
    terminationGracePeriodSeconds: 120
  etcd:
    backendQuota: 4Gi
    autoCompaction: { mode: Revision, revisions: 1000 }
    snapshotCount: 50000
    heartbeatInterval: 250ms
    electionTimeout: 2s
    maxRequestSize: 2Mi
    metrics: Extensive
    logLevel: Warn
    extraArgs: { max-txn-ops: '256' }
  integrity: { checkAtBoot: false, onCorruption: Replace, checkInterval: 4h }
  disruptionBudget: Managed
  service:
    type: LoadBalancer
    labels: { team: shop }
    annotations: { example.com/internal: 'true' }
    loadBalancerClass: example.com/internal
    loadBalancerSourceRanges: [10.0.0.0/8]
    externalTrafficPolicy: Local
    trafficDistribution: PreferClose
    ipFamilyPolicy: PreferDualStack
  paused: false
