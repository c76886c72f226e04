#include "archiver/backup_loop.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/cause/facts.hpp"
#include "alert/rules/reported.hpp"
#include "archiver/archive_findings.hpp"
#include "archiver/backup_command.hpp"
#include "archiver/restore_step.hpp"
#include "async/when_all.hpp"
#include "backup/summary.hpp"
#include "base/units.hpp"
#include "os/machine.hpp"

namespace etcdmon::archiver {

namespace {

using namespace std::chrono_literals;
using backup::Reason;
using std::chrono::steady_clock;

// Other programs and users may also make backups.
constexpr Duration kReadInterval = 10min;
// Each request to a bucket is billed, and a working capture reports new backups.
constexpr Duration kBucketReadInterval = 3h;
constexpr auto kStopGrace = 1500ms;
constexpr auto kInventoryNote = backup::BackupTracker::Note::kInventory;

}  // namespace

BackupLoop::BackupLoop(Executor executor, Host& host, store::StateStore& store,
                       const Logger& logger)
    : executor_(executor),
      host_(host),
      logger_(logger),
      tracker_(
          executor, store,
          [this](const std::string& cluster, const model::BackupFacts& backup) {
            host_.set_backup(cluster, backup);
          },
          [this](const std::string& cluster) -> std::int64_t {
            const auto view = host_.view(cluster);
            return view ? alert::common_revision(view->observation) : 0;
          },
          logger) {}

Result<void> BackupLoop::add_new() {
  auto added = host_.backup_directories();
  std::erase_if(added, [this](const auto& each) { return clusters_.contains(each.first); });
  if (added.empty()) return {};
  if (auto tracked = tracker_.add(added); !tracked) return tracked;
  for (const auto& [name, directory] : added) {
    auto& cluster = clusters_[name];
    cluster.page.cluster = name;
    cluster.schedule = tracker_.failures(name);
    cluster.schedule.retries_at_once = true;
    cluster.inventory = Inventory::parse(tracker_.note(name, kInventoryNote));
    // A restart must not resolve the alert.
    if (auto missing = cluster.inventory.finding(name))
      host_.set_findings(name, alert::kBackupsMissing, {*std::move(missing)});
    report_failures(name, failures_in_a_row(cluster.schedule, {}));
    cluster.capture = std::make_unique<CaptureProcess>(
        CaptureProcess::Parts{.executor = executor_,
                              .host = host_,
                              .notes = tracker_,
                              .cluster = name,
                              .on_change = [&cluster] { cluster.changed.set(); },
                              .on_trouble =
                                  [this, &cluster] {
                                    // Otherwise the first listing publishes it.
                                    if (cluster.reported && host_.settings().is_configured())
                                      publish(cluster.page.cluster, cluster);
                                  },
                              .logger = logger_});
    cluster.scope = std::make_unique<async::TaskScope>(executor_, logger_);
    cluster.scope->spawn("backups of " + name, serve(name));
  }
  return {};
}

Task<> BackupLoop::remove(std::string name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) co_return;
  const auto child = found->second.child;
  found->second.scope->cancel();
  // Both processes end at the same time.
  if (child) (void)child->signal(os::kSigTerm);
  co_await found->second.capture->stop();
  if (child) static_cast<void>(co_await child->stop(kStopGrace, 0));
  co_await found->second.scope->close();
  clusters_.erase(found);
  tracker_.remove(name);
}

Task<> BackupLoop::stop() {
  std::vector<Task<>> ends;
  for (const auto& [name, cluster] : clusters_) {
    cluster.scope->cancel();
    ends.push_back(remove(name));
  }
  co_await async::when_all(std::move(ends));
  co_await tracker_.stop(steady_clock::now() + 100ms);
}

void BackupLoop::reload() {
  for (auto& [name, cluster] : clusters_) {
    apply_recorded_retention(cluster);
    cluster.capture->reload();
    cluster.encryption.check_again();
    cluster.changed.set();
  }
}

std::span<const backup::BackupRecord> BackupLoop::records(const std::string& cluster) const {
  const auto found = clusters_.find(cluster);
  if (found == clusters_.end()) return {};
  return found->second.page.backups;
}

