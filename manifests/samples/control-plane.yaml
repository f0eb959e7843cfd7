# The etcd of a Kubernetes control plane with about 50 nodes. docs/integrations.md connects the control plane.
# The figures of etcd are from https://etcd.io/docs/v3.6/op-guide/hardware/, for its "small cluster".
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: control-plane
spec:
  # One member can be down. With 5 members, another one can fail during a restart.
  size: 3
  # This cluster has every object of the control plane.
  deletionProtection: true
  tls:
    client:
      # Only for events.yaml, whose members show this certificate too. "default" is the namespace.
      extraNames: [events-client, events-client.default.svc, events-client.default.svc.cluster.local]
  auth:
    # Confines each EtcdUser to its keys. Without this, no EtcdUser gets a Secret.
    # kube-apiserver has no flag for a password: its certificate is its user.
    enabled: true
  storage:
    # The quota of the database is a little less than half of this, so there is room for a burst of old revisions.
    size: 8Gi
    # etcd waits for its disk at every write, and advises an SSD.
    # storageClassName: fast-ssd
  resources:
    # etcd advises 2 cores and 8 GB for 50 nodes, and twice as much for 250 nodes.
    requests:
      cpu: '2'
      memory: 8Gi
    # The same as the request, so that other Pods cannot take this memory. No CPU limit: throttling causes elections.
    limits:
      memory: 8Gi
  etcd:
    # A kube-apiserver that is confined to a prefix cannot compact. So etcd does it, as often as kube-apiserver would by default.
    autoCompaction:
      mode: Periodic
      period: 5m
