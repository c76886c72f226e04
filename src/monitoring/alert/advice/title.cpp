#include "alert/advice/title.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "alert/headline/headline.hpp"
#include "alert/headline/problem.hpp"
#include "alert/rule.hpp"

namespace etcdmon::alert {

namespace {

// The present diagnosis of the alert's cause, which next steps quote. nullptr: it blames no member.
const model::Diagnosis* find_blame(const model::Alert& alert, const AdviceFacts& facts) {
  if (!alert.cause) return nullptr;
  const auto is_blame = [key = alert.cause->key()](const model::Diagnosis& cause) {
    return !cause.member.empty() && cause.key().agrees_with(key);
  };
  for (const auto& cause : facts.stated) {
    if (is_blame(cause)) return &cause;
  }
  return is_blame(facts.cause) ? &facts.cause : nullptr;
}

// The member that the alert is about; empty: it is about the cluster, or about no member.
std::string member_of_alert(const model::Alert& alert, const AdviceFacts& facts) {
  const auto name = member_in(alert.subject);
  const auto* const rule = find_rule(alert.rule);
  const bool is_of_cluster = rule != nullptr && rule->scope == Scope::kCluster;
  return is_of_cluster || facts.find_member(&AdvisedMember::name, name) == nullptr ? "" : name;
}

std::string problem_without_members(const model::Alert& alert, std::string_view cluster) {
  switch (impact_of(alert.rule, alert.subject)) {
    case model::Impact::kWritesFail:
      return fmt::format("Writes to {} are failing.", cluster);
    case model::Impact::kSomeFail:
      return fmt::format("Some requests to {} are failing.", cluster);
    case model::Impact::kSlow:
      return fmt::format("Requests to {} are slow.", cluster);
    default:
      break;
  }
  const auto* const rule = find_rule(alert.rule);
  const auto headline = rule == nullptr ? std::string_view() : rule->meaning.headline;
  if (headline.empty()) return fmt::format("The cluster {} has a problem.", cluster);
  return fmt::format("{} in {}.", headline.substr(0, headline.size() - 1), cluster);
}

}  // namespace

std::string title_for(const model::Alert& alert, const AdviceFacts& facts) {
  const auto* const cause = find_blame(alert, facts);
  if (cause == nullptr) return {};
  // A disk that is merely slow does not make requests fail.
  if (cause->kind == model::CauseKind::kDisk && !cause->blocks &&
      impact_of(alert.rule, alert.subject) > model::Impact::kSlow)
    return {};
  const auto named = member_of_alert(alert, facts);
  if (named.empty() || named == cause->member || std::ranges::count(cause->members, named) > 0)
    return {};
  return fmt::format("{} {}: {}", problem_without_members(alert, facts.cluster),
                     label_of(cause->certainty), cause->statement());
}

}  // namespace etcdmon::alert
