# Adds to spec.networkPolicy of the cluster "shop" in Linkerd, or in Istio's ambient mode: docs/network-policy.md.
# A tunnel port leads to all ports of a Pod, so keep the TLS between the members, which is the default.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop-mesh
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/managed-by: etcd-operator
      etcdoperator.dev/cluster: shop
  policyTypes: [Ingress]
  ingress:
    # The cluster's own Pods, so that this policy alone never separates the members.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: etcd-operator
              etcdoperator.dev/cluster: shop
    - from:
        # Your applications. Add tenants, Prometheus and the feeder of a migration from here, if they are in the mesh.
        - podSelector:
            matchLabels:
              app: shop
        # The agents of backups and operations.
        - podSelector:
            matchLabels:
              app.kubernetes.io/managed-by: etcd-operator
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values: [etcd-check, etcd-history, etcd-keys, etcd-snapshot]
        # The operator, if it is in the mesh. This is its namespace.
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: etcd-operator-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: etcd-operator
      ports:
        - port: 4143 # Linkerd
        - port: 15008 # Istio
    # Only for Istio: it gives the probes of the kubelet these source addresses.
    - from:
        - ipBlock:
            cidr: 169.254.7.127/32
        - ipBlock:
            cidr: fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128
