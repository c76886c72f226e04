#include "launcher/scratch_dir.hpp"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <string>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

namespace etcdmon::launcher {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kPrefix = "etcdmon-";
constexpr std::string_view kKeptPrefix = "etcdmon-kept-";

// The lock, or -1 while its owner is alive. The kernel releases it with the process, also in
// another pid namespace.
int lock_folder(const fs::path& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0 || ::flock(fd, LOCK_EX | LOCK_NB) == 0) return fd;
  ::close(fd);
  return -1;
}

bool exists(int folder) {
  struct stat facts{};
  return folder >= 0 && ::fstat(folder, &facts) == 0 && facts.st_nlink > 0;
}

}  // namespace

void ScratchDir::remove_orphans(const fs::path& parent) {
  std::error_code ignored;
  for (fs::directory_iterator entry(parent, ignored), end; !ignored && entry != end;
       entry.increment(ignored)) {
    const std::string name = entry->path().filename().string();
    if (!name.starts_with(kPrefix) || name.starts_with(kKeptPrefix)) continue;
    const int lock = lock_folder(entry->path());
    if (lock < 0) continue;
    std::error_code failure;
    fs::remove_all(entry->path(), failure);
    ::close(lock);
  }
}

Result<ScratchDir> ScratchDir::make(fs::path parent, Fate fate) {
  std::error_code error;
  if (parent.empty()) parent = fs::temp_directory_path(error);
  remove_orphans(parent);
  // Another process may take the new folder for an orphan before it is locked. Some file systems
  // have no locks.
  for (int attempts_left = 5;; --attempts_left) {
    std::string pattern =
        fmt::format("{}/{}XXXXXX", parent.string(), fate == Fate::kKeep ? kKeptPrefix : kPrefix);
    if (::mkdtemp(pattern.data()) == nullptr) {
      const auto code = errno == ENOENT   ? ErrorCode::kNotFound
                        : errno == EACCES ? ErrorCode::kPermissionDenied
                                          : ErrorCode::kResourceExhausted;
      return Error{code, fmt::format("cannot create a directory in {}: {}", parent.string(),
                                     std::strerror(errno))};
    }
    const int lock = lock_folder(pattern);
    if (exists(lock) || attempts_left == 0) return ScratchDir(pattern, lock, fate);
    if (lock >= 0) ::close(lock);
    fs::remove(pattern, error);
  }
}

ScratchDir& ScratchDir::operator=(ScratchDir&& other) noexcept {
  remove();
  path_ = std::exchange(other.path_, {});
  lock_ = std::exchange(other.lock_, -1);
  fate_ = other.fate_;
  return *this;
}

void ScratchDir::remove() {
  if (path_.empty()) return;
  std::error_code ignored;
  if (fate_ == Fate::kRemove) fs::remove_all(path_, ignored);
  if (lock_ >= 0) ::close(lock_);
  path_.clear();
}

}  // namespace etcdmon::launcher
