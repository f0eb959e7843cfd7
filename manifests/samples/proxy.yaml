# etcd's gRPC proxy before the cluster "etcd", which has no users and says `tls.client.mode: Disabled`.
# Read docs/proxy.md first: it has that cluster, and the proxy has limits and leaks.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: etcd-proxy
spec:
  replicas: 2
  selector:
    matchLabels:
      app: etcd-proxy
  template:
    metadata:
      labels:
        app: etcd-proxy
    spec:
      # Kubernetes would add variables for the Service etcd-proxy, and the proxy reads variables that begin with ETCD_.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # The proxy starts only if it reaches its own --advertise-client-url, and the Service has no ready Pod before that.
      hostAliases:
        - ip: 127.0.0.1
          hostnames: [etcd-proxy]
      containers:
        - name: proxy
          # The version of the cluster.
          image: gcr.io/etcd-development/etcd:v3.6.18
          command: [etcd, grpc-proxy, start]
          args:
            # The Service, so that no change of members matters.
            - --endpoints=http://etcd-client:2379
            - --listen-addr=0.0.0.0:2379
            # Clients that ask for the list of members get this one.
            - --advertise-client-url=http://etcd-proxy:2379
            - --metrics-addr=http://0.0.0.0:2381
          # No limit for CPU: a proxy that is throttled ends watches.
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
          readinessProbe:
            httpGet:
              path: /health
              port: 2381
          # Not /health, which is false without a quorum.
          livenessProbe:
            tcpSocket:
              port: 2379
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
---
apiVersion: v1
kind: Service
metadata:
  name: etcd-proxy
spec:
  selector:
    app: etcd-proxy
  ports:
    - name: client
      port: 2379
