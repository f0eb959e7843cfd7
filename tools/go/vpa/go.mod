// Only pins the module whose CRD a contract test installs. Nothing is built, so do not run `go mod tidy`.
module etcdoperator.dev/tools/vpa

go 1.27.0

require k8s.io/autoscaler/vertical-pod-autoscaler v1.8.1
