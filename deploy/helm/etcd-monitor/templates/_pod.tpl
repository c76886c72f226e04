{{- /* What the monitor and the check of its configuration have in common. */ -}}

{{- define "etcd-monitor.environment" -}}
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
    {{- toYaml $value | nindent 4 }}
  {{- end }}
{{- end }}
{{- with .Values.extraEnvFrom }}
envFrom: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "etcd-monitor.volumeMounts" -}}
- {name: config, mountPath: /etc/etcd-monitor, readOnly: true}
- {name: state, mountPath: /var/lib/etcd-monitor}
{{- if .Values.etcd.tls.enabled }}
- {name: etcd-certificates, mountPath: /run/etcd-monitor/etcd, readOnly: true}
{{- end }}
{{- if or .Values.secrets .Values.etcd.auth.existingSecret }}
- {name: secrets, mountPath: /run/etcd-monitor/secrets, readOnly: true}
{{- end }}
{{- if .Values.etcdImage }}
{{- /* The whole image, because containerd before 2.2 ignores subPath for an image volume. */}}
- {name: etcd-programs, mountPath: /run/etcd-monitor/etcd-image, readOnly: true}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* Without those for the configuration and the state. */ -}}
{{- define "etcd-monitor.volumes" -}}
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
{{ toYaml . }}
{{- end }}
{{- end }}
