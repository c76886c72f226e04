#include "alert/rules/impact.hpp"

#include <algorithm>

namespace etcdmon::alert {

using model::Impact;

HeadlineKind kind_of(std::string_view rule, std::string_view subject) {
  const auto* const known = find_rule(rule);
  const auto kind = known == nullptr ? HeadlineKind::kOther : known->meaning.kind;
  // Applications do not use the other certificates.
  if (kind == HeadlineKind::kCertificateExpired &&
      !subject.ends_with(model::CertificateFacts::kClientUrl))
    return HeadlineKind::kOther;
  return kind;
}

std::string member_in(std::string_view subject) {
  constexpr auto kUse = model::CertificateFacts::kClientUrl;
  if (subject.ends_with(kUse)) subject.remove_suffix(std::min(kUse.size() + 1, subject.size()));
  return std::string(subject);
}

Impact impact_of(HeadlineKind kind, const Meaning* meaning) {
  using enum HeadlineKind;
  switch (kind) {
    case kCorruptAlarm:
    case kDifferentData:
    case kTwoLeaders:
      return Impact::kWrongData;
    case kQuorumLost:
    case kDatabaseFull:
    case kNoLeader:
      return Impact::kWritesFail;
    case kCertificateExpired:
    case kNetworkSplit:
    case kMemberNotServing:
      return Impact::kSomeFail;
    case kReadsSlow:
    case kRequestsSlow:
    case kElection:
      return Impact::kSlow;
    case kOther:
      return meaning == nullptr ? Impact::kNone : meaning->level;
    default:
      return Impact::kNone;
  }
}

Impact impact_of(std::string_view rule, std::string_view subject) {
  const auto* const built_in = find_rule(rule);
  return impact_of(kind_of(rule, subject), built_in == nullptr ? nullptr : &built_in->meaning);
}

bool stops_writes(std::string_view rule) {
  return impact_of(rule, {}) == Impact::kWritesFail ||
         kind_of(rule, {}) == HeadlineKind::kCorruptAlarm;
}

bool lasts_unnoticed(const Rule& rule, HeadlineKind kind, const Meaning* meaning) {
  using enum ProblemKind;
  if (kind != HeadlineKind::kOther || impact_of(kind, meaning) != Impact::kNone ||
      (rule.check && definition_of(*rule.check).effect == model::CheckEffect::kUnhealthy))
    return false;
  return !(kinds::kLosses | kinds::kConsequences | kSlowDisk | kMonitorIsolated | kMonitorSlow)
              .has(rule.problem);
}

}  // namespace etcdmon::alert
