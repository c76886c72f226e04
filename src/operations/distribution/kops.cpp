// etcd-manager of kOps runs several clusters on each control-plane node.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& kops() {
  static constexpr Distribution kDistribution{
      .name = "kops",
      .key_prefix = "/registry/pods/kube-system/etcd-manager-",
      .is_kubernetes = true,
      .start = [](const Member&) { return std::string("systemctl start kubelet"); },
      .status = [](const Member&) { return std::string("systemctl status kubelet"); },
      .is_started_by_kubelet = true,
      .log = [](const Member&,
                int lines) { return fmt::format("tail -n {} /var/log/etcd*.log", lines); },
      .note = "etcd-manager starts and restarts etcd.",
      .rejoin =
          "Then replace the instance of its control-plane node, and etcd-manager adds the new "
          "member."};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
