{{- $api := include "etcd-monitor.api" . | fromYaml }}
{{- $onHost := eq .Values.mode "host" }}
{{- if and $api.clearText (not $api.loopback) }}
{{- fail "config.api.auth: passwords and tokens would cross the network in clear text. Set config.api.tls, or config.api.auth.allow_plain_http=true if an ingress or a service mesh encrypts" }}
{{- end }}
{{- $hasStandby := gt (int .Values.replicas) 1 }}
{{- if $hasStandby }}
{{- $config := include "etcd-monitor.config" . | fromYaml }}
{{- if not (dig "fleet" "enabled" false $config) }}
{{- fail "replicas: several monitors need config.fleet.enabled=true and config.storage with PostgreSQL. Otherwise each sends its own alerts" }}
{{- end }}
{{- if .Values.persistence.existingClaim }}
{{- fail "replicas: several monitors cannot share persistence.existingClaim. PostgreSQL keeps their state" }}
{{- end }}
{{- end }}
{{- include "etcd-monitor.checkBackupStorage" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "etcd-monitor.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" . | nindent 4 }}
spec:
  {{- if $hasStandby }}
  replicas: {{ .Values.replicas }}
  strategy:
    type: RollingUpdate
    # A new monitor is a standby before an old one stops, except where both would need the node's port.
    rollingUpdate: {{ ternary "{maxSurge: 0, maxUnavailable: 1}" "{maxSurge: 1, maxUnavailable: 0}" $onHost }}
  {{- else }}
  # Two monitors cannot share the state or the node's port.
  strategy: {type: Recreate}
  {{- end }}
  selector:
    matchLabels: {{- include "etcd-monitor.selector" . | nindent 6 }}
  template:
    metadata:
      annotations:
        checksum/config: {{ include "etcd-monitor.config" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      labels:
        {{- include "etcd-monitor.selector" . | nindent 8 }}
        {{- range list .Values.commonLabels .Values.podLabels }}
        {{- with . }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "etcd-monitor.serviceAccount" . }}
      automountServiceAccountToken: false
      enableServiceLinks: false # a Service etcd-monitor-api would set ETCD_MONITOR_API_PORT
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- if $onHost }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      securityContext: {{- include "etcd-monitor.podSecurityContext" . | nindent 8 }}
      containers:
        - name: etcd-monitor
          image: {{ include "etcd-monitor.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --config=/etc/etcd-monitor/config.yaml
            {{- with .Values.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- /* For the commands that are run in the pod, and for those that the monitor prints. */}}
          {{- $env := dict "ETCD_MONITOR_CONFIG" (dict "value" "/etc/etcd-monitor/config.yaml") }}
          {{- range $name, $field := dict "POD_NAME" "metadata.name" "POD_NAMESPACE" "metadata.namespace" }}
          {{- $_ := set $env $name (dict "valueFrom" (dict "fieldRef" (dict "fieldPath" $field))) }}
          {{- end }}
          {{- with .Values.etcd.auth }}{{ if .existingSecret }}
          {{- $_ := set $env "ETCD_MONITOR_USER" (dict "valueFrom" (dict "secretKeyRef" (dict "name" .existingSecret "key" .userKey))) }}
          {{- end }}{{ end }}
          {{- range .Values.extraEnv }}{{ $_ := set $env .name (omit . "name") }}{{ end }}
          {{- with $env }}
          env:
            {{- range $name, $value := . }}
            - name: {{ $name }}
              {{- toYaml $value | nindent 14 }}
            {{- end }}
          {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: api, containerPort: {{ $api.port }}}
          livenessProbe:
            {{- include "etcd-monitor.probe" (list . "/health") | nindent 12 }}
            {{- toYaml .Values.livenessProbe | nindent 12 }}
          readinessProbe:
            {{- include "etcd-monitor.probe" (list . "/health?ready") | nindent 12 }}
            {{- toYaml .Values.readinessProbe | nindent 12 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- include "etcd-monitor.securityContext" . | nindent 12 }}
          volumeMounts:
            - {name: config, mountPath: /etc/etcd-monitor, readOnly: true}
            - {name: state, mountPath: /var/lib/etcd-monitor}
            {{- if .Values.etcd.tls.enabled }}
            - {name: etcd-certificates, mountPath: /run/etcd-monitor/etcd, readOnly: true}
            {{- end }}
            {{- if or .Values.secrets .Values.etcd.auth.existingSecret }}
            - {name: secrets, mountPath: /run/etcd-monitor/secrets, readOnly: true}
            {{- end }}
            {{- if .Values.etcdImage }}
            - {name: etcd-programs, mountPath: /run/etcd-monitor/programs, subPath: usr/local/bin, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          secret: {secretName: {{ include "etcd-monitor.fullname" . }}, defaultMode: 0440}
        - name: state
          {{- include "etcd-monitor.stateVolume" . | nindent 10 }}
        {{- if include "etcd-monitor.usesNodeCertificates" . }}
        - name: etcd-certificates
          hostPath: {path: {{ (include "etcd-monitor.nodeCertificates" . | fromYaml).path }}, type: Directory}
        {{- else if .Values.etcd.tls.enabled }}
        - name: etcd-certificates
          secret: {secretName: {{ .Values.etcd.tls.existingSecret | default "etcd-client" }}, defaultMode: 0440}
        {{- end }}
        {{- if or .Values.secrets .Values.etcd.auth.existingSecret }}
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- with .Values.etcd.auth }}{{ if .existingSecret }}
              - secret: {name: {{ .existingSecret }}, items: [{key: {{ .passwordKey }}, path: etcd-password}]}
              {{- end }}{{ end }}
              {{- range .Values.secrets }}
              - secret: {name: {{ .name }}, items: [{key: {{ .key }}, path: {{ .path }}}]}
              {{- end }}
        {{- end }}
        {{- with .Values.etcdImage }}
        - name: etcd-programs
          image: {reference: {{ . | quote }}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "etcd-monitor.affinity" . | fromYaml }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "etcd-monitor.tolerations" . | fromYamlArray }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
