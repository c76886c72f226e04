#include "cli/cluster/ctl_backups.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "backup/archive_reader.hpp"
#include "backup/changes/capture_directory.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "base/cluster_flag.hpp"
#include "base/disk_space.hpp"
#include "base/file_error.hpp"
#include "base/path_word.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/cluster/backup/stored_clusters.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/target/monitor_client.hpp"
#include "config/loader.hpp"
#include "launcher/scratch_dir.hpp"
#include "openapi/answers.hpp"
#include "os/paths.hpp"
#include "os/temporary_file.hpp"
#include "recovery/history/saved_history.hpp"

namespace etcdmon::cli {

namespace {

struct BackupLookup {
  app::LoadRequest load{};
  mutable std::string cluster{};  // empty: any, or not looked up yet

  std::vector<std::string> clusters_in(const app::Settings& settings) const {
    if (!cluster.empty()) return {cluster};
    std::vector<std::string> names;
    for (const auto& each : settings.clusters) names.push_back(each.name);
    return names;
  }

  // The same, but the location decides if the configuration names no cluster.
  Result<std::vector<std::string>> stored_clusters_in(const app::Loaded& loaded) const {
    if (cluster.empty() && lacks_cluster_name(loaded)) {
      ETCDMON_TRY(const auto stored, list_stored_clusters(loaded.settings));
      ETCDMON_TRY(cluster, choose_stored_cluster(stored, "--cluster"));
    }
    return clusters_in(loaded.settings);
  }
};

// `ctl` has its own signal handlers, so those of a job exist only during each call.
template <class Call>
auto interruptibly(const Call& call) -> decltype(call()) {
  Interrupt interrupt;
  auto result = call();
  if (interrupt.stop()) return Error{ErrorCode::kCancelled, "interrupted"};
  return result;
}

backup::Job::Options job_for_ctl(const app::Settings& settings, const std::string& cluster) {
  const auto found = std::ranges::find(settings.clusters, cluster, &app::ClusterSettings::name);
  auto options = job_options(
      settings, found == settings.clusters.end() ? app::ClusterSettings{.name = cluster} : *found,
      &Interrupt::stop());
  // The user waits for as long as they like.
  options.settings.timeout = std::chrono::hours(24);
  return options;
}

Result<snapshot::MappedFile> mapping_of(Result<snapshot::MappedDatabase> database) {
  if (!database) return std::move(database).error();
  return std::move(database->mapping);
}

// The root file system of a container is often read-only.
Result<launcher::ScratchDir> scratch_for_ctl(const backup::Archive& archive) {
  const auto& job = archive.job();
  auto scratch = job.make_local_scratch();
  return scratch || job.settings().encryption.enabled ? std::move(scratch)
                                                      : archive.make_fetch_scratch();
}

Result<snapshot::MappedFile> map_encrypted_values(const std::string& path) {
  if (backup::age_key_file().empty()) {
    return Error{ErrorCode::kFailedPrecondition,
                 path + " is encrypted: set AGE_KEY_FILE to the file with the backups' secret key"};
  }
  const auto directory = os::large_temporary_directory();
  std::error_code unknown;
  const auto bytes = std::filesystem::file_size(path, unknown);
  if (const auto granted = grant_space(directory, {.bytes = unknown ? 0 : bytes}); !granted)
    return granted.error();
  auto plain = os::TemporaryFile::create(directory + "/.etcd-monitor-");
  if (!plain) return file_error("writing to", directory, plain.error());
  plain->hide();
  backup::Job job({.stop = &Interrupt::stop(), .has_timeout = false});
  const auto done =
      backup::decrypt_backup(job, {.encryption = backup::Encryption()}, path, plain->path());
  if (!done) return with_context(done.error(), path);
  return snapshot::MappedFile::open(plain->path());
}

Result<snapshot::MappedFile> map_encrypted_file(const std::string& path) {
  if (recovery::is_encrypted_values_file(path)) return map_encrypted_values(path);
  const auto record = backup::read_record_beside(path);
  if (!record || !record->encryption) return backup::require_decrypted(path).error();
  backup::Job job({.stop = &Interrupt::stop(), .has_timeout = false});
  ETCDMON_TRY(const auto scratch, job.make_local_scratch());
  return mapping_of(backup::map_backup_file(job, *record, path, scratch));
}

Result<snapshot::MappedFile> map_stored(backup::Archive& archive,
                                        const backup::BackupRecord& record) {
  if (record.is_bad())
    fmt::print(stderr, "Warning: {}: verification {}\n", record.name,
               to_string(record.verification));
  ETCDMON_TRY(const auto scratch, scratch_for_ctl(archive));
  if (!archive.download_command(record, record.name).empty()) {
    fmt::print(stderr, "Fetching {} ({}) from {}\n", record.name, human_bytes(record.file_bytes()),
               archive.location());
  }
  return mapping_of(backup::map_backup(archive, record, scratch));
}

Result<snapshot::MappedFile> map_named_backup(const BackupLookup& lookup, const std::string& name) {
  const auto loaded = app::load_settings(lookup.load);
  const auto missing = [&name](const std::string& reason) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("the file {} does not exist, and {}", name, reason)};
  };
  if (!loaded.issues.empty())
    return missing("the configuration is invalid: " + config::to_string(loaded.issues.front()));
  if (!loaded.settings.backup.is_configured()) {
    const bool has_config = std::ranges::any_of(lookup.load.arguments, [](const std::string& each) {
      return each.starts_with("--config=");
    });
    return missing(has_config ? "no backups are configured"
                              : "no backups are configured: specify the monitor's "
                                "configuration with --config");
  }
  ETCDMON_TRY(auto clusters, lookup.stored_clusters_in(loaded));
  // A backup's name begins with that of its cluster, unless the cluster was renamed since.
  std::ranges::partition(clusters, [&name](const auto& each) { return name.starts_with(each); });
  for (const auto& cluster : clusters) {
    backup::Job job(job_for_ctl(loaded.settings, cluster));
    ETCDMON_TRY(auto archive, backup::Archive::open(job));
    ETCDMON_TRY(const auto backups, archive.list_backups());
    const auto found = std::ranges::find(backups, name, &backup::BackupRecord::name);
    if (found != backups.end()) return map_stored(archive, *found);
    archive.warn_about_unreadable_records();
  }
  return missing("no backup has this name: `etcd-monitor backup list` prints the names");
}

