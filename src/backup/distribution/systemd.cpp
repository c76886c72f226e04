// Members that run as a systemd service.
#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"

namespace etcdmon::backup {

namespace {

// An etcd for the events of Kubernetes often shares its hosts with the main one, which then has the
// usual service and data directory.
std::vector<std::string> checks_of_separate_etcd(const PlanFacts& facts) {
  return {require(R"([ -n "${ETCD_SERVICE-}" ])",
                  "Set ETCD_SERVICE to the systemd service of this member, such as etcd-events."),
          require(fmt::format("! grep -qsaF /namespaces/kube-system {}",
                              shell_word(facts.data_dir + "/member/snap/db")),
                  fmt::format("{} belongs to the main etcd of Kubernetes. Set clusters[].data_dir, "
                              "and print the plan again.",
                              facts.data_dir))};
}

}  // namespace

PlanSteps systemd_steps(const PlanFacts& facts) {
  const bool is_separate = facts.is_kubernetes && facts.is_main_etcd == false;
  const std::string service = is_separate ? R"("${ETCD_SERVICE:?}")" : "etcd";
  const auto on_members = [&facts](const std::vector<std::string>& lines) {
    return on_each(facts.voters, [&lines](const model::MemberEntry&) { return lines; });
  };
  const std::string program = is_before(facts.etcd_version, 5) ? "etcdctl" : "etcdutl";
  auto first = is_separate ? checks_of_separate_etcd(facts) : std::vector<std::string>();
  first.push_back(require_program(program, "etcd " + facts.etcd_version));
  // After the disk was lost, only the unit knows the owner of the data.
  first.push_back(fmt::format(
      "[ -d {0} ] || install -d -m 700 -o \"$(systemctl show --property=User --value {1} | grep . "
      "|| echo root)\" {0}",
      shell_word(facts.data_dir), service));
  auto prepare = prepare_step(facts, program, first);
  if (is_separate) {
    prepare.why +=
        " The backup is not of the main etcd of Kubernetes, so set ETCD_SERVICE to the service of "
        "this cluster in each shell first.";
  }
  std::string why = "Continue only when the previous step has succeeded on all members.";
  if (facts.is_kubernetes) {
    why +=
        " The clients are the API servers: on every control-plane node, move kube-apiserver.yaml "
        "from /etc/kubernetes/manifests to another directory, and back at the end.";
  }
  return std::vector<PlanStep>{
      copy_step(facts, facts.voters),
      std::move(prepare),
      {.title = "Stop the clients of the cluster, then etcd on every member",
       .why = std::move(why),
       .commands = on_members({require_prepared(facts), "systemctl stop " + service})},
      switch_step(facts),
      {.title = "Start etcd on every member",
       .why = "The first members wait for a quorum, so start all of them.",
       .commands = on_members({require_switched(facts), "systemctl start --no-block " + service})},
      check_step(facts, expected_after_prepare(facts)),
      clean_up_step(facts)};
}

}  // namespace etcdmon::backup
