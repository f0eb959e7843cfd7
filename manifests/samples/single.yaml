# One member, for development. Writes stop while the member restarts. If that matters, set size to 3.
# Clients need the certificate in the Secret single-client-tls: application.yaml shows how to connect.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: single
spec:
  size: 1
  storage:
    size: 1Gi
