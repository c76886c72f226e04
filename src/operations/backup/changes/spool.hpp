// backup/changes/spool.hpp: the segments that are not stored yet, in memory. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>

#include "backup/changes/segment_name.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::backup {

struct FinishedSegment {
  SegmentName name{};
  std::string bytes{};  ///< not encrypted yet, unless it is sealed
  bool is_sealed = false;
};

/// A segment is open, then closed, and finished once the TTLs of its leases are known. Each segment
/// has the leases that its changes use, so that none depends on an earlier one.
class Spool {
 public:
  struct Options {
    bool is_encrypted = false;
    std::size_t segment_bytes = std::size_t{16} << 20U;  ///< before compression
    std::size_t limit = std::size_t{64} << 20U;
  };
  /// How long a closed segment waits for TTLs.
  static constexpr std::chrono::seconds kLeaseWait{3};

  explicit Spool(const Options& options) : options_(options) {}

  /// Adds the next revision to the open segment, or opens one. `mark` is the hash of the revision.
  /// `is_late` applies to the whole segment: see SegmentName::is_late(). False: the revision is too
  /// large.
  bool add(const Chain& chain, const snapshot::RevisionStamp& stamp,
           std::span<const snapshot::KeyEntry> changes, std::string_view mark, SteadyTime now,
           bool is_late = false);
  bool is_open_late() const { return open_ && open_->name.is_late(); }
  /// nullopt: no segment is open.
  std::optional<SteadyTime> open_since() const;
  bool is_segment_full() const { return open_ && open_->writer.size() >= options_.segment_bytes; }
  void close(WallTime until, SteadyTime now);

  /// The next lease whose TTL is needed; nullopt: none.
  std::optional<std::int64_t> unknown_lease() const;
  void set_lease(const snapshot::SegmentLease& lease);

  /// The oldest segment, if it is finished; it stays until pop().
  const FinishedSegment* front(SteadyTime now);
  void pop();
  /// All closed segments, without waiting for the TTLs of their leases.
  const std::deque<FinishedSegment>& finish_all();
  /// Takes a segment of an earlier process, before any revision is added. Returns its name, which
  /// changes if it must now be encrypted.
  SegmentName adopt(FinishedSegment segment);
  /// No closed segment is left.
  bool is_drained() const { return closed_.empty() && finished_.empty(); }
  /// The watch must pause. Whatever it has received still fits.
  bool is_full() const { return bytes_ >= options_.limit; }

 private:
  struct Draft {
    snapshot::SegmentWriter writer;
    SegmentName name{};
    std::set<std::int64_t> leases{};
    SteadyTime since{};  ///< it was opened, or closed
  };

  void finish(Draft draft);

  Options options_;
  std::optional<Draft> open_;
  std::deque<Draft> closed_;
  std::deque<FinishedSegment> finished_;
  std::size_t bytes_ = 0;  ///< of closed_ and finished_
  std::unordered_map<std::int64_t, std::int64_t> ttls_;
  std::set<std::int64_t> unknown_;
  std::set<std::int64_t> postponed_;  ///< their segments were finished without them
};

}  // namespace etcdmon::backup
