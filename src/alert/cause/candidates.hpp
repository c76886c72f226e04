// alert/cause/candidates.hpp: possible causes, before they are weighed against each other.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "alert/cause/circumstances.hpp"
#include "alert/cause/diagnosis.hpp"
#include "model/trends.hpp"

namespace etcdmon::alert {

/// The points of the sign without which a cause is no candidate.
inline constexpr int kSign = 3;
/// A candidate is likely with this many points, unless another one is close.
inline constexpr int kLikely = 5;

/// The work of clients explains a slow disk or process, and so must outweigh them.
inline constexpr int kExplainsOthers = 6;
/// On a busy machine, healthy members took up to twice as long as the others to respond.
inline constexpr double kAnswerStandsOut = 3;
/// With fewer pages, a single slow answer or a short burst of requests decides a value.
inline constexpr std::uint64_t kPagesForConfidence = 4;

struct Candidate {
  model::Diagnosis cause;  ///< with the highest certainty that it can have
  int points = 0;
  std::vector<std::size_t> against{};  ///< positions in the evidence of `cause`
  /// The kind of request that a load consists of.
  std::optional<model::Indicator> work{};
  std::string details{};  ///< sentences that follow the text, each after a space
  bool blames_keys = false;

  /// Completes the key of the cause. `members` need not be sorted.
  Candidate& identify(std::vector<std::string> members, std::string_view culprit = {});
  /// Ignores an empty one.
  void add_detail(std::string_view sentence);
  /// A detail that blames some keys, which become part of the culprit unless it has others.
  void blame_keys(std::string_view keys, std::string_view sentence);
  /// Negative points speak against the cause.
  void weigh(int weight, std::string evidence);
};
using Candidates = std::vector<Candidate>;
/// `member`: its name; empty: several. Until identify() is called, it is the one in the key.
Candidate& add_candidate(Candidates& candidates, model::CauseKind kind, std::string member,
                         std::string text);

/// A value of the member that has the highest one.
struct Highest {
  std::size_t member = 0;
  double value = 0;
  std::optional<double> next;  ///< of the other members

  bool stands_out(double times) const { return next && value >= times * *next; }
};

/// Reads the symptoms by the index of a member.
class Patient {
 public:
  explicit Patient(const Symptoms& symptoms) : symptoms_(symptoms) {}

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
  /// Seconds until it has sent its metrics, if that is slow. It needs CPU for them, but no disk.
  std::optional<double> slow_answer(std::size_t i) const;
  /// nullopt: no member is slow to send its metrics.
  std::optional<Highest> slowest_answer() const;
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

// resources.cpp: disks, CPU, and what keeps them busy.
void add_stalled_disks(const Patient& patient, Candidates& candidates);
void add_disk_pauses(const Patient& patient, Candidates& candidates);
void add_slow_resources(const Patient& patient, Candidates& candidates);
/// Only the observation, for a status in which no cause is known.
void add_slow_member(const Patient& patient, Candidates& candidates);
// trends.cpp
void add_risen_load(const Patient& patient, Candidates& candidates);
// stated.cpp
void add_elections(const Patient& patient, Candidates& candidates);
// network.cpp
void add_slow_network(const Patient& patient, Candidates& candidates);
void add_cut_links(const Patient& patient, Candidates& candidates);
void add_lossy_monitor_link(const Patient& patient, Candidates& candidates);
// members.cpp: a member that does not answer, or has too many connections or slow watchers.
void add_lost_member(const Patient& patient, std::size_t member, Candidates& candidates);
void add_expired_certificate(const Patient& patient, std::size_t member, Candidates& candidates);
/// For a problem of the whole cluster. `found`: its cause apart from the members that are missing.
model::Diagnosis with_missing_members(const Patient& patient, model::Diagnosis found,
                                      bool needs_majority);
void add_clients(const Patient& patient, std::size_t member, model::CauseKind kind,
                 Candidates& candidates);
// database.cpp
void add_database_content(const Patient& patient, Candidates& candidates);
/// `prefix`: the subject of PrefixGrowth; nullopt: the growth of the whole database.
void add_database_growth(const Patient& patient, std::optional<std::string_view> prefix,
                         Candidates& candidates);
// circumstances.cpp: whose work keeps etcd busy.
void add_sources_of_work(const Patient& patient, Candidates& candidates);

/// Unknown if no candidate has enough points.
model::Diagnosis choose(Candidates candidates);

}  // namespace etcdmon::alert
