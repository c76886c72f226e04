#include "alert/advice/title.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "alert/headline/headline.hpp"
#include "alert/rule.hpp"
#include "model/texts.hpp"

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

// Empty: it names none.
std::string_view first_member_in(std::string_view text, const AdviceFacts& facts) {
  std::string_view first;
  auto first_at = std::string_view::npos;
  for (const auto& member : facts.members) {
    const auto at = model::find_word(text, member.name);
    if (at == std::string_view::npos || at > first_at) continue;
    // Of "etcd" and "etcd-2", the longer one is meant.
    if (at < first_at || member.name.size() > first.size()) first = member.name;
    first_at = at;
  }
  return first;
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
  const auto named = first_member_in(alert.summary, facts);
  if (named.empty() || named == cause->member || std::ranges::count(cause->members, named) > 0)
    return {};
  return fmt::format("{} {}: {}", problem_without_members(alert, facts.cluster),
                     label_of(cause->certainty), cause->statement());
}

}  // namespace etcdmon::alert
