#include "backup/changes/capture.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "backup/rivals.hpp"
#include "backup/volume.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

using namespace std::chrono_literals;

// Other processes take and delete backups.
constexpr Duration kListInterval = 10min;
// A week of segments takes eleven requests.
constexpr Duration kBucketListInterval = 3h;
constexpr std::size_t kDeletedAtOnce = 500;
constexpr Duration kProbeInterval = 10s;
constexpr Duration kListAgainAfter = 30s;
constexpr Duration kListAfterFlush = 100ms;
constexpr Duration kStoreAgainAfter = 5s;
constexpr Duration kSlowStorage = 30s;
// A change of the member is not a stall.
constexpr Duration kLongestReconnect = 5s;
constexpr Duration kLongestSettling = 2s;
constexpr Duration kLongestSilence = 10s;

SteadyTime steady_time() {
  return std::chrono::steady_clock::now();
}

}  // namespace

Capture::Capture(Executor executor, Options options)
    : executor_(executor),
      options_(std::move(options)),
      storage_(options_.job),
      directory_(options_.job),
      spool_({.is_encrypted = options_.job.settings.encryption.enabled}),
      // The monitor starts the process again.
      scope_(executor, Logger{}, [](std::string_view) { std::abort(); }) {
  stored_.status = status_of({}, {}, options_.job.settings.changes);
}

void Capture::start() {
  scope_.spawn("storage", serve_storage());
  scope_.spawn("segments", close_segments());
}

void Capture::refresh() {
  stored_.next_listing = std::min(stored_.next_listing, steady_time() + kListAfterFlush);
  flush_.set();
  storage_work_.set();
}

Task<bool> Capture::finish(Deadline deadline) {
  if (!watch_) co_return true;
  co_await watch_->settle(steady_time() + (deadline - steady_time()) / 3);
  recorder_->close_segment(steady_time());
  // Listing and deleting can wait for the next start.
  stored_.next_listing = SteadyTime::max();
  stored_.expired.clear();
  storage_work_.set();
  co_await wait_until_stored(steady_time() + (deadline - steady_time()) / 2);
  Result<void> saved;
  if (!spool_.is_drained()) {
    const auto& backups = stored_.listing.backups;
    const std::uint64_t database_bytes = backups.empty() ? 0 : backups.front().bytes;
    saved = co_await directory_.save_waiting(spool_.finish_all(), database_bytes);
    if (!saved) options_.job.warn("the waiting changes cannot be kept: " + saved.error().message);
    storage_work_.set();
    co_await wait_until_stored(deadline);
  }
  if (spool_.is_drained()) directory_.forget_waiting();
  storage_.remove_copies();
  report();
  directory_.write_stall({});
  co_return spool_.is_drained() || saved.has_value();
}

Task<> Capture::close_segments() {
  while (true) {
    report();
    const bool is_requested = co_await flush_.wait_until(steady_time() + 1s);
    flush_.reset();
    if (!watch_) continue;
    const auto since = spool_.open_since();
    const bool is_due =
        since && steady_time() + 1s - *since > options_.job.settings.changes.interval;
    const bool is_asked = directory_.claim() && directory_.is_asked_to_store();
    if (!is_requested && !is_due && !is_asked) continue;
    co_await watch_->settle(steady_time() + kLongestSettling);
    recorder_->close_segment(steady_time());
    storage_work_.set();
    if (!is_asked) continue;
    co_await wait_until_stored(steady_time() + Spool::kLeaseWait + 1s);
    stored_.is_overdue = !spool_.is_drained();
    // The command reads the reason as soon as it has the answer.
    reported_at_ = {};
    report();
    directory_.answer();
  }
}

Task<> Capture::wait_until_stored(Deadline deadline) {
  while (!spool_.is_drained() && stored_.trouble.empty() && steady_time() < deadline)
    co_await async::sleep_for(10ms);
}

Task<> Capture::serve_storage() {
  while (true) {
    storage_work_.reset();
    stored_.busy_since = steady_time();
    const auto wait = co_await storage_step();
    stored_.busy_since.reset();
    report();
    if (wait <= Duration(0)) continue;
    stored_.is_probed = false;
    // Each new segment would otherwise cause another attempt.
    if (!stored_.trouble.empty()) {
      co_await async::sleep_for(wait);
    } else {
      co_await storage_work_.wait_until(steady_time() + wait);
    }
  }
}

