#include "recovery/notices/deletion_tracker.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/reported.hpp"
#include "async/task.hpp"
#include "backup/mass_deletion.hpp"
#include "base/key_prefix.hpp"
#include "etcd/kv.hpp"
#include "net/endpoint.hpp"
#include "recovery/notices/deletion.hpp"
#include "recovery/notices/kubernetes_root.hpp"
#include "recovery/notices/object_watch.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

struct LossQuery {
  Fall fall{};
  double limit = 0;  ///< percent; the prefixes of a smaller deletion are not needed
  std::string benchmark_prefix{};
  std::string kubernetes_root{};  ///< the API server's --etcd-prefix; empty: a usual one, if any
};

constexpr int kMaxPrefixes = 200;
constexpr int kMaxSiblings = 8;
constexpr std::int64_t kComparedKeys = 500;
constexpr std::int64_t kSampledKeys = 16;
constexpr std::size_t kMaxPrefixBytes = 200;

class LossReader {
 public:
  LossReader(etcd::ClusterConnection& connection, LossQuery query)
      : kv_(connection), query_(std::move(query)), before_(query_.fall.from.revision) {
    if (query_.kubernetes_root.empty())
      roots_.assign(kUsualRoots.begin(), kUsualRoots.end());
    else
      roots_ = {query_.kubernetes_root};
  }

  Task<Result<Losses>> read() {
    auto rest = co_await read_from(std::string(1, '\0'));
    if (!rest) co_return std::move(rest).error();
    losses_.total = rest->lost;
    auto counted = co_await count_transient_objects();
    if (!counted) co_return std::move(counted).error();
    if (losses_.transient_before == 0 && is_small()) co_await count_all_leased();
    if (deletion_of(query_.fall, losses_).percent <= query_.limit) co_return losses_;
    for (int i = 0; i < kMaxPrefixes && !rest->first_key.empty(); ++i) {
      const auto prefix = prefix_of(rest->first_key);
      const etcd::KeyRange range{rest->first_key, etcd::KeyRange::prefix(prefix).end};
      Result<Rest> next = Rest{};
      if (range.end != std::string(1, '\0')) next = co_await read_from(range.end);
      if (!next) break;
      if (rest->lost > next->lost) co_await add(prefix, range, rest->lost - next->lost);
      rest = std::move(next);
    }
    co_return losses_;
  }

 private:
  // The keys from a given one to the end.
  struct Rest {
    std::string first_key{};  // before the fall; empty: there was none
    std::int64_t lost = 0;
  };

  Task<Result<wire::RangeResponse>> get(etcd::GetOptions options) {
    options.consistency = etcd::Consistency::kSerializable;
    const auto begun = std::chrono::steady_clock::now();
    auto response = co_await kv_.get(std::move(options), deadline_);
    const auto now = std::chrono::steady_clock::now();
    if (response) co_await async::sleep_for(std::min(now - begun, deadline_ - now));
    co_return response;
  }

  Task<Result<Rest>> read_from(std::string key) {
    const auto range = etcd::KeyRange::from(std::move(key));
    etcd::GetOptions first{.range = range, .limit = 1, .revision = before_, .keys_only = true};
    const auto before = co_await get(std::move(first));
    if (!before) co_return before.error();
    etcd::GetOptions count{.range = range, .revision = after_, .count_only = true};
    const auto after = co_await get(std::move(count));
    if (!after) co_return after.error();
    if (after_ == 0) after_ = after->header().revision();
    Rest rest{.lost = before->count() - after->count()};
    if (!before->kvs().empty()) rest.first_key = before->kvs(0).key();
    co_return rest;
  }

  Task<Result<void>> count_transient_objects() {
    for (const auto& root : roots_) {
      for (const auto resource : backup::kTransientResources) {
        etcd::GetOptions options{.range = etcd::KeyRange::prefix(root + std::string(resource)),
                                 .revision = before_,
                                 .count_only = true};
        const auto before = co_await get(options);
        if (!before) co_return before.error();
        if (before->count() == 0) continue;
        options.revision = after_;
        const auto after = co_await get(options);
        if (!after) co_return after.error();
        losses_.transient_before += before->count();
        losses_.transient += std::max<std::int64_t>(0, before->count() - after->count());
      }
    }
    co_return Result<void>{};
  }

