#include "launcher/scratch_dir.hpp"

#include <string>
#include <tuple>

#include "base/file_error.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::launcher {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kScratchRoot = "etcdmon-scratch";

// Beside the folder, so that a copy of the folder is not marked.
fs::path marker_of(fs::path folder) {
  return folder += ".marker";
}

std::string marker_text(const fs::path& folder) {
  return "etcd-monitor created " + folder.filename().string() +
         ", and deletes it once it is no longer locked.\n";
}

bool is_marked(const fs::path& folder) {
  const auto expected = marker_text(folder);
  const auto marker = os::File::open_without_waiting(marker_of(folder));
  return marker && marker->read_to_end(expected.size() + 1).value_or("") == expected;
}

bool is_trusted_folder(const fs::path& path) {
  std::error_code ignored;
  return fs::is_directory(fs::symlink_status(path, ignored)) && !os::is_planted(path);
}

std::vector<fs::path> trusted_folders_in(const fs::path& directory, std::string_view prefix) {
  std::vector<fs::path> folders;
  std::error_code failure;
  for (fs::directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    if (entry->path().filename().string().starts_with(prefix) && is_trusted_folder(entry->path()))
      folders.push_back(entry->path());
  }
  return folders;
}

// If another user has taken the usual name, this one gets a random suffix.
os::Expected<fs::path> make_scratch_root(const fs::path& parent) {
  auto root = parent / kScratchRoot;
  const auto error = os::create_private_directory(root);
  if (!error) return root;
  if (error != std::errc::file_exists) return tl::unexpected(error);
  if (is_trusted_folder(root) && !os::check_writable(root)) return root;
  return os::create_unique_directory(root.string() + "-");
}

// If some files cannot be deleted, the marker stays for the next attempt.
void remove_marked(const fs::path& folder, os::File lock) {
  std::error_code failure;
  fs::remove_all(folder, failure);
  std::ignore = lock.close();
  if (failure) return;
  fs::remove(marker_of(folder), failure);
  // Fails while other folders are in it.
  fs::remove(folder.parent_path(), failure);
}

}  // namespace

std::vector<fs::path> ScratchDir::list(const fs::path& parent) {
  std::vector<fs::path> folders;
  for (const auto& root : trusted_folders_in(parent, kScratchRoot))
    for (auto& folder : trusted_folders_in(root, "")) folders.push_back(std::move(folder));
  return folders;
}

void ScratchDir::remove_orphans(const fs::path& parent) {
  for (const auto& folder : list(parent)) {
    if (!is_marked(folder)) continue;
    // The system releases the lock with its process, also in another pid namespace.
    if (auto lock = os::lock_directory(folder)) remove_marked(folder, *std::move(lock));
  }
}

Result<ScratchDir> ScratchDir::make(fs::path parent, Fate fate) {
  std::error_code error;
  if (parent.empty()) parent = fs::temp_directory_path(error);
  remove_orphans(parent);
  // Another process may remove the root while it is still empty.
  for (int attempt = 0; attempt < 10; ++attempt) {
    const auto root = make_scratch_root(parent);
    if (!root) return file_error("cannot create a directory in", parent, root.error());
    const auto path = os::create_unique_directory((*root / "").string());
    error = path ? make_error_code(std::errc::permission_denied) : path.error();
    if (!path || !is_trusted_folder(*root)) continue;
    // Without a lock, as on some file systems, a marked folder would look like an orphan.
    auto lock = os::lock_directory(*path).value_or(os::File());
    if (lock.is_open() && fate == Fate::kRemove) {
      if (const auto marker = os::File::create_private(marker_of(*path), os::File::IfExists::kFail))
        std::ignore = marker->write(marker_text(*path));
    }
    return ScratchDir(*path, std::move(lock), fate);
  }
  return file_error("cannot create a directory in", parent, error);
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
  auto lock = std::move(lock_);
  if (fate_ == Fate::kRemove) remove_marked(path_, std::move(lock));
  path_.clear();
}

}  // namespace etcdmon::launcher
