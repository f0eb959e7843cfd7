# The whole operator: kubectl apply --server-side -k manifests
# In an overlay for a second installation, set `namespace` and `namePrefix`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - crd
  - rbac
  - policy
  - operator
# `npm run release` writes the same objects to dist/install.yaml, with an image. For `kubectl apply -k`, name your image here as newName.
images:
  - name: set-your-image-in/manifests/kustomization.yaml/newName
    newName: set-your-image-in/manifests/kustomization.yaml/newName
    newTag: 0.6.0
