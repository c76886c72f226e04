#include "backup/work_directory.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <vector>

#include <fmt/format.h>

#include "backup/detail/file.hpp"

namespace etcdmon::backup {

namespace fs = std::filesystem;

namespace {

using detail::file_error;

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

// In a directory for all users, such as /tmp, another one may have created `path` first.
bool belongs_to_other_user(const fs::path& path) {
  struct stat parent{};
  struct stat own{};
  return ::stat(path.parent_path().c_str(), &parent) == 0 && (parent.st_mode & S_IWOTH) != 0 &&
         ::lstat(path.c_str(), &own) == 0 && own.st_uid != ::geteuid() && own.st_uid != 0;
}

std::vector<fs::path> missing_directories(fs::path path) {
  std::vector<fs::path> missing;
  std::error_code failure;
  for (; !path.empty() && !fs::exists(path, failure) && !failure; path = path.parent_path())
    missing.push_back(path);
  return missing;
}

}  // namespace

void give_to_owner_of_parent(const fs::path& path) {
  if (::geteuid() != 0) return;
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (descriptor < 0) return;
  struct stat parent{};
  struct stat own{};
  // A file with several links may be one of root's, outside this directory.
  const bool is_new = ::fstat(descriptor, &own) == 0 && (S_ISDIR(own.st_mode) || own.st_nlink == 1);
  const bool can_give = is_new && ::stat(path.parent_path().c_str(), &parent) == 0;
  // If this fails, the other user gets an error that names the file.
  if (can_give && ::fchown(descriptor, parent.st_uid, parent.st_gid) != 0) errno = 0;
  ::close(descriptor);
}

Result<void> make_private_directory(const fs::path& path) {
  std::error_code failure;
  if (belongs_to_other_user(path)) {
    return Error{ErrorCode::kPermissionDenied, path.string() + " belongs to another user",
                 Cause::kLocal};
  }
  if (fs::is_directory(path, failure)) return {};
  const auto missing = missing_directories(path);
  if (fs::create_directories(path, failure); failure)
    return file_error("creating", path, failure.value());
  fs::permissions(path, fs::perms::owner_all, failure);
  if (failure) return file_error("changing the mode of", path, failure.value());
  std::for_each(missing.rbegin(), missing.rend(), &give_to_owner_of_parent);
  return {};
}

Result<std::optional<WorkDirectory>> WorkDirectory::claim(const fs::path& path) {
  if (auto made = make_private_directory(path); !made) return made.error();
  const auto file = path / "lock";
  const int lock = ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (lock < 0) return file_error("opening", file, errno);
  give_to_owner_of_parent(file);
  if (::flock(lock, LOCK_EX | LOCK_NB) != 0) {
    const int number = errno;
    ::close(lock);
    if (number == EWOULDBLOCK) return std::optional<WorkDirectory>();
    return file_error("locking", file, number);
  }
  remove_leftovers(path);
  return std::optional(WorkDirectory(path, lock));
}

WorkDirectory::~WorkDirectory() {
  if (lock_ < 0) return;
  remove_leftovers(path_);
  ::close(lock_);
}

Result<void> write_atomically(const fs::path& path, std::string_view text,
                              const fs::path& work_directory) {
  auto temporary = (work_directory / (std::string(kRecordPrefix) + ".XXXXXX")).string();
  const int descriptor = ::mkostemp(temporary.data(), O_CLOEXEC);
  if (descriptor < 0) return file_error("creating", temporary, errno);
  bool done = detail::write_all(descriptor, text) && ::fsync(descriptor) == 0;
  int number = errno;
  ::close(descriptor);
  give_to_owner_of_parent(temporary);
  if (done) {
    done = ::rename(temporary.c_str(), path.c_str()) == 0;
    number = errno;
  }
  if (done) return {};
  ::unlink(temporary.c_str());
  return file_error("writing", path, number);
}

}  // namespace etcdmon::backup