Task<Duration> Capture::storage_step() {
  if (stored_.listed_at && !std::exchange(stored_.is_probed, true)) co_await probe_storage();
  const auto now = steady_time();
  const auto* const next = spool_.front(now);
  // A segment is stored first, unless it must wait for the backup that the list may show.
  const bool can_store = next != nullptr && !stored_.plan.is_full && stored_.trouble.empty();
  if (!stored_.listed_at || (now >= stored_.next_listing &&
                             (!can_store || now > stored_.next_listing + kStoreAgainAfter)))
    co_return co_await read_storage();
  if (next != nullptr && stored_.expired.empty()) plan(next->bytes.size());
  // Deleting comes first if it makes the room, but must not hold up the spool for long.
  const bool deletes = !stored_.expired.empty() && !spool_.is_full();
  if (deletes) {
    co_await delete_some();
    co_return Duration(0);
  }
  if (next != nullptr && !stored_.plan.is_full) co_return co_await store(*next);
  if (next == nullptr && !spool_.is_drained()) co_return 20ms;
  co_return std::min(stored_.next_listing - now, kProbeInterval);
}

Task<> Capture::probe_storage() {
  const auto probe = co_await storage_.probe(stored_.listing);
  if (!probe) co_return;
  // The volume may be gone. What the list then shows also decides about the next segment.
  if (probe->lacks_files) {
    stored_.next_listing = std::min(stored_.next_listing, steady_time() - kStoreAgainAfter);
    stored_.volume.reset();
    co_return;
  }
  if (probe->has_other_writer && !writers_.has_warned)
    stored_.next_listing = std::min(stored_.next_listing, steady_time());
  if (!probe->volume) co_return;
  stored_.volume = probe->volume;
  stored_.log_bytes = 0;
  for (const auto& segment : stored_.listing.segments) stored_.log_bytes += segment.bytes;
  for (const auto& segment : stored_.expired) stored_.log_bytes += segment.bytes;
  const auto was_small = stored_.is_volume_small;
  fit_to_volume();
  if (was_small || stored_.is_volume_small) plan(0);
  if (stored_.log_bytes > stored_.largest_log_bytes) co_await grow_on_volume();
}

Task<> Capture::grow_on_volume() {
  const auto replaced =
      replaced_backup({}, stored_.listing, *stored_.volume, options_.job.settings);
  auto& share = stored_.largest_log_bytes;
  if (!replaced || !may_delete()) {
    share = stored_.log_bytes;
  } else if (share == 0) {
    // The last capture may have deleted one just now, and a restart must not cost another.
    share = stored_.log_bytes + replaced->file_bytes();
  } else {
    const auto freed =
        co_await storage_.release_backup(cluster_id(), stored_.volume->database_bytes);
    share = freed && *freed > 0 ? share + *freed : stored_.log_bytes;
    stored_.next_listing = std::min(stored_.next_listing, steady_time());
  }
}

bool Capture::may_delete() const {
  return stored_.listed_for == cluster_id() && !stored_.is_ambiguous && stored_.knows_retention;
}

Task<Duration> Capture::read_storage() {
  const auto now = SystemClock{}.now();
  stored_.next_listing =
      now.steady + (options_.job.settings.s3.bucket.empty() ? kListInterval : kBucketListInterval);
  auto listing = co_await storage_.list();
  if (!listing && stored_.listed_at) {
    options_.job.warn("the change log cannot be listed: " + listing.error().message);
    stored_.next_listing = steady_time() + kListAgainAfter;
    co_return Duration(0);
  }
  if (!listing) {
    stored_.trouble = listing.error().message;
    co_return kStoreAgainAfter;
  }
  stored_.knows_retention = listing->retention.has_value();
  if (listing->retention) options_.job.settings.changes = *listing->retention;
  stored_.fingerprint = fingerprint_of(listing->files.backups);
  stored_.listed_for = cluster_id();
  auto& identity = options_.job.identity;
  identity.id = stored_.listed_for;
  const Catalogue catalogue(std::move(listing->files), identity);
  if (watch_) notice_other_writer(catalogue.files().segments);
  stored_.is_ambiguous = !catalogue.require_one_cluster();
  stored_.listing = catalogue.files();
  stored_.others = other_clusters_in(catalogue);
  stored_.listed_at = now.wall;
  stored_.expired.clear();
  if (!watch_) start_watch();
  notice_rival(now.wall);
  co_await probe_storage();
  plan(0);
  co_return Duration(0);
}

