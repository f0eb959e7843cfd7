# A cluster with users. The application "app" logs in with a password. The application "report" shows its certificate, and can only read.
apiVersion: v1
kind: Secret
metadata:
  name: app-login
stringData:
  # Choose another one.
  password: change-me
---
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: secure
spec:
  size: 3
  storage:
    size: 1Gi
  auth:
    enabled: true
    roles:
      - name: app
        permissions:
          - access: ReadWrite
            prefix: /app/
      - name: reader
        permissions:
          - access: Read
            prefix: /app/
    users:
      - name: app
        roles: [app]
        passwordSecret:
          name: app-login
      # The operator creates the Secret "secure-user-report".
      - name: report
        roles: [reader]
        certificate: true
