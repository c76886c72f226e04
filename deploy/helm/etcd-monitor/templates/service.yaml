{{- $api := include "etcd-monitor.api" . | fromYaml }}
{{- if not $api.loopback }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "etcd-monitor.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if gt (int .Values.replicas) 1 }}
  sessionAffinity: ClientIP # each monitor has its own login links
  {{- end }}
  selector: {{- include "etcd-monitor.selector" . | nindent 4 }}
  ports:
    - {name: {{ $api.scheme }}, port: {{ .Values.service.port }}, targetPort: api}
{{- else if or .Values.ingress.enabled .Values.route.enabled .Values.serviceMonitor.enabled }}
{{- fail "ingress, route and serviceMonitor cannot reach an API that listens on 127.0.0.1, as it does with mode: host. Set config.api.host to 0.0.0.0. This exposes the port on the node, so also enable config.api.auth" }}
{{- end }}
{{- if include "etcd-monitor.usesEtcdService" . }}
---
# Finds a first member. The others are found through it.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "etcd-monitor.fullname" . }}-etcd
  namespace: kube-system
  labels: {{- include "etcd-monitor.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- toYaml (include "etcd-monitor.distribution" . | fromYaml).etcdPods | nindent 4 }}
  ports:
    - {name: client, port: 2379}
{{- end }}
