{{- $name := include "etcd-monitor.fullname" . }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "etcd-monitor.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- with .Values.ingress }}{{ if .enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" $ | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .tls }}
  tls: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range required "ingress.hosts is empty" .hosts }}
    - host: {{ . }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ $name }}, port: {number: {{ $.Values.service.port }}}}}
    {{- end }}
{{- end }}{{ end }}
{{- with .Values.route }}{{ if .enabled }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" $ | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  parentRefs: {{- required "route.parentRefs is empty" .parentRefs | toYaml | nindent 4 }}
  {{- with .hostnames }}
  hostnames: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    - backendRefs: [{name: {{ $name }}, port: {{ $.Values.service.port }}}]
{{- end }}{{ end }}
{{- with .Values.networkPolicy }}{{ if .enabled }}
{{- if eq $.Values.mode "host" }}{{ fail "networkPolicy has no effect with mode: host, since the pod uses the node's network" }}{{ end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "etcd-monitor.selector" $ | nindent 6 }}
  policyTypes: [Ingress{{ if .controlPlane }}, Egress{{ end }}]
  ingress:
    - ports: [{port: api}]
      {{- with .from }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- if .controlPlane }}
  egress:
    - ports: # DNS; its pods listen on 5353 in OpenShift
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
    # etcd has the addresses of its nodes, so a podSelector would not match it.
    - to:
        {{- range .controlPlane }}
        - ipBlock: {cidr: {{ . }}}
        {{- end }}
      ports: {{- include "etcd-monitor.etcdPorts" $ | nindent 8 }}
    {{- with .egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end }}{{ end }}
{{- if gt (int .Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "etcd-monitor.selector" . | nindent 6 }}
{{- end }}
{{- with .Values.persistence }}{{ if and .enabled (not .existingClaim) (not .hostPath) (le (int $.Values.replicas) 1) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "etcd-monitor.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep # it may hold the only backups
spec:
  accessModes: [ReadWriteOnce]
  {{- with .storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources: {requests: {storage: {{ .size }}}}
{{- end }}{{ end }}
{{- range .Values.extraObjects }}
---
{{ tpl (toYaml .) $ }}
{{- end }}