backup::BackupsPage BackupLoop::live_page(const Cluster& cluster, WallTime now) const {
  auto shown = cluster.page;
  if (cluster.is_requested && shown.activity.empty()) shown.activity = "backup";
  const auto& capture = *cluster.capture;
  auto live = capture.tracker().status(now);
  if (!capture.is_on()) {
    backup::set_off(shown.changes, host_.settings());
  } else if (capture.tracker().report().listed_at != WallTime()) {
    shown.changes = std::move(live);
  } else {
    shown.changes.state = live.state;
    shown.changes.why = live.why;
  }
  return shown;
}

std::optional<Duration> BackupLoop::recovery_point(const std::string& cluster, WallTime now) const {
  const auto found = clusters_.find(cluster);
  if (found == clusters_.end()) return std::nullopt;
  return backup::recovery_point(live_page(found->second, now), now);
}

std::string BackupLoop::page(const std::string& cluster, WallTime now) const {
  const auto found = clusters_.find(cluster);
  if (found == clusters_.end()) return {};
  auto shown = live_page(found->second, now);
  shown.watched = tracker_.watched(cluster);
  if (host_.settings().is_configured() && shown.location.empty() && shown.unread.empty())
    shown.unread = "the monitor has not listed its backups yet";
  const auto* const access = host_.access(cluster);
  if (access != nullptr && !shown.backups.empty()) {
    const auto loss = host_.loss(cluster);
    const auto* const before = loss ? backup_before(*loss, shown.backups) : nullptr;
    const auto view = host_.view(cluster);
    const auto form = view ? plan_form_of(view->observation) : PlanForm::kScripts;
    shown.restore_command =
        restore_command(*access, before == nullptr ? std::string() : before->name, form);
    shown.point_in_time_commands = point_in_time_commands(*access, form);
  }
  return to_json_text(shown, now);
}

model::Advice BackupLoop::restore_step(const std::string& name) const {
  const auto loss = host_.loss(name);
  const auto own = state(name);
  const auto found = clusters_.find(name);
  backup::ChangeLogStatus log;
  if (found != clusters_.end()) {
    const auto& capture = *found->second.capture;
    const auto& report = capture.tracker().report();
    log = report.listed_at == WallTime() ? found->second.page.changes : report.log;
    if (!loss) return step_after_rollback(*host_.access(name), log, capture.leader_revision());
  }
  if (!loss) return {};
  return step_after_loss(*host_.access(name), *loss,
                         {.own = own.records,
                          .is_listed = own.is_listed || !own.settings.is_configured(),
                          .newest = host_.view(name)->backup,
                          .log = std::move(log)});
}

Result<void> BackupLoop::request_backup(const std::string& name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end() || !host_.settings().is_configured())
    return Error{ErrorCode::kFailedPrecondition,
                 "backups are not configured; set `backup.directory` or `backup.s3`"};
  auto& cluster = found->second;
  if (cluster.is_requested || cluster.page.activity == "backup")
    return Error{ErrorCode::kFailedPrecondition, "a backup is already in progress"};
  cluster.is_requested = true;
  cluster.changed.set();
  return {};
}

bool BackupLoop::save_deletion(const std::string& name, Reason reason) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) return false;
  auto& cluster = found->second;
  cluster.deletion = reason;
  // A verification can be repeated, but the next compaction does not wait.
  if (cluster.page.activity == "verification" || cluster.is_encrypting) {
    interrupt(name);
    cluster.verified.clear();
  }
  cluster.changed.set();
  return true;
}

void BackupLoop::list_again(const std::string& name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) return;
  found->second.may_have_fewer = true;
  found->second.changed.set();
}

void BackupLoop::store_changes(const std::string& name) {
  const auto found = clusters_.find(name);
  if (found != clusters_.end()) found->second.capture->refresh();
}

