# Saves the cluster "etcd" to each object store. Choose one, and set the names of your own.
# Without credentialsSecret, the agent uses the cloud identity of its ServiceAccount.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdSnapshot
metadata:
  name: to-s3
spec:
  clusterName: etcd
  destination:
    type: S3
    s3:
      bucket: etcd-snapshots
      region: eu-central-1
      # Has accessKeyID and secretAccessKey.
      credentialsSecret: s3-keys
---
# MinIO, Ceph, or another store with the API of S3.
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdSnapshot
metadata:
  name: to-minio
spec:
  clusterName: etcd
  destination:
    type: S3
    s3:
      bucket: etcd-snapshots
      endpoint: https://minio.example.com
      pathStyle: true
      credentialsSecret: s3-keys
---
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdSnapshot
metadata:
  name: to-google-cloud
spec:
  clusterName: etcd
  destination:
    type: GCS
    gcs:
      bucket: etcd-snapshots
      # Has serviceAccount.json.
      credentialsSecret: google-key
---
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdSnapshot
metadata:
  name: to-azure
spec:
  clusterName: etcd
  destination:
    type: Azure
    azure:
      serviceURL: https://account.blob.core.windows.net
      container: etcd-snapshots
      # Has accountName and accountKey, or sasToken.
      credentialsSecret: azure-key
