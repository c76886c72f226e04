#include "cli/cluster/ctl_backups.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "backup/changes/segment_store.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/work_directory.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/interruptible.hpp"
#include "cli/target/monitor_client.hpp"
#include "launcher/scratch_dir.hpp"
#include "openapi/answers.hpp"
#include "os/paths.hpp"

namespace etcdmon::cli {

namespace {

struct BackupLookup {
  app::LoadRequest load{};
  std::string cluster{};  // empty: any

  std::vector<std::string> clusters_in(const app::Settings& settings) const {
    if (!cluster.empty()) return {cluster};
    std::vector<std::string> names;
    for (const auto& each : settings.clusters) names.push_back(each.name);
    return names;
  }
};

template <class T>
Result<T> run_for_ctl(Loop& loop, Task<Result<T>> task) {
  Interrupt interrupt;
  auto result = run_interruptible(loop, std::move(task), interrupt.stop(), Deadline::max());
  if (!result || interrupt.stop()) return Error{ErrorCode::kCancelled, "interrupted"};
  return *std::move(result);
}

Result<snapshot::MappedFile> map_file(const std::string& path,
                                      const snapshot::UnpackOptions& options = {}) {
  ETCDMON_TRY(auto file, snapshot::map_database(path, options));
  return std::move(file.mapping);
}

// The caller deletes `scratch` on return. The mapping keeps the file readable, so no decrypted data
// is left on the disk, however the command ends.
Task<Result<snapshot::MappedFile>> map_decrypted(const backup::BackupRecord& record,
                                                 std::string file, std::string scratch) {
  const auto plain = scratch + "/" + record.name;
  const auto decrypted = co_await backup::decrypt_backup(record, std::move(file), plain);
  if (!decrypted) co_return with_context(decrypted.error(), record.file_name());
  const snapshot::UnpackOptions options{.directory = std::move(scratch), .max_bytes = record.bytes};
  co_return map_file(plain, options);
}

Task<Result<snapshot::MappedFile>> map_encrypted_file(std::string path) {
  const auto record = backup::read_record_beside(path);
  if (!record || !record->encryption) co_return require_decrypted(path).error();
  const auto scratch = launcher::ScratchDir::make({}, launcher::ScratchDir::Fate::kRemove);
  if (!scratch) co_return scratch.error();
  co_return co_await map_decrypted(*record, std::move(path), scratch->path().string());
}

Result<launcher::ScratchDir> scratch_for_ctl(const BackupRequest& request,
                                             const std::string& cluster,
                                             const backup::BackupStorage& storage) {
  using launcher::ScratchDir;
  auto scratch =
      ScratchDir::make(request.settings.backup.scratch_directory, ScratchDir::Fate::kRemove);
  if (scratch) return scratch;
  // The root file system of a container is often read-only.
  const auto other = receiving_directory(request, cluster, storage);
  if (!backup::make_private_directory(other)) return scratch;
  return ScratchDir::make(other, ScratchDir::Fate::kRemove);
}

Task<Result<snapshot::MappedFile>> map_from_storage(const BackupRequest& request,
                                                    backup::BackupStorage& storage,
                                                    backup::BackupRecord record) {
  if (record.is_bad())
    fmt::print(stderr, "Warning: {}: verification {}\n", record.name,
               to_string(record.verification));
  const auto scratch = scratch_for_ctl(request, record.cluster, storage);
  if (!scratch) co_return scratch.error();
  if (!storage.download_command(record, record.name).empty()) {
    fmt::print(stderr, "Fetching {} ({}) from {}\n", record.name, human_bytes(record.file_bytes()),
               storage.location());
  }
  auto file = co_await storage.fetch(record, scratch->path().string());
  if (!file) co_return with_context(file.error(), record.name);
  if (!record.encryption) co_return map_file(*file);
  co_return co_await map_decrypted(record, *file, scratch->path().string());
}

Task<Result<snapshot::MappedFile>> map_named_backup(Loop& loop, BackupLookup lookup,
                                                    std::string name) {
  const auto loaded = app::load_settings(lookup.load);
  const auto missing = [&name](const std::string& reason) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("the file {} does not exist, and {}", name, reason)};
  };
  if (!loaded.issues.empty())
    co_return missing("the configuration is invalid: " + config::to_string(loaded.issues.front()));
  if (!loaded.settings.backup.is_configured()) {
    const bool has_config = std::ranges::any_of(lookup.load.arguments, [](const std::string& each) {
      return each.starts_with("--config=");
    });
    co_return missing(has_config ? "no backups are configured"
                                 : "no backups are configured: specify the monitor's "
                                   "configuration with --config");
  }
  const BackupRequest request{.loop = loop, .settings = loaded.settings};
  const auto clusters = lookup.clusters_in(loaded.settings);
  for (const auto& cluster : clusters) {
    if (!name.starts_with(cluster)) continue;
    const auto storage = open_backup_storage(request, cluster);
    if (!storage) co_return storage.error();
    const auto backups = co_await (*storage)->list();
    if (!backups) co_return backups.error();
    const auto found = std::ranges::find(*backups, name, &backup::BackupRecord::name);
    if (found != backups->end()) co_return co_await map_from_storage(request, **storage, *found);
  }
  co_return missing("no backup has this name: `etcd-monitor backup list` prints the names");
}

