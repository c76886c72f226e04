#include "alert/rules/ended.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/headline/problem.hpp"
#include "alert/rule.hpp"
#include "alert/rules/leader_changes.hpp"
#include "base/units.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

using enum Condition;

// Until then, nothing shows whether a member that has returned is fast.
constexpr auto kFirstMeasurement = 15s;
constexpr std::string_view kLinksAreCut = "members are cut off from each other";

// "10 min" instead of "9 min 59 s".
std::string duration_text(Duration lasted) {
  constexpr std::chrono::seconds kStep{10};
  if (lasted >= std::chrono::minutes(5))
    lasted = std::chrono::round<std::chrono::seconds>(lasted / kStep.count()) * kStep.count();
  return human_duration(lasted);
}

std::string duration_text(const Ending& ending) {
  const bool is_lower_bound = ending.is_unobserved || !ending.has_values;
  return (is_lower_bound ? "at least " : "") + duration_text(ending.lasted);
}

// Of a member that has left. Empty unless the rule reports that it was lost.
std::string duration_of_loss(std::string_view rule, const Ending& ending) {
  const auto* const known = find_rule(rule);
  if (known == nullptr || !kinds::kLostMember.has(known->problem)) return {};
  return fmt::format(" This problem lasted {}.", duration_text(ending));
}

// Index of the member that an alert concerns; nullopt: it concerns none, or one that has left.
std::optional<std::size_t> member_of(const RuleInput& input, const model::Alert& alert) {
  const auto id = alert.labels->find("member_id");
  if (id == alert.labels->end()) return std::nullopt;
  const auto& members = input.seen.members;
  const auto found = std::ranges::find(
      members, id->second, [](const model::MemberFacts& facts) { return to_hex(facts.entry.id); });
  if (found == members.end()) return std::nullopt;
  return static_cast<std::size_t>(found - members.begin());
}

bool is_busy(const model::Assessment& assessment, MemberId member) {
  return assessment.has_verdict(model::Check::kBackendBusy, member) ||
         assessment.has_verdict(model::Check::kDefragmenting, member);
}

// Why the texts would not be true; empty: they are.
std::string_view problem_of_member(const model::Assessment& assessment, std::size_t member,
                                   Condition needs = kMemberWorks) {
  const auto& judged = assessment.members[member];
  if (!judged.state.responds() || is_busy(assessment, judged.id)) return "it is not responding";
  // Such a member writes nothing, so nothing is slow on it.
  const bool is_cut_off = std::ranges::count(assessment.partition.cut_off, judged.name) > 0;
  return needs == kMemberHasLoad && is_cut_off ? "it cannot reach the leader" : "";
}

// A short defragmentation, for example. It does not end or hide the slowness of the member.
bool is_busy_for_a_moment(const model::Assessment& assessment, std::size_t member) {
  const auto& judged = assessment.members[member];
  return assessment.at.steady - judged.since < model::kLongestStall &&
         is_busy(assessment, judged.id);
}

// The first sign that an outage returns. Its proof takes several seconds more.
bool are_all_voters_in_doubt(const model::Assessment& assessment) {
  return std::ranges::none_of(assessment.members, [](const model::MemberAssessment& member) {
    return member.voter && member.state.responds() && member.state.settled;
  });
}

// The state of the cluster is known.
std::string_view problem_of_cluster(const model::Assessment& assessment, Condition needs) {
  const auto& quorum = assessment.quorum;
  if (quorum.has_quorum == false) return "it is not accepting writes";
  // Reads prove only seconds later that quorum is lost.
  if (quorum.available < quorum.quorum_size && assessment.service.reads != true)
    return "too few of its members are up";
  if (assessment.leader.disputed) return "two members claim to be the leader";
  const bool needs_writes = needs == kMemberHasLoad || needs == kWritesWork;
  if (needs_writes && assessment.service.writes == false) return "it refuses all writes";
  if (needs == kWritesWork && are_all_voters_in_doubt(assessment))
    return "its reads are timing out";
  return {};
}

