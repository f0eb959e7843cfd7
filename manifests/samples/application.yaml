# An application that connects to the cluster "etcd" with TLS. Here the application is etcdctl, which writes a key.
apiVersion: v1
kind: Pod
metadata:
  name: application
spec:
  restartPolicy: OnFailure
  containers:
    - name: application
      image: gcr.io/etcd-development/etcd:v3.6.18
      command: [etcdctl, put, greeting, hello]
      # For namespaces with the Pod Security level "restricted".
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
          value: https://etcd-client:2379
        # Checks the members.
        - name: ETCDCTL_CACERT
          value: /etc/etcd-tls/ca.crt
        # Show who the application is.
        - name: ETCDCTL_CERT
          value: /etc/etcd-tls/tls.crt
        - name: ETCDCTL_KEY
          value: /etc/etcd-tls/tls.key
      volumeMounts:
        # The whole folder: Kubernetes never renews a single file that is mounted with subPath.
        - name: etcd-tls
          mountPath: /etc/etcd-tls
          readOnly: true
  volumes:
    - name: etcd-tls
      secret:
        secretName: etcd-client-tls
