// backup/changes/segment_name.hpp: the names of the change log's files. They are its index, since
// the monitor cannot read an encrypted segment. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/ids.hpp"

namespace etcdmon::backup {

/// In the folder of the cluster's backups.
inline constexpr std::string_view kChangesFolder = "changes";

/// Why a chain does not continue the one before.
enum class ChainCause : std::uint8_t {
  kStart,      ///< there was no earlier chain
  kCompacted,  ///< etcd had compacted the next revisions
  kBehind,     ///< catching up would have loaded etcd too much, or has failed
  kRestored,   ///< the cluster has another history
  kStorage,    ///< the segments could not be stored
  kSkipped,    ///< the watch skipped a revision, or sent one that cannot be stored
  kClock,      ///< the clock was set back, so the earlier chain has times in the future
};
std::string_view name_of(ChainCause cause);  ///< "start", "compacted", …

/// Consecutive revisions of one history of one cluster.
struct Chain {
  std::uint32_t number = 0;  ///< orders the chains of a cluster; the clock may have been set back
  WallTime began{};          ///< in milliseconds
  ClusterId cluster{};
  ChainCause cause = ChainCause::kStart;

  auto operator<=>(const Chain&) const = default;
};
/// "3.20270102T052043.120Z.cdf818194e3a8c32.compacted", also in snapshot::SegmentHeader::chain.
std::string to_string(const Chain& chain);
std::optional<Chain> parse_chain(std::string_view text);

struct SegmentName {
  Chain chain{};
  std::int64_t first = 0;  ///< revisions, inclusive
  std::int64_t last = 0;
  /// The chain has every change up to this time if it has this segment and those before it. It is
  /// earlier than the arrival of `last` while the capture catches up. In milliseconds.
  WallTime until{};
  /// The beginning of a hash of the revision `last`, in hexadecimal digits. The capture compares it
  /// with the cluster's before it continues the chain. See is_late() for its length.
  std::string mark{};
  bool is_encrypted = false;

  /// Its changes were made at unknown times between the `until` of the previous segment and its
  /// own. An odd number of digits says so, since earlier releases must accept the name.
  bool is_late() const { return mark.size() > 1 && mark.size() % 2 == 1; }
  auto operator<=>(const SegmentName&) const = default;
};
/// CHAIN-rFIRST-rLAST-UNTIL-MARK.log.gz, with .age if it is encrypted.
std::string to_string(const SegmentName& name);
/// nullopt: the file is not a segment.
std::optional<SegmentName> parse_segment_name(std::string_view file);

struct StoredSegment {
  SegmentName name{};
  std::uint64_t bytes = 0;  ///< of the stored file

  auto operator<=>(const StoredSegment&) const = default;
};

}  // namespace etcdmon::backup