Result<snapshot::MappedFile> map_for_ctl(const BackupLookup& lookup, const std::string& name) {
  std::error_code ignored;
  const bool exists = std::filesystem::exists(name, ignored);
  const bool is_name = !exists && !os::has_directory(name);
  if (!is_name && (!exists || backup::require_decrypted(name)))
    return mapping_of(snapshot::map_database(name));
  return interruptibly(
      [&] { return is_name ? map_named_backup(lookup, name) : map_encrypted_file(name); });
}

// The connections to a bucket, and its credentials, serve all segments of a command.
struct OpenArchive final : backup::HistoryFiles {
  OpenArchive(backup::Job::Options options, int attempts)
      : job(std::move(options)),
        archive(backup::Archive::open(job, {.attempts = attempts}).value()),
        reader(archive) {}

  Result<std::vector<backup::BackupRecord>> list_backups(recovery::Listing listing) {
    constexpr std::chrono::seconds kPatience{5};
    if (listing == recovery::Listing::kOptional) job.restart_timeout(kPatience);
    auto backups = interruptibly([this] { return archive.list_backups(); });
    const bool is_late = !backups && !job.check();
    job.restart_timeout();
    if (!is_late || backups.error().code == ErrorCode::kCancelled) return backups;
    return Error{
        ErrorCode::kUnavailable,
        fmt::format("{} did not respond within {}", archive.location(), human_duration(kPatience))};
  }

  Result<snapshot::Segment> read(const backup::StoredSegment& segment) override {
    return interruptibly([&] { return reader.read(segment); });
  }
  void expect(const std::vector<backup::StoredSegment>& segments) override {
    reader.expect(segments);
  }
  Result<backup::SnapshotBytes> open(const backup::BackupRecord& record) override {
    return interruptibly([&] { return reader.open(record); });
  }

