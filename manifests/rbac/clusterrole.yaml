# The rights of the operator in the namespaces of clusters.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-operator-system:etcd-operator
  labels:
    app.kubernetes.io/name: etcd-operator
    app.kubernetes.io/instance: etcd-operator
rules:
  # The patch sets the finalizer of clusters with whenDeleted: Delete. The operator never changes a spec.
  - apiGroups: [etcdoperator.dev]
    resources: [etcdclusters]
    verbs: [get, list, watch, patch]
  - apiGroups: [etcdoperator.dev]
    resources: [etcdclusters/status]
    verbs: [patch]
  # Some API servers need this right for owner references with blockOwnerDeletion.
  - apiGroups: [etcdoperator.dev]
    resources: [etcdclusters/finalizers]
    verbs: [update]
  # The operator deletes EtcdOperations after spec.ttlAfterFinished. The patch notes on each one that it has run, for the case that a backup brings it back.
  - apiGroups: [etcdoperator.dev]
    resources: [etcdoperations]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: [etcdoperator.dev]
    resources: [etcdoperations/status]
    verbs: [patch]
  # Schedules create, correct and delete snapshots. The patch also sets the finalizer of those whose data goes with them.
  - apiGroups: [etcdoperator.dev]
    resources: [etcdsnapshots]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [etcdoperator.dev]
    resources: [etcdsnapshots/status]
    verbs: [patch]
  - apiGroups: [etcdoperator.dev]
    resources: [etcdsnapshotschedules]
    verbs: [get, list, watch]
  - apiGroups: [etcdoperator.dev]
    resources: [etcdsnapshotschedules/status]
    verbs: [patch]
  - apiGroups: [etcdoperator.dev]
    resources: [etcdusers]
    verbs: [get, list, watch]
  - apiGroups: [etcdoperator.dev]
    resources: [etcdusers/status]
    verbs: [patch]
  # Is the whole namespace being deleted? Then the data of snapshots stays. Without this right, it always stays.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get]
  # Agents also get the pull Secrets of their ServiceAccount. Without this right, they get these only if they have no others.
  - apiGroups: ['']
    resources: [serviceaccounts]
    verbs: [get]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, create, patch, delete]
  # The operator evicts healthy members, so that it respects the PodDisruptionBudget.
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
  # The operator changes the CPU and memory of running members. Without this, they restart for such a change.
  - apiGroups: ['']
    resources: [pods/resize]
    verbs: [patch]
  # The operator reads the version that a new image prints, before it restarts a member with this image.
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  # The readiness gate.
  - apiGroups: ['']
    resources: [pods/status]
    verbs: [patch]
  # The operator creates PVCs, notes on each which member uses it, and deletes PVCs as spec.storage.retention says.
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, create, patch, delete]
  # Certificates of clusters with TLS, their CAs, passwords of users, and the names of keys that an operation has found. The operator reads only Secrets that a spec names, or that it has created.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get, create, patch, delete]
  # For clusters whose certificate comes from cert-manager.
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [get, create, patch]
  # Each member has a ConfigMap with the variables that its etcd starts with.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  # Whether the client Service leads to the members. Without it, the operator takes each Ready Pod for an endpoint.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, watch, create, patch, delete]
  # Before the operator deletes a Pod that works, it counts the disruption there. From then on, no other tool can evict a member.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets/status]
    verbs: [patch]
  # For clusters with spec.networkPolicy. Without this right, all other clusters work as usual.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, watch, create, patch, delete]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  # Two installations never work in the same namespace: the one that holds the Lease works.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [etcdclusters.etcdoperator.dev, all-namespaces.etcdoperator.dev]
    verbs: [get, patch]
  # Does a PVC still have the volume of its member? Without this right, the operator trusts the PVC.
  - apiGroups: ['']
    resources: [persistentvolumes]
    verbs: [get]
  # Is a node dead or cordoned, and what is its zone? Without this right, members on dead nodes are not replaced.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, watch]
  # Can volumes of a class grow? Without this right, the operator tries it, and reports a refusal.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get]
  # Is spec.deletionProtection enforced? Without this right, the status says that this is unknown.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    verbs: [list]
  # Are the CRDs as new as the operator? Without this right, the operator does not notice old CRDs.
  # Is a CRD being deleted? Without this right, no data is deleted with a cluster or a snapshot.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames:
      [
        etcdclusters.etcdoperator.dev,
        etcdoperations.etcdoperator.dev,
        etcdsnapshots.etcdoperator.dev,
        etcdsnapshotschedules.etcdoperator.dev,
        etcdusers.etcdoperator.dev,
      ]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: etcd-operator-system:etcd-operator
  labels:
    app.kubernetes.io/name: etcd-operator
    app.kubernetes.io/instance: etcd-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: etcd-operator-system:etcd-operator
subjects:
  - kind: ServiceAccount
    name: etcd-operator
    namespace: etcd-operator-system
