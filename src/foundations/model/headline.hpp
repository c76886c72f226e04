// model/headline.hpp: what the state of a cluster, or an incident, means for applications.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace etcdmon::model {

/// What applications can no longer do, from nothing to the worst.
enum class Impact : std::uint8_t { kNone, kSlow, kSomeFail, kWritesFail, kWrongData };
std::string_view name_of(Impact impact);     ///< "none", "slow", "some_fail", …
Impact parse_impact(std::string_view name);  ///< kNone if there is none with this name

/// How a headline is shown.
enum class Tone : std::uint8_t { kOk, kNotice, kWarning, kCritical, kUnknown };
std::string_view name_of(Tone tone);     ///< "ok", "notice", …
Tone parse_tone(std::string_view name);  ///< kUnknown if there is none with this name

/// `text` and `impact` are sentences. They name times as `{since}` and `{until}`, which the
/// program that shows them replaces, so that they change only with the state.
struct Headline {
  std::string text;    ///< "Quorum is lost."; at most 50 characters
  std::string impact;  ///< "All writes have failed since {since}."; at most 90 characters
  Tone tone = Tone::kUnknown;
  std::optional<WallTime> since{};
  std::optional<WallTime> until{};
  Impact level = Impact::kNone;

  bool operator==(const Headline&) const = default;
};

/// `text` with the times of the headline, in the local time zone: "14:32" today, "Mon 14:32" this
/// week, else "Mon 21 Dec, 14:32".
std::string with_times(std::string text, const Headline& headline, WallTime now);

}  // namespace etcdmon::model
