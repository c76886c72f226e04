#include "recovery/notices/deletion_tracker.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/reported.hpp"
#include "async/task.hpp"
#include "etcd/cluster_connection.hpp"
#include "net/endpoint.hpp"
#include "recovery/notices/deletion.hpp"
#include "recovery/notices/emptied_folder.hpp"
#include "recovery/notices/kubernetes_root.hpp"
#include "recovery/notices/losses.hpp"
#include "recovery/notices/object_watch.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::chrono::days kListedFor{30};
constexpr std::chrono::seconds kFollowEvery{2};
// A sample of values of the largest size that etcd accepts by default.
constexpr std::size_t kMaxResponse = 64U << 20U;

std::string state_key(const std::string& cluster) {
  return "deletions/" + cluster;
}

}  // namespace

struct DeletionTracker::Cluster {
  std::string name;
  KeyCounts counts{};
  std::optional<ClusterId> id{};
  DeletionLog log{};
  bool is_changed = false;  ///< `log`, since it was saved
  bool is_removed = false;
  SteadyTime followed_at{};
  /// By the end of a mass deletion, so one that has continued starts over.
  std::map<WallTime, MissingKeys> missing{};
  std::unique_ptr<ObjectWatch> objects{};
  std::unique_ptr<async::TaskScope> inspection{};
  std::unique_ptr<etcd::ClusterConnection> connection{};  ///< of the running inspection
};

DeletionTracker::DeletionTracker(Parts parts) : parts_(std::move(parts)) {}
DeletionTracker::~DeletionTracker() = default;

Result<void> DeletionTracker::reload() {
  for (const auto& [name, cluster] : clusters_)
    if (cluster->objects) cluster->objects->reload();
  if (clusters_.size() == parts_.views.clusters().size()) return {};
  ETCDMON_TRY(const auto records, parts_.store.load(store::Kind::kMonitor));
  for (const auto& name : parts_.views.clusters()) {
    if (clusters_.contains(name)) continue;
    auto& cluster = *(clusters_[name] = std::make_unique<Cluster>());
    cluster.name = name;
    const auto saved = std::ranges::find(records, state_key(name), &store::Record::key);
    if (saved == records.end()) continue;
    if (auto parsed = DeletionLog::parse(saved->body)) {
      cluster.log = *std::move(parsed);
    } else {
      parts_.logger.error("the saved deletions cannot be read: starting over",
                          {{"cluster", name}, {"why", parsed.error().message}});
    }
  }
  return {};
}

Task<> DeletionTracker::remove(std::string name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) co_return;
  auto& cluster = *found->second;
  cluster.is_removed = true;
  if (cluster.objects) co_await cluster.objects->stop();
  if (cluster.inspection) co_await cluster.inspection->close();
  if (cluster.connection) co_await cluster.connection->close();
  save(cluster);
  clusters_.erase(found);
}

Task<> DeletionTracker::stop() {
  while (!clusters_.empty()) co_await remove(clusters_.begin()->first);
}

void DeletionTracker::add(const model::ClusterView& view) {
  const auto found = clusters_.find(view.cluster);
  if (found == clusters_.end() || found->second->is_removed) return;
  auto& cluster = *found->second;
  if (const auto& id = view.observation.membership.cluster_id) cluster.id = id;
  const auto now = view.observation.at.steady;
  if (parts_.host.is_benchmarked(cluster.name)) cluster.counts.skip_until(now);
  // During an inspection, the next count waits.
  if (!cluster.connection && cluster.counts.add(view.observation, view.members))
    look_for_fall(cluster, view);
  follow_objects(cluster, view);
  if (cluster.log.deletions.empty() || now - cluster.followed_at < kFollowEvery) return;
  cluster.followed_at = now;
  follow_recovery(cluster);
  look_for_refill(cluster, view);
  back_up(cluster);
  update_alerts(cluster);
  save(cluster);
}

Result<std::unique_ptr<etcd::ClusterConnection>> DeletionTracker::connect(
    const std::string& name, const std::string& endpoint) const {
  ETCDMON_TRY(auto options, parts_.connections.connection_options(name));
  ETCDMON_TRY(auto address, net::parse_endpoint(endpoint));
  // A member may advertise https although no configured endpoint uses it.
  if (!address.tls || options.tls) options.endpoints = {std::move(address)};
  options.max_message = kMaxResponse;
  return std::make_unique<etcd::ClusterConnection>(parts_.executor, parts_.resolver, options,
                                                   Logger{});
}

