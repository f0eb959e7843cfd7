apiVersion: v2
name: etcd-operator-crds
description: The CRDs of etcd-operator, which Helm installs before all templates. For a chart that depends on etcd-operator and has an EtcdCluster.
type: application
version: 0.6.0
