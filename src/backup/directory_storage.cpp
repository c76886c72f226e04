#include "backup/directory_storage.hpp"

#include <algorithm>
#include <chrono>
#include <fstream>
#include <functional>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "backup/work_directory.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"

namespace etcdmon::backup {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kRecordEnding = ".json";

// A cluster may be named "..".
std::string folder_of(const std::string& cluster) {
  return cluster.starts_with('.') ? "_" + cluster : cluster;
}

Error storage_error(std::string_view action, const fs::path& path, const std::error_code& failure) {
  const bool missing = failure == std::errc::no_such_file_or_directory;
  return {missing ? ErrorCode::kNotFound : ErrorCode::kPermissionDenied,
          fmt::format("{} {}: {}", action, path.string(), failure.message()), Cause::kLocal};
}

// Another program may have changed or replaced the file since. Times from the future say nothing:
// the clock was set back.
bool has_changed_since(const fs::path& file, const std::optional<WallTime>& time, WallTime now) {
  std::error_code failure;
  const auto changed = fs::last_write_time(file, failure);
  if (failure || !time) return false;
  const auto changed_at = std::chrono::file_clock::to_sys(changed);
  return changed_at > *time && changed_at <= now;
}

// The lock file is empty.
bool has_data(const fs::path& directory) {
  std::error_code failure;
  for (fs::recursive_directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    std::error_code no_file;
    if (const auto size = entry->file_size(no_file); !no_file && size > 0) return true;
  }
  return false;
}

}  // namespace

DirectoryStorage::DirectoryStorage(const fs::path& root, const std::string& cluster)
    : directory_(fs::absolute(root).lexically_normal() / folder_of(cluster)) {}

fs::path DirectoryStorage::snapshot_path(const BackupRecord& record) const {
  return directory_ / fs::path(record.file_name()).filename();
}

fs::path DirectoryStorage::record_path(const BackupRecord& record) const {
  return (directory_ / fs::path(record.name).filename()) += kRecordEnding;
}

std::optional<std::uint64_t> DirectoryStorage::free_bytes() const {
  const bool was_in_use = has_data(work_directory());
  std::error_code failure;
  const auto space = fs::space(directory_, failure);
  // Some network file systems report a capacity of 0.
  if (failure || space.capacity == 0 || was_in_use || has_data(work_directory()))
    return std::nullopt;
  return space.available;
}

Result<BackupRecord> read_record_of(const fs::path& snapshot) {
  auto path = snapshot;
  path += kRecordEnding;
  std::ifstream file(path, std::ios::binary);
  if (!file) {
    std::error_code ignored;
    if (fs::exists(path, ignored))
      return Error{ErrorCode::kPermissionDenied, "cannot read " + path.string(), Cause::kLocal};
    return Error{ErrorCode::kNotFound, "no file " + path.string(), Cause::kLocal};
  }
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  auto record = parse_record(text);
  if (!record) return with_context(std::move(record).error(), path.string());
  if (record->name != snapshot.filename())
    return Error{ErrorCode::kInvalidArgument, path.string() + " is the record of " + record->name,
                 Cause::kLocal};
  return record;
}

Result<std::vector<BackupRecord>> DirectoryStorage::read_records() {
  unreadable_.clear();
  std::vector<BackupRecord> records;
  const auto now = SystemClock{}.now().wall;
  bool is_denied = false;
  std::error_code failure;
  if (!fs::exists(directory_, failure) && !failure) return records;
  for (fs::directory_iterator entry(directory_, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    if (entry->path().extension() != kRecordEnding) continue;
    auto record = read_record_of(fs::path(entry->path()).replace_extension());
    if (!record) {
      const auto code = record.error().code;
      is_denied = is_denied || code == ErrorCode::kPermissionDenied;
      if (auto name = entry->path().filename().string();
          code != ErrorCode::kNotFound && is_named_like_record(name))
        unreadable_.push_back(std::move(name));
      continue;
    }
    const auto snapshot = snapshot_path(*record);
    std::error_code gone;
    const auto size = fs::file_size(snapshot, gone);
    if (gone) continue;  // it was not moved here yet, or is deleted
    if (size != record->file_bytes()) {
      record->verification = {
          .state = Verification::State::kFailed,
          .why = fmt::format("the file has {} bytes instead of {}", size, record->file_bytes())};
    }
    // An encrypted one was verified before it was written.
    if (record->is_good() && !record->encryption &&
        has_changed_since(snapshot, record->verification.at, now))
      record->verification = {};
    records.push_back(*std::move(record));
  }
  if (failure) return storage_error("reading", directory_, failure);
  // A monitor that can write here continues to make backups.
  if (records.empty() && is_denied && os::check_writable(directory_)) {
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("this user cannot read the backup records in {}: run the "
                             "command as their owner, or as root",
                             directory_.string()),
                 Cause::kLocal};
  }
  sort_by_age(records, now);
  return records;
}

Task<Result<std::vector<BackupRecord>>> DirectoryStorage::list() {
  co_return read_records();
}

// The record comes first: a snapshot without one would never be deleted.
Task<Result<void>> DirectoryStorage::add(BackupRecord record, std::string file) {
  const auto written =
      write_atomically(record_path(record), to_json_text(record), work_directory());
  if (!written) co_return written.error();
  os::give_to_owner_of_parent(file);
  if (const auto failure = os::replace_file(file, snapshot_path(record))) {
    std::error_code ignored;
    fs::remove(record_path(record), ignored);
    co_return storage_error("moving the snapshot to", snapshot_path(record), failure);
  }
  std::ignore = os::sync_directory(directory_);
  co_return Result<void>{};
}

Task<Result<void>> DirectoryStorage::update(BackupRecord record) {
  std::error_code ignored;
  if (!fs::exists(snapshot_path(record), ignored)) {
    co_return Error{ErrorCode::kNotFound, snapshot_path(record).string() + " was deleted",
                    Cause::kLocal};
  }
  co_return write_atomically(record_path(record), to_json_text(record), work_directory());
}

Task<Result<void>> DirectoryStorage::remove(BackupRecord record) {
  std::error_code failure;
  const auto path = snapshot_path(record);
  if (const auto size = fs::file_size(path, failure); !failure && size != record.file_bytes()) {
    co_return Error{ErrorCode::kFailedPrecondition,
                    path.string() + " was changed by another program; delete it manually",
                    Cause::kLocal};
  }
  fs::remove(path, failure);
  if (failure) co_return storage_error("deleting", path, failure);
  fs::remove(record_path(record), failure);
  if (failure) co_return storage_error("deleting", record_path(record), failure);
  co_return Result<void>{};
}

Task<Result<std::string>> DirectoryStorage::fetch(BackupRecord record, std::string directory) {
  auto file = snapshot_path(record).string();
  std::error_code ignored;
  if (!fs::exists(file, ignored))
    co_return Error{ErrorCode::kNotFound, file + " does not exist", Cause::kLocal};
  co_return co_await unpack(std::move(record), std::move(file), std::move(directory));
}

std::string DirectoryStorage::download_command(const BackupRecord& record,
                                               const std::string& path) const {
  return unpack_command(record, snapshot_path(record).string(), path);
}

}  // namespace etcdmon::backup
