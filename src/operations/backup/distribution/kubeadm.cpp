// Static pods: the kubelet stops a container whose manifest is moved away.
#include <fmt/format.h>

#include "backup/distribution/hosts.hpp"
#include "distribution/inspect/scripts.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kMoveManifests =
    "find /etc/kubernetes/manifests -maxdepth 1 \\( -name etcd.yaml -o -name kube-apiserver.yaml "
    "-o -name kube-controller-manager.yaml -o -name kube-scheduler.yaml \\) -exec mv -t "
    "/etc/kubernetes/stopped {} +";

std::string as_pattern(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    if (std::string_view(R"(\.[]{}()*+?^$|)").find(c) != std::string_view::npos) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

// A kubelet that is down does not stop the pods, so this ends their processes. The packages of
// kubeadm 1.32 and newer do not install crictl, and the host may also run another etcd.
std::vector<std::string> stop_static_pods(const model::MemberEntry& member) {
  const auto pattern = shell_word(
      fmt::format("^[^ ]*(kube-(apiserver|controller-manager|scheduler) |etcd .*--name[= ]{}( |$))",
                  as_pattern(member.name)));
  const auto have_ended = wait_until(fmt::format("! pgrep -f {} >/dev/null", pattern), 15);
  return {"mkdir -p /etc/kubernetes/stopped", std::string(kMoveManifests),
          fmt::format("pkill -f {} || true", pattern),
          fmt::format("{} || pkill -KILL -f {} || true", have_ended, pattern),
          require(have_ended, "The control-plane pods are still running.")};
}

// From the running container, else from its image, which ctr can mount without a registry or an API
// server.
std::vector<std::string> provide_program(const PlanFacts& facts, const std::string& program) {
  const auto exists = fmt::format("command -v {} >/dev/null", program);
  const auto install_from = [&program](std::string_view root) {
    return fmt::format(
        R"(cp "{0}/usr/local/bin/{1}" /usr/local/bin/{1}.part && mv /usr/local/bin/{1}.part /usr/local/bin/{1})",
        root, program);
  };
  constexpr std::string_view kImage =
      R"sh("$(grep -hso 'image: .*' /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/stopped/etcd.yaml | head -n 1 | cut -d ' ' -f 2 | tr -d "\"'")")sh";
  return {fmt::format("{} || {{ {}; }} 2>/dev/null || true", exists,
                      install_from("/proc/$(pgrep -o -x etcd)/root")),
          fmt::format(
              R"sh({} || (root=$(mktemp -d) && ctr -n k8s.io images mount {} "$root" && {}; )sh"
              R"sh(ctr -n k8s.io images unmount --rm "$root"; rmdir "$root") >/dev/null || true)sh",
              exists, kImage, install_from("$root")),
          require_program(program, "etcd " + facts.etcd_version)};
}

PlanStep wait_for_api_servers(const PlanFacts& facts) {
  const std::string is_ready =
      "kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=10s get --raw=/readyz";
  std::vector lines{
      fmt::format("command -v kubectl >/dev/null || echo {}",
                  shell_word("This node has no kubectl, so the API server is not checked.")),
      require(fmt::format("! command -v kubectl >/dev/null || {} || {}",
                          wait_until(is_ready + " >/dev/null 2>&1", 300), is_ready),
              "The API server is not ready.")};
  return {.phase = Phase::kVerify,
          .title = "Wait until the API servers are ready",
          .commands = on_each(facts.voters, [&lines](const model::MemberEntry&) { return lines; })};
}

HostProcedure kubeadm_procedure(const PlanFacts& facts) {
  // The image of etcd has no etcdutl before 3.6, and its etcdctl no restore since then.
  const std::string program = is_before(facts.etcd_version, 6) ? "etcdctl" : "etcdutl";
  std::vector checks{require_program("pgrep", "procps")};
  for (auto& line : provide_program(facts, program)) checks.push_back(std::move(line));
  const std::string nodes = facts.spares_old_hosts ? "the new hosts" : "every control-plane node";
  return {
      .program = program,
      .inspection = distribution::inspect::static_pod(),
      .inspected = "/etc/kubernetes",
      .checks = std::move(checks),
      .about_checks = fmt::format(" If {} is missing, it is copied from etcd's image.", program),
      .stop_title = "Stop etcd and the API servers on " + nodes,
      .about_stop = "Their manifests are moved to /etc/kubernetes/stopped.",
      .stop = &stop_static_pods,
      .start_title = "Start etcd and the API servers on " + nodes,
      .start = {"mkdir -p /etc/kubernetes/stopped",
                "find /etc/kubernetes/stopped -maxdepth 1 -name '*.yaml' -exec mv -t "
                "/etc/kubernetes/manifests {} +",
                "systemctl restart kubelet"},
      .further_verification = {wait_for_api_servers(facts)}};
}

}  // namespace

PlanSteps kubeadm_steps(const PlanFacts& facts) {
  if (const auto is_main = require_main_etcd(facts, "kubeadm"); !is_main) return is_main.error();
  return host_steps(facts, kubeadm_procedure(facts));
}

std::vector<PlanStep> kubeadm_rollback(const PlanFacts& facts) {
  return host_rollback(facts, kubeadm_procedure(facts));
}

}  // namespace etcdmon::backup
