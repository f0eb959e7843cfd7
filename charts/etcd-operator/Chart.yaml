apiVersion: v2
name: etcd-operator
description: Runs etcd clusters on Kubernetes. It never loses an acknowledged write, and always says what it waits for.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.30.0-0'
keywords: [etcd, operator, database, backup]
maintainers:
  - name: The authors of etcd-operator
# For Artifact Hub. `npm run release -- --github OWNER/NAME` adds the addresses of the project.
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: 'true'
  artifacthub.io/operatorCapabilities: full lifecycle
  artifacthub.io/crds: |
    - kind: EtcdCluster
      name: etcdclusters.etcdoperator.dev
      version: v1alpha1
      displayName: Cluster
      description: An etcd cluster
    - kind: EtcdOperation
      name: etcdoperations.etcdoperator.dev
      version: v1alpha1
      displayName: Operation
      description: Something that happens once, for example a restart of all members
    - kind: EtcdSnapshot
      name: etcdsnapshots.etcdoperator.dev
      version: v1alpha1
      displayName: Snapshot
      description: The data of a cluster, saved to a volume or an object store
    - kind: EtcdSnapshotSchedule
      name: etcdsnapshotschedules.etcdoperator.dev
      version: v1alpha1
      displayName: Schedule
      description: Takes snapshots at fixed times, and deletes old ones
    - kind: EtcdUser
      name: etcdusers.etcdoperator.dev
      version: v1alpha1
      displayName: User
      description: A user of etcd for one application, and the Secret with its login
