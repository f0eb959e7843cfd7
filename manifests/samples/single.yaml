# One member, for development. Writes stop while the member restarts. If that matters, set size to 3.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: single
spec:
  size: 1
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