void DeletionTracker::follow_objects(Cluster& cluster, const model::ClusterView& view) {
  if (!cluster.objects) {
    if (!may_have_api_server(view)) return;
    cluster.objects = std::make_unique<ObjectWatch>(ObjectWatch::Parts{
        .executor = parts_.executor,
        .cluster = cluster.name,
        .connect = [this, &cluster](const std::string& url) { return connect(cluster.name, url); },
        .on_deletion = [this,
                        &cluster](const NoticedDeletion& deletion) { record(cluster, deletion); },
        .logger = parts_.logger});
  }
  cluster.objects->follow(view, cluster.counts.keys());
}

void DeletionTracker::prepare_inspection(Cluster& cluster, const model::ClusterView& view) {
  if (const auto* const member = serving_member(view)) {
    if (auto connection = connect(cluster.name, member->endpoint))
      cluster.connection = *std::move(connection);
  }
  if (!cluster.inspection)
    cluster.inspection = std::make_unique<async::TaskScope>(parts_.executor, parts_.logger);
}

void DeletionTracker::look_for_fall(Cluster& cluster, const model::ClusterView& view) {
  auto fall = cluster.counts.fall();
  if (!fall) return;
  const auto limit = parts_.host.limit(cluster.name);
  if (!limit || !fall->may_exceed(*limit)) return;
  fall->to.revision = cluster.counts.revision();
  prepare_inspection(cluster, view);
  cluster.inspection->spawn("deleted keys of " + cluster.name, inspect(cluster, *fall, *limit));
}

Task<> DeletionTracker::inspect(Cluster& cluster, Fall fall, double limit) {
  Result<Losses> losses = Error{ErrorCode::kUnavailable, "no member is available"};
  if (cluster.connection) {
    LossQuery query{.fall = fall,
                    .limit = limit,
                    .benchmark_prefix = parts_.host.benchmark_prefix(),
                    .kubernetes_root = cluster.objects ? cluster.objects->root() : ""};
    losses = co_await read_losses(*cluster.connection, std::move(query));
  }
  auto deletion = deletion_of(fall, losses ? std::optional(*losses) : std::nullopt);
  fall.lasting = deletion.lasting_before();
  cluster.counts.accept(fall, deletion.keys, limit);
  if (!losses) {
    // A revision from the future has the same error code.
    deletion.is_compacted = cluster.counts.compact_revision() > deletion.intact_revision ||
                            losses.error().reason == ErrorReason::kCompacted;
    parts_.logger.info("the number of keys has fallen, but their prefixes cannot be read",
                       {{"cluster", cluster.name}, {"why", losses.error().message}});
  }
  if (deletion.percent > limit) record(cluster, deletion);
  if (!cluster.connection) co_return;
  // The next compaction removes the names of the deleted keys.
  const auto& known = cluster.log.deletions;
  const auto recorded = std::ranges::find(known, deletion.until, &NoticedDeletion::until);
  if (losses && recorded != known.end()) {
    auto& missing = cluster.missing[deletion.until];
    // The deleted keys are newer than the revision that would name them.
    if (losses->total <= losses->transient) missing.give_up();
    if (missing.is_due(cluster.counts.keys())) co_await compare_names(cluster, *recorded);
  }
  co_await cluster.connection->close();
  cluster.connection.reset();
}

void DeletionTracker::look_for_refill(Cluster& cluster, const model::ClusterView& view) {
  if (cluster.connection || serving_member(view) == nullptr) return;
  const auto& deletions = cluster.log.deletions;
  std::erase_if(cluster.missing, [&deletions](const auto& each) {
    return std::ranges::count(deletions, each.first, &NoticedDeletion::until) == 0;
  });
  for (const auto& deletion : deletions) {
    if (!deletion.is_mass() || deletion.restored_at) continue;
    auto& missing = cluster.missing[deletion.until];
    if (deletion.is_compacted && !missing.has_names()) continue;
    if (!missing.is_due(cluster.counts.keys())) continue;
    prepare_inspection(cluster, view);
    if (cluster.connection)
      cluster.inspection->spawn("restored keys of " + cluster.name,
                                inspect_folder(cluster, deletion));
    return;
  }
}

Task<> DeletionTracker::inspect_folder(Cluster& cluster, NoticedDeletion deletion) {
  co_await compare_names(cluster, std::move(deletion));
  co_await cluster.connection->close();
  cluster.connection.reset();
}

