// backup/changes/backlog.hpp: how much etcd would have to read for a watch that is behind. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.hpp"

namespace etcdmon::backup {

/// From the status of a member.
struct DatabaseSize {
  MemberId member{};
  std::int64_t revision = 0;
  std::int64_t bytes = 0;  ///< in use; 0: unknown
};

/// What is known at the position of a capture. The monitor keeps it for the next process.
struct BacklogBasis {
  MemberId member{};                ///< none(): the size is that of a backup
  std::int64_t database_bytes = 0;  ///< in use at that member; 0: unknown
  std::int64_t revision_bytes = 0;  ///< the mean of the latest revisions

  /// Whether the difference could change a decision, so that it is worth saving.
  bool differs_from(const BacklogBasis& other) const;
  bool operator==(const BacklogBasis&) const = default;
};
/// "8e9e05c52164694d:20480:312"
std::string to_string(const BacklogBasis& basis);
std::optional<BacklogBasis> parse_backlog_basis(std::string_view text);

/// For a watch that is behind, etcd copies all later changes into its memory while writes wait. It
/// cannot tell their size beforehand, so the gauge takes the larger of two estimates. The growth of
/// the database shows a storm that began meanwhile. The size of recent revisions shows a steady
/// load, whose growth a compaction hides.
class BacklogGauge {
 public:
  /// etcd needs about twice as much memory.
  static constexpr std::int64_t kMaxBytes = std::int64_t{64} << 20U;

  explicit BacklogGauge(const BacklogBasis& basis = {}) : basis_(basis) {}

  /// The position has moved on to this revision, whose keys and values have `bytes`.
  void add(std::int64_t revision, std::size_t changes, std::size_t bytes);
  /// The size becomes the basis when the position has reached its revision.
  void measure(const DatabaseSize& size, std::int64_t position);
  /// For a new chain, which begins at about the revision of `size`.
  void restart(const DatabaseSize& size);

  /// Whether that many revisions after the position are too much. `size`: after the last of them.
  bool is_too_large(std::int64_t revisions, const DatabaseSize& size = {}) const;
  /// So much has arrived since the last size that a storm may be outrunning the watch.
  bool needs_size() const { return unmeasured_ >= kMaxBytes / 16; }
  const BacklogBasis& basis() const { return basis_; }

 private:
  BacklogBasis basis_;
  std::optional<DatabaseSize> ahead_;  ///< measured after the position
  std::int64_t unmeasured_ = 0;
};

}  // namespace etcdmon::backup