recovery::BackupState BackupLoop::state(const std::string& name) const {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) return {.settings = host_.settings(), .is_listed = false};
  const auto& cluster = found->second;
  const auto& capture = cluster.capture->tracker();
  const auto& report = capture.report();
  const bool has_report = cluster.capture->is_on() && report.listed_at != WallTime();
  // An earlier result stays valid as long as the log is unchanged.
  if (auto stretches = stored_stretches(has_report ? report.log : cluster.page.changes);
      stretches != cluster.stretches)
    cluster.stretches = std::move(stretches);
  return {.settings = settings_of(cluster),
          .records = cluster.page.backups,
          // Until the first listing, it is unknown whether the log already has a deletion.
          .is_saving =
              cluster.deletion != Reason::kNone ||
              (cluster.capture->is_on() && !cluster.reported && cluster.page.last_error.empty()),
          .has_failed = !cluster.page.last_error.empty(),
          .is_listed = cluster.reported.has_value(),
          .covered = cluster.stretches,
          .logged_since = has_report ? capture.logged_since() : std::nullopt};
}

const backup::BackupSettings& BackupLoop::settings_of(const Cluster& cluster) const {
  return cluster.settings ? *cluster.settings : host_.settings();
}

void BackupLoop::apply_recorded_retention(Cluster& cluster) const {
  cluster.settings.reset();
  if (cluster.page.recorded_retention.empty()) return;
  if (auto applied =
          backup::with_recorded_retention(host_.settings(), cluster.page.recorded_retention))
    cluster.settings = *std::move(applied);
}

std::vector<backup::FolderRetention> BackupLoop::recorded_retention() const {
  std::vector<backup::FolderRetention> folders;
  for (const auto& [name, cluster] : clusters_)
    folders.push_back({name, cluster.page.location, cluster.page.recorded_retention});
  return folders;
}

Duration BackupLoop::read_interval(const std::string& name) const {
  const auto& cluster = clusters_.at(name);
  const bool is_local = host_.settings().s3.bucket.empty();
  if (const auto sooner = cluster.encryption.listing_interval(is_local)) return *sooner;
  const bool is_watched = cluster.capture->tracker().is_whole() && cluster.page.last_error.empty();
  return is_watched && !is_local ? kBucketReadInterval : kReadInterval;
}

Task<> BackupLoop::serve(std::string name) {
  auto& changed = clusters_.at(name).changed;
  while (true) {
    changed.reset();
    const auto next = co_await step(name);
    const auto wait =
        std::clamp<Duration>(next - SystemClock{}.now().wall, 1s, read_interval(name));
    co_await changed.wait_until(steady_clock::now() + wait);
  }
}

Task<WallTime> BackupLoop::step(std::string name) {
  auto& cluster = clusters_.at(name);
  const auto later = SystemClock{}.now().wall + kBucketReadInterval;
  if (!host_.settings().is_configured() || !host_.settings().encryption.enabled) {
    cluster.encryption = {};
    host_.set_findings(name, alert::kBackupsUnencrypted, {});
  }
  if (!host_.settings().is_configured()) {
    cluster.page = {.cluster = name};
    cluster.is_requested = false;
    cluster.deletion = Reason::kNone;
    tracker_.forget_made(name);
    take_inventory(name, cluster);
    forget_failures(name, cluster);
    report_failures(name, {});
    co_return later;
  }
  const Duration interval = host_.settings().interval;
  co_await cluster.capture->wait_for_start();
  if (interval == Duration(0) && !cluster.capture->tracker().backup_due())
    forget_failures(name, cluster);
  const auto deletion = cluster.deletion;
  if (deletion != Reason::kNone) co_await make_backup(name, deletion);
  const bool is_requested = cluster.is_requested;
  if (is_requested) co_await make_backup(name);
  const auto known = co_await read_backups(name);
  if (is_requested) cluster.is_requested = false;
  if (deletion != Reason::kNone) cluster.deletion = Reason::kNone;
  if (!known) {
    if (interval == Duration(0)) co_return later;
    const auto now = SystemClock{}.now().wall;
    if (next_backup(cluster.schedule, interval, now) <= now)
      note_failure(name, cluster, known.error().message);
    co_return next_backup(cluster.schedule, interval, now);
  }
  if (host_.settings().verify.enabled) co_await verify_new(name);
  if (host_.settings().encryption.enabled) co_await encrypt_earlier(name);
  const auto now = SystemClock{}.now();
  if (cluster.deletion != Reason::kNone) co_return now.wall;
  const auto needed = cluster.capture->tracker().backup_due();
  std::optional<WallTime> needed_at;
  if (needed) needed_at = now.wall + (*needed - now.steady);
  const auto due = backup::due_backup(cluster.schedule, interval, needed_at, now.wall,
                                      cluster.capture->tracker().lacks_base());
  cluster.page.next = due ? std::optional(due->at) : std::nullopt;
  if (!due || due->at > now.wall) {
    // It may take long, and the change log is without a backup meanwhile.
    if (!needed) co_await repeat_verification(name);
    co_return due ? due->at : later;
  }
  co_await make_backup(name, due->reason);
  co_return now.wall;
}

