// etcd-manager restores only from its own store, whose format has two files for each backup.
#include <algorithm>
#include <array>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

struct KopsCluster {
  std::string_view name;
  std::uint16_t peer_port;
};
constexpr std::array kKopsClusters{KopsCluster{"main", 2380}, KopsCluster{"events", 2381},
                                   KopsCluster{"cilium", 2382}, KopsCluster{"leases", 2383}};

// The clusters share their hosts, so their ports tell them apart.
Result<std::string_view> kops_cluster(const PlanFacts& facts) {
  const auto port_of = [](const model::MemberEntry& member) {
    const auto endpoint = net::parse_endpoint(member.peer_urls.front());
    return endpoint ? endpoint->port : std::uint16_t{0};
  };
  const auto port = port_of(facts.voters.front());
  const auto* const found = std::ranges::find(kKopsClusters, port, &KopsCluster::peer_port);
  if (found == kKopsClusters.end() ||
      std::ranges::count(facts.voters, port, port_of) != std::ssize(facts.voters)) {
    return Error{ErrorCode::kFailedPrecondition,
                 "cannot tell which kOps etcd cluster this is. Specify its members with "
                 "--initial-cluster, using peer port 2380 for main, 2381 for events, 2382 for "
                 "cilium or 2383 for leases"};
  }
  const bool is_main = found == kKopsClusters.begin();
  if (facts.is_main_etcd == !is_main) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("peer port {} belongs to the kOps cluster `{}`, but {} has {} "
                             "Kubernetes namespaces. Specify the correct members with "
                             "--initial-cluster",
                             port, found->name, facts.backup, is_main ? "no" : "the")};
  }
  if (const auto known = require_main_etcd(facts, "kOps"); is_main && !known) return known.error();
  return found->name;
}

}  // namespace

PlanSteps kops_steps(const PlanFacts& facts) {
  ETCDMON_TRY(const auto cluster, kops_cluster(facts));
  const auto store =
      fmt::format("${{KOPS_STATE_STORE:?}}/${{KOPS_CLUSTER_NAME:?}}/backups/etcd/{}", cluster);
  const auto taken = std::chrono::system_clock::to_time_t(
      std::chrono::time_point_cast<std::chrono::system_clock::duration>(facts.taken_at));
  const auto name = fmt::format("{:%Y-%m-%dT%H:%M:%SZ}-000000", fmt::gmtime(taken));
  PlanCommands here;
  if (!facts.download.empty()) here.lines.push_back(facts.download);
  here.lines.insert(
      here.lines.end(),
      {check_hash(facts, facts.snapshot), require_program("etcd-manager-ctl", "etcd-manager"),
       fmt::format("gzip --stdout {} | aws s3 cp - \"{}/{}/etcd.backup.gz\"",
                   shell_word(facts.snapshot), store, name),
       fmt::format("echo '{{\"etcdVersion\": \"{}\"}}' | aws s3 cp - \"{}/{}/_etcd_backup.meta\"",
                   facts.etcd_version, store, name),
       fmt::format("etcd-manager-ctl --backup-store=\"{}\" restore-backup {}", store, name)});
  // kOps 1.34 and newer install crictl only on demand.
  const auto restart =
      fmt::format("pkill -f '^[^ ]*etcd-manager .*/backups/etcd/{}( |$)'", cluster);
  return std::vector<PlanStep>{
      {.title = fmt::format(
           "Add the backup to the store of the cluster `{}`, and request its restore", cluster),
       .why = "KOPS_STATE_STORE and KOPS_CLUSTER_NAME must be set, as for kops. Replace `aws s3 "
              "cp` if the store is not S3.",
       .commands = {std::move(here)}},
      {.title = "Restart etcd-manager on every control-plane node",
       .why = "The last one to start restores the backup and logs this in /var/log/etcd.log. If "
              "you stop here, withdraw the request with `etcd-manager-ctl delete-command`: "
              "otherwise the next restart carries it out.",
       .commands = on_each(facts.voters,
                           [&restart](const model::MemberEntry&) {
                             return std::vector{require(restart, "etcd-manager is not running.")};
                           })},
      check_step(facts, {.revision = facts.revision},
                 "etcd-manager does not raise the revision, so clients with caches may miss "
                 "changes: restart kubelet on all nodes, and the controllers in pods. If "
                 "control-plane nodes were replaced since the backup, delete the keys of the "
                 "old ones below /registry/masterleases/.")};
}

}  // namespace etcdmon::backup
