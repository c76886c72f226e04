// prefixes/writes/leading.hpp: finds the keys that receive most of the writes, or of their rise,
// and says so in a sentence. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "alert/rules/leading_writes.hpp"
#include "alert/rules/prefix_growth.hpp"
#include "prefixes/writes/period.hpp"

namespace etcdmon::prefixes {

// Periods are sorted by time, and of one length. A result without a group names nobody: no group
// has over half, or the samples disagree with etcd's count of the written bytes.

/// About the periods from `from` on. The earlier ones show what is usual. `now`: times of other
/// days get a date.
alert::LeadingWrites find_leading_writes(std::span<const WritePeriod> periods, WallMinute from,
                                         WallTime now);

/// By bytes. `retained`: the writes since the last compaction. Names nobody unless the group
/// accounts for a large part of `db_size`: the database may have filled while nothing was sampled.
alert::LeadingWrites find_retained_writes(const WritePeriod& retained, double db_size,
                                          WallTime now);

/// The group with the most bytes in `written`, if all of them account for a large part of `growth`.
/// Only the fields about the keys are set.
std::optional<alert::RapidGrowth> find_growing_group(const WritePeriod& written, double growth);

/// Requests without a revision that rose more than the writes did.
struct OtherRise {
  enum class Kind : std::uint8_t { kReads, kFailedTransactions };
  Kind kind = Kind::kReads;
  std::string sentence{};
};
std::optional<OtherRise> find_other_rise(std::span<const WritePeriod> periods, WallMinute from,
                                         WallTime now);

}  // namespace etcdmon::prefixes