// A member that was down has not returned just because its peers no longer report about it.
bool may_be_at_risk(const model::Assessment& assessment) {
  return assessment.quorum.failures_tolerated == 0 &&
         std::ranges::any_of(assessment.members, [](const model::MemberAssessment& member) {
           return member.voter && member.state == model::State::kUnknown &&
                  member.state.is_silent();
         });
}

// Two members with a cut link cannot form a quorum, also if both work with the present leader.
bool is_contradicted_by_cut(const Rule& rule, const model::Assessment& assessment) {
  return model::is_cut(assessment.partition) &&
         (rule.ended.needs == kLinksWork || rule.meaning.kind == HeadlineKind::kOneMoreFailure);
}

// The alert's cause is one cut link, and messages pass it again in both directions.
bool is_cut_link_up(const model::Alert& alert, const model::PeerMatrix& peers) {
  if (!alert.cause || alert.cause->culprit != model::culprits::kCut) return false;
  std::vector<std::size_t> ends;
  for (std::size_t i = 0; i < peers.names.size(); ++i) {
    if (std::ranges::count(alert.cause->members, peers.names[i]) > 0) ends.push_back(i);
  }
  return ends.size() == 2 && peers.at(ends[0], ends[1]) == model::LinkState::kUp &&
         peers.at(ends[1], ends[0]) == model::LinkState::kUp;
}

// The links of a member are not known to work while it is down, or has only just returned. But a
// partition that was still found long after a member went down was between the others.
std::string_view problem_of_links(const RuleInput& input, const model::Alert& alert) {
  constexpr auto kLinksShow = 1min;
  const auto& assessment = input.assessment;
  const auto now = input.seen.at;
  if (model::is_cut(assessment.partition)) return kLinksAreCut;
  if (is_cut_link_up(alert, assessment.peers)) return {};
  const auto last_found = now.steady - (now.wall - alert.cleared_at.value_or(now.wall));
  const bool are_all_up = assessment.quorum.available >= assessment.quorum.voters;
  const bool has_unknown_link =
      std::ranges::count(assessment.peers.cells, model::LinkState::kUnknown) > 0;
  for (const auto& member : assessment.members) {
    if (!are_all_up && member.voter && !member.state.is_up() &&
        last_found - member.since < kLinksShow)
      return "not all of its members are up";
    if (are_all_up && has_unknown_link && now.steady - member.state.since < kLinksShow)
      return "some of its links have not been measured yet";
  }
  return {};
}

// After a restart of the monitor, it knows no member until one answers.
bool knows_members(const RuleInput& input) {
  return std::ranges::any_of(
      input.seen.members, [](const model::MemberFacts& facts) { return !facts.entry.id.none(); });
}

bool any_member_answers(const model::Assessment& assessment) {
  for (std::size_t i = 0; i < assessment.members.size(); ++i) {
    if (problem_of_member(assessment, i).empty()) return true;
  }
  return false;
}

// "6 times within 17 minutes": the changes since the first one that the alert reported.
std::string describe_changes_of(const RuleInput& input, const model::Alert& alert,
                                const std::string& lasted) {
  constexpr std::chrono::seconds kRounding{1};
  const auto began = input.seen.at.steady - (input.seen.at.wall - alert.pending_since);
  auto changes = unplanned_changes(input, SteadyTime::min());
  // It may also have counted changes from before its start.
  const auto count = std::max(std::ssize(unplanned_changes(input, began - kRounding)),
                              static_cast<std::ptrdiff_t>(alert.value.value_or(0)));
  if (count < std::ssize(changes)) changes.erase(changes.begin(), changes.end() - count);
  // The monitor may have restarted since.
  return changes.size() < 2 ? "too often for " + lasted : describe_changes(changes);
}

