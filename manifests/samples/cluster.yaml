# Three members with mutual TLS. Each has a volume of 8Gi from the default StorageClass.
# Clients need the certificate in the Secret etcd-client-tls: application.yaml shows how to connect.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd
spec:
  size: 3
