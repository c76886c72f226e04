#include "cli/cluster/ctl_backups.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/subprocess.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/work_directory.hpp"
#include "base/rfc3339.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/interruptible.hpp"
#include "cli/target/monitor_client.hpp"
#include "launcher/scratch_dir.hpp"
#include "os/paths.hpp"
#include "recovery/history/database_file.hpp"
#include "recovery/history/monitor_records.hpp"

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

Task<Result<void>> decrypt_for_ctl(const backup::BackupRecord& record, std::string from,
                                   std::string to) {
  const char* const identity = std::getenv("AGE_KEY_FILE");
  if (identity == nullptr || *identity == '\0') {
    std::vector<std::string> keys;
    for (const auto& key : record.encryption->recipients)
      keys.push_back(backup::short_name_of(key));
    co_return Error{ErrorCode::kInvalidArgument,
                    fmt::format("it is encrypted: set AGE_KEY_FILE to the file with the secret key "
                                "for {}",
                                fmt::join(keys, " or "))};
  }
  async::Subprocess::Options age{
      .argv = {"age", "--decrypt", "--identity", identity, "--output", to, "--", from}};
  const auto done = co_await async::capture(std::move(age), {}, Deadline::max());
  if (!done) co_return with_context(done.error(), "decrypting it with age");
  if (done->status.ok()) co_return Result<void>{};
  co_return Error{ErrorCode::kInvalidArgument, done->err.substr(0, done->err.find('\n'))};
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
  const auto decrypted = co_await decrypt_for_ctl(record, std::move(file), plain);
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
  if (!loaded.settings.backup.is_configured())
    co_return missing(
        "no backups are configured: specify the monitor's configuration with --config");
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

Result<std::vector<recovery::ListedBackup>> list_for_ctl(const BackupLookup& lookup,
                                                         std::uint64_t cluster_id) {
  const auto loaded = app::load_settings(lookup.load);
  const auto clusters = lookup.clusters_in(loaded.settings);
  std::vector<recovery::ListedBackup> listed;
  // ./config.yaml may belong to another program. An invalid --config was reported before.
  if (!loaded.issues.empty() || !loaded.settings.backup.is_configured()) return listed;
  if (clusters.size() != 1)
    return Error{ErrorCode::kInvalidArgument, "choose a cluster with --cluster-name"};
  Loop loop{1};
  const BackupRequest request{.loop = loop, .settings = loaded.settings};
  ETCDMON_TRY(const auto storage, open_backup_storage(request, clusters[0]));
  ETCDMON_TRY(auto records, run_for_ctl(loop, storage->list()));
  std::ranges::stable_partition(records, [](const backup::BackupRecord& each) {
    return each.reason == backup::Reason::kMassDeletion;
  });
  for (const auto& each : records) {
    if (each.cluster_id && each.cluster_id->value != cluster_id) continue;
    listed.push_back({.name = each.name,
                      .revision = each.revision,
                      .bytes = each.bytes,
                      .follows_deletion = each.follows_deletion()});
  }
  return listed;
}

Result<std::vector<recovery::RevisionTimes::Interval>> revision_intervals_in(
    const nlohmann::json& answer) try {
  const std::chrono::seconds step(answer.at("step_seconds").get<int>());
  std::vector<recovery::RevisionTimes::Interval> intervals;
  for (const auto& series : answer.at("series")) {
    // The columns begin with time, average, minimum and maximum.
    for (const auto& point : series.at("points")) {
      ETCDMON_TRY(const auto at, parse_rfc3339(point.at(0).get<std::string>()));
      intervals.push_back(
          {at, at + step, point.at(2).get<std::int64_t>(), point.at(3).get<std::int64_t>()});
    }
  }
  return intervals;
} catch (const nlohmann::json::exception& error) {
  return Error{ErrorCode::kInternal, error.what()};
}

Result<recovery::RevisionTimes> read_revision_times(const BackupLookup& lookup) {
  const auto loaded = app::load_settings(lookup.load);
  ETCDMON_TRY(const auto monitor, MonitorClient::from({.timeout = std::chrono::seconds(3)}, loaded,
                                                      lookup.load.environment));
  const auto clusters = lookup.clusters_in(loaded.settings);
  recovery::RevisionTimes times(SystemClock{}.now().wall);
  if (clusters.size() != 1) return times;
  for (const auto* const period : {"5h&step=10s", "32h&step=1m", "720h&step=1h"}) {
    const auto answer = monitor.get(
        fmt::format("/api/v1/metrics/history?metric=revision&member=cluster&cluster={}&from={}",
                    url_escape(clusters[0]), period));
    // The client's advice names flags that ctl does not have.
    if (!answer && answer.error().cause != Cause::kNone)
      return Error{ErrorCode::kUnavailable, "cannot connect to " + monitor.shown_url()};
    if (!answer) return answer.error();
    ETCDMON_TRY(auto intervals, revision_intervals_in(*answer));
    times.add(std::move(intervals));
  }
  return times;
}

}  // namespace

void let_ctl_read_monitor(const CtlCall& call) {
  auto& records = recovery::monitor_records() = {.configured_flags = call.configured_flags};
  BackupLookup lookup{
      .load = {.arguments = call.completing_flags, .environment = config::process_environment()}};
  for (const auto& [flag, value] : call.monitor_flags) {
    records.flags += fmt::format(" {}={}", flag, shell_word(value));
    if (flag == "--cluster-name") {
      lookup.cluster = value;
    } else {
      lookup.load.arguments.push_back(fmt::format("{}={}", flag, value));
    }
  }
  recovery::set_backup_source(
      [lookup](const std::string& name) { return map_for_ctl(lookup, name); });
  records.backups = [lookup](std::uint64_t id) { return list_for_ctl(lookup, id); };
  // Without these flags, a monitor on this host may be watching another cluster.
  if (call.monitor_flags.empty()) return;
  records.times = [lookup] {
    auto times = read_revision_times(lookup);
    if (times) return *std::move(times);
    fmt::print(stderr,
               "Times from the monitor's history are not available (set ETCD_MONITOR_SERVER and "
               "ETCD_MONITOR_TOKEN if needed): {}\n",
               times.error().message);
    return recovery::RevisionTimes();
  };
}

}  // namespace etcdmon::cli
