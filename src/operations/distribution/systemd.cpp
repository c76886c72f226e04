// A systemd service named etcd.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& systemd() {
  static constexpr Distribution kDistribution{
      .name = "systemd",
      // kubeadm without pods of etcd uses an etcd that runs outside of Kubernetes.
      .key_prefix = "/registry/configmaps/kube-system/kubeadm-config",
      .start = [](const Member&) { return std::string("systemctl start etcd"); },
      .stop = [](const Member&) { return std::string("systemctl stop etcd"); },
      .status = [](const Member&) { return std::string("systemctl status etcd"); },
      .restart = [](const Member&) { return std::string("systemctl restart etcd"); },
      .log = [](const Member&,
                int lines) { return fmt::format("journalctl -u etcd -n {} --no-pager", lines); }};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