ClusterId Capture::cluster_id() const {
  return watch_ ? watch_->cluster_id() : options_.known.id;
}

// Segments that two monitors store are compared when they are read, so they only take room.
void Capture::notice_other_writer(const std::vector<StoredSegment>& listed) {
  auto known = stored_.listing.segments;
  for (const auto& unsaved : spool_.finish_all()) known.push_back({unsaved.name});
  known.insert(known.end(), stored_.expired.begin(), stored_.expired.end());
  std::ranges::sort(known);
  const auto recent =
      *stored_.listed_at - 2 * options_.job.settings.changes.interval - kLongestSilence;
  std::vector<StoredSegment> theirs;
  for (const auto& each : listed) {
    // The monitor may have encrypted one of this capture's earlier segments.
    auto plain = each.name;
    plain.is_encrypted = false;
    if (each.name.chain.cluster == cluster_id() && each.name.until > recent &&
        !std::ranges::binary_search(known, plain, {}, &StoredSegment::name) &&
        !std::ranges::binary_search(known, each.name, {}, &StoredSegment::name))
      theirs.push_back(each);
  }
  writers_.segments += theirs.size();
  // One last segment is usual after a failover.
  if (theirs.empty() || writers_.segments < 2) return;
  if (!std::exchange(writers_.has_warned, true)) {
    options_.job.warn(
        "another monitor stores changes with this cluster's ID in the same place. If it watches "
        "the same cluster, they take twice the room");
  }
  // Only once, since two clusters with the same ID would never agree on a chain.
  const auto last = *last_segment(theirs);
  const auto& own = recorder_->chain();
  if (own && *own < last.chain && !denies(last.chain, *own) && last.last <= recorder_->position() &&
      !std::exchange(writers_.has_joined, true))
    recorder_->join(last);
}

void Capture::notice_rival(WallTime now) {
  const auto& own = recorder_->chain();
  const auto last = last_segment(stored_.listing.segments);
  const bool has_rival = own && last && last->chain.cluster == own->cluster && *own < last->chain &&
                         (denies(last->chain, *own) || last->last > recorder_->position());
  if (has_rival && std::exchange(writers_.rival, last->chain) != last->chain)
    writers_.backup_after = now + kShortestRivalry + 1s;
  const auto is_proof = [&](const BackupRecord& backup) {
    return backup.taken_at >= writers_.backup_after && (!backup.chain || backup.chain == own);
  };
  if (!has_rival || std::ranges::any_of(stored_.listing.backups, is_proof))
    writers_.backup_after.reset();
}

void Capture::remember_chain() {
  const auto& chain = recorder_->chain();
  auto& chains = options_.job.identity.chains;
  // The chain that a capture tries to resume may be that of another cluster.
  if (!chain || recorder_->end() || !recorder_->is_verified() ||
      (!chains.empty() && chains.back() == *chain))
    return;
  std::erase(chains, *chain);
  chains.push_back(*chain);
  directory_.write_chains(chains);
}

void Capture::notice_rollback() {
  const auto& chain = *recorder_->chain();
  const auto& resumed = *stored_.resumed;
  if (chain == resumed.chain && !recorder_->is_verified()) return;
  // Another ID ends the chain without a comparison, so that cluster may have all the data.
  if (chain != resumed.chain && chain.cause == ChainCause::kRestored &&
      chain.cluster == resumed.chain.cluster)
    stored_.lost_revision = resumed.last;
  stored_.resumed.reset();
}

void Capture::start_watch() {
  const auto& [backups, segments] = stored_.listing;
  stored_.trouble.clear();
  stored_.last = last_segment(segments);
  const auto backup_bytes = static_cast<std::int64_t>(backups.empty() ? 0 : backups.front().bytes);
  stored_.basis = options_.basis.value_or(BacklogBasis{.database_bytes = backup_bytes});
  auto known = segments;
  directory_.claim();
  for (auto& waiting : directory_.read_waiting()) {
    if (std::ranges::count(segments, waiting.name, &StoredSegment::name) == 0)
      known.push_back({spool_.adopt(std::move(waiting))});
  }
  stored_.has_adopted = !spool_.is_drained();
  if (!stored_.has_adopted) directory_.forget_waiting();
  const auto last = last_segment(known);
  recorder_.emplace(spool_, last, stored_.basis);
  // Another monitor may have written it, for another cluster with the same ID.
  if (last && std::ranges::count(options_.job.identity.chains, last->chain) > 0)
    stored_.resumed = last;
  if (options_.skips_backlog) recorder_->end_chain(ChainCause::kBehind);
  watch_.emplace(ChangeWatch::Parts{.executor = executor_,
                                    .find_cluster = options_.find_cluster,
                                    .known = options_.known,
                                    .recorder = *recorder_,
                                    .spool = spool_,
                                    .on_change = [this] { on_watch_changed(); }});
  scope_.spawn("watch", watch_->run());
}