Task<> DeletionTracker::compare_names(Cluster& cluster, NoticedDeletion deletion) {
  auto& missing = cluster.missing[deletion.until];
  if (!missing.has_names()) {
    auto before = co_await read_lasting_names(*cluster.connection, deletion.folder,
                                              deletion.intact_revision, MissingKeys::kMaxKeys);
    if (before) {
      missing.set_names_before(*std::move(before));
    } else if (before.error().code != ErrorCode::kUnavailable) {
      missing.give_up();
    }
    if (!missing.has_names()) co_return;
  }
  // Applications may have added other keys since.
  auto now = co_await read_lasting_names(*cluster.connection, deletion.folder, 0,
                                         2 * MissingKeys::kMaxKeys);
  if (now) missing.remove_existing(*std::move(now));
  if (!missing.are_back()) co_return;
  for (auto& each : cluster.log.deletions) {
    if (!each.is_mass() || each.until != deletion.until) continue;
    each.restored_at = SystemClock{}.now().wall;
    cluster.is_changed = true;
  }
}

void DeletionTracker::record(Cluster& cluster, NoticedDeletion deletion) {
  if (cluster.id) deletion.cluster_id = to_hex(*cluster.id);
  cluster.is_changed = true;
  if (!cluster.log.add(deletion)) return;
  parts_.host.store_changes(cluster.name);
  back_up(cluster);
  update_alerts(cluster);
  // Everyone who may see the cluster can read its events, so only the log has the names.
  publish(cluster, deletion, summary_of(deletion, cluster.name, Names::kHidden));
  parts_.logger.info("deletion noticed",
                     {{"cluster", cluster.name},
                      {"what", summary_of(deletion, cluster.name, Names::kShown)},
                      {"command", parts_.host.ctl(cluster.name, undo_command(deletion)).command}});
}

void DeletionTracker::publish(const Cluster& cluster, const NoticedDeletion& deletion,
                              std::string text) {
  text +=
      fmt::format(" {} To see what can be restored, run `{}`.", recovery(cluster, deletion).text,
                  parts_.host.ctl(cluster.name, {model::Verb::kCtlDeletions}).command);
  parts_.host.publish(
      {.kind = model::EventKind::kKeysDeleted,
       .severity = deletion.is_mass() ? model::Severity::kWarning : model::Severity::kInfo,
       .cluster = cluster.name,
       .subject = cluster.name,
       .text = std::move(text),
       .at = SystemClock{}.now().wall});
}

void DeletionTracker::back_up(Cluster& cluster) {
  const auto now = SystemClock{}.now().wall;
  const auto reason = due_backup(cluster.log, parts_.host.backups(cluster.name),
                                 cluster.counts.compact_revision(), now);
  if (reason == backup::Reason::kNone || !parts_.host.start_backup(cluster.name, reason)) return;
  auto& attempts = cluster.log.attempts;
  std::erase_if(attempts, [now](const auto& old) { return now - old.at > std::chrono::hours(1); });
  attempts.push_back({.at = now, .is_mass = reason == backup::Reason::kMassDeletion});
  cluster.is_changed = true;
}

void DeletionTracker::follow_recovery(Cluster& cluster) {
  const auto now = SystemClock{}.now().wall;
  const auto backups = parts_.host.backups(cluster.name);
  const auto revision = cluster.counts.revision();
  // After a restore, the revisions of later deletions belong to other changes.
  const auto is_obsolete = [&](const NoticedDeletion& deletion) {
    const auto age = now - deletion.until;
    return age > kListedFor || (age > std::chrono::minutes(1) && cluster.counts.is_of_leader() &&
                                revision < deletion.revision);
  };
  if (std::erase_if(cluster.log.deletions, is_obsolete) > 0) cluster.is_changed = true;
  if (backups.is_saving) return;
  for (auto& deletion : cluster.log.deletions) {
    if (!deletion.was_saved && is_saved(deletion, backups))
      cluster.is_changed = deletion.was_saved = true;
    if (deletion.is_compacted || cluster.counts.compact_revision() <= deletion.intact_revision)
      continue;
    cluster.is_changed = deletion.is_compacted = true;
    // Corrects the first event, which announced a backup.
    const bool was_tried = std::ranges::any_of(
        cluster.log.attempts, [&](const auto& attempt) { return attempt.at >= deletion.until; });
    if (was_tried && !deletion.was_saved && backup_of(deletion, backups.records) == nullptr &&
        !is_logged(deletion, backups))
      publish(cluster, deletion,
              fmt::format("The deletion at {} was not saved in time.", to_rfc3339(deletion.until)));
  }
}