// ": 300 MB of 2.1 GB"; empty: unknown.
std::string describe_size(const RuleInput& input, std::optional<std::size_t> member) {
  if (!member) return {};
  const auto& values = input.members[*member].values;
  const auto size = values.get(model::Metric::kDbSize);
  const auto quota = values.get(model::Metric::kDbQuota);
  if (!size || !quota) return {};
  return fmt::format(": {} of {}", human_bytes(static_cast<std::uint64_t>(*size)),
                     human_bytes(static_cast<std::uint64_t>(*quota)));
}

}  // namespace

Ending ending_of(const model::Alert& alert) {
  return {.lasted = std::max<Duration>(1s, *alert.cleared_at - alert.pending_since - alert.paused),
          .is_unobserved = alert.is_start_unobserved || alert.is_end_unobserved};
}

std::optional<Doubt> doubt_about_end(const RuleInput& input, const model::Alert& alert) {
  const auto* const rule = find_rule(alert.rule);
  const auto needs = rule == nullptr ? kNone : rule->ended.needs;
  if (needs == kNone) return std::nullopt;
  const auto& assessment = input.assessment;
  const auto member = member_of(input, alert);
  const auto unless = [](bool is_known) {
    return is_known ? std::nullopt : std::optional(Doubt{});
  };
  // Disarming needs a quorum. Without one, the members that respond may not know of the alarm.
  if (rule->problem == ProblemKind::kCorruptAlarm && assessment.quorum.has_quorum == false)
    return Doubt{};
  if (needs == kAnyMemberAnswers || !knows_members(input))
    return unless(any_member_answers(assessment));
  if (needs == kMemberConnects)
    return unless(member ? problem_of_member(assessment, *member).empty()
                         : any_member_answers(assessment));
  const auto doubt = [](const std::string& place, std::string_view trouble) {
    return Doubt{fmt::format("{} now has a different problem: {}.", place, trouble)};
  };
  const bool concerns_member = needs == kMemberWorks || needs == kMemberHasLoad;
  if (concerns_member && member) {
    if (assessment.members[*member].state.contact == model::Contact::kUntried) return Doubt{};
    if (needs == kMemberHasLoad && is_busy_for_a_moment(assessment, *member)) return Doubt{};
    if (const auto trouble = problem_of_member(assessment, *member, needs); !trouble.empty())
      return doubt(fmt::format("{} of {}", alert.subject, alert.cluster), trouble);
  }
  if (needs == kMemberWorks || (concerns_member && !member)) return std::nullopt;
  if (assessment.quorum.voters == 0) return std::nullopt;
  // etcd serves clients only once it has a leader, so the time from now on is no outage.
  if (needs == kWritesWork && input.seen.membership.restored_as)
    return Doubt{
        fmt::format("The cluster {} was restored, and is not monitored yet.", alert.cluster)};
  // Metrics prove the end of a load problem also where the monitor may not read keys.
  if (!assessment.quorum.has_quorum && needs != kMemberHasLoad) return Doubt{};
  auto trouble = problem_of_cluster(assessment, needs);
  if (trouble.empty() && needs == kLinksWork) trouble = problem_of_links(input, alert);
  if (trouble.empty() && is_contradicted_by_cut(*rule, assessment)) trouble = kLinksAreCut;
  if (trouble.empty())
    return unless(rule->meaning.kind != HeadlineKind::kOneMoreFailure ||
                  !may_be_at_risk(assessment));
  return doubt("The cluster " + alert.cluster, trouble);
}

bool refutes_end(const model::Assessment& assessment, const model::Alert& resolved) {
  const auto* const rule = find_rule(resolved.rule);
  const auto needs = rule == nullptr ? kNone : rule->ended.needs;
  if (needs == kNone || needs == kAnyMemberAnswers || needs == kMemberConnects) return false;
  if (needs == kMemberWorks || needs == kMemberHasLoad) {
    const auto id = resolved.labels->find("member_id");
    const auto& members = assessment.members;
    const auto member = std::ranges::find_if(members, [&](const model::MemberAssessment& each) {
      return id != resolved.labels->end() && id->second == to_hex(each.id);
    });
    if (member == members.end()) return false;
    const auto index = static_cast<std::size_t>(member - members.begin());
    if (member->state.contact != model::Contact::kUntried &&
        !problem_of_member(assessment, index, needs).empty())
      return true;
    if (needs == kMemberWorks) return false;
    if (assessment.at.steady - member->since < kFirstMeasurement) return true;
  }
  if (assessment.quorum.voters == 0) return false;
  return assessment.outage_since || assessment.service.reads == false ||
         !problem_of_cluster(assessment, needs).empty() ||
         is_contradicted_by_cut(*rule, assessment);
}

