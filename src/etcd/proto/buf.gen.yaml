# Run from the checkout: node_modules/.bin/buf generate src/etcd/proto --template src/etcd/proto/buf.gen.yaml
# A unit test does the same into a temporary folder and fails when src/etcd/gen is stale.
version: v2
plugins:
  - local: node_modules/.bin/protoc-gen-es
    out: src/etcd/gen
    opt: [target=ts, import_extension=ts, erasable_syntax=true]
