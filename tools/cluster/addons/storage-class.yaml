# The default StorageClass: a volume is a folder of the node that its first Pod runs on, below the run's own folder.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: standard
  annotations: { storageclass.kubernetes.io/is-default-class: 'true' }
provisioner: etcdoperator.dev/folders
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
allowVolumeExpansion: true
---
# Like a cloud disk: every node in the zone of the first Pod can mount the volume. Without a zone label, every node can.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: zonal }
provisioner: etcdoperator.dev/folders
parameters: { topologyKey: topology.kubernetes.io/zone }
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
allowVolumeExpansion: true
---
# As zonal, but a file system that belongs to root, fills up and grows. It needs loop devices.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: sized }
provisioner: etcdoperator.dev/folders
parameters: { topologyKey: topology.kubernetes.io/zone, fsType: xfs }
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
allowVolumeExpansion: true
