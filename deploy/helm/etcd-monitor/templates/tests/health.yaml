{{- $api := include "etcd-monitor.api" . | fromYaml }}
{{- $name := include "etcd-monitor.fullname" . }}
{{- if not $api.certificateRequired }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: {{ $name }}-test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext: {{- include "etcd-monitor.podSecurityContext" . | nindent 4 }}
  {{- if $api.loopback }}
  # On the monitor's node, where its API answers.
  hostNetwork: true
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "etcd-monitor.selector" . | nindent 14 }}
  tolerations: {{- include "etcd-monitor.tolerations" . | nindent 4 }}
  {{- end }}
  containers:
    - name: health
      image: {{ include "etcd-monitor.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args:
        - health
        - --ready
        - --server={{ $api.scheme }}://{{ ternary (printf "127.0.0.1:%v" $api.port) (printf "%s:%v" $name .Values.service.port) $api.loopback }}
        {{- if eq $api.scheme "https" }}
        - --insecure-skip-tls-verify # this pod does not have the authority of the API's certificate
        {{- end }}
      securityContext: {{- include "etcd-monitor.securityContext" . | nindent 8 }}
{{- end }}
