# Generated from src/crd by `npm run generate`. Change it there.
{{- if and .Values.crds.enabled (include "etcd-operator.has" (list . "apiextensions.k8s.io/v1" "CustomResourceDefinition" "etcdsnapshotschedules.etcdoperator.dev")) }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdsnapshotschedules.etcdoperator.dev
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
  labels:
    {{- include "etcd-operator.labels" . | nindent 4 }}
spec:
  group: etcdoperator.dev
  scope: Namespaced
  names:
    kind: EtcdSnapshotSchedule
    listKind: EtcdSnapshotScheduleList
    plural: etcdsnapshotschedules
    singular: etcdsnapshotschedule
    shortNames:
      - etcdsched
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
          description: The cluster of the schedule.
        - name: Schedule
          type: string
          jsonPath: .spec.schedule
          description: When a snapshot is due.
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the last snapshot succeeded.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The state in one word.
        - name: Last success
          type: date
          jsonPath: .status.lastSuccessfulTime
          description: Age of the newest good snapshot.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Age of the schedule.
        - name: Next
          type: string
          jsonPath: .status.nextScheduleTime
          description: When the next snapshot is due.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: The state in a sentence.
          priority: 1
      schema:
        openAPIV3Schema:
          description: Regular snapshots of an etcd cluster.
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 42
              message: the name of an EtcdSnapshotSchedule must have at most 42 characters. The names of its snapshots are longer
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: Which cluster to save, when, and for how long.
              type: object
              properties:
                clusterName:
                  type: string
                  maxLength: 50
                  description: Name of an EtcdCluster in the same namespace.
                  x-kubernetes-validations:
                    - rule: self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                      message: clusterName must be the name of an EtcdCluster in the same namespace
                schedule:
                  type: string
                  maxLength: 128
                  description: 'When a snapshot is due, as five cron fields: minute, hour, day of the month, month, day of the week. "0 2 * * Sat" means Saturday at 02:00. If you set both days, either of them counts. @hourly, @daily, @weekly and @monthly work too.'
                  x-kubernetes-validations:
                    - rule: (oldSelf.hasValue() && oldSelf.value() == self) || ((self.trim().matches('(?i)^(([*]|[0-5]?[0-9](-[0-5]?[0-9])?)(/([1-9]|[1-5][0-9]|60))?(,([*]|[0-5]?[0-9](-[0-5]?[0-9])?)(/([1-9]|[1-5][0-9]|60))?)* +([*]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/([1-9]|1[0-9]|2[0-4]))?(,([*]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/([1-9]|1[0-9]|2[0-4]))?)* +([?]|([*]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/([1-9]|[12][0-9]|3[01]))?(,([*]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/([1-9]|[12][0-9]|3[01]))?)*) +([*]|(0?[1-9]|1[0-2]|jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|jun(e)?|jul(y)?|aug(ust)?|sep(tember)?|oct(ober)?|nov(ember)?|dec(ember)?)(-(0?[1-9]|1[0-2]|jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|jun(e)?|jul(y)?|aug(ust)?|sep(tember)?|oct(ober)?|nov(ember)?|dec(ember)?))?)(/([1-9]|1[0-2]))?(,([*]|(0?[1-9]|1[0-2]|jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|jun(e)?|jul(y)?|aug(ust)?|sep(tember)?|oct(ober)?|nov(ember)?|dec(ember)?)(-(0?[1-9]|1[0-2]|jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|jun(e)?|jul(y)?|aug(ust)?|sep(tember)?|oct(ober)?|nov(ember)?|dec(ember)?))?)(/([1-9]|1[0-2]))?)* +([?]|([*]|([0-7]|sun(day)?|mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?)(-([0-7]|sun(day)?|mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?))?)(/([1-7]))?(,([*]|([0-7]|sun(day)?|mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?)(-([0-7]|sun(day)?|mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?))?)(/([1-7]))?)*)|@(hourly|daily|midnight|weekly|monthly|yearly|annually))$') && !self.trim().matches('(?i) ((30|31|30-31)(,(30|31|30-31))* +(0?2|feb[a-z]*)(,(0?2|feb[a-z]*))*|31 +(0?2|feb[a-z]*|0?[469]|11|(apr|jun|sep|nov)[a-z]*)(,(0?2|feb[a-z]*|0?[469]|11|(apr|jun|sep|nov)[a-z]*))*) +[*?]$')))
                      message: "schedule must have five cron fields, such as 0 2 * * Sat for Saturday at 02:00: minute (0-59), hour (0-23), day of the month, month, weekday. The day must exist"
                      optionalOldSelf: true
                timeZone:
                  type: string
                  maxLength: 64
                  description: "The time zone of the schedule, such as Europe/Berlin. Default: UTC."
                  x-kubernetes-validations:
                    - rule: (oldSelf.hasValue() && oldSelf.value() == self) || (self.matches('^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+)*$') && !self.matches('^(Local|localtime|posixrules|Factory)$|^(posix|right)/') && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0)
                      message: timeZone must be an exact name of the IANA time zone database, such as Europe/Berlin or Asia/Shanghai, and not Local, CEST or UTC+2. Leave timeZone out for UTC
                      optionalOldSelf: true
                suspend:
                  type: boolean
                  description: "True: the schedule creates no snapshots and deletes none. Default: false."
                  default: false
                immediate:
                  type: boolean
                  description: "Take the first snapshot at once, also after a restore. With false, it waits for the schedule. Default: true."
                  default: true
                startingDeadline:
                  type: string
                  maxLength: 16
                  description: "How late a snapshot can start, such as 90s or 1h. After that, the operator waits for the next one. Default: 1w."
                  default: 1w
                  x-kubernetes-validations:
                    - rule: "(oldSelf.hasValue() && oldSelf.value() == self) || ((self.matches('^[0-9]{1,6}([.][0-9]{1,3})?[wdhms]([0-9]{1,6}([.][0-9]{1,3})?[hms])*$') && [(double(duration(self.replace('d', 'h').replace('w', 'h')).getSeconds()) + double(self.find('^[0-9.]+')) * (self.contains('w') ? 167.0 : self.contains('d') ? 23.0 : 0.0) * 3600.0)].all(s, s >= 1.0 && s <= 3599996400.0)))"
                      message: startingDeadline must be a duration of at least 1s, such as 10m. The units are s, m, h, d and w
                      optionalOldSelf: true
                retention:
                  description: "Which snapshots stay. The operator deletes a snapshot that no field keeps. The newest snapshot of each etcd cluster always stays. So does a snapshot with the label etcdoperator.dev/keep. Default: all."
                  type: object
                  properties:
                    last:
                      type: integer
                      format: int32
                      description: Number of the newest snapshots that stay.
                      minimum: 1
                      maximum: 10000
                    hourly:
                      type: integer
                      format: int32
                      description: The newest snapshot of an hour stays, for this many of the latest hours that have one.
                      minimum: 1
                      maximum: 10000
                    daily:
                      type: integer
                      format: int32
                      description: The newest snapshot of a day stays, for this many of the latest days that have one.
                      minimum: 1
                      maximum: 10000
                    weekly:
                      type: integer
                      format: int32
                      description: The newest snapshot of a week stays, for this many of the latest weeks that have one.
                      minimum: 1
                      maximum: 10000
                    monthly:
                      type: integer
                      format: int32
                      description: The newest snapshot of a month stays, for this many of the latest months that have one.
                      minimum: 1
                      maximum: 10000
                    maxAge:
                      type: string
                      maxLength: 16
                      description: "Snapshots that are older are deleted, whatever the other fields say. Without other fields, all newer ones stay. The age counts from the newest snapshot. For example 30d or 12w: m means minutes, not months."
                      x-kubernetes-validations:
                        - rule: "(oldSelf.hasValue() && oldSelf.value() == self) || ((self.matches('^[0-9]{1,6}([.][0-9]{1,3})?[wdhms]([0-9]{1,6}([.][0-9]{1,3})?[hms])*$') && [(double(duration(self.replace('d', 'h').replace('w', 'h')).getSeconds()) + double(self.find('^[0-9.]+')) * (self.contains('w') ? 167.0 : self.contains('d') ? 23.0 : 0.0) * 3600.0)].all(s, s >= 1.0 && s <= 3599996400.0)))"
                          message: retention.maxAge must be a duration such as 30d or 12w. The units are s, m, h, d and w, and m means minutes
                          optionalOldSelf: true
                  x-kubernetes-map-type: atomic
                failedHistoryLimit:
                  type: integer
                  format: int32
                  description: "Number of failed EtcdSnapshots that stay. Default: 3."
                  default: 3
                  minimum: 0
                  maximum: 100
                template:
                  description: What the EtcdSnapshots of this schedule look like.
                  default: {}
                  type: object
                  properties:
                    labels:
                      type: object
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      description: "More labels of the EtcdSnapshots. At most 64. The labels of the operator are reserved. Default: none."
                      x-kubernetes-validations:
                        - rule: (oldSelf.hasValue() && oldSelf.value() == self) || (self.all(k, !k.startsWith('etcdoperator.dev/') && !(k in ['app.kubernetes.io/name', 'app.kubernetes.io/managed-by', 'app.kubernetes.io/instance', 'argocd.argoproj.io/instance'])))
                          message: "template.labels must not contain etcdoperator.dev/ names, app.kubernetes.io/name or managed-by, nor an instance label: Argo CD would delete the EtcdSnapshots"
                          optionalOldSelf: true
                        - rule: self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$') && self[k].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: template.labels must be valid Kubernetes labels. A name is like team or example.com/team; a value has at most 63 letters, digits, dashes, dots and underscores
                      x-kubernetes-map-type: atomic
                    annotations:
                      type: object
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      description: "More annotations of the EtcdSnapshots. At most 64. The annotations of the operator are reserved. Default: none."
                      x-kubernetes-validations:
                        - rule: self.all(k, !k.startsWith('etcdoperator.dev/'))
                          message: template.annotations must not contain names that start with etcdoperator.dev/. The operator sets them itself
                        - rule: self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: template.annotations must have valid Kubernetes names like note or example.com/note
                      x-kubernetes-map-type: atomic
                    spec:
                      description: The spec of the EtcdSnapshots, without clusterName.
                      default: {}
                      type: object
                      properties:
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
                - schedule
            status:
              description: The last and the next snapshot. Only the operator writes it.
              default:
                observedGeneration: -1
              type: object
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  default: -1
                  description: "The generation of the spec that this status is about. -1: the operator has not seen the object yet."
                lastScheduleTime:
                  type: string
                  format: date-time
                  description: When the last snapshot was due that the operator created.
                lastSuccessfulTime:
                  type: string
                  format: date-time
                  description: When the newest good snapshot of the cluster began. The snapshot has all earlier writes.
                lastVerifiedTime:
                  type: string
                  format: date-time
                  description: When the newest verified snapshot of the cluster began.
                lastSnapshot:
                  type: string
                  maxLength: 63
                  description: Name of the newest good EtcdSnapshot of the cluster.
                earlierClusterID:
                  type: string
                  maxLength: 32
                  description: An earlier etcd cluster with snapshots in the same folder, whose data this cluster possibly lacks.
                nextScheduleTime:
                  type: string
                  format: date-time
                  description: When the next snapshot is due.
                active:
                  type: array
                  maxItems: 32
                  description: EtcdSnapshots that are not complete yet.
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 63
                    description: The name.
                conditions:
                  type: array
                  maxItems: 16
                  description: Ready, Reconciling, Stalled. ForeignEndpoint, ClockSkew and DeletionFailing only as warnings.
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
{{- end }}
