// The child processes of `etcd-monitor demo`, which its subcommands control.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

namespace {

std::string demo_command(std::string_view action, const Member& member) {
  return fmt::format("etcd-monitor demo {} {}", action, shell_word(member.name));
}

}  // namespace

const Distribution& demo() {
  static constexpr Distribution kDistribution{
      .name = "demo",
      .sets_auto_compaction = true,
      .has_shell = false,  // the members have no hosts of their own
      .start = [](const Member& member) { return demo_command("start", member); },
      .stop = [](const Member& member) { return demo_command("kill", member); },
      .restart =
          [](const Member& member) {
            return demo_command("kill", member) + "; " + demo_command("start", member);
          },
      .log =
          [](const Member& member, int lines) {
            return fmt::format("{} --lines={}", demo_command("log", member), lines);
          }};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