Task<> BackupLoop::verify_new(std::string name) {
  auto& cluster = clusters_.at(name);
  const auto pending = backup::due_verifications(cluster.page.backups);
  // If the file changes after its verification, it is verified again.
  std::erase_if(cluster.verified,
                [&pending](const auto& tried) { return !pending.contains(tried); });
  for (const auto& each : pending) {
    if (cluster.deletion != Reason::kNone || !cluster.verified.insert(each).second) continue;
    // The verification proves the changes before the backup.
    const auto& backups = cluster.page.backups;
    const auto made = std::ranges::find(backups, each, &backup::BackupRecord::name);
    if (made != backups.end()) co_await cluster.capture->wait_until_stored(made->revision);
    // The result is in the record of the backup.
    (void)co_await run(name, "verify", each);
    if (cluster.deletion == Reason::kNone) (void)co_await read_backups(name);
  }
}

Task<> BackupLoop::repeat_verification(std::string name) {
  auto& cluster = clusters_.at(name);
  const auto& verify = host_.settings().verify;
  const Duration interval = verify.repeat_interval;
  const auto now = SystemClock{}.now();
  // The record of the last one may have been deleted since.
  const bool is_early = cluster.next_repeat && now.steady < *cluster.next_repeat;
  if (!verify.enabled || interval == Duration(0) || is_early) co_return;
  const auto* const backup =
      next_repeated_verification(cluster.page.backups, cluster.repeated, interval, now.wall);
  if (backup == nullptr) {
    cluster.repeated.clear();
    co_return;
  }
  cluster.next_repeat = now.steady + interval;
  const auto chosen = backup->name;
  cluster.repeated.insert(chosen);
  (void)co_await run(name, "verify", chosen);
  const auto known = co_await read_backups(name);
  if (!known) co_return;
  const auto& backups = cluster.page.backups;
  const auto result = std::ranges::find(backups, chosen, &backup::BackupRecord::name);
  if (result != backups.end() && result->is_bad()) {
    logger_.error("an older backup is damaged",
                  {{"cluster", name}, {"backup", chosen}, {"why", result->verification.why}});
  } else if (result != backups.end() && result->verification.changes.has_failed()) {
    logger_.error("older changes are damaged",
                  {{"cluster", name}, {"backup", chosen}, {"why", result->verification.failure()}});
  }
}

Task<> BackupLoop::encrypt_earlier(std::string name) {
  auto& cluster = clusters_.at(name);
  auto& progress = cluster.encryption;
  if (cluster.deletion != Reason::kNone ||
      !progress.is_due(cluster.page.backups, steady_clock::now()))
    co_return;
  const auto before = progress.left();
  const auto output = co_await run(name, "encrypt");
  if (!output && cluster.deletion != Reason::kNone) co_return;
  progress.note_run(output ? backup::parse_plain_files(*output) : output.error(),
                    cluster.page.backups, steady_clock::now());
  if (const auto* const access = host_.access(name)) {
    host_.set_findings(name, alert::kBackupsUnencrypted,
                       progress.findings(cluster.page, host_.settings().encryption, *access));
  }
  if (progress.left() == before || progress.is(backup::PlainFiles::State::kUntestedKey)) co_return;
  // The files have other names now.
  cluster.capture->refresh();
  (void)co_await read_backups(name);
}

