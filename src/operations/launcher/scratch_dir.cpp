#include "launcher/scratch_dir.hpp"

#include <cstdlib>
#include <string>
#include <tuple>

#include "base/file_error.hpp"
#include "os/file.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::launcher {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kPrefix = "etcdmon-";
constexpr std::string_view kKeptPrefix = "etcdmon-kept-";

}  // namespace

void ScratchDir::remove_orphans(const fs::path& parent) {
  std::error_code ignored;
  for (fs::directory_iterator entry(parent, ignored), end; !ignored && entry != end;
       entry.increment(ignored)) {
    const std::string name = entry->path().filename().string();
    if (!name.starts_with(kPrefix) || name.starts_with(kKeptPrefix)) continue;
    // The system releases the lock with its process, also in another pid namespace.
    const auto lock = os::lock_directory(entry->path());
    if (!lock) continue;
    std::error_code failure;
    fs::remove_all(entry->path(), failure);
  }
}

Result<ScratchDir> ScratchDir::make(fs::path parent, Fate fate) {
  std::error_code error;
  if (parent.empty()) parent = fs::temp_directory_path(error);
  remove_orphans(parent);
  // Another process may take the new folder for an orphan before it is locked. Some file systems
  // have no locks.
  for (int attempts_left = 5;; --attempts_left) {
    const auto path = os::create_unique_directory(
        (parent / (fate == Fate::kKeep ? kKeptPrefix : kPrefix)).string());
    if (!path) return file_error("cannot create a directory in", parent, path.error());
    auto lock = os::lock_directory(*path).value_or(os::File());
    if ((lock.is_open() && fs::exists(*path, error)) || attempts_left == 0)
      return ScratchDir(*path, std::move(lock), fate);
    fs::remove(*path, error);
  }
}

ScratchDir& ScratchDir::operator=(ScratchDir&& other) noexcept {
  remove();
  path_ = std::exchange(other.path_, {});
  lock_ = std::move(other.lock_);
  fate_ = other.fate_;
  return *this;
}

void ScratchDir::remove() {
  if (path_.empty()) return;
  std::error_code ignored;
  if (fate_ == Fate::kRemove) fs::remove_all(path_, ignored);
  std::ignore = lock_.close();
  path_.clear();
}

}  // namespace etcdmon::launcher
