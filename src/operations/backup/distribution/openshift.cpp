// OpenShift restores one node with its own script; its operator then creates the other members.
#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"

namespace etcdmon::backup {

namespace {

// The operator creates the other members only without its quorum guard. Two nodes with fencing have
// none, and the documentation forbids to change it there.
PlanStep wait_for_operator(const PlanFacts& facts) {
  const auto guard = [](const char* value) {
    return fmt::format(
        "oc patch etcd/cluster --type=merge -p '{{\"spec\": {{\"unsupportedConfigOverrides\": "
        "{}}}}}'",
        value);
  };
  PlanCommands here{.lines = {"oc adm wait-for-stable-cluster"}};
  if (facts.voters.size() > 2) {
    here.lines.insert(here.lines.begin(),
                      guard("{\"useUnsupportedUnsafeNonHANonProductionUnstableEtcd\": true}"));
    here.lines.push_back(guard("null"));
  }
  return {.title = "Wait for the control plane",
          .why =
              "Start this step when the API server responds. It can take 15 minutes. If etcd does "
              "not come back on the other nodes, see \"Troubleshooting\" in the documentation.",
          .commands = {std::move(here)}};
}

}  // namespace

PlanSteps openshift_steps(const PlanFacts& facts) {
  if (const auto is_main = require_main_etcd(facts, "OpenShift"); !is_main) return is_main.error();
  const auto first = std::span(facts.voters).first(1);
  const auto& name = first.front().name;
  const auto on_first = [&first](std::vector<std::string> lines) {
    return on_each(first, [&lines](const model::MemberEntry&) { return lines; });
  };
  PlanStep copy{.title = "Copy the backup to " + name,
                .why =
                    "The last command fails until static_kuberesources_*.tar.gz is there too: "
                    "copy it to the same directory.",
                .commands = on_first({"mkdir -p /var/tmp/restore"})};
  PlanCommands here;
  if (!facts.download.empty()) here.lines.push_back(facts.download);
  here.lines.push_back(fmt::format("scp {} core@{}:/var/tmp/restore/snapshot_restore.db",
                                   shell_word(facts.snapshot), host_of(first.front())));
  copy.commands.push_back(std::move(here));
  const std::vector<std::string> checks{
      check_hash(facts, "/var/tmp/restore/snapshot_restore.db"),
      require("[ -e /usr/local/bin/disable-etcd.sh ]",
              "This release is older than 4.18: follow the procedure in its documentation."),
      "ls /var/tmp/restore/static_kuberesources_*.tar.gz"};
  for (auto& check : on_first(checks)) copy.commands.push_back(std::move(check));
  std::vector<PlanStep> steps{std::move(copy)};
  if (facts.voters.size() > 1) {
    steps.push_back({.title = "Stop etcd on every control-plane node",
                     .why = "Continue only when the previous step has succeeded. Connect to all "
                            "nodes over SSH first: the API server stops too.",
                     .commands = on_each(facts.voters, [](const model::MemberEntry&) {
                       return std::vector<std::string>{"sudo -E /usr/local/bin/disable-etcd.sh"};
                     })});
  }
  auto restore = checks;
  restore.emplace_back("sudo -E /usr/local/bin/cluster-restore.sh /var/tmp/restore");
  steps.push_back(
      {.title = "Restore " + name,
       .why = "The script also raises the revision, so that controllers reload all data.",
       .commands = on_first(std::move(restore))});
  steps.push_back(wait_for_operator(facts));
  steps.push_back(check_step(facts, {.revision = facts.revision},
                             "The script has compacted the history, so the check can only print "
                             "both key counts, and exits with code 2."));
  steps.push_back({.title = "Delete the copy of the backup",
                   .why = "It contains all of the cluster's data.",
                   .commands = on_first({"rm /var/tmp/restore/snapshot_restore.db "
                                         "/var/tmp/restore/static_kuberesources_*.tar.gz"})});
  return steps;
}

}  // namespace etcdmon::backup
