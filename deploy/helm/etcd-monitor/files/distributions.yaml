# Generated from src/operations/distribution/presets.cpp. Do not edit.
kubeadm:
  etcdPods: {component: etcd}
  endpoints: {host: ["https://127.0.0.1:2379"]}
  certificates: {path: /etc/kubernetes/pki/etcd, ca: ca.crt, cert: healthcheck-client.crt, key: healthcheck-client.key}
k3s:
  endpoints: {host: ["https://127.0.0.1:2379"]}
  certificates: {path: /var/lib/rancher/k3s/server/tls/etcd, ca: server-ca.crt, cert: client.crt, key: client.key}
  etcd: {distribution: k3s, metrics_url: "http://{host}:2381/metrics"}
  monitoring: {election_timeout: 5s, max_body: 64MiB}
rke2:
  endpoints: {host: ["https://127.0.0.1:2379"]}
  certificates: {path: /var/lib/rancher/rke2/server/tls/etcd, ca: server-ca.crt, cert: client.crt, key: client.key}
  etcd: {distribution: rke2, metrics_url: "http://{host}:2381/metrics"}
  monitoring: {election_timeout: 5s}
talos:
  etcd: {distribution: talos, metrics_url: "https://{host}:2383/metrics"}
openshift:
  endpoints: {secret: ["https://etcd.openshift-etcd.svc:2379"]}
  etcd: {distribution: openshift, metrics_url: "https://{host}:9978/metrics"}
  assignsUser: true
kops:
  etcd: {distribution: kops}
  clusters:
    - {name: main, endpoints: ["https://127.0.0.1:4001"], tls: {server_name: 127.0.0.1}}
    - {name: events, endpoints: ["https://127.0.0.1:4002"], tls: {server_name: 127.0.0.1}}
none: {}
