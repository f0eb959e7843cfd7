# Wave 1. Healthy when the Secret "shop-etcd" has a login that works.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdUser
metadata:
  name: shop
  annotations:
    argocd.argoproj.io/sync-wave: '1'
spec:
  cluster:
    name: etcd
  login: Certificate
  permissions:
    - access: ReadWrite
      prefix: /shop/
