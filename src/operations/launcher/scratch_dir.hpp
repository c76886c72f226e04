// launcher/scratch_dir.hpp: a temporary folder that is removed with its owner.
#pragma once

#include <filesystem>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "os/file.hpp"

namespace etcdmon::launcher {

/// A new private folder PARENT/etcdmon-scratch/XXXXXX, removed with its contents by the destructor.
/// It is locked while its owner is alive, and a marker beside it proves that this program made it.
class ScratchDir {
 public:
  enum class Fate { kRemove, kKeep };

  /// Also calls remove_orphans(). `parent` empty: the system's temporary directory. A kept folder
  /// has no marker, so it is never removed.
  /// Errors: kNotFound, kPermissionDenied, kResourceExhausted.
  static Result<ScratchDir> make(std::filesystem::path parent, Fate fate);
  /// Removes the folders below `parent` that have a marker, and whose owners were killed.
  static void remove_orphans(const std::filesystem::path& parent);
  /// All folders below `parent`, whether or not their owners are alive.
  static std::vector<std::filesystem::path> list(const std::filesystem::path& parent);

  ScratchDir(ScratchDir&& other) noexcept
      : path_(std::exchange(other.path_, {})), lock_(std::move(other.lock_)), fate_(other.fate_) {}
  ScratchDir& operator=(ScratchDir&& other) noexcept;
  ~ScratchDir() { remove(); }

  const std::filesystem::path& path() const { return path_; }
  /// The directory in which make() has created it.
  std::filesystem::path parent() const { return path_.parent_path().parent_path(); }

 private:
  ScratchDir(std::filesystem::path path, os::File lock, Fate fate)
      : path_(std::move(path)), lock_(std::move(lock)), fate_(fate) {}
  void remove();

  std::filesystem::path path_;
  os::File lock_;
  Fate fate_ = Fate::kRemove;
};

}  // namespace etcdmon::launcher
