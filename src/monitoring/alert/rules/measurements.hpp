// alert/rules/measurements.hpp: comparisons between members, for rules and diagnoses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "alert/rules/circumstances.hpp"
#include "model/cluster_view.hpp"
#include "model/trends.hpp"

namespace etcdmon::alert {

/// On a busy machine, healthy members took up to twice as long as the others to respond.
inline constexpr double kAnswerStandsOut = 3;
/// Seconds of a round trip. Within a data centre, one takes far less.
inline constexpr double kSlowLink = 0.03;
/// Seconds in which nine of ten syncs end, beyond which they are slow.
inline constexpr double kSlowSync = 0.05;
/// Seconds of the median Status call.
inline constexpr double kSlowPulse = 0.05;
/// With fewer pages, a single slow answer or a short burst of requests decides a value.
inline constexpr std::uint64_t kPagesForConfidence = 4;

/// What is known about a cluster at one moment. A diagnosis does not read the stored history.
struct Symptoms {
  const model::Observation& seen;
  const model::Assessment& assessment;
  const std::vector<model::MemberView>& members;  ///< same order as seen.members
  const Circumstances* circumstances = nullptr;   ///< nullptr: none
};
inline Symptoms symptoms_of(const model::ClusterView& view) {
  return {view.observation, view.assessment, view.members, view.circumstances.get()};
}

/// What shows that a member waits for its disk.
enum class DiskWait : std::uint8_t {
  kNone,
  kUnansweredMessages,
  kPendingWrites,
};

/// A value of the member that has the highest one.
struct Highest {
  std::size_t member = 0;
  double value = 0;
  std::optional<double> next;  ///< of the other members

  bool stands_out(double times) const { return next && value >= times * *next; }
};

/// The symptoms of a cluster by the index of a member, and comparisons between its members.
class Measurements {
 public:
  explicit Measurements(const Symptoms& symptoms) : symptoms_(symptoms) {}

  const model::Assessment& assessment() const { return symptoms_.assessment; }
  SteadyTime now() const { return symptoms_.assessment.at.steady; }
  const Circumstances& circumstances() const;
  std::size_t size() const;
  const model::MemberFacts& facts(std::size_t i) const { return symptoms_.seen.members[i]; }
  const model::MemberAssessment& judged(std::size_t i) const { return assessment().members[i]; }
  const model::MemberView& view(std::size_t i) const { return symptoms_.members[i]; }
  const model::RecentRates& recent(std::size_t i) const { return view(i).recent; }
  /// Empty if its last metrics are too old to say anything about the present.
  const model::MemberTrends& trends(std::size_t i) const;
  std::string name(std::size_t i) const;
  std::optional<std::size_t> find(MemberId id) const;

  /// Of the members that are alive. nullopt: no value reaches `least`.
  template <class Value>
  std::optional<Highest> highest(double least, const Value& value_of) const {
    std::optional<Highest> found;
    for (std::size_t i = 0; i < size(); ++i) {
      const std::optional<double> value = value_of(i);
      if (!value || !judged(i).state.responds()) continue;
      if (!found)
        found = Highest{i, *value, {}};
      else if (*value > found->value)
        found = Highest{i, *value, found->value};
      else
        found->next = std::max(found->next, value);
    }
    return found && found->value >= least ? found : std::nullopt;
  }
  /// "fsync takes 0.48 s on m2, and at most 3 ms on the others"
  std::string compare(std::string_view what, const Highest& seconds) const;

  /// Whether the monitor's linearizable reads through the member are slow or fail now.
  bool reads_slowly(std::size_t i) const;
  /// A follower asks the leader before each linearizable read. So if the reads of all followers are
  /// about as slow as this one's, and its own work is fast, they say nothing about this member.
  bool waits_for_leader(std::size_t i) const;
  /// Whether its disk has stalled, although its process runs.
  DiskWait disk_wait(std::size_t i) const;
  /// Seconds until it has sent its metrics, if that is slow. It needs CPU for them, but no disk.
  std::optional<double> slow_answer(std::size_t i) const;
  /// The monitor itself may be slow, which only several pages of the other members can show.
  bool is_comparable(const Highest& answer) const;
  /// Seconds of a TCP handshake with its host; nullopt: unknown, or a proxy may answer instead.
  std::optional<double> handshake(std::size_t i) const;
  /// Seconds of the median Status call of the last minute, without the monitor's round trip.
  std::optional<double> usual_pulse(std::size_t i) const;
  /// Whether a handshake had no answer within the last minutes.
  bool was_silent(std::size_t i) const;
  /// Whether the last minute's values include its start, during which any member is slow.
  bool has_just_restarted(std::size_t i) const;
  /// Seconds of the slowest round trip between two members; nullopt: unknown.
  std::optional<double> round_trip(std::size_t a, std::size_t b) const;
  /// Seconds of its fastest link; nullopt: unknown.
  std::optional<double> fastest_link(std::size_t i) const;

 private:
  Symptoms symptoms_;
};

}  // namespace etcdmon::alert
