// collect/judge/input.hpp: one Observation, with what every step of the judgement derives from it.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "collect/judge/judge.hpp"
#include "collect/judge/state.hpp"
#include "model/texts.hpp"

namespace etcdmon::collect {

/// A watched member or endpoint.
struct Subject {
  const model::MemberFacts* facts = nullptr;
  std::string label;        ///< its name, else its id, else its endpoint: unique in the cluster
  bool identified = false;  ///< its member id is known
  bool listed = false;      ///< it is in the member list, or no list is known yet
  bool learner = false;
  bool voter = false;  ///< listed, and not a learner
};

/// Lifetime: must not outlive the Observation and the options.
struct JudgeInput {
  const model::Observation& observation;
  const MonitoringOptions& options;
  SteadyTime now;
  std::vector<Subject> subjects;  ///< in the order of observation.members
  int voters = 0;  ///< in the member list, also unstarted ones; 0: the list is unknown
  int learners = 0;
  int quorum = 0;
  /// This process was late, so missing answers prove nothing.
  bool monitor_lagged = false;
  const MemberLabels* earlier_labels = nullptr;

  std::optional<std::size_t> index_of(MemberId id) const;
  /// Also for members that are not watched: the name from the member list, the last label of a
  /// member that has left the cluster, or the id.
  std::string label_of(MemberId id) const;
  const std::string& cluster() const { return observation.cluster; }
  /// "infra1 of prod": how texts name a member.
  std::string name_of(const Subject& subject) const;
  /// An older answer to Status says nothing about the present.
  Duration max_status_age() const;
  /// An older page of /metrics says nothing about the present.
  Duration max_page_age() const;
  Duration two_election_timeouts() const { return 2 * Duration(options.election_timeout); }
  Duration pulse_interval() const { return options.pulse_interval; }
};

JudgeInput make_input(const model::Observation& observation, const MonitoringOptions& options);

/// Sorts `state.members` into the order of the observation: new members get an empty memory, those
/// that are gone lose theirs.
void align_memory(const JudgeInput& input, JudgeState& state);
/// So that what concerns a member keeps its subject after the member left the cluster.
void remember_labels(JudgeInput& input, MemberLabels& labels);
/// Counts how long the members' answers to Status have stayed the same.
void remember_answers(const JudgeInput& input, std::span<MemberMemory> memory);

/// Sets `input.monitor_lagged` from a suspension of this process until the first complete round
/// after it.
void detect_own_suspension(JudgeInput& input, const EventMemory& reported, MonitorMemory& monitor);

/// True if the member is reachable and its last answer to Status is recent.
bool has_fresh_status(const JudgeInput& input, const Subject& subject, const MemberMemory& memory);
/// True if the member is unreachable or hangs for the monitor. It may still work for its peers.
bool is_unresponsive(model::Reach reach);

/// True if no process listens there, or it hangs; false if only the path to it may be cut.
bool is_proven_dead(const ReachMemory& reach);
/// What a member does instead of answering, as the end of a sentence: "is down".
std::string_view describe(const ReachMemory& reach);

using model::join_names;

}  // namespace etcdmon::collect
