// Members that run as a systemd service.

#include "backup/distribution/hosts.hpp"
#include "distribution/inspect/scripts.hpp"

namespace etcdmon::backup {

namespace {

// An etcd for the events of Kubernetes often shares its hosts with the main one, which then has the
// usual service and data directory.
std::string require_separate_etcd(const PlanFacts& facts) {
  return require("! grep -qsaF /namespaces/kube-system " + data_on_host(facts).database(),
                 "This service belongs to the main Kubernetes etcd. Set ETCD_SERVICE to the "
                 "service of the cluster that you restore.");
}

HostProcedure systemd_procedure(const PlanFacts& facts) {
  const bool is_rehearsal = facts.rehearsal != nullptr;
  const bool is_separate = !is_rehearsal && facts.is_kubernetes && facts.is_main_etcd == false;
  const std::string service = is_separate ? R"("${ETCD_SERVICE:?}")" : R"("${ETCD_SERVICE:-etcd}")";
  HostProcedure procedure{
      .program = is_before(facts.etcd_version, 5) ? "etcdctl" : "etcdutl",
      .inspection =
          is_rehearsal ? distribution::inspect::test_host() : distribution::inspect::service(),
      .inspected =
          is_separate
              ? R"("${ETCD_SERVICE:?Set ETCD_SERVICE to the service, such as etcd-events.}")"
              : service,
      .stop_title = is_rehearsal ? "Stop etcd on the test hosts" : "Stop etcd on every member",
      .about_stop = facts.spares_old_hosts ? "" : "Stop the cluster's clients first.",
      .stop =
          [service](const model::MemberEntry&) { return std::vector{"systemctl stop " + service}; },
      .start_title = is_rehearsal ? "Start etcd on the test hosts" : "Start etcd on every member",
      .start = {"systemctl start --no-block " + service}};
  if (is_separate) {
    procedure.checks = {require_separate_etcd(facts)};
    procedure.about_checks =
        " The backup is not from the main Kubernetes etcd, so set ETCD_SERVICE to the service of "
        "this cluster first.";
  }
  procedure.checks.push_back(require_program(procedure.program, "etcd " + facts.etcd_version));
  if (facts.is_kubernetes && !facts.spares_old_hosts) {
    procedure.about_stop +=
        " The clients are the API servers: on every control-plane node, move kube-apiserver.yaml "
        "from /etc/kubernetes/manifests to another directory, and move it back at the end.";
  }
  return procedure;
}

}  // namespace

PlanSteps systemd_steps(const PlanFacts& facts) {
  return host_steps(facts, systemd_procedure(facts));
}

std::vector<PlanStep> systemd_rollback(const PlanFacts& facts) {
  return host_rollback(facts, systemd_procedure(facts));
}

}  // namespace etcdmon::backup
