#include "backup/work_directory.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <vector>

#include <fmt/format.h>

#include "base/file_error.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::backup {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kSnapshotPrefix = "snapshot.db";
constexpr std::string_view kRecordPrefix = "record.json";

void remove_leftovers(const fs::path& directory) {
  std::error_code ignored;
  for (fs::directory_iterator entry(directory, ignored), end; !ignored && entry != end;
       entry.increment(ignored)) {
    const auto name = entry->path().filename().string();
    std::error_code gone;
    // `backup verify` writes a record without the lock.
    const bool is_old_record =
        name.starts_with(kRecordPrefix) &&
        fs::file_time_type::clock::now() - std::chrono::hours(1) > entry->last_write_time(gone);
    if (name.starts_with(kSnapshotPrefix) || is_old_record) fs::remove(entry->path(), gone);
  }
}

std::vector<fs::path> missing_directories(fs::path path) {
  std::vector<fs::path> missing;
  std::error_code failure;
  for (; !path.empty() && !fs::exists(path, failure) && !failure; path = path.parent_path())
    missing.push_back(path);
  return missing;
}

}  // namespace

bool has_snapshot_file(const fs::path& directory) {
  std::error_code failure;
  for (fs::directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    if (entry->path().filename().string().starts_with(kSnapshotPrefix)) return true;
  }
  return false;
}

Result<void> make_private_directory(const fs::path& path) {
  std::error_code failure;
  if (os::is_planted(path)) {
    return Error{ErrorCode::kPermissionDenied, path.string() + " belongs to another user",
                 Cause::kLocal};
  }
  if (fs::is_directory(path, failure)) return {};
  const auto missing = missing_directories(path);
  if (fs::create_directories(path, failure); failure) return file_error("creating", path, failure);
  failure = os::make_private(path);
  if (failure) return file_error("changing the mode of", path, failure);
  std::for_each(missing.rbegin(), missing.rend(), &os::give_to_owner_of_parent);
  return {};
}

Result<std::optional<WorkDirectory>> WorkDirectory::claim(const fs::path& path) {
  if (auto made = make_private_directory(path); !made) return made.error();
  const auto file = path / "lock";
  // The lock file is created before any snapshot and never deleted, so it marks the directory.
  if (std::error_code unknown; has_snapshot_file(path) && !fs::exists(file, unknown) && !unknown) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{} is needed for unfinished backups, but has a file {} that this "
                             "program did not create: move that file elsewhere",
                             path.string(), kSnapshotPrefix),
                 Cause::kLocal};
  }
  auto lock = os::File::create_private(file, os::File::IfExists::kKeep);
  if (!lock) return file_error("opening", file, lock.error());
  os::give_to_owner_of_parent(file);
  const auto locked = lock->try_lock(os::File::Lock::kExclusive);
  if (!locked) return file_error("locking", file, locked.error());
  if (!*locked) return std::optional<WorkDirectory>();
  remove_leftovers(path);
  return std::optional(WorkDirectory(path, std::move(*lock)));
}

WorkDirectory::~WorkDirectory() {
  if (lock_.is_open()) remove_leftovers(path_);
}

Result<void> write_atomically(const fs::path& path, std::string_view text,
                              const fs::path& work_directory) {
  const auto error =
      os::write_atomically(path, text,
                           {.temporary_prefix = (work_directory / kRecordPrefix).string() + ".",
                            .for_owner_of_parent = true});
  return error ? file_error("writing", path, error) : Result<void>();
}

}  // namespace etcdmon::backup
