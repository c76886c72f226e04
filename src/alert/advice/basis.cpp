// What a next step rests on.
#include "alert/advice/advice.hpp"
#include "alert/advice/steps.hpp"
#include "alert/cause/circumstances.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

namespace {

// nullptr: the step names none.
const model::Diagnosis* cause_named_in(const std::string& step, const AdviceFacts& facts) {
  const auto is_named = [&step](const model::Diagnosis& cause) {
    return cause.is_known() && step.find(cause.text) != std::string::npos;
  };
  for (const auto& cause : facts.stated) {
    if (is_named(cause)) return &cause;
  }
  for (const auto& member : facts.members) {
    if (is_named(member.flaps_because)) return &member.flaps_because;
  }
  return is_named(facts.cause) ? &facts.cause : nullptr;
}

}  // namespace

Basis basis_of(const model::Alert& alert, const AdviceFacts& facts,
               const Circumstances* circumstances) {
  // Its summary names the keys and their writer, and then the figures.
  if (alert.rule == kPrefixGrowth) return {alert.summary.substr(0, alert.summary.rfind(": "))};
  const auto& step = *alert.next;
  if (const auto* const cause = cause_named_in(step.text, facts)) {
    // That etcd has stopped does not say why, and a member that stays down has its own alert.
    const bool explains = !is_symptom(cause->kind) && cause->kind != model::CauseKind::kMemberDown;
    return {cause->key().to_text(), !cause->is_confident() || !explains};
  }
  if (step.text.starts_with(kCauseIsUnknown)) return {"unknown", true};
  if (!facts.filling.prefix.empty() && step.text.find(facts.filling.text) != std::string::npos)
    return {"keys " + facts.filling.prefix};
  if (step.touches != kSpaceTouches) return {};
  const bool names_keys = circumstances != nullptr && !facts.filling.last_writes.empty();
  return {"old revisions " + (names_keys ? circumstances->retained_writes.group : "")};
}

}  // namespace etcdmon::alert
