// What `pod.env` and `pod.volumeMounts` must leave alone, as patterns for CEL and for the plugin.

/**
 * Regular expression for the environment variables that users cannot set: those that etcd and etcdctl read, and those
 * that the operator sets.
 */
export const reservedVariablePattern =
  '^(ETCD_.*|ETCDCTL_.*|GOMAXPROCS|GOMEMLIMIT|MEMORY_LIMIT_MIB|OTEL_EXPORTER_OTLP_CERTIFICATE)$';

/** An absolute path whose parts are neither empty, `.` nor `..`. */
export const mountPathPattern = '^(/[.]?[a-zA-Z0-9_][a-zA-Z0-9_.-]*)+/?$';

/**
 * Regular expression for the paths where users cannot mount a volume: data, certificates, programs and the kubelet's
 * files, and all folders above and below them.
 */
export const reservedPathPattern =
  '^/((var|var/lib|etc|usr|usr/local)/?|(var/lib/etcd|etc/etcd|etc/hosts|etc/resolv[.]conf|usr/local/bin|dev|proc|sys)(/.*)?)$';