Task<Result<void>> BackupLoop::read_backups(std::string name) {
  auto& cluster = clusters_.at(name);
  const auto output = co_await run(name, "list");
  auto records = output ? records_in(*output) : output.error();
  if (!records) {
    cluster.page.last_error = std::string(kListingFailed) + records.error().message;
    cluster.page.unread = "the backups cannot be listed: " + records.error().message;
    publish(name, cluster);
    co_return Error{records.error().code, cluster.page.last_error};
  }
  if (cluster.reported && *records != cluster.page.backups) cluster.capture->refresh();
  cluster.page.backups = *std::move(records);
  const auto others = cluster.page.changes.other_clusters.size();
  read_storage_facts(*output, cluster.page);
  apply_recorded_retention(cluster);
  // Backups that turn out to be another cluster's leave the list, but have not vanished.
  if (cluster.page.changes.other_clusters.size() > others) cluster.may_have_fewer = true;
  take_inventory(name, cluster);
  log_room(name, cluster);
  update_schedule(cluster);
  // Also after `etcd-monitor backup now`.
  if (cluster.schedule.newest > cluster.schedule.last_failure &&
      !backup::is_from_future(*cluster.schedule.newest, SystemClock{}.now().wall))
    forget_failures(name, cluster);
  cluster.page.last_error = cluster.schedule.why;
  publish(name, cluster);
  log_wrong_clock(name, cluster);
  report_new_backup(name, cluster);
  co_return Result<void>{};
}

void BackupLoop::update_schedule(Cluster& cluster) const {
  cluster.schedule.newest.reset();
  const auto* const newest = newest_scheduled(cluster.page.backups);
  if (newest == nullptr) return;
  // Only once for a new key, or two monitors with different keys would take turns forever.
  const auto& encryption = host_.settings().encryption;
  if (!lacks_recipient(*newest, encryption)) cluster.recipients = encryption.recipients;
  if (cluster.recipients == encryption.recipients) cluster.schedule.newest = newest->taken_at;
}

void BackupLoop::take_inventory(const std::string& name, Cluster& cluster) {
  const auto& settings = settings_of(cluster);
  Inventory::Listing listing{.location = cluster.page.location,
                             .host = settings.directory.empty() ? "" : os::host_name(),
                             .follows_backup = std::exchange(cluster.may_have_fewer, false),
                             .keep_count = settings.keep_count,
                             .deleted = cluster.page.deleted,
                             .unread = cluster.page.unread};
  for (const auto& backup : cluster.page.backups) listing.names.insert(backup.name);
  const auto before = cluster.inventory;
  cluster.inventory.add(std::move(listing), SystemClock{}.now().wall);
  if (auto text = cluster.inventory.to_text(); text != before.to_text())
    tracker_.set_note(name, kInventoryNote, std::move(text));
  std::vector<alert::Finding> findings;
  if (auto missing = cluster.inventory.finding(name)) {
    if (!before.finding(name))
      logger_.warn("backups have vanished", {{"cluster", name}, {"why", missing->summary}});
    findings.push_back(*std::move(missing));
  }
  host_.set_findings(name, alert::kBackupsMissing, std::move(findings));
  const auto view = host_.view(name);
  host_.set_findings(
      name, alert::kBackupDiskLow,
      find_low_disk(cluster.page, view ? view->metrics.db_size : std::nullopt, settings));
  host_.set_findings(name, alert::kBackupsUnverified,
                     find_unverified(cluster.page, settings.verify));
  host_.set_findings(name, alert::kChangeLogShort, find_short_log(cluster.page));
  host_.set_findings(name, alert::kBackupsShared,
                     find_other_cluster(cluster.page, SystemClock{}.now().wall));
}

Task<Result<void>> BackupLoop::report(std::string cluster, WallTime at) {
  auto reported = co_await tracker_.report(cluster, at);
  if (reported) publish_event(cluster, "An external backup was reported.");
  co_return reported;
}