  backup::Job job;
  backup::Archive archive;
  backup::ArchiveReader reader;
};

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
  ConfiguredMonitor(const CtlCall& call, const bool& is_other_cluster)
      : lookup_{.load = {.arguments = call.completing_flags,
                         .environment = config::process_environment()}},
        configured_flags_(call.configured_flags),
        is_other_cluster_(is_other_cluster) {
    for (const auto& [flag, value] : call.monitor_flags) {
      if (flag == "--cluster-name") {
        flags_ += ctl_cluster_flag(value);
        lookup_.cluster = value;
      } else {
        flags_ +=
            fmt::format(" {}={}", flag, flag == "--user" ? shell_word(value) : path_word(value));
        lookup_.load.arguments.push_back(fmt::format("{}={}", flag, value));
      }
    }
  }

  std::string flags() const override { return flags_; }

  bool sets_flag(std::string_view name) const override {
    return std::ranges::count(configured_flags_, name) > 0;
  }

  recovery::StoragePolicy storage_policy() const override {
    const auto loaded = app::load_settings(lookup_.load);
    if (!loaded.issues.empty()) return {};
    const auto& settings = loaded.settings.backup;
    recovery::StoragePolicy policy{.min_free_space = settings.min_free_space.value};
    if (settings.encryption.enabled) policy.recipients = settings.encryption.recipients;
    return policy;
  }

  Result<snapshot::MappedFile> map(const std::string& name) const override {
    return map_for_ctl(lookup_, name);
  }

  Result<std::optional<recovery::StoredFiles>> list(recovery::Listing listing) const override {
    const auto loaded = app::load_settings(lookup_.load);
    const auto& settings = loaded.settings.backup;
    // ./config.yaml may belong to another program. An invalid --config was reported before.
    if (!loaded.issues.empty() || !settings.is_configured() || is_other_cluster_)
      return std::nullopt;
    ETCDMON_TRY(const auto clusters, lookup_.stored_clusters_in(loaded));
    if (clusters.size() != 1)
      return Error{ErrorCode::kInvalidArgument, "choose a cluster with --cluster"};
    auto& open = archive_.emplace(job_for_ctl(loaded.settings, clusters[0]),
                                  listing == recovery::Listing::kOptional ? 2 : 5);
    recovery::StoredFiles files{.cluster = open.job.options().identity};
    ETCDMON_TRY(files.backups, open.list_backups(listing));
    files.has_unread_records = !open.archive.describe_unreadable_records().empty();
    if (files.has_unread_records && !std::exchange(has_named_records_, true))
      open.archive.warn_about_unreadable_records();
    ETCDMON_TRY(files.segments, interruptibly([&open] { return open.archive.list_segments(); }));
    if (!files.segments.empty()) {
      const auto scratch = scratch_for_ctl(open.archive);
      files.scratch_directory =
          scratch ? scratch->parent().string() : os::large_temporary_directory();
    }
    // In a fleet, another monitor may have taken over.
    const bool has_stopped =
        !loaded.settings.fleet.enabled && backup::CaptureDirectory::has_stopped(open.job);
    if (settings.logs_changes() && !has_stopped) files.segment_interval = settings.changes.interval;
    files.stall = backup::CaptureDirectory(open.job.options()).read_unstored();
    return files;
  }

  backup::HistoryFiles& files() const override { return archive_.value(); }

  bool ask_to_store() const override {
    return backup::CaptureDirectory::ask_to_store(archive_.value().job);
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
  const bool& is_other_cluster_;
  std::string flags_;
  mutable std::optional<OpenArchive> archive_;
  mutable bool has_warned_ = false;
  mutable bool has_named_records_ = false;
};

}  // namespace

std::unique_ptr<recovery::MonitorData> monitor_data_for(const CtlCall& call,
                                                        const bool& is_other_cluster) {
  return std::make_unique<ConfiguredMonitor>(call, is_other_cluster);
}

}  // namespace etcdmon::cli