  // With values, since etcd 3.7 leaves out the leases otherwise.
  Task<> count_all_leased() {
    etcd::GetOptions options{
        .range = etcd::KeyRange::all(), .limit = kKeysOfSmallCluster, .revision = before_};
    const auto all = co_await get(std::move(options));
    if (!all) co_return;
    losses_.transient_before =
        std::ranges::count_if(all->kvs(), [](const auto& kv) { return kv.lease() != 0; });
  }

  bool is_small() const { return query_.fall.from.keys <= kKeysOfSmallCluster; }

  bool is_of_benchmark(std::string_view key) const {
    return !query_.benchmark_prefix.empty() && key.starts_with(query_.benchmark_prefix);
  }

  bool is_transient_resource(std::string_view prefix) const {
    return std::ranges::any_of(roots_, [prefix](const std::string& root) {
      return prefix.starts_with(root) &&
             std::ranges::count(backup::kTransientResources, prefix.substr(root.size())) > 0;
    });
  }

  // Empty: not a key of Kubernetes.
  std::string_view resource_of(std::string_view key) const {
    const auto& root = query_.kubernetes_root;
    if (root.empty() || !key.starts_with(root)) return kubernetes_prefix(key);
    const auto usual = kUsualRoots.front();
    const auto moved = std::string(usual).append(key.substr(root.size()));
    return key.substr(0, kubernetes_prefix(moved).size() - usual.size() + root.size());
  }

  std::string prefix_of(std::string_view key) {
    if (is_of_benchmark(key)) return query_.benchmark_prefix;
    key = key.substr(0, kMaxPrefixBytes);
    if (const auto resource = resource_of(key); !resource.empty()) return std::string(resource);
    std::string top(path_prefix(key, "", 1));
    // The prefix "/" would include all other prefixes.
    if (top.size() < 2) return std::string(key.substr(0, top.size() + 3));
    if (++siblings_[top] > kMaxSiblings) return top;
    // A key directly below the root of Kubernetes must not hide the resources after it.
    return std::string(top == "/registry/" ? key : path_prefix(key, "", 2));
  }

  // Those among the first keys of `range` that have disappeared, in order.
  Task<std::vector<std::string>> find_gone(const etcd::KeyRange& range) {
    etcd::GetOptions options{
        .range = range, .limit = kComparedKeys, .revision = before_, .keys_only = true};
    const auto before = co_await get(options);
    options.revision = after_;
    const auto after = co_await get(options);
    std::vector<std::string> gone;
    if (!before || !after) co_return gone;
    auto other = after->kvs().begin();
    for (const auto& kv : before->kvs()) {
      while (other != after->kvs().end() && other->key() < kv.key()) ++other;
      if (other == after->kvs().end() && after->more()) break;
      if (other == after->kvs().end() || other->key() != kv.key()) gone.push_back(kv.key());
    }
    co_return gone;
  }

  // Of `lost` keys, how many had a lease, by a sample of those that have disappeared.
  Task<std::int64_t> count_leased(const etcd::KeyRange& range, std::int64_t lost) {
    const auto gone = co_await find_gone(range);
    etcd::GetOptions options{.range = range,
                             .limit = is_small() ? kKeysOfSmallCluster : kSampledKeys,
                             .revision = before_};
    if (!gone.empty()) options.range.key = gone.front();
    const auto sample = co_await get(std::move(options));
    if (!sample) co_return 0;
    std::int64_t sampled = 0;
    std::int64_t leased = 0;
    for (const auto& kv : sample->kvs()) {
      if (!gone.empty() && !std::ranges::binary_search(gone, kv.key())) continue;
      ++sampled;
      if (kv.lease() != 0) ++leased;
    }
    if (sampled == 0) co_return 0;
    co_return (lost * leased) / sampled;
  }

  Task<> add(const std::string& prefix, const etcd::KeyRange& range, std::int64_t lost) {
    if (is_transient_resource(prefix)) co_return;  // counted already
    std::int64_t transient = 0;
    if (is_of_benchmark(prefix)) {
      transient = lost;
    } else if (resource_of(range.key).empty()) {
      transient = co_await count_leased(range, lost);
    }
    losses_.transient += transient;
    if (transient == lost || !prefix.ends_with('/')) co_return;
    Losses::Prefix found{prefix, lost - transient};
    auto& known = losses_.prefixes;
    for (; !known.empty() && known.back().name.starts_with(prefix); known.pop_back())
      found.keys += known.back().keys;
    known.push_back(std::move(found));
  }

