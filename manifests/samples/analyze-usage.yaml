# Finds out what fills the database of the cluster "etcd". status.usage has the totals.
# The Secret that status.message names has the whole report, with names of keys.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdOperation
metadata:
  name: analyze-usage
spec:
  clusterName: etcd
  type: AnalyzeUsage
  usage:
    depth: 2
