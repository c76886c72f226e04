{{- define "etcd-monitor.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) -}}
{{- default $full .Values.fullnameOverride | trunc 50 | trimSuffix "-" -}}
{{- end }}

{{- /* These never change: Kubernetes refuses an upgrade that changes a selector. */ -}}
{{- define "etcd-monitor.selector" -}}
app.kubernetes.io/name: {{ default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "etcd-monitor.labels" -}}
{{ include "etcd-monitor.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "etcd-monitor.image" -}}
{{- $registry := (.Values.global | default dict).imageRegistry | default .Values.image.registry -}}
{{- with $registry }}{{ . }}/{{ end }}{{ .Values.image.repository }}
{{- if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{- define "etcd-monitor.serviceAccount" -}}
{{- .Values.serviceAccount.name | default (ternary (include "etcd-monitor.fullname" .) "default" .Values.serviceAccount.create) -}}
{{- end }}

{{- define "etcd-monitor.distribution" -}}
{{- index (.Files.Get "files/distributions.yaml" | fromYaml) .Values.distribution | toYaml -}}
{{- end }}

{{- /* "yes" if the pod uses the node's certificates. */ -}}
{{- define "etcd-monitor.usesNodeCertificates" -}}
{{- if and .Values.etcd.tls.enabled (eq .Values.mode "host") (not .Values.etcd.tls.existingSecret) }}yes{{ end -}}
{{- end }}

{{- define "etcd-monitor.nodeCertificates" -}}
{{- $files := (include "etcd-monitor.distribution" . | fromYaml).certificates | default dict -}}
{{- range $key, $value := .Values.host.certificates }}{{ with $value }}{{ $_ := set $files $key . }}{{ end }}{{ end -}}
{{- if not (and $files.path $files.cert $files.key) -}}
{{- fail (printf "mode host with distribution %s: the nodes do not have a client certificate that a pod can use. Create one, store it in a Secret and set etcd.tls.existingSecret, or set host.certificates" .Values.distribution) -}}
{{- end -}}
{{- toYaml $files -}}
{{- end }}

{{- /* "yes" if etcd is found through a Service, because it runs as pods. */ -}}
{{- define "etcd-monitor.usesEtcdService" -}}
{{- $etcd := .Values.config.etcd | default dict -}}
{{- $named := or .Values.etcd.endpoints .Values.config.clusters $etcd.endpoints $etcd.discovery_srv -}}
{{- if and (eq .Values.mode "secret") (include "etcd-monitor.distribution" . | fromYaml).etcdPods (not $named) }}yes{{ end -}}
{{- end }}

{{- define "etcd-monitor.endpoints" -}}
{{- $etcd := .Values.config.etcd | default dict -}}
{{- $known := (include "etcd-monitor.distribution" . | fromYaml).endpoints | default dict -}}
{{- if include "etcd-monitor.usesEtcdService" . -}}
- {{ printf "%s://%s-etcd.kube-system.svc:2379" (ternary "https" "http" .Values.etcd.tls.enabled) (include "etcd-monitor.fullname" .) }}
{{- else if or $etcd.endpoints $etcd.discovery_srv -}}
[]
{{- else -}}
{{- $advice := "Specify at least one member: --set 'etcd.endpoints={https://10.0.0.1:2379}'" -}}
{{- if eq .Values.distribution "kops" }}{{ $advice = "Only control-plane nodes can reach etcd: set mode=host" }}{{ end -}}
{{- .Values.etcd.endpoints | default (index $known .Values.mode) | required (printf "etcd.endpoints is empty, and distribution %s with mode %s has no default endpoint. %s" .Values.distribution .Values.mode $advice) | toYaml -}}
{{- end -}}
{{- end }}

{{- /* What all clusters share: certificates and login. */ -}}
{{- define "etcd-monitor.access" -}}
{{- if .Values.etcd.tls.enabled -}}
{{- $files := dict "ca" .Values.etcd.tls.caKey "cert" .Values.etcd.tls.certKey "key" .Values.etcd.tls.keyKey -}}
{{- if include "etcd-monitor.usesNodeCertificates" . }}{{ $files = include "etcd-monitor.nodeCertificates" . | fromYaml }}{{ end -}}
tls:
  {{- range $key := list "ca" "cert" "key" }}
  {{- with index $files $key }}
  {{ $key }}_file: /run/etcd-monitor/etcd/{{ . }}
  {{- end }}
  {{- end }}
  {{- if include "etcd-monitor.usesEtcdService" . }}
  server_name: localhost # in the certificate of every member
  {{- end }}
{{- end }}
{{- if .Values.etcd.auth.existingSecret }}
password_file: /run/etcd-monitor/secrets/etcd-password
{{- end }}
{{- end }}

{{- /* The whole configuration file. */ -}}
{{- define "etcd-monitor.config" -}}
{{- $distribution := include "etcd-monitor.distribution" . | fromYaml -}}
{{- $own := deepCopy .Values.config -}}
{{- $config := dict "storage" (dict "directory" "/var/lib/etcd-monitor") "monitoring" ($distribution.monitoring | default dict) -}}
{{- if eq .Values.mode "host" }}{{ $_ := set $config "api" (dict "host" "127.0.0.1") }}{{ end -}}
{{- if .Values.etcdImage }}{{ $_ := set $config "backup" (dict "verify" (dict "etcd_dir" (list "/run/etcd-monitor/etcd-image/usr/local/bin"))) }}{{ end -}}
{{- with .Values.ingress }}{{ if and .enabled .hosts -}}
{{- $_ := set $config "alerts" (dict "external_url" (printf "%s://%s" (ternary "https" "http" (not (empty .tls))) (first .hosts))) -}}
{{- end }}{{ end -}}
{{- if not $own.clusters -}}
{{- $etcd := mustMergeOverwrite (dict "name" (.Values.clusterName | default "default")) ($distribution.etcd | default dict) (include "etcd-monitor.access" . | fromYaml) -}}
{{- if and $distribution.clusters (eq .Values.mode "host") (not .Values.etcd.endpoints) -}}
{{- $clusters := list -}}
{{- range $distribution.clusters -}}
{{- $name := ternary (printf "%s-%s" $.Values.clusterName .name) .name (not (empty $.Values.clusterName)) -}}
{{- $clusters = append $clusters (mustMergeOverwrite (deepCopy $etcd) . (dict "name" $name) (deepCopy ($own.etcd | default dict))) -}}
{{- end -}}
{{- $_ := set $config "clusters" $clusters -}}
{{- $_ := unset $own "etcd" -}}
{{- else -}}
{{- with include "etcd-monitor.endpoints" . | fromYamlArray }}{{ $_ := set $etcd "endpoints" . }}{{ end -}}
{{- $_ := set $config "etcd" $etcd -}}
{{- end -}}
{{- end -}}
{{- mustMergeOverwrite $config $own | toYaml -}}
{{- end }}

{{- /* Where the API listens: {port, scheme, loopback, certificateRequired, protected}. */ -}}
{{- define "etcd-monitor.api" -}}
{{- $api := (include "etcd-monitor.config" . | fromYaml).api | default dict -}}
{{- $tls := $api.tls | default dict -}}
{{- $host := $api.host | default "" -}}
port: {{ $api.port | default 8080 | int }}
scheme: {{ ternary "https" "http" (not (empty $tls.cert_file)) }}
loopback: {{ or (hasPrefix "127." $host) (eq $host "::1") (eq $host "localhost") }}
certificateRequired: {{ $tls.client_cert_required | default false }}
{{- $auth := $api.auth | default dict }}
protected: {{ $auth.enabled | default false }}
clearText: {{ and $auth.enabled (empty $tls.cert_file) (not $auth.allow_plain_http) | default false }}
{{- end }}

{{- /* The Secret with Prometheus' API token, if it needs one. */ -}}
{{- define "etcd-monitor.metricsToken" -}}
{{- if or .Values.serviceMonitor.tokenSecret.name (include "etcd-monitor.api" . | fromYaml).protected -}}
{{- .Values.serviceMonitor.tokenSecret.name | default (printf "%s-metrics" (include "etcd-monitor.fullname" .)) -}}
{{- end -}}
{{- end }}

{{- /* The ports of etcd and of the metrics about it, which the configuration names. */ -}}
{{- define "etcd-monitor.etcdPorts" -}}
{{- $config := include "etcd-monitor.config" . | fromYaml -}}
{{- $ports := list "2379" -}}
{{- range $config.clusters | default (list $config.etcd) -}}
{{- range concat (.endpoints | default list) (list (.metrics_url | default "") (.node_exporter_url | default "")) -}}
{{- $ports = concat $ports (regexFindAll ":[0-9]+(/|$)" . -1) -}}
{{- end -}}
{{- end -}}
{{- range $ports | join "," | replace ":" "" | replace "/" "" | splitList "," | uniq }}
- port: {{ . }}
{{- end }}
{{- end }}

{{- /* The handler of a probe. Call it with (list . "/health"). */ -}}
{{- define "etcd-monitor.probe" -}}
{{- $api := include "etcd-monitor.api" (first .) | fromYaml -}}
{{- if $api.certificateRequired -}}
tcpSocket: # the kubelet has no client certificate
  port: api
{{- else -}}
httpGet:
  path: {{ last . }}
  port: api
  scheme: {{ upper $api.scheme }}
{{- end }}
{{- if $api.loopback }}
  host: 127.0.0.1
{{- end }}
{{- end }}

{{- define "etcd-monitor.podSecurityContext" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- if eq .Values.mode "host" -}}
{{- $context = mustMergeOverwrite $context (dict "runAsNonRoot" false "runAsUser" 0 "runAsGroup" 0) -}}
{{- else if not (include "etcd-monitor.distribution" . | fromYaml).assignsUser -}}
{{- $context = mustMergeOverwrite $context (dict "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532 "fsGroupChangePolicy" "OnRootMismatch") -}}
{{- end -}}
{{- mustMergeOverwrite $context (deepCopy .Values.podSecurityContext) | toYaml -}}
{{- end }}

{{- define "etcd-monitor.securityContext" -}}
{{- $capabilities := dict "drop" (list "ALL") -}}
{{- if and (eq .Values.mode "host") .Values.host.readKeysOfOtherUsers }}{{ $_ := set $capabilities "add" (list "DAC_READ_SEARCH") }}{{ end -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" $capabilities -}}
{{- mustMergeOverwrite $context (deepCopy .Values.securityContext) | toYaml -}}
{{- end }}

{{- define "etcd-monitor.tolerations" -}}
{{- $tolerations := .Values.tolerations -}}
{{- if eq .Values.mode "host" -}}
{{- range list "control-plane" "master" "etcd" -}}
{{- $tolerations = append $tolerations (dict "key" (printf "node-role.kubernetes.io/%s" .) "operator" "Exists") -}}
{{- end -}}
{{- $tolerations = append $tolerations (dict "key" "CriticalAddonsOnly" "operator" "Exists") -}}
{{- end -}}
{{- toYaml $tolerations -}}
{{- end }}

{{- /* The value of the role's label differs between distributions, so a nodeSelector cannot select these nodes. */ -}}
{{- define "etcd-monitor.affinity" -}}
{{- $affinity := dict -}}
{{- if eq .Values.mode "host" -}}
{{- $terms := list -}}
{{- range list "control-plane" "controlplane" "etcd" "master" -}}
{{- $terms = append $terms (dict "matchExpressions" (list (dict "key" (printf "node-role.kubernetes.io/%s" .) "operator" "Exists"))) -}}
{{- end -}}
{{- $affinity = dict "nodeAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms)) -}}
{{- end -}}
{{- if gt (int .Values.replicas) 1 -}}
{{- $others := dict "labelSelector" (dict "matchLabels" (include "etcd-monitor.selector" . | fromYaml)) "topologyKey" "kubernetes.io/hostname" -}}
{{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $others))) -}}
{{- end -}}
{{- mustMergeOverwrite $affinity (deepCopy .Values.affinity) | toYaml -}}
{{- end }}