std::string ended_text(const RuleInput& input, const model::Alert& alert, const Ending& ending) {
  const auto duration = duration_text(ending);
  const auto member = member_of(input, alert);
  const auto* const rule = find_rule(alert.rule);
  if (rule == nullptr)
    return fmt::format("A problem with {} is resolved. It lasted {}.", alert.cluster, duration);
  // The name of a new member becomes known only when it starts. A certificate is named by its
  // member and its use.
  const auto needs = rule->ended.needs;
  auto subject =
      member && needs != kMemberConnects ? subject_of(input.seen.members[*member]) : alert.subject;
  const bool concerns_member = needs == kMemberWorks || needs == kMemberHasLoad ||
                               subject.ends_with(model::CertificateFacts::kClientUrl);
  if (concerns_member && !member && !subject.empty()) {
    const auto name = member_in(subject);
    const bool has_successor = std::ranges::any_of(
        input.seen.members, [&name](const auto& facts) { return facts.entry.name == name; });
    if (!has_successor) return left_text(alert.rule, subject, alert.cluster, ending);
    return fmt::format("{} of {} has been replaced by a new member.{}", name, alert.cluster,
                       duration_of_loss(alert.rule, ending));
  }
  if (rule->ended.describe_subject != nullptr) subject = rule->ended.describe_subject(subject);
  if (alert.member_state != model::State::kDown) {
    return fmt::format("{} of {} is responding again. This monitor could not reach it for {}.",
                       subject, alert.cluster, duration);
  }
  if (!ending.has_values) {
    return fmt::format(
        "{} may be ongoing on {}{}: there has been no data for 10 minutes. It lasted {}.",
        alert.rule, subject.empty() ? "" : subject + " of ", alert.cluster, duration);
  }
  return fmt::format(fmt::runtime(rule->ended.text), fmt::arg("subject", subject),
                     fmt::arg("cluster", alert.cluster), fmt::arg("duration", duration),
                     fmt::arg("changes", describe_changes_of(input, alert, duration)),
                     fmt::arg("size", describe_size(input, member)));
}

std::string ending_text(std::string_view rule, std::string_view subject) {
  return describe_recovery(problem_of(rule, subject, model::Severity::kWarning, {})).text;
}

std::string left_text(std::string_view rule, std::string_view subject, std::string_view cluster,
                      const Ending& ending) {
  return fmt::format("{} is no longer a member of {}.{}", member_in(subject), cluster,
                     duration_of_loss(rule, ending));
}

std::string ended_user_text(const model::Alert& alert, const Ending& ending, bool has_summary) {
  const auto duration = duration_text(ending);
  // A template may expand to nothing.
  if (has_summary && !alert.summary.empty())
    return fmt::format("Resolved after {}: {}", duration, alert.summary);
  return fmt::format("{} is no longer firing for {}{}. It fired for {}.", alert.rule,
                     alert.subject.empty() ? "" : alert.subject + " of ", alert.cluster, duration);
}

std::string unwatched_text(const model::Alert& alert) {
  return fmt::format(
      "{} was removed from the configuration, so it is unknown whether {} is ongoing.",
      alert.cluster, alert.rule);
}

std::string forgotten_text(std::string_view rule, std::string_view cluster) {
  return fmt::format("The alert {} of {} has not been evaluated since the monitor restarted.", rule,
                     cluster);
}

std::string retired_text(const model::Alert& alert) {
  return fmt::format("The rule {} is no longer used for {}, so its alert has ended.", alert.rule,
                     alert.cluster);
}

}  // namespace etcdmon::alert
