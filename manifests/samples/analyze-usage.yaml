# Finds out what fills the database of the cluster "etcd". The result is in status.usage, and has names of keys.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdOperation
metadata:
  name: analyze-usage
spec:
  clusterName: etcd
  type: AnalyzeUsage
  usage:
    depth: 2
