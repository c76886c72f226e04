// model/state.hpp: whether a member works, and whether applications do. Only the judge decides.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "model/headline.hpp"

namespace etcdmon::model {

/// What a member does for its clients.
enum class State : std::uint8_t {
  kUnknown,   ///< not tested yet, or silent while no peer can report about it
  kStarting,  ///< its process runs, but has not served yet; it counts as unavailable
  kServing,
  kSlow,        ///< it serves, but slowly, even without the monitor's own round trip
  kFailing,     ///< it runs, but requests through it fail
  kOutOfReach,  ///< its peers hear it; only the monitor cannot reach it
  kDown,        ///< stopped, frozen, lost by its peers, or never started
};
std::string_view name_of(State state);  ///< "serving", "out_of_reach", …

/// How much of the monitor's data about a member is current. It does not say whether the member
/// works.
enum class Contact : std::uint8_t {
  kUntried,  ///< not asked yet, or the monitor has no address that leads to it
  kLost,
  kPartial,  ///< it responds, but Status is late, blocked or not permitted
  kFull,
};

struct MemberState {
  State kind = State::kUnknown;
  Contact contact = Contact::kUntried;
  bool settled = false;  ///< no evidence is pending
  SteadyTime since{};    ///< of `kind`
  /// Of kStarting: it has taken longer than a start does, so waiting will not help.
  bool cannot_join = false;

  bool operator==(const MemberState&) const = default;
  bool operator==(State other) const { return kind == other; }
  bool serves() const { return kind == State::kServing || kind == State::kSlow; }
  /// It is known to take part in the cluster.
  bool is_up() const { return responds() || kind == State::kFailing || kind == State::kOutOfReach; }
  /// Its metrics are current.
  bool responds() const { return contact >= Contact::kPartial; }
  /// Its last answer to Status is current.
  bool has_status() const { return contact == Contact::kFull; }
  /// The monitor's requests get no response, whoever is at fault.
  bool is_silent() const { return contact == Contact::kLost; }
};

/// What the cluster does for applications.
struct Service {
  std::optional<bool> reads{};    ///< linearizable reads succeed; nullopt: unknown
  std::optional<bool> writes{};   ///< as `reads`, but false during an alarm
  Impact impact = Impact::kNone;  ///< the worst that is known
  bool settled = false;           ///< no evidence is pending, about any member either
  SteadyTime since{};             ///< when writes began to fail, or else when `impact` began
};

}  // namespace etcdmon::model
