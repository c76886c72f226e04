// store/fleet/fleet_member.hpp: a monitor of a fleet, as the others know it.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "store/fleet/monitor_facts.hpp"

namespace etcdmon::store {

/// What a monitor reports every `kReportEvery`.
struct MemberReport {
  std::string holder{};  ///< as in the lease
  MonitorFacts facts{};
  bool is_ready = false;  ///< it watches, or can take over at once
  std::string detail{};   ///< why it cannot
};

struct FleetMember {
  MemberReport report;
  bool is_owner = false;
  std::chrono::milliseconds reported_ago{0};  ///< by the clock of PostgreSQL
  std::chrono::milliseconds clock_ahead{0};   ///< of the clock of PostgreSQL, with the latency

  static constexpr std::chrono::seconds kReportEvery{5};
  static constexpr std::chrono::seconds kAnswersWithin{20};
  bool answers() const { return reported_ago <= kAnswersWithin; }
  bool can_take_over() const { return !is_owner && answers() && report.is_ready; }
  /// "active", "standby", "not ready" or "no answer".
  std::string_view state() const {
    if (!answers()) return "no answer";
    if (is_owner) return "active";
    return report.is_ready ? "standby" : "not ready";
  }
};

/// Without the earlier processes of monitors that were started again.
std::vector<FleetMember> newest_processes(std::vector<FleetMember> members);

}  // namespace etcdmon::store
