{{- $api := include "etcd-monitor.api" . | fromYaml }}
{{- $onHost := eq .Values.mode "host" }}
{{- if and $api.clearText (not $api.loopback) }}
{{- fail "config.api.auth: passwords and tokens would be sent over the network in clear text. Set config.api.tls, or config.api.auth.allow_plain_http=true if an ingress or a service mesh encrypts the traffic" }}
{{- end }}
{{- $hasStandby := gt (int .Values.replicas) 1 }}
{{- if $hasStandby }}
{{- $config := include "etcd-monitor.config" . | fromYaml }}
{{- if not (dig "fleet" "enabled" false $config) }}
{{- fail "replicas: multiple monitors require config.fleet.enabled=true and config.storage with PostgreSQL. Otherwise each monitor sends its own notifications" }}
{{- end }}
{{- if .Values.persistence.existingClaim }}
{{- fail "replicas: multiple monitors cannot share persistence.existingClaim. Their state is stored in PostgreSQL" }}
{{- end }}
{{- end }}
{{- with include "etcd-monitor.ephemeralBackupDirectory" . }}
{{- $state := ternary "" " With persistence.enabled=true, a directory under /var/lib/etcd-monitor works too." $hasStandby }}
{{- fail (printf "config.backup.directory: %s is not on a persistent volume, so the backups would be deleted with the pod. Set config.backup.s3 instead, or mount a persistent volume there with extraVolumes and extraVolumeMounts.%s" . $state) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "etcd-monitor.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" . | nindent 4 }}
spec:
  # Also for one monitor, or an upgrade would leave a Deployment that was scaled down at 0.
  replicas: {{ ternary 1 (int .Values.replicas) (kindIs "invalid" .Values.replicas) }}
  {{- if $hasStandby }}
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
          {{- include "etcd-monitor.environment" . | trim | nindent 10 }}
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
            {{- include "etcd-monitor.volumeMounts" . | nindent 12 }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          secret: {secretName: {{ include "etcd-monitor.fullname" . }}, defaultMode: 0440}
        - name: state
          {{- include "etcd-monitor.stateVolume" . | nindent 10 }}
        {{- with include "etcd-monitor.volumes" . | trim }}{{ nindent 8 . }}{{ end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "etcd-monitor.affinity" . | fromYaml }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "etcd-monitor.tolerations" . | fromYamlArray }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
