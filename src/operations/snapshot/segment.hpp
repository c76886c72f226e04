// snapshot/segment.hpp: writes and reads one segment of the change log: consecutive revisions of a
// cluster, in a gzip file. docs/development/segment-format.md describes the bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::snapshot {

inline constexpr std::uint64_t kSegmentVersion = 1;
/// Before compression. A revision is never split, and the deletion of a key takes 2 bytes more than
/// its name, so this leaves room for a range deletion of 5 million keys.
inline constexpr std::size_t kMaxSegmentBytes = std::size_t{512} << 20U;
/// Revisions and leases together, since a reader needs memory for each.
inline constexpr std::size_t kMaxSegmentItems = 2'000'000;
inline constexpr std::size_t kMaxChainBytes = 255;
/// For a lease that had ended before its TTL could be read. Without a record, its keys would never
/// expire.
inline constexpr std::int64_t kUnknownLeaseSeconds = 60;

struct SegmentHeader {
  ClusterId cluster{};
  std::string chain{};  ///< as in the name of the file

  bool operator==(const SegmentHeader&) const = default;
};

struct RevisionStamp {
  std::int64_t revision = 0;
  WallTime time{};       ///< of its arrival; stored in microseconds
  bool is_late = false;  ///< it arrived while the capture was catching up, so it is older than that

  bool operator==(const RevisionStamp&) const = default;
};

struct SegmentLease {
  std::int64_t id = 0;
  std::int64_t ttl_seconds = 0;  ///< as granted

  bool operator==(const SegmentLease&) const = default;
};

/// Compresses as it goes, so it holds only the compressed bytes.
///
/// Errors: a call that fails has added nothing.
class SegmentWriter {
 public:
  /// The chain must not be longer than kMaxChainBytes.
  explicit SegmentWriter(const SegmentHeader& header);
  SegmentWriter(SegmentWriter&&) noexcept;
  SegmentWriter& operator=(SegmentWriter&&) noexcept;
  ~SegmentWriter();

  /// Adds a whole revision, with its changes in the order of the watch's events. Their `revision`
  /// and `position` are ignored.
  /// Errors: kInvalidArgument: it does not follow the previous revision, or has no changes;
  ///         kResourceExhausted: the segment would exceed one of the limits above.
  Result<void> add_revision(const RevisionStamp& stamp, std::span<const KeyEntry> changes);
  /// May come before or after the first change that uses the lease, also in a later segment.
  /// Errors: kResourceExhausted.
  Result<void> add_lease(const SegmentLease& lease);

  bool has_revisions() const;
  /// Require has_revisions().
  const RevisionStamp& first() const;
  const RevisionStamp& last() const;
  /// Before compression.
  std::size_t size() const;

  /// The whole gzip file. Requires has_revisions().
  std::string finish() &&;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// One revision in a Segment. Lifetime: that of the segment and its copies.
struct SegmentRevision {
  RevisionStamp stamp{};
  /// Its changes as they are stored. Two captures of the same revision have the same bytes.
  std::string_view records{};

  /// Calls `visit` in the order of the sub-revisions. `position` is not set.
  void visit(const KeyLog::Visitor& visit) const;
  /// Removes the first change from `rest`: `records`, or what earlier calls have left of them.
  KeyEntry take_change(std::string_view& rest) const;
};

/// A segment in memory, whose checksum, records and sequence of revisions were checked. Copies
/// share the content.
class Segment {
 public:
  /// `file` is the gzip file, after any decryption; it is not needed afterwards. The limit applies
  /// to the content, however small the file is.
  /// Errors, which do not name the file: kDataLoss: damaged, truncated, above the limit or not a
  /// segment; kUnimplemented: a newer version of the format.
  static Result<Segment> read(std::string_view file, std::size_t limit = kMaxSegmentBytes);

  const SegmentHeader& header() const { return header_; }
  /// Consecutive, and never empty.
  const std::vector<SegmentRevision>& revisions() const { return revisions_; }
  const RevisionStamp& first() const { return revisions_.front().stamp; }
  const RevisionStamp& last() const { return revisions_.back().stamp; }
  /// Null: the segment does not have that revision.
  const SegmentRevision* find(std::int64_t revision) const;
  const std::vector<SegmentLease>& leases() const { return leases_; }
  /// Before compression.
  std::size_t size() const { return content_->size(); }

 private:
  Segment() = default;
  Result<void> read_records(std::string_view records);

  std::shared_ptr<const std::string> content_;
  SegmentHeader header_;
  std::vector<SegmentRevision> revisions_;
  std::vector<SegmentLease> leases_;
};

}  // namespace etcdmon::snapshot
