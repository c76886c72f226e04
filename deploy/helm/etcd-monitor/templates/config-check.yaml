{{- /*
An upgrade stops the old pod before the new one starts, so the new image checks the new configuration first.
Helm creates extraObjects only after this hook, and the check might need them.
*/}}
{{- if and .Release.IsUpgrade (dig "enabled" true (.Values.configCheck | default dict)) (not .Values.extraObjects) }}
{{- $name := printf "%s-check" (include "etcd-monitor.fullname" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
stringData:
  config.yaml: | {{- include "etcd-monitor.config" . | nindent 4 }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- mustMergeOverwrite (deepCopy .Values.commonLabels) (dict "app.kubernetes.io/name" $name) | toYaml | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    # The sidecar of a service mesh would never end.
    sidecar.istio.io/inject: "false"
    linkerd.io/inject: disabled
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "etcd-monitor.serviceAccount" . }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if eq .Values.mode "host" }}
  hostNetwork: true
  {{- end }}
  securityContext: {{- include "etcd-monitor.podSecurityContext" . | nindent 4 }}
  containers:
    - name: check
      image: {{ include "etcd-monitor.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: {{- concat (list "config" "check" "--config=/etc/etcd-monitor/config.yaml") .Values.extraArgs | toYaml | nindent 8 }}
      {{- include "etcd-monitor.environment" . | trim | nindent 6 }}
      resources: {{- toYaml .Values.resources | nindent 8 }}
      securityContext: {{- include "etcd-monitor.securityContext" . | nindent 8 }}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        {{- include "etcd-monitor.volumeMounts" . | nindent 8 }}
  volumes:
    - name: config
      secret: {secretName: {{ $name }}, defaultMode: 0440}
    - {name: state, emptyDir: {}}
    {{- with include "etcd-monitor.volumes" . | trim }}{{ nindent 4 . }}{{ end }}
  {{- with .Values.nodeSelector }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  affinity:
    {{- with (include "etcd-monitor.affinity" . | fromYaml).nodeAffinity }}
    nodeAffinity: {{- toYaml . | nindent 6 }}
    {{- end }}
    # Many volumes can be mounted on only one node at a time.
    podAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {{- include "etcd-monitor.selector" . | nindent 16 }}
  {{- with include "etcd-monitor.tolerations" . | fromYamlArray }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
