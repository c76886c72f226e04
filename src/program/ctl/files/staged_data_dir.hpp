// ctl/files/staged_data_dir.hpp: a data directory that etcd cannot find until it is committed.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"
#include "launcher/scratch_dir.hpp"

namespace etcdmon::ctl {

/// The content is written to a temporary folder inside the final directory, which may be a mount
/// point. Without commit(), the destructor leaves that directory as it was found: empty or missing.
class StagedDataDir {
 public:
  /// First removes what a killed process has staged there.
  /// nullopt: `target` is not empty, has no parent, or cannot be written.
  static std::optional<StagedDataDir> make(std::filesystem::path target);

  StagedDataDir(StagedDataDir&& other) noexcept
      : target_(std::move(other.target_)),
        scratch_(std::move(other.scratch_)),
        removes_target_(std::exchange(other.removes_target_, false)) {}
  ~StagedDataDir();

  /// Where the data directory must be created.
  std::filesystem::path path() const { return scratch_->path() / "data"; }
  /// A path for a file that does not become part of it.
  std::filesystem::path temporary_file(std::string_view name) const {
    return scratch_->path() / name;
  }
  /// Replaces path() in a message.
  std::string with_final_paths(std::string text) const;

  /// Moves the member's data into place with one rename, and syncs that.
  Result<void> commit();

 private:
  StagedDataDir(std::filesystem::path target, bool is_new)
      : target_(std::move(target)), removes_target_(is_new) {}

  std::filesystem::path target_;
  std::optional<launcher::ScratchDir> scratch_;
  bool removes_target_;
};

}  // namespace etcdmon::ctl
