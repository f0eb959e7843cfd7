apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "etcd-operator.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "etcd-operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- with .Values.updateStrategy }}
  strategy:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "etcd-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "etcd-operator.selector" . | nindent 8 }}
        {{- with merge (dict) .Values.podLabels .Values.extraLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        kubectl.kubernetes.io/default-container: operator
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "etcd-operator.serviceAccount" . }}
      terminationGracePeriodSeconds: 15
      {{- include "etcd-operator.podSettings" . | trim | nindent 6 }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "etcd-operator.selector" . | nindent 20 }}
        {{- end }}
      containers:
        - name: operator
          image: {{ include "etcd-operator.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- with include "etcd-operator.args" . | trim }}
          args:
            {{- . | nindent 12 }}
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: metrics
              containerPort: 8080
            - name: health
              containerPort: 8081
          # On a node without free CPU, the start takes minutes. This allows at least ten.
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 2
            timeoutSeconds: 15
            failureThreshold: 300
          # Five minutes: a restart does not help on a slow node, and other replicas take over from one that hangs.
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 15
            timeoutSeconds: 15
            failureThreshold: 20
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
{{- define "etcd-operator.args" -}}
{{- $name := include "etcd-operator.fullname" . }}
{{- if ne $name "etcd-operator" }}
- --lease-name={{ $name }}
{{- end }}
{{- with .Values.watchNamespaces }}
- --watch-namespaces={{ join "," . }}
{{- end }}
{{- with .Values.defaultVersion }}
- --default-version={{ . }}
{{- end }}
{{- with .Values.clusterDomain }}
- --cluster-domain={{ . }}
{{- end }}
{{- with .Values.etcdImage.repository }}
- --etcd-image-repository={{ . }}
{{- end }}
{{- with .Values.etcdImage.pullSecrets }}
- --etcd-image-pull-secrets={{ join "," . }}
{{- end }}
{{- if ne .Values.logLevel "info" }}
- --log-level={{ .Values.logLevel }}
{{- end }}
{{- with .Values.extraArgs }}
{{ toYaml . }}
{{- end }}
{{- end }}
