# The operator, and an application with its etcd. Set both repoURLs. docs/gitops.md explains each choice.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: etcd-operator
  namespace: argocd
spec:
  project: default
  source:
    repoURL: registry.example.com/team/charts
    chart: etcd-operator
    targetRevision: 0.6.0
  destination:
    server: https://kubernetes.default.svc
    namespace: etcd-operator-system
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    syncOptions: [CreateNamespace=true, ServerSideApply=true]
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: shop
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/team/deployments.git
    # A copy of the folder shop.
    path: shop
  destination:
    server: https://kubernetes.default.svc
    namespace: shop
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    syncOptions: [CreateNamespace=true]
    retry:
      # The first sync fails until the other Application has installed the CRDs.
      limit: -1
      # Each retry takes the newest commit. Otherwise Argo CD repeats the one that has failed.
      refresh: true
      backoff:
        duration: 10s
        factor: 2
        maxDuration: 1m
