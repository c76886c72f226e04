// recovery/history/change_spool.hpp: changes from the change log in a temporary file, so that their
// values do not take memory.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/disk_space.hpp"
#include "base/result.hpp"
#include "os/temporary_file.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::recovery {

/// Lifetime: must outlive the entries that it returns.
class ChangeSpool {
 public:
  /// Of the entries, oldest first.
  const std::vector<std::uint64_t>& offsets() const { return offsets_; }
  /// `position` is not set.
  snapshot::KeyEntry at(std::uint64_t offset) const;
  std::string_view bytes() const { return mapping_ ? mapping_->bytes() : memory_; }

 private:
  friend class ChangeSpoolWriter;

  std::vector<std::uint64_t> offsets_;
  std::string memory_;  ///< instead of a small file
  std::optional<os::TemporaryFile> file_;
  std::optional<snapshot::MappedFile> mapping_;
};

/// On Linux the file is in no directory, so its Secrets do not outlast the process.
///
/// Errors: kResourceExhausted: the file cannot be written.
class ChangeSpoolWriter {
 public:
  /// `floor`: its `bytes` are ignored.
  explicit ChangeSpoolWriter(std::string directory, SpaceRequest floor = {})
      : directory_(std::move(directory)), space_(floor) {}

  /// Call it for the newest entry first.
  void prepend(const snapshot::KeyEntry& entry);
  /// Writes the added entries to the file if they exceed a few megabytes.
  Result<void> limit_memory();
  std::size_t entries() const { return spool_->offsets_.size(); }
  std::uint64_t bytes() const { return written_ + spool_->memory_.size(); }

  Result<std::shared_ptr<const ChangeSpool>> finish() &&;

 private:
  Result<void> flush();

  std::string directory_;
  SpaceRequest space_;
  std::shared_ptr<ChangeSpool> spool_ = std::make_shared<ChangeSpool>();
  std::uint64_t written_ = 0;
};

}  // namespace etcdmon::recovery
