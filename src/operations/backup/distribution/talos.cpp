// Talos has no shell: talosctl does everything from the machine with the backup.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/distribution/common_steps.hpp"

namespace etcdmon::backup {

PlanSteps talos_steps(const PlanFacts& facts) {
  if (const auto is_main = require_main_etcd(facts, "Talos"); !is_main) return is_main.error();
  std::vector<std::string> hosts;
  PlanCommands wipe{.lines = {check_hash(facts, facts.snapshot)}};
  for (const auto& member : facts.voters) {
    hosts.push_back(host_of(member));
    wipe.lines.push_back(
        fmt::format("talosctl -n {0} reset --graceful=false --reboot "
                    "--system-labels-to-wipe=EPHEMERAL$(talosctl "
                    "-n {0} get volumestatus ETCD 2>/dev/null | grep -qw partition && echo ,ETCD)",
                    shell_word(hosts.back())));
  }
  std::vector<PlanStep> steps;
  if (!facts.download.empty())
    steps.push_back({.title = "Download the backup", .commands = {{.lines = {facts.download}}}});
  steps.push_back({.title = "Check that the type of every control-plane node is controlplane",
                   .why = "A node of type init cannot be restored. Change it first: `talosctl "
                          "edit mc --mode=staged`, then `talosctl reboot`.",
                   .commands = {{.lines = {fmt::format("talosctl -n {} get machinetype",
                                                       fmt::join(hosts, ","))}}}});
  steps.push_back(
      {.title = "Delete the data of every control-plane node",
       .why = "This wipes the EPHEMERAL partition, including the data of pods on these nodes, and "
              "the ETCD partition if there is one. Then it reboots the nodes.",
       .commands = {std::move(wipe)}});
  steps.push_back({.title = "Wait until etcd is in the Preparing state on every node",
                   .commands = {{.lines = {fmt::format("talosctl -n {} service etcd",
                                                       fmt::join(hosts, ","))}}}});
  steps.push_back({.title = "Restore " + facts.voters.front().name,
                   .why = "The other nodes join it automatically.",
                   .commands = {{.lines = {fmt::format(
                                     "talosctl -n {} bootstrap --recover-from={}{}",
                                     shell_word(hosts.front()), shell_word(facts.snapshot),
                                     facts.has_checksum ? "" : " --recover-skip-hash-check")}}}});
  steps.push_back(check_step(facts, {.revision = facts.revision},
                             "Talos does not raise the revision, so clients with caches may miss "
                             "changes: reboot the workers, or restart their kubelets and the "
                             "controllers in pods."));
  return steps;
}

}  // namespace etcdmon::backup
