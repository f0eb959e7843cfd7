# Starts a new cluster with the data of the EtcdSnapshot "first". The cluster that was saved does not change.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-restored
spec:
  size: 3
  bootstrap:
    restore:
      source: Snapshot
      snapshotName: first
