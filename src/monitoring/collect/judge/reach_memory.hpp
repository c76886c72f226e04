// collect/judge/reach_memory.hpp: what the judgement remembers about how a member answers.
// Each struct names the one file that writes it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "collect/judge/durations.hpp"
#include "model/member.hpp"
#include "model/slow_answer.hpp"
#include "model/verdict.hpp"

namespace etcdmon::collect {

/// The outcomes of the monitor's latest requests to a member.
/// An overloaded member answers some requests at once and misses others, so the last one says
/// little.
class RequestWindow {
 public:
  void add_miss() { answered_ = 0; }
  void add_answer(bool was_slow, SteadyTime at) {
    if (answered_ < kGoodAsProof) ++answered_;
    if (was_slow) return add_slow(at);
    if (slow_ > 0 && ++fast_ >= kGoodAsProof) slow_ = 0;
  }
  /// An answer that was neither slow nor fast does not end a slow time.
  void add_delayed_answer() {
    if (answered_ < kGoodAsProof) ++answered_;
    fast_ = 0;
  }
  void add_slow(SteadyTime at) {
    slow_ = at - last_slow_ < kSlowCounts ? slow_ + 1 : 1;
    fast_ = 0;
    last_slow_ = at;
  }

  bool is_slow(SteadyTime now) const {
    return slow_ >= kSlowAsProof && now - last_slow_ < kSlowCounts;
  }
  bool answers_steadily() const { return answered_ >= kGoodAsProof; }

 private:
  static constexpr int kSlowAsProof = 3;
  static constexpr int kGoodAsProof = 5;

  int slow_ = 0;
  int fast_ = 0;      ///< in a row
  int answered_ = 0;  ///< in a row
  SteadyTime last_slow_;
};

/// True if the member responds to the monitor, also while it is busy.
inline bool is_alive(model::Reach reach) {
  using enum model::Reach;
  return reach == kReachable || reach == kSuspect || reach == kBackendBusy ||
         reach == kDefragmenting || reach == kNotAuthorised;
}

/// The reason of a member that is starting.
inline constexpr const char* kNotServingYet =
    "it accepts connections, but does not serve requests yet";

/// The monitor's own requests to a member (requests.cpp).
struct RequestMemory {
  std::optional<SteadyTime> first_judged;
  /// The monitor uses a published port or a tunnel, which accepts connections on its own.
  bool is_forwarded = false;
  Duration shortest_pulse = Duration::max();  ///< of all that were answered
  Duration distance{0};                       ///< as in MemberAssessment
  std::optional<SteadyTime> first_miss;  ///< when this connection's first unanswered pulse was sent
  std::uint64_t connects = 0;
  std::uint32_t missed_before_connect = 0;
  SteadyTime last_pulse;
  RequestWindow window;
  std::uint32_t error_answers = 0;  ///< consecutive pulses answered with a gRPC error

  bool was_slow(const std::optional<model::ProbeOutcome>& request) const {
    return request && request->rtt() - distance >= model::kSlowAnswer;
  }
};

/// What the other members, and its peer port, show of a member that does not answer (witness.cpp).
struct WitnessMemory {
  bool has_run = false;  ///< it answered once, or another member reported that it ran
  bool runs = false;     ///< its client URL is unknown, but other members report it as alive
  bool silent_for_leader = false;  ///< the leader no longer receives answers from it
  bool is_heard = false;  ///< the monitor cannot reach it, but its peers exchange messages with it
  /// It is silent, and only the next pages of its peers show whether it works.
  bool undecided = false;
  bool worked = false;  ///< the last word of its peers, since the monitor lost it
  /// Since it went down: the last time at which its peers had lost it too.
  std::optional<SteadyTime> lost_at;
  /// Since it went down, it has worked for its peers: the monitor's path to it is at fault.
  bool has_broken_path = false;
  std::optional<SteadyTime> stopped_at;  ///< the last time at which it was known not to run
  bool waits = false;                    ///< its peer port shows that it has not joined yet
};

/// When a member stopped and resumed answering (reach.cpp).
struct AbsenceMemory {
  std::optional<SteadyTime> down_since;  ///< unreachable or hung since then
  /// Of a member that is down: when the first sign of it appeared.
  SteadyTime not_well_since;
  std::optional<SteadyTime> last_ended;
  std::optional<SteadyTime> stopped_at;  ///< the last proof that the process that answered is gone
  /// Since its last answer: when it closed a connection that worked. A dead network closes none.
  std::optional<SteadyTime> closed_at;
  /// Since its last answer: when it last presented an expired certificate.
  std::optional<SteadyTime> expired_at;
  std::optional<SteadyTime> connected_at;  ///< it was added, first started, or lost a connection
  std::optional<SteadyTime> returned_at;
  Duration backoff{0};  ///< of etcd's streams to it, from `returned_at`
};

/// How a member answers (reach.cpp).
struct ReachMemory {
  model::Reach reach = model::Reach::kUnknown;
  Cause cause = Cause::kNone;
  std::string reason;
  std::optional<Error> error;   ///< that `reason` quotes
  SteadyTime since;             ///< of `reach`
  bool silent = false;          ///< no answer, and no sign that the path to it works
  bool is_own_silence = false;  ///< it does not answer, although the path to it works
  /// Its name is gone or leads to another member, and its peers have lost it: a stopped container.
  bool is_gone = false;
  bool is_starting = false;  ///< a new process accepts connections, but has not answered yet
  /// While `is_starting`: since when, or since it last received a snapshot.
  std::optional<SteadyTime> starting_since;
  bool cannot_join = false;  ///< as in model::MemberState
  /// What it does according to the peer ports: "is waiting for m2". Empty: they add nothing.
  std::string shown_by_peer_port;
  AbsenceMemory absence;
  RequestMemory requests;
  WitnessMemory witness;

  bool takes_part() const { return is_alive(reach) || witness.runs || witness.is_heard; }
};

}  // namespace etcdmon::collect
