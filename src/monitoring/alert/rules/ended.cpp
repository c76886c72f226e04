#include "alert/rules/ended.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/rules/impact.hpp"
#include "alert/rules/leader_changes.hpp"
#include "alert/rules/rule.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

using enum Condition;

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

std::string ended_text(const RuleInput& input, const model::Alert& alert, const Ending& ending) {
  const auto duration = duration_text(ending);
  const auto member = member_of(input, alert);
  const auto* const rule = find_rule(alert.rule);
  if (rule == nullptr)
    return fmt::format("A problem with {} is resolved. It lasted {}.", alert.cluster, duration);
  if (const auto reported_text = rule->ended.reported_text; reported_text != nullptr)
    if (auto text = reported_text(input); !text.empty()) return text;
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
