# A cluster that sends spans, and a collector of OpenTelemetry that prints them: kubectl logs deployment/collector
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: traced
spec:
  size: 3
  storage:
    size: 1Gi
  etcd:
    tracing:
      endpoint: collector:4317
      # One request in a hundred, and all that a client traces.
      samplingRatePerMillion: 10000
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: collector
data:
  config.yaml: |
    receivers:
      otlp:
        protocols:
          grpc:
            endpoint: 0.0.0.0:4317
    exporters:
      # Add the exporter of your own system here, and below.
      debug:
        verbosity: detailed
    service:
      pipelines:
        traces:
          receivers: [otlp]
          exporters: [debug]
---
apiVersion: v1
kind: Service
metadata:
  name: collector
spec:
  selector:
    app: collector
  ports:
    - name: otlp-grpc
      port: 4317
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: collector
spec:
  selector:
    matchLabels:
      app: collector
  template:
    metadata:
      labels:
        app: collector
    spec:
      containers:
        - name: collector
          image: otel/opentelemetry-collector:0.120.0
          args: [--config=/etc/collector/config.yaml]
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: config
              mountPath: /etc/collector
      volumes:
        - name: config
          configMap:
            name: collector
