// model/conclusion.hpp: what the evaluation of a cluster has decided. Outputs only print it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/shared_value.hpp"
#include "model/advice.hpp"
#include "model/alert.hpp"
#include "model/diagnosis.hpp"
#include "model/headline.hpp"
#include "model/member_display.hpp"
#include "model/recorded_cause.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

/// A measurement that only coincides with a problem, such as a rise of reads or a slow link.
/// Harmless traffic and a member without CPU look the same, so it claims nothing: it has no remedy,
/// does not group alerts, and does not notify anyone.
struct SideObservation {
  std::string text{};                  ///< "Logins on m1 rose from 0 to 40 per second."
  std::string member{};                ///< name; empty: the cluster
  std::optional<WallTime> since{};     ///< nullopt: a present value, whose start is not known
  RisenLoad load = RisenLoad::kOther;  ///< decides how to find the client
  std::string_view name{};             ///< of what was measured; empty: it has a record of its own
  double size = 0;                     ///< comparable between observations with the same name

  bool operator==(const SideObservation&) const = default;
};
using SideObservations = std::vector<SideObservation>;

/// The problem to work on first, with the member, the cause and the step that belong to it.
struct Lead {
  std::string rule{};     ///< name of the check or rule
  std::string subject{};  ///< as in Verdict and Alert: the member, if the problem has one
  Severity severity = Severity::kInfo;
  Advice advice{};
  Diagnosis cause{};                ///< unknown, unless it is measured and explains this problem
  SideObservations observations{};  ///< empty if the cause is known
  std::string runbook{};

  bool operator==(const Lead&) const = default;
};

/// With the alert's own step.
inline Lead lead_of(const Alert& alert) {
  return {.rule = alert.rule,
          .subject = alert.subject,
          .severity = alert.severity,
          .advice = *alert.next,
          .runbook = alert.runbook};
}

/// A line below the headline.
struct StatusEntry {
  std::string rule;
  std::string subject;
  Severity severity = Severity::kInfo;
  std::string text;

  bool operator==(const StatusEntry&) const = default;
};

struct EndedProblem {
  std::string rule;
  std::string text;  ///< in the past tense
  WallTime at;
  bool is_end_unobserved = false;  ///< the monitor was not running, so it ended at `at` or later

  bool operator==(const EndedProblem&) const = default;
};

/// Several alerts may report one problem, or its effects. The worst one leads them in a list.
struct AlertEntry {
  std::string leader{};  ///< its id; empty: this alert leads
  int related = 0;       ///< the alerts that this one leads
  std::optional<WallTime> problem_ended_at{};
  std::size_t place = 0;  ///< of its problem among those of all alerts, the worst first

  bool operator==(const AlertEntry&) const = default;
};
/// By the id of the alert. Those of users' rules have none: nothing is known about their problems.
using AlertEntries = std::map<std::string, AlertEntry>;

/// What an incident is about now.
struct IncidentSummary {
  Headline headline{};
  /// Of the problem that the headline names. It may have begun long after the incident's first
  /// sign, and may have ended before its other problems.
  std::optional<WallTime> problem_began_at{};
  std::optional<WallTime> problem_ended_at{};
  bool is_start_unobserved = false;
  bool is_end_unobserved = false;
  /// False: the incident has ended, or its alerts only wait to resolve.
  bool has_active_problem = false;
  /// A list of the open incidents of any clusters begins with the lowest.
  std::array<std::int64_t, 13> order{};

  bool operator==(const IncidentSummary&) const = default;
};

/// The highest severity of some findings.
struct Worst {
  Severity severity = Severity::kInfo;
  WallTime since{};       ///< when the oldest finding with that severity began
  std::string summary{};  ///< of the first one

  bool operator==(const Worst&) const = default;
};

struct Conclusion {
  /// Before the first evaluation, nothing is known.
  Headline headline{.text = "Status unknown.",
                    .impact = "The first health check has not finished."};
  std::optional<Lead> lead{};  ///< nullopt: there is nothing to do
  /// The worst first. The entry of the headline's problem only adds evidence. Notices are listed if
  /// there is no problem.
  std::vector<StatusEntry> entries{};
  /// What has ended last, for ten minutes, unless another problem needs attention now.
  std::optional<EndedProblem> ended{};
  /// Of all verdicts and firing alerts, also informational ones.
  std::optional<Worst> worst{};
  /// Of the warnings and critical findings whose condition holds now.
  std::optional<Worst> worst_present{};
  SharedValue<AlertEntries> alerts{};
  /// Of each open incident, by its id. The alert of a user's rule is an incident by itself, so
  /// nothing is chosen for it.
  std::map<std::string, IncidentSummary, std::less<>> incidents{};
  /// Of each open incident that has a step, by its id.
  std::map<std::string, Lead, std::less<>> incident_leads{};
  /// What was measured about the cluster's speed, even if it is not the cause of the lead.
  Diagnosis diagnosis{};

  /// The id of the open incident to work on first; empty: there is none.
  std::string first_incident{};
  /// For each of ClusterView::alerts, its position in a list that begins with the most urgent.
  SharedValue<std::vector<std::size_t>> alert_ranks{};
  std::vector<MemberDisplay> members{};  ///< same order as Observation::members
  ExceededLimits exceeded{};             ///< by the values of the whole cluster
  /// The headline or a present finding is critical.
  bool is_critical = false;
  /// A list of clusters begins with the highest. 0 is that of an unknown state without evidence.
  std::int64_t urgency = 0;

  bool operator==(const Conclusion&) const = default;
};

}  // namespace etcdmon::model
