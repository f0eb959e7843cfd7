# Generated from src/crd by `npm run generate`. Change it there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdusers.etcdoperator.dev
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: etcd-operator-crds
    servicebinding.io/provisioned-service: "true"
spec:
  group: etcdoperator.dev
  scope: Namespaced
  names:
    kind: EtcdUser
    listKind: EtcdUserList
    plural: etcdusers
    singular: etcduser
    shortNames:
      - etcduser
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
          jsonPath: .spec.cluster.name
          description: The cluster of the user.
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the login works.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The state in one word.
        - name: Login
          type: string
          jsonPath: .status.login
          description: How the application logs in.
        - name: Secret
          type: string
          jsonPath: .status.binding.name
          description: The Secret with the login.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Age of the EtcdUser.
        - name: Username
          type: string
          jsonPath: .status.username
          description: The user in etcd.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: The state in a sentence.
          priority: 1
      schema:
        openAPIV3Schema:
          description: A user of an etcd cluster, for one application.
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: the name of an EtcdUser must have at most 63 characters. It is part of the name of the user in etcd
            - rule: "!has(oldSelf.status) || !has(oldSelf.status.login) || !has(self.spec.login) || self.spec.login == oldSelf.status.login || (has(oldSelf.spec.login) && self.spec.login == oldSelf.spec.login)"
              message: login is chosen once, and status.login has it. For another login, create a second EtcdUser
              fieldPath: .spec.login
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: Which cluster, which keys, and how the application logs in.
              type: object
              properties:
                cluster:
                  description: The EtcdCluster.
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 50
                      description: Name of the EtcdCluster.
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                          message: cluster.name must be the name of an EtcdCluster, such as etcd. Its namespace goes into cluster.namespace
                    namespace:
                      type: string
                      maxLength: 63
                      description: "Its namespace. The cluster must delegate keys to this namespace. Default: that of the EtcdUser."
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: cluster.namespace must be the name of a namespace. Leave it out for the namespace of the EtcdUser
                  required:
                    - name
                name:
                  type: string
                  maxLength: 253
                  description: "An exact name for the user in etcd, only in the namespace of the cluster. Each certificate with this name works until it expires, also a replaced one. Default: a name with a part of the UID, which changes with each replacement."
                  minLength: 1
                  x-kubernetes-validations:
                    - rule: "!(self in ['root', '_operator'])"
                      message: "name must not be root or _operator: these users have all rights. Choose another name"
                permissions:
                  type: array
                  maxItems: 64
                  description: "What the user is allowed to do. Required in the namespace of the cluster. Default elsewhere: ReadWrite for all keys that are delegated."
                  x-kubernetes-list-type: atomic
                  items:
                    description: Access to one key, to a range of keys, or to all keys with a prefix.
                    x-kubernetes-validations:
                      - rule: has(self.key) != has(self.prefix) && (!has(self.rangeEnd) || (has(self.key) && self.key < self.rangeEnd))
                        message: a permission needs either key or prefix. rangeEnd needs a smaller key
                    type: object
                    properties:
                      access:
                        type: string
                        enum:
                          - Read
                          - Write
                          - ReadWrite
                        description: "What is allowed with these keys: Read, Write or ReadWrite."
                      key:
                        type: string
                        maxLength: 1024
                        description: "The key. With rangeEnd: the first key."
                        minLength: 1
                      rangeEnd:
                        type: string
                        maxLength: 1024
                        description: The end of a range. The key with this name is not in the range.
                        minLength: 1
                      prefix:
                        type: string
                        maxLength: 1024
                        description: All keys that start with this. An empty text means all keys.
                    required:
                      - access
                login:
                  type: string
                  enum:
                    - Certificate
                    - Password
                  description: "Certificate or Password. It cannot change once status.login has it. Default: Certificate if the cluster has tls.client.requireCertificate, otherwise Password."
                secretName:
                  type: string
                  maxLength: 253
                  description: "Name of the Secret that the operator creates. It never writes a Secret of others. Default: the name of the EtcdUser and -etcd."
                  x-kubernetes-validations:
                    - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      message: "secretName must be a name like shop-etcd: lower case letters, digits, dashes and dots"
                secretTemplate:
                  description: Labels and annotations of the Secret of this user, and of no other object. Changes and removals apply at once.
                  type: object
                  properties:
                    labels:
                      type: object
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      description: "More labels of the Secret. At most 64. The labels of the operator are reserved. Default: none."
                      x-kubernetes-validations:
                        - rule: (oldSelf.hasValue() && oldSelf.value() == self) || (self.all(k, !k.startsWith('etcdoperator.dev/') && !(k in ['app.kubernetes.io/name', 'app.kubernetes.io/managed-by'])))
                          message: secretTemplate.labels must not contain etcdoperator.dev/ names, nor app.kubernetes.io/name or managed-by. The operator sets them itself
                          optionalOldSelf: true
                        - rule: self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$') && self[k].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$'))
                          message: secretTemplate.labels must be valid Kubernetes labels. A name is like team or example.com/team; a value has at most 63 letters, digits, dashes, dots and underscores
                    annotations:
                      type: object
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      description: "More annotations of the Secret, for example for a tool that copies it. At most 64. The annotations of the operator are reserved. Default: none."
                      x-kubernetes-validations:
                        - rule: self.all(k, !k.startsWith('etcdoperator.dev/'))
                          message: secretTemplate.annotations must not contain names that start with etcdoperator.dev/. The operator sets them itself
                        - rule: self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: secretTemplate.annotations must have valid Kubernetes names like note or example.com/note
                  x-kubernetes-map-type: atomic
              required:
                - cluster
            status:
              description: Whether the application can log in. Only the operator writes it.
              default:
                observedGeneration: -1
              type: object
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  default: -1
                  description: "The generation of the spec that this status is about. -1: the operator has not seen the object yet."
                binding:
                  description: The Secret with all that the application needs, as servicebinding.io names it.
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      description: Name of the Secret.
                  required:
                    - name
                login:
                  type: string
                  maxLength: 253
                  description: Certificate or Password.
                username:
                  type: string
                  maxLength: 272
                  description: Name of the user in etcd, as the Secret has it.
                originalUID:
                  type: string
                  maxLength: 36
                  description: "After a restore by a backup tool: the UID of the earlier EtcdUser whose login this one continues."
                replacements:
                  type: integer
                  format: int32
                  description: How often a new login was asked for.
                replacementRequest:
                  type: string
                  maxLength: 32
                  description: A hash of the annotation etcdoperator.dev/replace-login, as the operator last saw it.
                formerLoginEndTime:
                  type: string
                  format: date-time
                  description: Until when a login that was replaced works. It works longer while the cluster is paused.
                secret:
                  description: What the operator has last seen in the Secret.
                  type: object
                  properties:
                    uid:
                      type: string
                      maxLength: 253
                      description: UID of the Secret. Absent while a deleted Secret is replaced.
                    replacements:
                      type: integer
                      format: int32
                      description: The Secret has the newest login when this equals status.replacements.
                    authorities:
                      type: string
                      maxLength: 32
                      description: A hash of ca.crt.
                    issuer:
                      type: string
                      maxLength: 4096
                      description: The CA that has issued tls.crt.
                    caChangeTime:
                      type: string
                      format: date-time
                      description: When ca.crt or the issuer last changed.
                  required:
                    - replacements
                    - authorities
                certificateExpiryTime:
                  type: string
                  format: date-time
                  description: When the certificate in the Secret expires. The operator renews it before.
                certificates:
                  type: array
                  maxItems: 4
                  description: "The certificates of the Secret that still work, also replaced ones: a process that reads its files once uses the one of its start."
                  x-kubernetes-list-type: atomic
                  items:
                    description: A certificate that the Secret has, or has had.
                    type: object
                    properties:
                      issueTime:
                        type: string
                        format: date-time
                        description: When the Secret got the certificate.
                      expiryTime:
                        type: string
                        format: date-time
                        description: Until when the certificate works.
                      issuer:
                        type: string
                        maxLength: 4096
                        description: The CA that has issued it.
                      username:
                        type: string
                        maxLength: 272
                        description: The user in etcd that the Secret had beside it.
                    required:
                      - issueTime
                      - expiryTime
                      - issuer
                      - username
                conditions:
                  type: array
                  maxItems: 16
                  description: Ready, Reconciling, Stalled.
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
