// etcd is part of the k3s process.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& k3s() {
  static constexpr Distribution kDistribution{
      .name = "k3s",
      .key_prefix = "/registry/k3s.cattle.io/",
      .is_kubernetes = true,
      .start = [](const Member&) { return std::string("systemctl start k3s"); },
      .stop = [](const Member&) { return std::string("systemctl stop k3s"); },
      .status = [](const Member&) { return std::string("systemctl status k3s"); },
      .restart = [](const Member&) { return std::string("systemctl restart k3s"); },
      .log = [](const Member&,
                int lines) { return fmt::format("journalctl -u k3s -n {} --no-pager", lines); },
      .rejoin =
          "Then delete its Kubernetes node, and join a server with an empty "
          "/var/lib/rancher/k3s/server/db.",
      .expose_metrics =
          "k3s serves etcd's metrics to other machines only if /etc/rancher/k3s/config.yaml has "
          "`etcd-expose-metrics: true`. If it is missing, add it and restart k3s, one server at a "
          "time.",
      .client = {.ca_file = "/var/lib/rancher/k3s/server/tls/etcd/server-ca.crt",
                 .cert_file = "/var/lib/rancher/k3s/server/tls/etcd/client.crt",
                 .key_file = "/var/lib/rancher/k3s/server/tls/etcd/client.key"}};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