Task<> BackupLoop::make_backup(std::string name, Reason reason) {
  auto& cluster = clusters_.at(name);
  auto flag = reason == Reason::kNone ? std::string() : fmt::format("--reason={}", name_of(reason));
  const auto began = SystemClock{}.now();
  const auto output = co_await run(name, "now", std::move(flag));
  cluster.may_have_fewer = true;
  cluster.capture->tracker().note_backup(began, SystemClock{}.now(), reason == Reason::kChangeLog,
                                         output.has_value());
  if (output) {
    cluster.capture->refresh();
    forget_failures(name, cluster);
    logger_.info("backup created", {{"cluster", name}});
  } else {
    note_failure(name, cluster, output.error().message);
  }
}

void BackupLoop::note_failure(const std::string& name, Cluster& cluster, const std::string& why) {
  auto& schedule = cluster.schedule;
  schedule = {.newest = schedule.newest,
              .failures = schedule.failures + 1,
              .last_failure = SystemClock{}.now().wall,
              .why = why};
  tracker_.set_failures(name, schedule);
  cluster.page.last_error = why;
  logger_.error("backup failed", {{"cluster", name}, {"why", why}});
  publish(name, cluster);
}

void BackupLoop::forget_failures(const std::string& name, Cluster& cluster) {
  if (cluster.schedule.failures == 0) return;
  cluster.schedule = {.newest = cluster.schedule.newest};
  cluster.page.last_error.clear();
  tracker_.set_failures(name, cluster.schedule);
}

void BackupLoop::report_failures(const std::string& name, const backup::Failures& failures) const {
  const auto& capture = clusters_.at(name).capture;
  host_.set_findings(name, alert::kBackupFailing,
                     find_failures(name, failures, capture && capture->tracker().lacks_base()));
}

Task<BackupLoop::Output> BackupLoop::run(std::string name, std::string subcommand,
                                         std::string argument) {
  auto& cluster = clusters_.at(name);
  auto& places = cluster.deletion == Reason::kNone ? places_ : deletion_places_;
  const auto place = co_await places.acquire(Deadline::max());
  auto configuration = host_.configuration_of(name);
  if (!configuration) co_return std::move(configuration).error();
  const auto limit = steady_clock::now() + time_limit_of(subcommand, host_.settings());
  std::vector<std::string> arguments{subcommand};
  // The verification is a step of its own, which a repair may interrupt without losing the backup.
  if (subcommand == "now") arguments.emplace_back("--no-verify");
  if (!argument.empty()) arguments.push_back(std::move(argument));
  auto child = start_backup_command(executor_, std::move(arguments));
  if (!child) co_return std::move(child).error();
  cluster.child = *std::move(child);
  if (subcommand == "now") cluster.page.activity = "backup";
  if (subcommand == "verify") cluster.page.activity = "verification";
  cluster.is_encrypting = subcommand == "encrypt";
  BackupInput input{.cluster = name, .configuration = *std::move(configuration)};
  host_.set_backup_running(name, subcommand == "now");
  auto output = co_await finish_backup_command(cluster.child, std::move(input), limit);
  host_.set_backup_running(name, false);
  cluster.child.reset();
  cluster.page.activity.clear();
  cluster.is_encrypting = false;
  if (!output && output.error().code == ErrorCode::kDeadlineExceeded)
    co_return Error{ErrorCode::kDeadlineExceeded, "took longer than `backup.timeout`"};
  if (!output) co_return std::move(output).error();
  if (subcommand == "now" || (subcommand == "encrypt" && !output->warnings.empty()))
    log_warnings(name, cluster, std::move(output->warnings));
  co_return std::move(output->json);
}

void BackupLoop::publish(const std::string& name, const Cluster& cluster) {
  auto facts = summarize(cluster.page.backups, cluster.page.location);
  facts.unread = cluster.page.unread;
  if (!cluster.page.last_error.empty())
    facts.trouble = "the last backup failed: " + cluster.page.last_error;
  // A failed backup does not say that the changes since the last one are not stored either.
  if (auto trouble = cluster.capture->tracker().trouble(); !trouble.empty())
    facts.trouble = std::move(trouble);
  tracker_.set_made(name, std::move(facts));
  report_failures(name, failures_in_a_row(cluster.schedule, cluster.page.backups));
}

}  // namespace etcdmon::archiver
