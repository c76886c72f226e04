// alert/rules/rule_texts.hpp: what the alerts of a rule say: their meaning, their end, and the
// chart that shows them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "model/headline.hpp"
#include "model/metric.hpp"

namespace etcdmon::alert {

struct RuleInput;

/// Headlines whose texts are in words/headline/. Of several problems, the one with the first
/// kind here leads the status of a cluster. From kFollowersApart on, failing requests come first.
enum class HeadlineKind : std::uint8_t {
  kQuorumLost,
  kCorruptAlarm,  ///< etcd has found different data itself, and refuses writes
  kDifferentData,
  kTwoLeaders,
  kDatabaseFull,
  kCertificateExpired,
  kNoLeader,
  kNetworkSplit,      ///< one side still serves
  kMemberNotServing,  ///< it is not down, but requests to it fail
  kOneMoreFailure,
  kMemberDown,
  kMemberUnstarted,
  kFollowersApart,  ///< a link is cut, but every member reaches the leader
  kMonitorCutOff,   ///< only the monitor cannot reach a member
  kReadsSlow,
  kRequestsSlow,
  kElection,  ///< no leader, but not for long
  kOther,     ///< the rule has the texts
};

/// The headline of a problem that is over. `{lasted}` is replaced by its duration.
struct PastMeaning {
  std::string_view headline{};  ///< "A disk was slow."
  std::string_view impact = "Applications worked.";
};

/// What an alert means for applications: see model::Headline. Either a kind, or texts without
/// names.
struct Meaning {
  HeadlineKind kind = HeadlineKind::kOther;
  std::string_view headline{};  ///< "A disk is slow."; empty: the summary of the alert says it
  model::Impact level = model::Impact::kNone;
  std::string_view impact = "Applications work.";
  PastMeaning past{};
};

/// What must work for the end of an alert to be true. Otherwise its problem may only be hidden.
enum class Condition : std::uint8_t {
  kNone,
  kAnyMemberAnswers,
  kMemberWorks,
  kMemberConnects,  ///< or any member, if the alert concerns the monitor's own certificate
  kClusterWorks,
  kWritesWork,  ///< the cluster works, and etcd has raised no alarm
  kLinksWork,
  /// The member works, and the cluster accepts writes. Without load, nothing is slow, fails or
  /// grows.
  kMemberHasLoad,
};

struct Ended {
  Condition needs = Condition::kNone;
  /// "{subject} of {cluster} is responding again. It was down for {duration}." Also replaced:
  /// {size} of the database, and {changes} of the leader.
  std::string_view text{};
  /// The words for {subject}, if the subject of the alert is no name.
  std::string (*describe_subject)(std::string_view subject) = nullptr;
  /// Replaces `text` if whoever reported the problem knows how it has ended; empty: it does not.
  std::string (*reported_text)(const RuleInput& input) = nullptr;
};

/// The metric whose chart shows what a rule measures.
struct Chart {
  model::Metric metric{};
  /// A value of the rule, multiplied by this, is one of the metric; 0: there is no such factor.
  double factor = 1;
  /// The metric that the rule's percentage refers to; kCount: the rule has no percentage.
  model::Metric whole = model::Metric::kCount;

  /// The rule's threshold in the unit of the metric; nullopt: unknown.
  std::optional<double> threshold(double of_rule, const model::MetricValues& values) const;
};

}  // namespace etcdmon::alert
