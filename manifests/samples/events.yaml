# The Events of control-plane.yaml, in memory. A flood of Events then cannot fill or slow down the etcd of all other objects.
# Kubernetes advises this for large clusters: https://kubernetes.io/docs/setup/best-practices/cluster-large/
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: events
spec:
  # A Pod that stops loses its data. With 3 members, the other two have it.
  size: 3
  tls:
    # kube-apiserver has one file of CAs and one certificate for all its etcd clusters.
    client:
      # So these members show the certificate of control-plane, which has their names.
      issuer:
        type: Secret
        secretName: control-plane-server-tls
      # And they let the clients of control-plane connect.
      trustedCAs:
        - name: control-plane-client-tls
  auth:
    # Of these clients, only kube-apiserver gets the Events.
    enabled: true
    roles:
      - name: events
        permissions:
          # Its --etcd-prefix, and not only events/ below it: its health check reads another key there.
          - access: ReadWrite
            prefix: /registry/
    users:
      # spec.name of its EtcdUser. Without that field, the name in the certificate changes with each replacement.
      - name: kube-apiserver
        roles: [events]
  storage:
    # No write waits for a disk. Events end after an hour anyway (--event-ttl), so they need no snapshots.
    medium: Memory
    # For a database of almost 1Gi: the rest is for the log and a defragmentation.
    size: 2Gi
  resources:
    requests:
      # Half of control-plane, because this cluster has one kind of object. Raise it if Events arrive late.
      cpu: '1'
      memory: 4Gi
    limits:
      # storage.size counts against this limit. The other half is for etcd itself.
      memory: 4Gi
  etcd:
    # The same kube-apiserver, which cannot compact here either.
    autoCompaction:
      mode: Periodic
      period: 5m
