# Three members. Each has a small volume of the default StorageClass.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd
spec:
  size: 3
  # Only https, with certificates on both sides. application.yaml shows how to connect.
  tls:
    peer:
      mode: Require
    client:
      mode: Require
  # Clients that discover members learn an address that outlasts every member.
  service:
    advertise: Service
  storage:
    size: 1Gi
