// Static pods that the service rke2-server manages.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& rke2() {
  static constexpr std::string_view kProcess = "^etcd --config-file=/var/lib/rancher/rke2/";
  static constexpr Distribution kDistribution{
      .name = "rke2",
      .key_prefix = "/registry/helm.cattle.io/helmcharts/kube-system/rke2-",
      .is_kubernetes = true,
      .start = [](const Member&) { return std::string("systemctl start rke2-server"); },
      .stop =
          [](const Member&) { return "systemctl stop rke2-server && " + end_process(kProcess); },
      .status = [](const Member&) { return std::string("systemctl status rke2-server"); },
      // A restart of the service leaves the pods running.
      .restart = [](const Member&) { return end_process(kProcess); },
      .log = [](const Member&,
                int lines) { return static_pod_log("kube-system_etcd", "etcd", lines); },
      .api_server_log =
          [](int lines) {
            return static_pod_log("kube-system_kube-apiserver", "kube-apiserver", lines);
          },
      .rejoin =
          "Then delete its Kubernetes node, and join a server with an empty "
          "/var/lib/rancher/rke2/server/db.",
      .expose_metrics =
          "RKE2 serves etcd's metrics to other machines only if /etc/rancher/rke2/config.yaml has "
          "`etcd-expose-metrics: true`. If it is missing, add it and restart rke2-server, one "
          "server at a time.",
      .client = {.ca_file = "/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt",
                 .cert_file = "/var/lib/rancher/rke2/server/tls/etcd/client.crt",
                 .key_file = "/var/lib/rancher/rke2/server/tls/etcd/client.key"}};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
