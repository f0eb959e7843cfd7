# The etcd of Milvus, for its metadata. docs/integrations.md connects Milvus. Compared with these sources, not run with Milvus:
# [1] https://github.com/milvus-io/milvus/blob/03a359945331b6e91655016d822a5b302d792b39/deployments/docker/standalone/docker-compose.yml
# [2] https://github.com/milvus-io/milvus-docs/blob/51b1ada9db1a8a7b44d9c522dbdeb1713fd56799/site/en/getstarted/run-milvus-k8s/prerequisite-helm.md
# [3] https://etcd.io/docs/v3.6/op-guide/hardware/
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: milvus
spec:
  # One member can be down. The parts of Milvus find each other through etcd.
  size: 3
  # Milvus asks for etcd 3.5 [2].
  version: 3.5.37
  # The vectors in the object store are of no use without this metadata.
  deletionProtection: true
  auth:
    # Without this, no EtcdUser gets a Secret.
    enabled: true
  storage:
    # The volume holds the log and two copies of the database.
    size: 10Gi
    # Milvus asks for a disk that syncs 99 % of the writes within 10 ms [2].
    # storageClassName: fast-ssd
  resources:
    # What etcd advises for a small cluster [3]. It also holds a database at its quota.
    requests:
      cpu: '2'
      memory: 8Gi
    # The same as the request, so that other Pods cannot take this memory. No CPU limit: throttling causes elections.
    limits:
      memory: 8Gi
  etcd:
    # As in the etcd that Milvus ships [1]: twice the default of etcd.
    backendQuota: 4Gi
    # As there [1]. With a number of revisions, a burst of writes leaves no more history than a quiet hour.
    autoCompaction:
      mode: Revision
      revisions: 1000
    # As there [1]. A member writes a raft snapshot less often, and keeps more changes in memory.
    snapshotCount: 50000
