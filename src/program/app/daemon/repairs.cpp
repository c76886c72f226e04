#include "app/daemon/repairs.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/daemon/event_publisher.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/daemon/repaired_cluster.hpp"
#include "app/notifications.hpp"
#include "prefixes/filling.hpp"

namespace etcdmon::app {

using repair::Mode;
using repair::Plan;
using repair::Request;

namespace {

// The name of a cluster has no slash, so neither belongs to one.
constexpr std::string_view kStopKey = "repairs/stop/all";
constexpr std::string_view kStopLock = "/stop";

void warn_about_auto(const Logger& logger, const std::vector<std::string>& clusters) {
  if (clusters.empty()) return;
  logger.warn(
      "`remediation.mode: auto` is experimental, so a repair may leave a member down or the "
      "database read-only: use `approve` for clusters that you cannot afford to lose",
      {{"clusters", fmt::format("{}", fmt::join(clusters, ", "))}});
}

Error unknown_cluster(std::string_view name) {
  return {ErrorCode::kNotFound, fmt::format("unknown cluster \"{}\"", name)};
}

}  // namespace

Repairs::Repairs(Parts parts) : parts_(std::move(parts)), scope_(parts_.executor, parts_.logger) {}
Repairs::~Repairs() = default;

Result<void> Repairs::start() {
  ETCDMON_TRY(const auto records, parts_.state.store().load(store::Kind::kMonitor));
  if (const auto& queue = parts_.settings.queue; queue.type == notify::QueueType::kRedis) {
    ETCDMON_TRY(const auto redis, notify::redis_options(queue.redis));
    locks_ = std::make_unique<store::RedisLocks>(parts_.clusters.resolver(), redis);
  }
  if (locks_) stop_lock_ = std::make_unique<RedisRepairLock>(*locks_, std::string(kStopLock));
  stop_ = std::make_unique<repair::StopSwitch>(
      clock_, stop_lock_.get(), [this](const repair::StopState& state) { on_stop_changed(state); });
  const auto stop = std::ranges::find(records, kStopKey, &store::Record::key);
  if (stop != records.end()) stop_->restore(stop->body);
  if (stop_->state().is_stopped)
    parts_.logger.warn(
        "all repairs are stopped; run `etcd-monitor repair start-all` to allow them again",
        {{"why", stop_->state().obstacle()}});
  if (stop_lock_) scope_.spawn("stop of all repairs", stop_->share());
  return reload();
}

Task<> Repairs::stop() {
  for (const auto& cluster : clusters_) cluster->cancel();
  co_await scope_.close();
  for (const auto& cluster : clusters_) co_await cluster->stop();
}

Task<> Repairs::remove(std::string name) {
  auto* const cluster = find(name);
  if (cluster == nullptr) co_return;
  co_await cluster->stop();
  std::erase_if(clusters_, [cluster](const auto& each) { return each.get() == cluster; });
}

Result<void> Repairs::reload() {
  const auto& configured = parts_.settings.clusters;
  std::vector<store::Record> records;
  if (clusters_.size() < configured.size()) {
    ETCDMON_TRY(records, parts_.state.store().load(store::Kind::kMonitor));
  }
  std::vector<std::string> automatic;
  // In the order of the configuration, which decides who repairs a cluster that has two names.
  auto before = std::exchange(clusters_, {});
  std::vector<Cluster*> added;
  for (const auto& settings : configured) {
    const auto known = std::ranges::find_if(
        before, [&settings](const auto& each) { return each && each->name() == settings.name; });
    auto& cluster = *clusters_.emplace_back(known != before.end()
                                                ? std::move(*known)
                                                : std::make_unique<Cluster>(*this, settings.name));
    if (known == before.end()) {
      const auto saved =
          std::ranges::find(records, Cluster::record_key(settings.name), &store::Record::key);
      if (saved != records.end()) cluster.loop().restore(saved->body);
      added.push_back(&cluster);
    }
    if (settings.remediation.mode == Mode::kAuto && cluster.loop().settings().mode != Mode::kAuto)
      automatic.push_back(settings.name);
    cluster.configure(settings);
  }
  for (auto* const cluster : added) cluster->start();
  warn_about_auto(parts_.logger, automatic);
  return {};
}

void Repairs::look_at_database(const model::ClusterView& view) {
  if (!prefixes::needs_filling(view)) return;
  if (auto* const found = find(view.cluster)) found->look_at_database();
}

std::vector<api::ClusterRepairs> Repairs::repairs() const {
  std::vector<api::ClusterRepairs> all;
  for (const auto& cluster : clusters_) {
    const auto& loop = cluster->loop();
    all.push_back(
        {.cluster = cluster->name(),
         .mode = loop.settings().mode,
         .waiting_for = loop.waiting().why,
         .next_steps = loop.next_steps(),
         .repaired_by = loop.repaired_by(),
         .memory = loop.memory(),
         .pauses = repair::active_pauses(loop.settings(), loop.memory(), clock_.now().wall)});
  }
  return all;
}

bool Repairs::is_repairing(std::string_view name) const {
  const auto* const cluster = find(name);
  if (cluster == nullptr) return false;
  const auto& current = cluster->loop().memory().current;
  return current && current->state == Plan::State::kRunning;
}

Result<Plan> Repairs::decide(Request request) {
  for (const auto& cluster : clusters_)
    if (cluster->loop().memory().find(request.id) != nullptr)
      return cluster->loop().handle(std::move(request));
  return Error{ErrorCode::kNotFound, fmt::format("unknown repair {}", request.id)};
}

Result<Plan> Repairs::approve(std::string_view id, api::RepairDecision decision) {
  return decide({.kind = Request::Kind::kApprove,
                 .id = std::string(id),
                 .by = std::move(decision.by),
                 .reason = std::move(decision.reason)});
}

Result<Plan> Repairs::reject(std::string_view id, api::RepairDecision decision) {
  return decide({.kind = Request::Kind::kReject,
                 .id = std::string(id),
                 .by = std::move(decision.by),
                 .reason = std::move(decision.reason)});
}

Result<Plan> Repairs::move_leader(std::string_view name, std::string_view member, std::string by,
                                  bool needs_keep_alive) {
  auto* const cluster = find(name);
  if (cluster == nullptr) return unknown_cluster(name);
  return cluster->loop().handle({.kind = Request::Kind::kMoveLeader,
                                 .member = std::string(member),
                                 .by = std::move(by),
                                 .needs_keep_alive = needs_keep_alive});
}

void Repairs::keep_alive(std::string_view name, std::string_view id) {
  if (auto* const cluster = find(name)) cluster->loop().keep_alive(id);
}

Repairs::Cluster* Repairs::find(std::string_view name) const {
  const auto found = std::ranges::find(clusters_, name, &Cluster::name);
  return found == clusters_.end() ? nullptr : found->get();
}

std::vector<api::ClusterPreview> Repairs::preview() const {
  std::vector<api::ClusterPreview> all;
  for (const auto& cluster : clusters_) {
    const auto& loop = cluster->loop();
    all.push_back(
        {.cluster = cluster->name(), .mode = loop.settings().mode, .repairs = loop.preview()});
  }
  return all;
}

Result<void> Repairs::resume(std::string_view name, api::RepairDecision decision) {
  auto* const cluster = find(name);
  if (cluster == nullptr) return unknown_cluster(name);
  return cluster->loop().resume({.kind = Request::Kind::kResume,
                                 .by = std::move(decision.by),
                                 .reason = std::move(decision.reason)});
}

Task<Result<void>> Repairs::stop_all(bool is_stopped, api::RepairDecision decision) {
  stop_->set(is_stopped, std::move(decision.by), std::move(decision.reason));
  return parts_.state.saved();
}

void Repairs::on_stop_changed(const repair::StopState& state) {
  parts_.state.writer().add(
      store::Change{.put = {{store::Kind::kMonitor, std::string(kStopKey), to_json(state)}}});
  const auto& last = state.last;
  const auto text = state.is_stopped ? state.obstacle()
                                     : fmt::format("{} has allowed repairs again{}{}", last.by,
                                                   last.reason.empty() ? "" : ": ", last.reason);
  parts_.logger.warn(text);
  for (const auto& cluster : clusters_) {
    parts_.events.publish({.kind = model::EventKind::kConfigurationChanged,
                           .severity = model::Severity::kInfo,
                           .cluster = cluster->name(),
                           .subject = cluster->name(),
                           .text = text + ".",
                           .at = last.at});
    cluster->loop().wake();
  }
}

}  // namespace etcdmon::app
