// Static pods: the kubelet stops a container whose manifest is moved away.
#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kMoveManifests =
    "find /etc/kubernetes/manifests -maxdepth 1 \\( -name etcd.yaml -o -name kube-apiserver.yaml "
    "-o -name kube-controller-manager.yaml -o -name kube-scheduler.yaml \\) -exec mv -t "
    "/etc/kubernetes/stopped {} +";

// The packages of kubeadm 1.32 and newer do not install crictl, so this looks at the processes. The
// host may also run another etcd.
std::string wait_for_pods(const model::MemberEntry& member) {
  const auto pattern = fmt::format("^[^ ]*(kube-apiserver |etcd .*--name[= ]{}( |$))", member.name);
  return fmt::format("while pgrep -f {} >/dev/null; do sleep 2; done", shell_word(pattern));
}

}  // namespace

PlanSteps kubeadm_steps(const PlanFacts& facts) {
  if (const auto is_main = require_main_etcd(facts, "kubeadm"); !is_main) return is_main.error();
  // The image of etcd has no etcdutl before 3.6, and its etcdctl no restore since then.
  const std::string program = is_before(facts.etcd_version, 6) ? "etcdctl" : "etcdutl";
  auto prepare = prepare_step(
      facts, program,
      {require_program("pgrep", "procps"),
       require(fmt::format("command -v {0} >/dev/null || cp \"/proc/$(pgrep -o -x "
                           "etcd)/root/usr/local/bin/{0}\" /usr/local/bin/",
                           program),
               fmt::format("Install {} from etcd {}.", program, facts.etcd_version)),
       fmt::format("[ -d {0} ] || install -d -m 700 {0}", shell_word(facts.data_dir))});
  prepare.why += fmt::format(" If {} is missing, it is copied out of etcd's container.", program);
  const auto stop = [&facts](const model::MemberEntry& member) {
    return std::vector<std::string>{require_prepared(facts),
                                    require("[ -e /etc/kubernetes/manifests/etcd.yaml ] || [ -e "
                                            "/etc/kubernetes/stopped/etcd.yaml ]",
                                            "This host has no static pod of etcd."),
                                    "mkdir -p /etc/kubernetes/stopped", std::string(kMoveManifests),
                                    wait_for_pods(member)};
  };
  const auto start = [&facts](const model::MemberEntry&) {
    return std::vector<std::string>{require_switched(facts),
                                    "mv /etc/kubernetes/stopped/*.yaml /etc/kubernetes/manifests/",
                                    "systemctl restart kubelet"};
  };
  return std::vector<PlanStep>{
      copy_step(facts, facts.voters),
      std::move(prepare),
      {.title = "Stop etcd and the API servers on every control-plane node",
       .why = "Continue only when the previous step has succeeded on all nodes. The kubelet stops "
              "the pods whose manifests are moved away, and the last command waits for that.",
       .commands = on_each(facts.voters, stop)},
      switch_step(facts),
      {.title = "Start etcd and the API servers on every control-plane node",
       .why = "The first members wait for a quorum, so start all of them.",
       .commands = on_each(facts.voters, start)},
      check_step(facts, expected_after_prepare(facts)),
      clean_up_step(facts)};
}

}  // namespace etcdmon::backup