Result<snapshot::MappedFile> map_for_ctl(const BackupLookup& lookup, const std::string& name) {
  std::error_code ignored;
  const bool exists = std::filesystem::exists(name, ignored);
  const bool is_name = !exists && !os::has_directory(name);
  if (!is_name && (!exists || require_decrypted(name))) return map_file(name);
  Loop loop{1};
  return run_for_ctl(loop,
                     is_name ? map_named_backup(loop, lookup, name) : map_encrypted_file(name));
}

// The connections to a bucket, and its credentials, serve all segments of a command.
struct OpenChangeLog {
  OpenChangeLog(const backup::BackupSettings& settings, const std::string& cluster)
      : store(backup::open_segment_store(loop.get_executor(), settings, cluster)) {}

  Loop loop{1};
  std::unique_ptr<backup::SegmentStore> store;
};

// The root file system of a container is often read-only.
std::string spool_directory(const BackupRequest& request, const std::string& cluster,
                            const backup::BackupStorage& storage) {
  if (!request.settings.backup.scratch_directory.empty())
    return request.settings.backup.scratch_directory;
  auto usual = os::large_temporary_directory();
  if (launcher::ScratchDir::make(usual, launcher::ScratchDir::Fate::kRemove)) return usual;
  auto other = receiving_directory(request, cluster, storage);
  return backup::make_private_directory(other) ? other : usual;
}

Task<Result<std::vector<Result<snapshot::Segment>>>> read_segments_for_ctl(
    backup::SegmentStore& store, std::span<const backup::StoredSegment> segments) {
  std::vector<Task<Result<snapshot::Segment>>> reads;
  for (const auto& each : segments)
    reads.push_back(backup::read_segment(store, each, backup::age_key_file()));
  auto results = co_await async::when_all(std::move(reads));
  co_return results;
}

Result<std::vector<recovery::RevisionTimes::Interval>> revision_intervals_in(
    const openapi::MetricHistory& answer) {
  Error incomplete{ErrorCode::kInternal, "the monitor's history of revisions is incomplete"};
  if (!answer.step_seconds) return incomplete;
  const std::chrono::seconds step(static_cast<std::int64_t>(*answer.step_seconds));
  std::vector<recovery::RevisionTimes::Interval> intervals;
  for (const auto& series : answer.series) {
    for (const auto& point : series.points) {
      // The columns begin with time, average, minimum and maximum.
      const auto& [at, least, most] =
          std::tie(std::get<0>(point), std::get<2>(point), std::get<3>(point));
      if (!at || !least || !most) return incomplete;
      intervals.push_back(
          {*at, *at + step, static_cast<std::int64_t>(*least), static_cast<std::int64_t>(*most)});
    }
  }
  return intervals;
}

