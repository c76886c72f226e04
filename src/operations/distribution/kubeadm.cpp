// Static pods on the control-plane nodes of kubeadm.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& kubeadm() {
  // The certificates are in `pki`, or with Kubespray in `ssl`.
  static constexpr std::string_view kProcess =
      "^etcd .*--cert-file=/etc/kubernetes/[^ ]*etcd/server.crt";
  static constexpr Distribution kDistribution{
      .name = "kubeadm",
      .key_prefix = "/registry/pods/kube-system/etcd-",
      .is_kubernetes = true,
      .start = [](const Member&) { return std::string("systemctl start kubelet"); },
      .stop = [](const Member&) { return "systemctl stop kubelet && " + end_process(kProcess); },
      .status = [](const Member&) { return std::string("systemctl status kubelet"); },
      .restart = [](const Member&) { return end_process(kProcess); },
      .is_started_by_kubelet = true,
      .log = [](const Member&,
                int lines) { return static_pod_log("kube-system_etcd", "etcd", lines); },
      .api_server_log =
          [](int lines) {
            return static_pod_log("kube-system_kube-apiserver", "kube-apiserver", lines);
          },
      .rejoin =
          "Then delete its Kubernetes node, and add a new one with `kubeadm join --control-plane`.",
      .join_settings =
          "Do not start etcd by hand. On the node, empty the data directory and set these flags in "
          "the manifest /etc/kubernetes/manifests/etcd.yaml, which keeps its other flags. A new "
          "node joins with `kubeadm join --control-plane` instead, which adds the member itself.",
      .listens_on_loopback = true,
      // The nodes have no etcdctl, but etcd's container does.
      .client = {.ca_file = "/etc/kubernetes/pki/etcd/ca.crt",
                 .cert_file = "/etc/kubernetes/pki/etcd/healthcheck-client.crt",
                 .key_file = "/etc/kubernetes/pki/etcd/healthcheck-client.key"}};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
