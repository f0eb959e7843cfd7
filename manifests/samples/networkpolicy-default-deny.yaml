# For a namespace that blocks all connections by default, in both directions. docs/network-policy.md explains each policy.
# These are the outgoing connections. For the incoming ones, set spec.networkPolicy in each EtcdCluster.
# Leave out this first policy if your platform has its own.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
# Members and agents.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: etcd-egress
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: etcd-operator
  policyTypes: [Egress]
  egress:
    # DNS. With a cache on each node, or on OpenShift, name that server instead.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
          podSelector:
            matchLabels:
              k8s-app: kube-dns
      ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    # Members, and the feeder of a standby. The policy of each cluster decides who gets in, and at which port.
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: etcd-operator
---
# Only for a store inside of the Kubernetes cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: etcd-store-inside
spec:
  # The agents. Members never connect to the store.
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: etcd-operator
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: NotIn
        values: [etcd]
  policyTypes: [Egress]
  egress:
    # The namespace of your store, and the port of its Pods, which can differ from that of its Service.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: object-store
      ports:
        - port: 9000
---
# Only for a store outside, such as Amazon S3, Google Cloud Storage or Azure Blob Storage.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: etcd-store-outside
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: etcd-operator
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: NotIn
        values: [etcd]
  policyTypes: [Egress]
  egress:
    # All public addresses, because those of a cloud's store change. For a private endpoint or a proxy, name its range instead.
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except: [10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16]
      ports:
        - port: 443
---
# Only for a live migration: the feeder reads from the old etcd.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: etcd-migration-source
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: etcd-feeder
  policyTypes: [Egress]
  egress:
    # The Pods of the old etcd, here in this namespace.
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd
      ports:
        - port: 2379
