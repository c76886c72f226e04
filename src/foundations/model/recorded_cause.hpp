// model/recorded_cause.hpp: a diagnosis with its start and its end.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/diagnosis.hpp"
#include "model/event.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

/// What an observation is about: a load of clients, or any other value.
enum class RisenLoad : std::uint8_t { kWrites, kReads, kSentBytes, kOther };

/// An observation, such as a sharp rise of reads, is recorded in the same way, although it need not
/// cause a problem. Its diagnosis has no kind, and its text states the measurement.
struct RecordedCause {
  Diagnosis diagnosis{};
  WallTime since{};
  std::optional<WallTime> until{};  ///< when it was last found; nullopt: it is found now
  /// False: it may have lasted beyond `until`. The monitor stopped then, or was release 0.5.0.
  bool is_end_known = true;
  std::vector<std::string> alerts{};    ///< ids of those that it explains
  Severity severity = Severity::kInfo;  ///< the highest of these alerts
  RisenLoad load = RisenLoad::kWrites;  ///< unless it is a cause

  bool is_cause() const { return diagnosis.is_known(); }
  EventKind start_event() const {
    if (is_cause()) return EventKind::kCauseFound;
    if (load == RisenLoad::kOther) return EventKind::kValueRose;
    return load == RisenLoad::kWrites ? EventKind::kWritesRose : EventKind::kReadsRose;
  }
  bool overlaps(WallTime from, WallTime to) const {
    return since <= to && (!until || *until >= from);
  }
  bool operator==(const RecordedCause&) const = default;
};

}  // namespace etcdmon::model
