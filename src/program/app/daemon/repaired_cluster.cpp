#include "app/daemon/repaired_cluster.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/rules/reported.hpp"
#include "alert/rules/rule.hpp"
#include "app/daemon/backups.hpp"
#include "app/daemon/cluster_access.hpp"
#include "app/daemon/cluster_mute.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/daemon/repair_alerts.hpp"
#include "app/notifications.hpp"
#include "app/repair_backup.hpp"
#include "app/settings.hpp"
#include "async/task.hpp"
#include "repair/steps.hpp"

namespace etcdmon::app {

namespace {

// Empty: there is none.
std::string find_backup_with(const Backups& backups, const std::string& cluster,
                             std::int64_t revision) {
  const auto page =
      nlohmann::json::parse(backups.page(cluster, SystemClock{}.now().wall), nullptr, false);
  if (!page.is_object()) return {};
  for (const auto& backup : page.value("backups", nlohmann::json::array()))
    if (const auto state = backup.at("verification").value("state", "");
        backup.value("revision", std::int64_t{0}) >= revision && state != "failed" &&
        state != "doubtful")
      return backup.value("name", "");
  return {};
}

// Longer than a step may take.
constexpr std::chrono::minutes kMaxSilence{45};
constexpr std::string_view kMonitorName = "etcd-monitor";

}  // namespace

Repairs::Cluster::Cluster(const Repairs& repairs, const std::string& name)
    : repairs_(repairs),
      parts_(repairs.parts_),
      name_(name),
      lock_(repairs.locks_ ? std::make_unique<RedisRepairLock>(*repairs.locks_, name) : nullptr),
      loop_(name,
            {.cluster = *this, .lock = lock_.get(), .clock = clock_, .logger = parts_.logger}),
      scope_(parts_.executor, parts_.logger) {}

void Repairs::Cluster::start() {
  scope_.spawn("keys that fill " + name_, watch_filling());
  scope_.spawn("repairs of " + name_, loop_.run());
  if (lock_) scope_.spawn("repair lock of " + name_, loop_.share());
}

Task<> Repairs::Cluster::stop() {
  co_await scope_.close();
  if (filling_connections_) co_await filling_connections_->close();
  co_await disconnect();
  co_await loop_.release();
}

std::string Repairs::Cluster::record_key(const std::string& cluster) {
  return "repairs/" + cluster;
}

void Repairs::Cluster::configure(const ClusterSettings& settings) {
  loop_.configure(settings.remediation, !settings.node_exporter_url.empty());
}

model::ClusterViewPtr Repairs::Cluster::view() const {
  return parts_.clusters.view(name_);
}

// A cluster may be configured twice, under two names. Its repairs belong to the first one. That one
// may be judged later, so it waits for a step of the other.
std::string Repairs::Cluster::other_name() const {
  const auto own = view();
  const auto id = own ? own->observation.membership.cluster_id : std::nullopt;
  bool is_earlier = true;
  for (const auto& other : repairs_.clusters_) {
    if (other.get() == this) {
      is_earlier = false;
      continue;
    }
    const auto seen = other->view();
    if (id && seen && seen->observation.membership.cluster_id == id &&
        (other->loop_.step_runs() || (is_earlier && is_active(other->loop_.settings().mode))))
      return other->name_;
  }
  return {};
}

std::string Repairs::Cluster::other_work() const {
  return parts_.access.work_besides_repairs(name_);
}

repair::Obstacles Repairs::Cluster::other_obstacles() const {
  const auto own = view();
  const auto& router = parts_.notifications.notification_router();
  auto found = own ? find_mutes(*own, router.silences(), router.options(), clock_.now().wall)
                   : repair::Obstacles();
  if (auto why = parts_.state.fleet_obstacle(); !why.empty())
    found.push_back({repair::Wait::kNoLock, std::move(why)});
  return found;
}

Result<void> Repairs::Cluster::connect() {
  if (connections_) return {};
  ETCDMON_TRY(auto options, parts_.access.privileged_connection_options(name_));
  connections_ = std::make_unique<etcd::ClusterConnections>(
      parts_.executor, parts_.clusters.resolver(),
      etcd::ClusterConnections::Options{.connection = std::move(options)}, parts_.logger);
  return {};
}

Task<Result<void>> Repairs::Cluster::check_access() {
  if (auto connected = connect(); !connected) co_return connected;
  co_return co_await repair::check_access(*connections_);
}

Task<Result<etcd::ClusterState>> Repairs::Cluster::read_state(std::chrono::seconds patience) {
  if (auto connected = connect(); !connected) co_return std::move(connected).error();
  co_return co_await repair::read_state(*connections_, patience);
}

Task<Result<void>> Repairs::Cluster::run_step(repair::Step step, etcd::ClusterState state) {
  return repair::run_step(*connections_, std::move(step), std::move(state));
}

Task<std::string> Repairs::Cluster::back_up(std::int64_t revision) {
  // The repair may end with these keys as its result.
  co_await update_filling();
  const bool is_configured = parts_.settings.backup.is_configured();
  const auto existing = is_configured ? find_backup_with(parts_.backups, name_, revision) : "";
  if (!existing.empty())
    co_return fmt::format("Backup {} already contains all the data.", existing);
  const auto seen = view();
  const std::uint64_t db_size = seen ? seen->metrics.db_size.value_or(0) : 0;
  auto text = co_await back_up_for_repair(parts_.executor, parts_.settings, name_, db_size);
  if (is_configured) parts_.backups.list_again(name_);
  co_return text;
}

void Repairs::Cluster::end_other_work() {
  parts_.logger.warn("cancelling a backup because it is blocking the repair of a full database",
                     {{"cluster", name_}});
  parts_.backups.interrupt(name_);
}

Task<> Repairs::Cluster::watch_filling() {
  constexpr std::chrono::seconds kEvery{15};
  while (true) {
    looks_.reset();
    co_await update_filling();
    co_await looks_.wait_until(clock_.now().steady + kEvery);
  }
}

Task<> Repairs::Cluster::update_filling() {
  const auto seen = view();
  if (!seen || filling_connections_) co_return;
  std::optional<alert::Filling> found;
  // Checked first, because connection_options() loads the TLS files, which takes milliseconds.
  if (prefixes::needs_filling(*seen)) {
    if (filling_evidence_ && !filling_evidence_->is_outdated(*seen, !filling_.prefix.empty()))
      co_return;
    filling_evidence_.emplace(*seen);
    if (auto connection = parts_.access.connection_options(name_)) {
      filling_connections_ = std::make_unique<etcd::ClusterConnections>(
          parts_.executor, parts_.clusters.resolver(),
          etcd::ClusterConnections::Options{.connection = *std::move(connection)}, parts_.logger);
      found = co_await prefixes::find_filling(filling_connections_->cluster(), seen);
      co_await filling_connections_->close();
      filling_connections_.reset();
    }
  } else {
    filling_evidence_.reset();
  }
  auto repair = std::move(filling_.repair);
  filling_ = found.value_or(alert::Filling());
  filling_.repair = std::move(repair);
  if (auto* const monitor = parts_.clusters.find(name_)) monitor->set_filling(filling_);
}

Task<> Repairs::Cluster::disconnect() {
  if (!connections_) co_return;
  co_await connections_->close();
  connections_.reset();
}

void Repairs::Cluster::save(std::string record) {
  parts_.state.writer().add(
      store::Change{.put = {{store::Kind::kMonitor, record_key(name_), std::move(record)}}});
}

Task<Result<void>> Repairs::Cluster::saved() {
  return parts_.state.saved();
}

void Repairs::Cluster::publish(model::EventKind kind, model::Severity severity, std::string text) {
  parts_.events.publish({.kind = kind,
                         .severity = severity,
                         .cluster = name_,
                         .subject = name_,
                         .text = std::move(text),
                         .at = clock_.now().wall});
}

void Repairs::Cluster::audit_last_step(const repair::Plan& plan) {
  const auto& record = plan.steps.back();
  const auto& member = record.step.name;
  parts_.state.writer().add(store::AuditEntry{
      .at = record.started,
      .who = plan.approved_by.empty() ? std::string(kMonitorName) : plan.approved_by,
      .how = "repair",
      .remote = std::string(kMonitorName),
      .what = std::string(name_of(record.step.kind)),
      .target = member.empty() ? name_ : fmt::format("{}/{}", name_, member),
      .why = record.error});
}

void Repairs::Cluster::update_alerts(const repair::RemediationSettings& settings,
                                     const repair::Memory& memory,
                                     const repair::Readiness& readiness,
                                     const std::vector<std::string>& next_steps) {
  auto* const monitor = parts_.clusters.find(name_);
  if (monitor == nullptr) return;
  const auto now = clock_.now();
  const auto mode = settings.mode;
  monitor->set_own_work(alert::OwnWork::kRepair,
                        memory.current && memory.current->state == repair::Plan::State::kRunning);
  if (auto advice = recovery_advice(monitor->access(), settings, memory, readiness);
      advice != filling_.repair) {
    filling_.repair = std::move(advice);
    monitor->set_filling(filling_);
  }
  monitor->set_findings(alert::kRepairBlocked, blocked_findings(monitor->access(), readiness));
  monitor->set_findings(alert::kRepairProposed,
                        proposal_findings(monitor->access(), mode, memory, next_steps, now));
  monitor->set_findings(alert::kRepairFailed, failure_findings(name_, mode, memory, now));
}

std::string Repairs::Cluster::silence_consequences(const repair::Plan& plan, std::string silence) {
  using promql::LabelMatcher;
  auto same_cluster = LabelMatcher::make("cluster", LabelMatcher::Op::kEqual, name_);
  auto consequences =
      LabelMatcher::make("alertname", LabelMatcher::Op::kMatches,
                         alert::names_of_rules(&alert::Relations::caused_by_repairs));
  if (!same_cluster || !consequences) return {};
  const auto now = clock_.now().wall;
  const auto added = parts_.notifications.add_silence(
      {.id = std::move(silence),
       .matchers = {*std::move(same_cluster), *std::move(consequences)},
       .starts_at = now,
       .ends_at = now + kMaxSilence,
       .created_by = std::string(kMonitorName),
       .comment = fmt::format("Repair {}: alerts caused by its steps", plan.id)});
  return added ? added->id : std::string();
}

void Repairs::Cluster::expire_silence(const std::string& silence) {
  // It may have ended by itself.
  static_cast<void>(parts_.notifications.expire_silence(silence));
}

}  // namespace etcdmon::app