Result<void> read_revision_times(const BackupLookup& lookup, recovery::RevisionTimes& times) {
  const auto loaded = app::load_settings(lookup.load);
  ETCDMON_TRY(const auto monitor, MonitorClient::from({.timeout = std::chrono::seconds(3)}, loaded,
                                                      lookup.load.environment));
  const auto clusters = lookup.clusters_in(loaded.settings);
  if (clusters.size() != 1) return {};
  for (const auto* const period : {"5h&step=10s", "32h&step=1m", "720h&step=1h"}) {
    const auto answer = monitor.get<openapi::MetricHistory>(
        fmt::format("/api/v1/metrics/history?metric=revision&member=cluster&cluster={}&from={}",
                    url_escape(clusters[0]), period));
    // The client's advice names flags that ctl does not have.
    if (!answer && answer.error().cause != Cause::kNone)
      return Error{ErrorCode::kUnavailable, "cannot connect to " + monitor.shown_url()};
    if (!answer) return answer.error();
    ETCDMON_TRY(auto intervals, revision_intervals_in(*answer));
    times.add(std::move(intervals));
  }
  return {};
}

class ConfiguredMonitor final : public recovery::MonitorData {
 public:
  explicit ConfiguredMonitor(const CtlCall& call)
      : lookup_{.load = {.arguments = call.completing_flags,
                         .environment = config::process_environment()}},
        configured_flags_(call.configured_flags) {
    for (const auto& [flag, value] : call.monitor_flags) {
      flags_ += fmt::format(" {}={}", flag, shell_word(value));
      if (flag == "--cluster-name") {
        lookup_.cluster = value;
      } else {
        lookup_.load.arguments.push_back(fmt::format("{}={}", flag, value));
      }
    }
  }

  std::string flags() const override { return flags_; }

  bool sets_flag(std::string_view name) const override {
    return std::ranges::count(configured_flags_, name) > 0;
  }

  Result<snapshot::MappedFile> map(const std::string& name) const override {
    return map_for_ctl(lookup_, name);
  }

  Result<std::optional<recovery::StoredFiles>> list() const override {
    const auto loaded = app::load_settings(lookup_.load);
    const auto& settings = loaded.settings.backup;
    const auto clusters = lookup_.clusters_in(loaded.settings);
    // ./config.yaml may belong to another program. An invalid --config was reported before.
    if (!loaded.issues.empty() || !settings.is_configured()) return std::nullopt;
    if (clusters.size() != 1)
      return Error{ErrorCode::kInvalidArgument, "choose a cluster with --cluster-name"};
    auto& log = log_.emplace(settings, clusters[0]);
    const BackupRequest request{.loop = log.loop, .settings = loaded.settings};
    ETCDMON_TRY(const auto storage, open_backup_storage(request, clusters[0]));
    recovery::StoredFiles files;
    ETCDMON_TRY(files.backups, run_for_ctl(log.loop, storage->list()));
    ETCDMON_TRY(files.segments, run_for_ctl(log.loop, log.store->list()));
    if (!files.segments.empty())
      files.scratch_directory = spool_directory(request, clusters[0], *storage);
    if (settings.logs_changes()) files.segment_interval = settings.changes.interval;
    return files;
  }

  Result<std::vector<Result<snapshot::Segment>>> read(
      std::span<const backup::StoredSegment> segments) const override {
    if (!log_) return Error{ErrorCode::kInternal, "the change log was not listed"};
    const bool lacks_key = backup::age_key_file().empty() &&
                           std::ranges::any_of(segments, [](const backup::StoredSegment& each) {
                             return each.name.is_encrypted;
                           });
    if (!lacks_key) return run_for_ctl(log_->loop, read_segments_for_ctl(*log_->store, segments));
    return Error{
        ErrorCode::kFailedPrecondition,
        "it is encrypted: set AGE_KEY_FILE to the file with the secret key of the backups"};
  }

  void add_observed_times(recovery::RevisionTimes& times) const override {
    // Without these flags, a monitor on this host may be watching another cluster.
    if (flags_.empty()) return;
    const auto read = read_revision_times(lookup_, times);
    if (read || std::exchange(has_warned_, true)) return;
    fmt::print(stderr,
               "Times from the monitor's history are not available (set ETCD_MONITOR_SERVER and "
               "ETCD_MONITOR_TOKEN if needed): {}\n",
               read.error().message);
  }

 private:
  BackupLookup lookup_;
  std::vector<std::string> configured_flags_;
  std::string flags_;
  mutable std::optional<OpenChangeLog> log_;
  mutable bool has_warned_ = false;
};

}  // namespace

std::unique_ptr<recovery::MonitorData> monitor_data_for(const CtlCall& call) {
  return std::make_unique<ConfiguredMonitor>(call);
}

}  // namespace etcdmon::cli
