#include "app/daemon/deletions.hpp"

#include <utility>

#include "alert/rules/reported.hpp"
#include "alert/words/command/step.hpp"
#include "app/daemon/backups.hpp"
#include "app/daemon/cluster_access.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/state_database.hpp"
#include "bench/spec.hpp"

namespace etcdmon::app {

Deletions::Deletions(const Parts& parts)
    : parts_(parts),
      tracker_({.executor = parts.executor,
                .host = *this,
                .views = parts.clusters,
                .connections = parts.access,
                .resolver = parts.clusters.resolver(),
                .store = parts.state.store(),
                .writer = parts.state.writer(),
                .logger = parts.logger}) {}

std::optional<double> Deletions::limit(const std::string& cluster) const {
  std::optional<double> lowest;
  for (const auto& status : parts_.clusters.rules(cluster)) {
    if (status.rule->rule->name != alert::kKeysDeleted) continue;
    for (const auto& each : status.rule->tuning.limits)
      if (each && (!lowest || *each < *lowest)) lowest = each;
  }
  return lowest;
}

bool Deletions::is_benchmarked(const std::string& cluster) const {
  return parts_.access.is_benchmarked(cluster);
}

std::string Deletions::benchmark_prefix() const {
  return bench::RunSpec{}.prefix;
}

recovery::BackupState Deletions::backups(const std::string& cluster) const {
  return parts_.backups.state(cluster);
}

void Deletions::store_changes(const std::string& cluster) {
  parts_.backups.store_changes(cluster);
}

bool Deletions::start_backup(const std::string& cluster, backup::Reason reason) {
  // A snapshot would block a defragmentation, and a repair takes its own before it compacts.
  if (!parts_.access.repair_in_progress(cluster).empty()) return false;
  return parts_.backups.save_deletion(cluster, reason);
}

model::Advice Deletions::ctl(const std::string& cluster, model::Command command) const {
  const auto* const monitor = parts_.clusters.find(cluster);
  if (monitor == nullptr) return {};
  const auto& access = monitor->access();
  return alert::to_advice(
      {.instruction =
           access.has_root_login
               ? ""
               : "This needs the root role, so the command asks for the password of root.",
       .commands = {std::move(command)}},
      access);
}

void Deletions::publish(const model::Event& event) {
  parts_.events.publish(event);
}

void Deletions::set_findings(const std::string& cluster, std::string_view rule,
                             std::vector<alert::Finding> findings) {
  if (auto* const monitor = parts_.clusters.find(cluster))
    monitor->set_findings(rule, std::move(findings));
}

}  // namespace etcdmon::app