  etcd::Kv kv_;
  LossQuery query_;
  std::vector<std::string> roots_;  // under which Kubernetes may store its objects
  std::int64_t before_;
  std::int64_t after_ = 0;
  Deadline deadline_ = std::chrono::steady_clock::now() + std::chrono::seconds(8);
  std::map<std::string, int> siblings_;  // by the first segment
  Losses losses_;
};

/// Compares the number of keys of each prefix before the fall with the present one.
///
/// First counts all keys and the short-lived Kubernetes resources, which settles most falls. Then
/// it costs two local reads of the index for each of at most 200 prefixes, and ends after 8 s with
/// what it has found. Outside Kubernetes, it also reads 500 names and 16 values of each prefix that
/// lost keys, to see their leases. The member works for it half of the time at most. Errors: those
/// of Kv::get; kOutOfRange: the revision before the fall was compacted.
Task<Result<Losses>> read_losses(etcd::ClusterConnection& connection, LossQuery query) {
  LossReader reader(connection, std::move(query));
  co_return co_await reader.read();
}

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
  DeletionLog log{};
  bool is_changed = false;  ///< `log`, since it was saved
  bool is_removed = false;
  SteadyTime followed_at{};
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
  const auto now = view.observation.at.steady;
  if (parts_.host.is_benchmarked(cluster.name)) cluster.counts.skip_until(now);
  // During an inspection, the next count waits.
  if (!cluster.connection && cluster.counts.add(view.observation, view.members))
    look_for_fall(cluster, view);
  follow_objects(cluster, view);
  if (cluster.log.deletions.empty() || now - cluster.followed_at < kFollowEvery) return;
  cluster.followed_at = now;
  follow_recovery(cluster);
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

void DeletionTracker::look_for_fall(Cluster& cluster, const model::ClusterView& view) {
  auto fall = cluster.counts.fall();
  if (!fall) return;
  const auto limit = parts_.host.limit(cluster.name);
  if (!limit || !fall->may_exceed(*limit)) return;
  fall->to.revision = cluster.counts.revision();
  if (const auto* const member = serving_member(view)) {
    if (auto connection = connect(cluster.name, member->endpoint))
      cluster.connection = *std::move(connection);
  }
  if (!cluster.inspection)
    cluster.inspection = std::make_unique<async::TaskScope>(parts_.executor, parts_.logger);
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
    co_await cluster.connection->close();
    cluster.connection.reset();
  }
  auto deletion = deletion_of(fall, losses ? std::optional(*losses) : std::nullopt);
  fall.lasting = deletion.lasting_before();
  cluster.counts.accept(fall, deletion.keys, limit);
  if (!losses) {
    // A revision from the future has the same error code.
    deletion.is_compacted = cluster.counts.compact_revision() > deletion.intact_revision ||
                            losses.error().message.find("compacted") != std::string::npos;
    parts_.logger.info("the number of keys has fallen, but their prefixes cannot be read",
                       {{"cluster", cluster.name}, {"why", losses.error().message}});
  }
  if (deletion.percent > limit) record(cluster, deletion);
}

void DeletionTracker::record(Cluster& cluster, const NoticedDeletion& deletion) {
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
                      {"command", parts_.host.ctl(cluster.name, ctl_arguments(deletion)).command}});
}

void DeletionTracker::publish(const Cluster& cluster, const NoticedDeletion& deletion,
                              std::string text) {
  text +=
      fmt::format(" {} To see what can be restored, run `{}`.", recovery(cluster, deletion).text,
                  parts_.host.ctl(cluster.name, "deletions").command);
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
    if (!deletion.is_over && alert_ends(deletion, cluster.counts.keys(), now))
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
    finding.next = parts_.host.ctl(cluster.name, ctl_arguments(deletion));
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
    auto& next = finding.next.emplace(parts_.host.ctl(cluster.name, ctl_arguments(deletion)));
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
  const auto list = parts_.host.ctl(cluster.name, "deletions").command;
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
                      .command = parts_.host.ctl(name, ctl_arguments(deletion)).command});
  }
  std::ranges::reverse(listed);
  return listed;
}

}  // namespace etcdmon::recovery
