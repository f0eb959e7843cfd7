# The last wave: an application that is not ready without etcd must not hold up the commit that repairs or wakes etcd.
# Here the application is etcdctl, which watches its keys.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  annotations:
    argocd.argoproj.io/sync-wave: '2'
spec:
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      containers:
        - name: shop
          image: gcr.io/etcd-development/etcd:v3.6.18
          command: [etcdctl, watch, --prefix, /shop/]
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          env:
            - name: ETCDCTL_ENDPOINTS
              valueFrom:
                secretKeyRef:
                  name: shop-etcd
                  key: endpoints
            - name: ETCDCTL_CACERT
              value: /etc/etcd/ca.crt
            - name: ETCDCTL_CERT
              value: /etc/etcd/tls.crt
            - name: ETCDCTL_KEY
              value: /etc/etcd/tls.key
          volumeMounts:
            - name: etcd
              mountPath: /etc/etcd
              readOnly: true
      volumes:
        - name: etcd
          secret:
            secretName: shop-etcd
