# Saves the cluster "etcd" to a volume. For an object store, set another type: docs/api.md has the fields of each.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: etcd-snapshots
  annotations:
    # The snapshots are lost with this PVC, so Argo CD and Flux never delete it.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdSnapshot
metadata:
  name: first
spec:
  clusterName: etcd
  destination:
    type: VolumeClaim
    volumeClaim:
      claimName: etcd-snapshots
