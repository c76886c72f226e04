#include "backup/job.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "backup/stored_databases.hpp"
#include "backup/work_directory.hpp"
#include "base/disk_space.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"

namespace etcdmon::backup {

namespace {

const std::atomic<bool> kNeverStopped{false};

}  // namespace

Job::Job(Options options) : options_(std::move(options)), given_settings_(options_.settings) {
  if (options_.stop == nullptr) options_.stop = &kNeverStopped;
  if (!options_.warn) options_.warn = [](const std::string&) {};
  if (!options_.announce) options_.announce = [](const std::string&) {};
  if (!options_.progress) options_.progress = [](std::uint64_t, std::uint64_t) {};
  restart_timeout();
}

void Job::restart_timeout(std::optional<Duration> limit) {
  if (options_.has_timeout)
    deadline_ = std::chrono::steady_clock::now() + limit.value_or(options_.settings.timeout);
}

Error Job::why_ended() const {
  if (stop()) return {ErrorCode::kCancelled, "interrupted"};
  return {ErrorCode::kDeadlineExceeded, "took longer than `backup.timeout`"};
}

Result<void> Job::check() const {
  if (stop() || std::chrono::steady_clock::now() >= deadline_) return why_ended();
  return {};
}

std::string Job::local_work_directory() const {
  const auto& scratch = settings().scratch_directory;
  const std::filesystem::path parent = scratch.empty() ? options_.default_scratch : scratch;
  return (parent / ("etcd-monitor-backup-" + cluster())).string();
}

std::string Job::unpack_directory() const {
  const auto& scratch = settings().scratch_directory;
  // After a failure, that disk may be read-only.
  if (!scratch.empty() && make_private_directory(scratch) && !os::check_writable(scratch))
    return scratch;
  std::error_code missing;
  const auto& other = options_.default_scratch;
  return other == std::filesystem::temp_directory_path(missing) ? std::string() : other;
}

std::string Job::local_scratch_directory() const {
  const auto parent = unpack_directory();
  return parent.empty() ? os::large_temporary_directory() : parent;
}

Result<launcher::ScratchDir> Job::make_local_scratch() const {
  return launcher::ScratchDir::make(local_scratch_directory(), launcher::ScratchDir::Fate::kRemove);
}

Result<void> Job::grant_space(const std::string& directory, std::uint64_t bytes,
                              std::uint64_t database_bytes) {
  if (!largest_database_) largest_database_ = largest_stored_database(settings().directory);
  return etcdmon::grant_space(directory,
                              {.bytes = bytes,
                               .database_bytes = std::max(database_bytes, *largest_database_),
                               .min_free = settings().min_free_space.value});
}

}  // namespace etcdmon::backup