void DeletionTracker::update_alerts(Cluster& cluster) {
  const auto now = SystemClock{}.now().wall;
  for (auto& deletion : cluster.log.deletions) {
    if (!deletion.is_over && alert_ends(deletion, now))
      cluster.is_changed = deletion.is_over = true;
  }
  parts_.host.set_findings(cluster.name, alert::kKeysDeleted, find_mass_deletion(cluster));
  parts_.host.set_findings(cluster.name, alert::kNamespaceDeleted,
                           find_deleted_namespaces(cluster));
}

std::vector<alert::Finding> DeletionTracker::find_mass_deletion(const Cluster& cluster) const {
  std::vector<alert::Finding> findings;
  for (const auto& deletion : cluster.log.deletions) {
    if (!deletion.is_mass() || deletion.is_over) continue;
    auto finding = finding_of(deletion, cluster.name);
    finding.detail += " " + recovery(cluster, deletion).text;
    if (!findings.empty()) {
      finding.detail += " Shortly before, " + findings[0].summary;
      finding.value = std::max(finding.value, findings[0].value);
    }
    // The alert may stand for several deletions.
    const auto command =
        findings.empty() ? undo_command(deletion) : model::Command{model::Verb::kCtlDeletions};
    const bool restores = command.verb == model::Verb::kCtlUndelete;
    auto& next = finding.next.emplace(parts_.host.ctl(cluster.name, command));
    next.text =
        fmt::format("If this was an accident, {}.{}{}",
                    restores ? "restore the keys. The command asks before it writes"
                             : "list the deletions: each comes with the command that undoes it",
                    next.text.empty() ? "" : " ", next.text);
    next.touches = restores ? "the deleted keys only" : "nothing";
    findings = {std::move(finding)};
  }
  return findings;
}

std::vector<alert::Finding> DeletionTracker::find_deleted_namespaces(const Cluster& cluster) const {
  std::vector<alert::Finding> findings;
  for (const auto& deletion : cluster.log.deletions) {
    if (!deletion.is_of_namespace() || deletion.is_over) continue;
    auto finding = finding_of(deletion, cluster.name);
    finding.detail += " " + recovery(cluster, deletion).text;
    auto& next = finding.next.emplace(parts_.host.ctl(cluster.name, undo_command(deletion)));
    next.text = fmt::format(
        "If this was an accident, restore the namespace with its objects. The command asks before "
        "it writes.{}{}",
        next.text.empty() ? "" : " ", next.text);
    next.touches = "the deleted objects only";
    std::erase_if(findings, [&](const auto& older) { return older.subject == finding.subject; });
    findings.push_back(std::move(finding));
  }
  if (findings.size() < 2) return findings;
  // A message about several alerts has the step of only one.
  const auto list = parts_.host.ctl(cluster.name, {model::Verb::kCtlDeletions}).command;
  for (auto& finding : findings) {
    finding.next->then = "For the other deleted namespaces, list their commands:";
    finding.next->then_command = list;
  }
  return findings;
}

void DeletionTracker::save(Cluster& cluster) {
  if (!std::exchange(cluster.is_changed, false)) return;
  parts_.writer.add(store::Change{
      .put = {{store::Kind::kMonitor, state_key(cluster.name), cluster.log.to_json()}}});
}

Recovery DeletionTracker::recovery(const Cluster& cluster, const NoticedDeletion& deletion) const {
  return recovery_of(deletion, cluster.log, parts_.host.backups(cluster.name),
                     SystemClock{}.now().wall);
}

std::vector<interfaces::ListedDeletion> DeletionTracker::deletions(const std::string& name) const {
  std::vector<interfaces::ListedDeletion> listed;
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) return listed;
  for (const auto& deletion : found->second->log.deletions) {
    auto state = recovery(*found->second, deletion);
    listed.push_back({.at = deletion.until,
                      .revision = deletion.revision,
                      .target = deletion.target,
                      .keys = deletion.is_mass() ? std::optional(deletion.keys) : std::nullopt,
                      .prefixes = deletion.prefixes,
                      .summary = summary_of(deletion, name, Names::kShown),
                      .backup = std::move(state.backup),
                      .in_change_log = is_logged(deletion, parts_.host.backups(name)),
                      .recovery = std::move(state.text),
                      .command = parts_.host.ctl(name, undo_command(deletion)).command,
                      .folder = deletion.folder,
                      .restored_at = deletion.restored_at});
  }
  std::ranges::reverse(listed);
  return listed;
}

}  // namespace etcdmon::recovery
