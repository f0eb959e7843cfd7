# For a namespace that blocks incoming connections by default. All clusters in the namespace can then work.
# spec.networkPolicy makes a narrower policy for one cluster: docs/network-policy.md. Policies add up, so do not use both.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: etcd
spec:
  podSelector:
    matchLabels: &members
      app.kubernetes.io/name: etcd
      app.kubernetes.io/managed-by: etcd-operator
  policyTypes: [Ingress]
  ingress:
    # Members connect to each other. The feeder of a standby leads them. All ports: a service mesh uses its own.
    - from:
        - podSelector:
            matchLabels: *members
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd-feeder
    # The operator asks members for their state and metrics. This is its namespace.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: etcd-operator-system
      ports:
        - port: 2379
        - port: 2381
    # If somebody turns authentication on in a cluster without TLS, the operator reads the membership list at the peer port.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: etcd-operator-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd-operator
      ports:
        - port: 2380
    # Clients, and the Pods that save snapshots: here all Pods of the namespace. Add a namespaceSelector for clients in other namespaces.
    - from:
        - podSelector: {}
      ports:
        - port: 2379
    # Prometheus. This is its namespace.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 2381
---
# Only for clusters with spec.standby.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: etcd-feeder
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: etcd-feeder
  policyTypes: [Ingress]
  ingress:
    # Members, and the Pods that restore their data.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: etcd-operator
            matchExpressions:
              - key: etcdoperator.dev/cluster
                operator: Exists
    # The operator. This is its namespace.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: etcd-operator-system
      ports:
        - port: 2390
