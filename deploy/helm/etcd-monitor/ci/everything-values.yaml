# Every optional object.
clusterName: shop
image: {registry: registry.example.com, digest: "sha256:0000000000000000000000000000000000000000000000000000000000000000"}
etcdImage: "gcr.io/etcd-development/etcd:v3.5.16"
imagePullSecrets: [{name: registry}]
commonLabels: {team: storage}
podAnnotations: {example.com/note: "1"}
podLabels: {example.com/tier: monitoring}
secrets: [{name: alert-channels, key: slack-webhook, path: slack}, {name: api-certificate, key: tls.crt, path: api.crt}, {name: api-certificate, key: tls.key, path: api.key}]
config:
  api: {tls: {cert_file: /run/etcd-monitor/secrets/api.crt, key_file: /run/etcd-monitor/secrets/api.key}, auth: {enabled: true}}
  alerts: {slack: {enabled: true, webhook_url_file: /run/etcd-monitor/secrets/slack},
           channels: [{name: shop-chat, type: slack, webhook_url_file: /run/etcd-monitor/secrets/slack}]}
  backup: {directory: /var/lib/etcd-monitor/backups}
  benchmark: {ops: 12000000}
  monitoring: {latency_probe: false}
persistence: {enabled: true, storageClass: fast}
extraArgs: [--log-format=json]
extraEnv: [{name: TZ, value: Europe/Berlin}, {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
extraVolumes: [{name: rules, configMap: {name: rules}}]
extraVolumeMounts: [{name: rules, mountPath: /rules}]
extraContainers: [{name: proxy, image: proxy}]
extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-extra"}, data: {a: b}}]
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{operator: Exists}]
affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {a: b}}}]}}
ingress: {enabled: true, className: nginx, hosts: [etcd.example.com], tls: [{secretName: tls, hosts: [etcd.example.com]}]}
route: {enabled: true, parentRefs: [{name: gateway, namespace: gateways}], hostnames: [etcd.example.com]}
networkPolicy: {enabled: true, from: [{namespaceSelector: {matchLabels: {name: monitoring}}}], controlPlane: [10.0.0.0/28], egress: [{ports: [{port: 443}]}]}
serviceMonitor: {enabled: true, labels: {release: kps}, tokenSecret: {name: etcd-monitor-token}, tlsConfig: {insecureSkipVerify: true}}
prometheusRule: {enabled: true, labels: {release: kps}, clusterAlerts: true}
dashboards: {enabled: true}