Task<Duration> Capture::store(FinishedSegment segment) {
  const auto name = segment.name;
  const auto bytes = co_await storage_.add(std::move(segment));
  if (!bytes && bytes.error().code != ErrorCode::kOutOfRange) {
    stored_.trouble = bytes.error().message;
    co_return kStoreAgainAfter;
  }
  // The missing file then shows as a gap.
  if (!bytes) options_.job.warn(bytes.error().message);
  if (bytes) stored_.listing.segments.push_back({.name = name, .bytes = *bytes});
  stored_.trouble.clear();
  stored_.last = name;
  stored_.is_probed = false;
  spool_.pop();
  if (spool_.is_drained() && std::exchange(stored_.has_adopted, false)) directory_.forget_waiting();
  plan(0);
  co_return Duration(0);
}

Task<> Capture::delete_some() {
  std::vector<StoredSegment> segments;
  for (; !stored_.expired.empty() && segments.size() < kDeletedAtOnce; stored_.expired.pop_front())
    segments.push_back(stored_.expired.front());
  const auto removed = co_await storage_.remove(std::move(segments));
  if (removed) co_return;
  // Credentials may allow only adding. The next listing finds these segments again.
  options_.job.warn("expired changes cannot be deleted: " + removed.error().message);
  stored_.expired.clear();
}

ChangeLogSettings Capture::fit_to_volume() {
  auto settings = options_.job.settings.changes;
  const auto& backups = stored_.listing.backups;
  const auto database_bytes =
      std::max(backups.empty() ? 0 : backups.front().bytes,
               static_cast<std::uint64_t>(recorder_->backlog().basis().database_bytes));
  auto left = std::numeric_limits<std::uint64_t>::max();
  if (auto& volume = stored_.volume) {
    volume->database_bytes = database_bytes;
    left =
        std::max(room_on_volume(stored_.listing, stored_.log_bytes, *volume, options_.job.settings),
                 stored_.largest_log_bytes);
  }
  stored_.is_volume_small = left < room_for_changes(settings, backups);
  stored_.fits_extra_backup = left > database_bytes;
  // 0 would mean the default.
  if (stored_.is_volume_small) settings.max_size = {std::max<std::uint64_t>(left, 1)};
  return settings;
}

void Capture::plan(std::uint64_t next_bytes) {
  auto& [backups, segments] = stored_.listing;
  const auto settings = fit_to_volume();
  const auto& chain = stored_.planned_chain = recorder_->chain();
  if (chain) {
    const bool has_stored = stored_.last && stored_.last->chain == *chain;
    const UnsavedChanges unsaved{
        .chain = *chain,
        .first = (has_stored ? stored_.last->last : recorder_->origin()) + 1,
        .bytes = next_bytes};
    stored_.plan =
        plan_room(segments, backups, unsaved, settings, SystemClock{}.now().wall, read_uptime());
  }
  auto expired = std::exchange(stored_.plan.expired, {});
  if (!may_delete()) expired.clear();
  if (stored_.is_volume_small && !expired.empty()) {
    options_.job.warn(fmt::format(
        "the changes until {} are being deleted: the disk is low on space, and has room for only "
        "{} of them",
        to_rfc3339(expired.back().name.until), human_bytes(settings.max_size.value)));
  }
  stored_.expired.insert(stored_.expired.end(), expired.begin(), expired.end());
  std::ranges::sort(expired);
  std::erase_if(segments,
                [&expired](const auto& each) { return std::ranges::binary_search(expired, each); });
  stored_.status = status_of(coverage_of(segments, backups), backups, settings);
  stored_.status.other_clusters = stored_.others;
  stored_.status.gaps = stored_.plan.gaps;
  stored_.status.open_gap = stored_.plan.open_gap;
}

