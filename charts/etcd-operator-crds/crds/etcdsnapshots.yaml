# Generated from src/crd by `npm run generate`. Change it there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdsnapshots.etcdoperator.dev
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: etcd-operator-crds
spec:
  group: etcdoperator.dev
  scope: Namespaced
  names:
    kind: EtcdSnapshot
    listKind: EtcdSnapshotList
    plural: etcdsnapshots
    singular: etcdsnapshot
    shortNames:
      - etcdsnap
    categories:
      - etcdoperator
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .spec.clusterName
          description: The cluster of the snapshot.
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the snapshot is complete.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The progress in one word.
        - name: Percent
          type: integer
          jsonPath: .status.progressPercent
          description: How much is in the store.
        - name: Size
          type: string
          jsonPath: .status.size
          description: Size in the store.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Age of the EtcdSnapshot.
        - name: Revision
          type: string
          jsonPath: .status.revision
          description: The revision inside.
          priority: 1
        - name: URI
          type: string
          jsonPath: .status.uri
          description: The data in the store.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
          description: The progress in a sentence.
          priority: 1
      schema:
        openAPIV3Schema:
          description: A snapshot of an etcd cluster in a store.
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: the name of an EtcdSnapshot must have at most 63 characters
            - rule: "!has(oldSelf.status) || !has(oldSelf.status.result) || oldSelf.status.result != 'Succeeded' || self.spec.clusterName == oldSelf.spec.clusterName"
              message: "clusterName cannot change after the snapshot is complete: create another EtcdSnapshot"
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: What to save, and where. A change starts a failed snapshot again.
              type: object
              properties:
                clusterName:
                  type: string
                  maxLength: 50
                  description: Name of an EtcdCluster in the same namespace.
                  x-kubernetes-validations:
                    - rule: self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                      message: clusterName must be the name of an EtcdCluster in the same namespace
                destination:
                  description: "Where backups are kept: object storage or a PVC."
                  x-kubernetes-validations:
                    - rule: has(self.s3) == (self.type == 'S3') && has(self.gcs) == (self.type == 'GCS') && has(self.azure) == (self.type == 'Azure') && has(self.volumeClaim) == (self.type == 'VolumeClaim')
                      message: "set exactly the field of the type: s3, gcs, azure or volumeClaim"
                  type: object
                  properties:
                    type:
                      type: string
                      enum:
                        - S3
                        - GCS
                        - Azure
                        - VolumeClaim
                      description: The kind of store. The field with its name has the details.
                    prefix:
                      type: string
                      maxLength: 256
                      description: "All names in the store start with this, such as production/etcd. Default: none."
                      x-kubernetes-validations:
                        - rule: self.matches('^[A-Za-z0-9_.=-]+(/[A-Za-z0-9_.=-]+)*$')
                          message: prefix must be names with / between them and none at the ends, such as production/etcd
                        - rule: (oldSelf.hasValue() && oldSelf.value() == self) || (!self.matches('(^|/)[.][.]?(/|$)'))
                          message: prefix must not have . or .. as a name
                          optionalOldSelf: true
                    s3:
                      description: A bucket of Amazon S3, or of another store with the same API.
                      x-kubernetes-validations:
                        - rule: (oldSelf.hasValue() && oldSelf.value() == self) || (!has(self.kmsKeyID) || (has(self.encryption) && self.encryption != 'AES256'))
                          message: kmsKeyID needs encryption aws:kms or aws:kms:dsse
                          optionalOldSelf: true
                      type: object
                      properties:
                        bucket:
                          type: string
                          maxLength: 63
                          description: Name of the bucket.
                          minLength: 3
                          x-kubernetes-validations:
                            - rule: (oldSelf.hasValue() && oldSelf.value() == self) || (self.startsWith('arn:') || !self.contains('/'))
                              message: bucket must be only the name, without s3:// or a path. Put the path into prefix, and the host into endpoint
                              optionalOldSelf: true
                        region:
                          type: string
                          maxLength: 64
                          description: "Region of the bucket. Default: us-east-1, or the region that the store answers with."
                        endpoint:
                          type: string
                          maxLength: 512
                          description: "URL of the store, such as https://minio.example.com. Default: Amazon S3."
                          x-kubernetes-validations:
                            - rule: self.matches('^https?://[^/?#@]+/?$')
                              message: "write only scheme and host, such as https://minio.example.com: no user, no query, and the bucket in its own field"
                        pathStyle:
                          type: boolean
                          description: "The bucket is part of the path, and not of the host name. Most self-hosted stores need that. Default: false."
                          default: false
                        checksums:
                          type: string
                          enum:
                            - Always
                            - WhenRequired
                          description: "Always: the client adds a checksum to each part. WhenRequired: only if the bucket refuses a part without one, as with Object Lock. Default: WhenRequired with an endpoint, otherwise Always."
                        caSecret:
                          type: string
                          maxLength: 253
                          description: "Name of a Secret with the CA of the store, in ca.crt. Default: public CAs."
                        credentialsSecret:
                          type: string
                          maxLength: 253
                          description: "Name of a Secret in the same namespace, with accessKeyID, secretAccessKey and optionally sessionToken. Names such as AWS_ACCESS_KEY_ID work too. Default: the cloud identity of the ServiceAccount in backup.agent."
                        storageClass:
                          type: string
                          maxLength: 64
                          description: "Storage class of the data, such as STANDARD_IA. GLACIER and DEEP_ARCHIVE are refused. Default: that of the bucket."
                          x-kubernetes-validations:
                            - rule: self.matches('^[A-Za-z0-9_.-]+$')
                              message: storageClass must be the name of a class of the store, such as STANDARD_IA
                            - rule: "!(self.upperAscii() in ['GLACIER', 'DEEP_ARCHIVE'])"
                              message: nothing can be read back from an archive class. Choose one such as GLACIER_IR, or archive old snapshots with a lifecycle rule of the bucket
                        encryption:
                          type: string
                          enum:
                            - AES256
                            - aws:kms
                            - aws:kms:dsse
                          description: "Encryption by the store, for buckets whose policy demands that each write asks for it. Default: that of the bucket."
                        kmsKeyID:
                          type: string
                          maxLength: 2048
                          description: "ID, ARN or alias of the key for the encryption aws:kms or aws:kms:dsse. Default: the store chooses."
                          x-kubernetes-validations:
                            - rule: self.matches('^[!-~]+$')
                              message: kmsKeyID must be the ID, ARN or alias of a key, without spaces
                      required:
                        - bucket
                    gcs:
                      description: A bucket of Google Cloud Storage.
                      type: object
                      properties:
                        bucket:
                          type: string
                          maxLength: 222
                          description: Name of the bucket.
                          minLength: 3
                        credentialsSecret:
                          type: string
                          maxLength: 253
                          description: "Name of a Secret in the same namespace, with serviceAccount.json. Default: the cloud identity of the ServiceAccount in backup.agent."
                      required:
                        - bucket
                    azure:
                      description: A container of Azure Blob Storage.
                      type: object
                      properties:
                        serviceURL:
                          type: string
                          maxLength: 512
                          description: URL of the storage account, such as https://ACCOUNT.blob.core.windows.net.
                          x-kubernetes-validations:
                            - rule: self.matches('^https?://[^?#@]+$')
                              message: "write only scheme and host, such as https://minio.example.com: no user, no query, and the bucket in its own field"
                        container:
                          type: string
                          maxLength: 63
                          description: Name of the container.
                          minLength: 3
                        credentialsSecret:
                          type: string
                          maxLength: 253
                          description: "Name of a Secret in the same namespace, with accountName and accountKey, or with sasToken. Default: the cloud identity of the ServiceAccount in backup.agent."
                      required:
                        - serviceURL
                        - container
                    volumeClaim:
                      description: A volume in the same namespace. The members must not use the volume.
                      type: object
                      properties:
                        claimName:
                          type: string
                          maxLength: 253
                          description: Name of the PersistentVolumeClaim.
                      required:
                        - claimName
                  required:
                    - type
                compression:
                  type: string
                  enum:
                    - Zstd
                    - None
                  description: "How the data is compressed. Default: Zstd."
                  default: Zstd
                encryption:
                  description: Who can decrypt the snapshots.
                  type: object
                  properties:
                    recipients:
                      type: array
                      maxItems: 16
                      description: "Public keys of age. At most 16. An empty list: no encryption."
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 4096
                        description: A public key, as age-keygen prints it.
                        x-kubernetes-validations:
                          - rule: self.matches('^age1[0-9a-z]+$')
                            message: recipients must be public keys of age, such as age1 and more letters and digits
                  required:
                    - recipients
                verify:
                  type: string
                  enum:
                    - Checksum
                    - Restore
                    - None
                  description: "Checksum: the snapshot is read back from the store and compared. Restore: the snapshot is also restored to a temporary volume, and the restored data is compared with the cluster, or above 64 MiB with the snapshot. A schedule then also restores the last hours of backup.history. None: only the digest of etcd is compared. Default: Checksum."
                  default: Checksum
                decryptionSecret:
                  type: string
                  maxLength: 253
                  description: "For verify: Restore with encryption: name of a Secret in the same namespace, with private keys of age. A schedule also opens the history of the cluster with it. Default: none."
                  minLength: 1
                timeout:
                  type: string
                  maxLength: 16
                  description: "For how long the operator tries, such as 90m or 2h. After that the snapshot has failed, until its spec changes. Default: 1h."
                  default: 1h
                  x-kubernetes-validations:
                    - rule: "(oldSelf.hasValue() && oldSelf.value() == self) || ((self.matches('^[0-9]{1,6}([.][0-9]{1,3})?[wdhms]([0-9]{1,6}([.][0-9]{1,3})?[hms])*$') && [(double(duration(self.replace('d', 'h').replace('w', 'h')).getSeconds()) + double(self.find('^[0-9.]+')) * (self.contains('w') ? 167.0 : self.contains('d') ? 23.0 : 0.0) * 3600.0)].all(s, s >= 1.0 && s <= 3599996400.0)))"
                      message: timeout must be a duration of at least 1s, such as 90m or 2h. The units are s, m, h, d and w
                      optionalOldSelf: true
                ignoreAlarms:
                  type: boolean
                  description: "Take the snapshot also if etcd has raised the alarm CORRUPT. Default: false."
                  default: false
                deletionPolicy:
                  type: string
                  enum:
                    - Retain
                    - Delete
                  description: "What happens to the data in the store when the EtcdSnapshot is deleted. Absent: it stays, unless the retention of a schedule deletes the EtcdSnapshot. Retain: it always stays. Delete: it is deleted, but that of a base snapshot only by the retention of the continuous backup. The newest good snapshot of a cluster always stays. All data stays when the namespace or the CRD is deleted."
              required:
                - clusterName
            status:
              description: The progress, and what the snapshot contains. Only the operator writes it.
              default:
                observedGeneration: -1
              x-kubernetes-validations:
                - rule: "!has(oldSelf.result) || oldSelf.result != 'Succeeded' || (has(self.result) && self.result == 'Succeeded')"
                  message: a complete snapshot stays complete
              type: object
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  default: -1
                  description: "The generation of the spec that this status is about. -1: the operator has not seen the object yet."
                result:
                  type: string
                  maxLength: 253
                  description: Succeeded or Failed. Absent until then.
                message:
                  type: string
                  maxLength: 4096
                  description: The progress, and what the snapshot waits for.
                progressPercent:
                  type: integer
                  format: int32
                  description: How much of the database is in the store.
                progress:
                  description: How far the current step is. Absent for work that cannot be measured.
                  type: object
                  properties:
                    done:
                      type: integer
                      format: int64
                      description: The amount that is done.
                    total:
                      type: integer
                      format: int64
                      description: The whole amount, where it is known.
                    unit:
                      type: string
                      maxLength: 253
                      description: Bytes, Revisions, Keys, or Entries of the raft log.
                    secondsLeft:
                      type: integer
                      format: int64
                      description: Estimated time left at updateTime. Absent while the rest does not shrink.
                    updateTime:
                      type: string
                      format: date-time
                      description: When done or total changed last. They change at most every 5 s.
                    startTime:
                      type: string
                      format: date-time
                      description: When the measurement for the estimate began.
                    leftAtStart:
                      type: integer
                      format: int64
                      description: The amount that was left at startTime.
                  required:
                    - done
                    - unit
                    - updateTime
                    - startTime
                earlierClusterID:
                  type: string
                  maxLength: 32
                  description: An earlier etcd cluster with snapshots in the same folder, whose data this cluster possibly lacks.
                startTime:
                  type: string
                  format: date-time
                  description: When the operator began. A change of the spec after a failure starts this again.
                completionTime:
                  type: string
                  format: date-time
                  description: When the snapshot was complete, or had failed.
                lastFailure:
                  description: The last attempt that failed. Absent if none failed since the last change of the spec.
                  type: object
                  properties:
                    attempt:
                      type: integer
                      format: int32
                      description: Number of the attempt, from 1.
                    reason:
                      type: string
                      maxLength: 128
                      description: The reason in one word. docs/reasons.md explains each.
                    message:
                      type: string
                      maxLength: 4096
                      description: The words of the store, of etcd or of Kubernetes.
                    time:
                      type: string
                      format: date-time
                      description: When the operator saw the failure.
                  required:
                    - attempt
                    - reason
                    - message
                    - time
                uri:
                  type: string
                  maxLength: 2048
                  description: The data in the store, such as s3://bucket/name.
                location:
                  description: Where the snapshot is. Present when it is complete.
                  type: object
                  properties:
                    destination:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      description: The destination, as in the spec of the snapshot or of its cluster.
                    manifest:
                      type: string
                      maxLength: 1024
                      description: Name of the manifest in the store. The manifest describes the data.
                    serviceAccountName:
                      type: string
                      maxLength: 253
                      description: "ServiceAccount of the Pod that wrote the snapshot. Absent: default."
                  required:
                    - destination
                    - manifest
                incompleteLocation:
                  description: Where an attempt has begun to store the snapshot. Absent when the snapshot is complete.
                  type: object
                  properties:
                    destination:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      description: The destination, as in the spec of the snapshot or of its cluster.
                    manifest:
                      type: string
                      maxLength: 1024
                      description: Name of the manifest in the store. The manifest describes the data.
                    serviceAccountName:
                      type: string
                      maxLength: 253
                      description: "ServiceAccount of the Pod that wrote the snapshot. Absent: default."
                  required:
                    - destination
                    - manifest
                claimUID:
                  type: string
                  maxLength: 64
                  description: UID of the PVC that has the snapshot. Absent for object storage. Without it, a PVC counts if it is older than the snapshot.
                size:
                  type: string
                  maxLength: 32
                  description: Size in the store.
                uncompressedSize:
                  type: string
                  maxLength: 32
                  description: Size of the database.
                sha256:
                  type: string
                  maxLength: 64
                  description: SHA-256 of the data in the store, in hexadecimal.
                revision:
                  type: string
                  maxLength: 32
                  description: The revision of etcd that the snapshot contains.
                compactRevision:
                  type: string
                  maxLength: 32
                  description: Older revisions than this one are compacted in the snapshot.
                hash:
                  type: string
                  maxLength: 32
                  description: Hash of all keys at hashRevision, as etcdctl endpoint hashkv prints it. Absent above 64 MiB.
                hashRevision:
                  type: string
                  maxLength: 32
                  description: The revision of the hash.
                clusterID:
                  type: string
                  maxLength: 32
                  description: Cluster ID in hexadecimal, as etcd prints it.
                etcdVersion:
                  type: string
                  maxLength: 32
                  description: The etcd version of the member that sent the snapshot.
                contains:
                  type: array
                  maxItems: 16
                  description: "What comes back with the data, and needs care after a restore: Auth, NoSpace, Corrupt, Downgrade."
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 32
                    description: One word.
                verified:
                  type: string
                  maxLength: 253
                  description: How the snapshot was verified, as in spec.verify.
                conditions:
                  type: array
                  maxItems: 16
                  description: Ready, Reconciling, Stalled, Complete. ForeignEndpoint only as a warning.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  items:
                    description: One aspect of the state.
                    type: object
                    properties:
                      type:
                        type: string
                        maxLength: 316
                        description: Name of the condition.
                      status:
                        type: string
                        maxLength: 253
                        description: True, False or Unknown.
                      reason:
                        type: string
                        maxLength: 1024
                        description: The reason in one word.
                      message:
                        type: string
                        maxLength: 32768
                        description: The reason in a sentence.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status changed last.
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The generation of the spec that this condition is about.
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
          required:
            - spec
