// Static pods that the etcd operator of OpenShift manages.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& openshift() {
  static constexpr Distribution kDistribution{
      .name = "openshift",
      .key_prefix = "/kubernetes.io/",
      .is_kubernetes = true,
      .start = [](const Member&) { return std::string("systemctl start kubelet"); },
      .stop =
          [](const Member&) {
            return std::string(
                "systemctl stop kubelet && crictl stop $(crictl ps --name '^etcd$' -q)");
          },
      .status = [](const Member&) { return std::string("crictl ps -a --name '^etcd$'"); },
      .restart =
          [](const Member&) { return std::string("crictl stop $(crictl ps --name '^etcd$' -q)"); },
      .is_started_by_kubelet = true,
      .log = [](const Member&,
                int lines) { return static_pod_log("openshift-etcd_etcd", "etcd", lines); },
      .rejoin =
          "Then follow \"Replacing an unhealthy etcd member\" in the OpenShift documentation. Its "
          "operator adds the new member."};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
