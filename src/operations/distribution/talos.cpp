// A service of Talos, whose nodes have no shell.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& talos() {
  static constexpr Distribution kDistribution{
      .name = "talos",
      .key_prefix = "/registry/configmaps/kube-system/kubeconfig-in-cluster",
      .is_kubernetes = true,
      .has_shell = false,
      .status =
          [](const Member& member) {
            return fmt::format("talosctl -n {} service etcd", shell_word(member.host));
          },
      .restart =
          [](const Member& member) {
            return fmt::format("talosctl -n {} reboot", shell_word(member.host));
          },
      .log =
          [](const Member& member, int lines) {
            return fmt::format("talosctl -n {} logs etcd --tail {}", shell_word(member.host),
                               lines);
          },
      .rejoin = "Then reset the node or add a new control-plane node, which joins automatically."};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