void Capture::on_watch_changed() {
  if (stored_.listed_for != cluster_id()) {
    stored_.next_listing = std::min(stored_.next_listing, steady_time());
    storage_work_.set();
  }
  if (recorder_->chain() != stored_.planned_chain) plan(0);
  if (!spool_.is_drained()) storage_work_.set();
  report();
}

void Capture::set_state(CaptureReport& report) const {
  const auto now = steady_time();
  auto& log = report.log;
  log.state = CaptureState::kStalled;
  if (!stored_.trouble.empty()) {
    log.why = stored_.trouble;
  } else if (stored_.busy_since && now - *stored_.busy_since > kSlowStorage) {
    log.why =
        fmt::format("the storage has not answered for more than {}", human_duration(kSlowStorage));
  } else if (stored_.plan.is_full && !spool_.is_drained() && stored_.is_volume_small) {
    log.why = fmt::format("the disk is low on space, and has room for only {} of changes",
                          human_bytes(log.max_bytes));
  } else if (stored_.plan.is_full && !spool_.is_drained()) {
    log.why = fmt::format(
        "the changes since the last backup have filled their room of {}, `backup.changes.max_size`",
        human_bytes(log.max_bytes));
  } else if (spool_.is_full()) {
    log.why = "the storage is slower than the cluster's writes";
  } else if (watch_ && watch_->outage() && now - watch_->outage()->since > kLongestReconnect) {
    log.why = watch_->outage()->why;
    report.is_refused = watch_->outage()->is_refused;
    report.lacks_cluster = !report.is_refused;
  } else if (!watch_ || watch_->member().empty()) {
    log.state = CaptureState::kStarting;
  } else if (!recorder_->is_caught_up()) {
    log.state = CaptureState::kCatchingUp;
  } else if (report.base_revision) {
    log.state = CaptureState::kCapturing;
  } else {
    log.state = CaptureState::kAwaitingBackup;
    if (!backs_up_for_changes(options_.job.settings)) {
      log.why =
          "`backup.interval` is 0: run `etcd-monitor backup now`, or set `backup.changes.enabled` "
          "to "
          "true";
    } else if (!stored_.fits_extra_backup) {
      log.why = "the disk has no space for an extra backup";
    }
  }
}

void Capture::write_stall(const CaptureReport& report) {
  const bool is_stalled = report.log.state == CaptureState::kStalled;
  if (!is_stalled && !stored_.is_overdue) return directory_.write_stall({});
  // The storage may fail before the watch begins, which otherwise claims the directory.
  directory_.claim();
  directory_.write_stall(Stall{is_stalled ? report.log.why : "the storage has not answered yet",
                               report.has_unsaved && recorder_ ? recorder_->position() : 0});
}

void Capture::report() {
  if (recorder_) remember_chain();
  if (stored_.resumed) notice_rollback();
  if (spool_.is_drained() && std::exchange(stored_.is_overdue, false)) reported_at_ = {};
  if (spool_.is_drained() && stored_.last && stored_.last->chain == recorder_->chain())
    stored_.basis = recorder_->backlog().basis();
  CaptureReport now{.log = stored_.status,
                    .listed_at = stored_.listed_at.value_or(WallTime()),
                    .basis = stored_.basis,
                    .has_unsaved = spool_.open_since() || !spool_.is_drained(),
                    .lost_revision = stored_.lost_revision,
                    .listing = stored_.fingerprint};
  if (stored_.last) now.stored_until = stored_.last->until;
  if (watch_ && recorder_->chain() && !recorder_->end()) {
    now.log.member = watch_->member();
    now.log.revision = recorder_->position();
    now.base_revision = stored_.plan.base_revision;
    const bool is_watching = !now.log.member.empty() && recorder_->is_verified();
    const bool needs_proof =
        writers_.backup_after && *writers_.backup_after < SystemClock{}.now().wall;
    if ((is_watching || stored_.plan.is_full) && backs_up_for_changes(options_.job.settings) &&
        stored_.fits_extra_backup)
      now.need = needs_proof ? BackupNeed::kBase : stored_.plan.need;
  }
  set_state(now);
  const auto silence = steady_time() - reported_at_;
  // Progress alone is no reason for more than a line a second.
  auto known = reported_;
  if (silence < 900ms) {
    known.log.revision = now.log.revision;
    known.basis = now.basis;
  }
  if (now == known && silence < kLongestSilence) return;
  write_stall(now);
  options_.on_report(now);
  reported_ = std::move(now);
  reported_at_ = steady_time();
}

}  // namespace etcdmon::backup
