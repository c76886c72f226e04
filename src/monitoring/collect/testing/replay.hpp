// collect/testing/replay.hpp: for tests: monitors a recorded cluster as the collector does.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "collect/judge/judge.hpp"
#include "collect/membership_tracker.hpp"
#include "collect/scrape/member_metrics.hpp"
#include "collect/testing/recording.hpp"

namespace etcdmon::collect::test {

struct ReplayOptions {
  std::chrono::seconds start{0};       ///< when the monitor starts, since the recording began
  std::vector<std::string> endpoints;  ///< the members that are configured; empty: all
  /// False: as with authentication and no login, the members answer only at /metrics.
  bool login = true;
  /// These refuse connections from `killed_at` on, and the others know no leader and no peer.
  std::vector<std::string> killed{};
  std::chrono::seconds killed_at{0};     ///< since the recording began
  std::chrono::seconds scrape_phase{0};  ///< shifts the regular scrapes of all members
  MonitoringOptions monitoring;
};

/// Each step is a pulse to all members, followed by the scrapes and the health check that are due,
/// and by a judgement. Linearizable reads succeed while a member knows a leader.
class Replay {
 public:
  explicit Replay(const std::string& recording, ReplayOptions options = {});

  /// False: the recording has ended.
  bool step();
  /// Steps until `seconds` after the beginning of the recording.
  void run_until(int seconds);

  /// Since the first event whose text contains `event`; negative before it.
  double seconds_since(std::string_view event) const;
  /// The verdicts of severity warning or critical: "QuorumLost() MemberUnreachable(m1)", most
  /// severe first.
  std::string problems() const;
  /// "m0-m1 m1-m2": the links that are reported as cut, in alphabetical order.
  std::string cut_links() const;

  const Recording recording;
  model::Observation observation;
  model::Assessment assessment;
  std::vector<model::Event> events;  ///< of all judgements so far

 private:
  const RecordedMember* member_at(const std::string& url) const;
  bool is_killed(const RecordedMember& member) const;
  std::optional<std::string> page_of(const RecordedMember& member, SteadyTime at) const;
  void identify_by_metrics();
  void update_members();
  bool pulse(model::MemberFacts& facts);
  void on_refused(model::MemberFacts& facts);
  void read(model::MemberFacts& facts);
  void scrape(model::MemberFacts& facts);
  void check_health();
  bool is_quorum_in_doubt() const;
  void judge_now();

  ReplayOptions options_;
  MembershipTracker membership_;
  std::map<MemberId, MemberMetrics> metrics_;
  JudgeStatePtr state_;
  SteadyTime now_;
  SteadyTime health_check_due_;
  bool in_doubt_ = false;
  bool metrics_needed_soon_ = false;
};

}  // namespace etcdmon::collect::test
