#include "alert/words/advice/alert_advice.hpp"

#include <algorithm>
#include <chrono>

#include "alert/cause/diagnosis.hpp"
#include "alert/problem/cause_problem.hpp"
#include "alert/rules/circumstances.hpp"
#include "alert/rules/reported.hpp"
#include "alert/rules/rule.hpp"
#include "alert/words/advice/advice.hpp"

namespace etcdmon::alert {

namespace {

// The commands of some next steps contain the revision of the cluster, which grows all the time.
constexpr std::chrono::seconds kExpires{10};

bool has_few_old_revisions(const model::MemberView& member) {
  constexpr double kMostForEachKey = 1.5;
  const auto keys = member.values.get(model::Metric::kKeys);
  const auto revision = member.values.get(model::Metric::kRevision);
  const auto compacted = member.values.get(model::Metric::kCompactRevision);
  return keys && revision && compacted && *revision - *compacted <= kMostForEachKey * *keys;
}

SpaceFacts space_facts(const RuleInput& input, const AdviceFacts& facts) {
  using enum model::Metric;
  SpaceFacts space{.has_alarm = input.assessment.has_verdict(model::Check::kAlarmNospace),
                   .live_bytes = facts.filling.live_bytes};
  for (std::size_t i = 0; i < std::min(input.members.size(), input.seen.members.size()); ++i) {
    const auto* const member =
        facts.find_member(&AdvisedMember::id, input.seen.members[i].entry.id);
    if (member == nullptr || !member->runs) continue;
    const auto number = [&values = input.members[i].values](model::Metric metric) {
      const auto value = values.get(metric);
      return value ? std::optional(static_cast<std::int64_t>(*value)) : std::nullopt;
    };
    space.files.push_back({.member = member->id,
                           .is_learner = !member->voter,
                           .size = number(kDbSize),
                           .in_use = number(kDbSizeInUse),
                           .quota = number(kDbQuota).value_or(0)});
    space.compaction = std::max(
        space.compaction, compaction_at(number(kCompactRevision).value_or(0), number(kRevision)));
  }
  return space;
}

// An alert continues for a while after its problem, but its step has been done or is not needed.
// Only problems that come and go still need to be looked into.
bool needs_step(const model::Alert& alert) {
  const auto* const rule = find_rule(alert.rule);
  return alert.evidence != model::Evidence::kEnding || rule == nullptr || rule->recurs() ||
         kinds::kSymptoms.has(rule->problem) || rule->problem == ProblemKind::kSlowDisk;
}

AdviceFacts diagnosed_facts(const RuleInput& input, const Filling& filling) {
  const Symptoms symptoms{input.seen, input.assessment, input.members, input.circumstances};
  auto facts = advice_facts(input.seen, input.assessment);
  facts.is_loss_suspected = input.is_loss_suspected;
  facts.filling = filling;
  facts.space = plan_space(space_facts(input, facts));
  facts.has_few_old_revisions = std::ranges::any_of(input.members, &has_few_old_revisions);
  if (const auto* const known = input.circumstances) {
    facts.filling.last_writes = known->retained_writes.sentence;
    facts.filling.last_written = known->retained_writes.group;
    facts.growing = known->growing;
  }
  const auto losses = input.reported_for(kDataLost);
  if (!losses.empty() && input.assessment.has_verdict(model::Check::kDataRolledBack)) {
    const auto& next = losses.front().next;
    if (next && !next->text.empty()) facts.recovery = next;
  }
  facts.cause = diagnose_requests(symptoms);
  facts.cause.evidence.clear();
  for (auto& member : facts.members) {
    if (!input.assessment.has_verdict(model::Check::kMemberFlapping, member.id)) continue;
    member.flaps_because = diagnose(symptoms, name_of(model::Check::kMemberFlapping), member.name);
    member.flaps_because.evidence.clear();
  }
  for (std::size_t i = 0; i < input.seen.members.size(); ++i) {
    const auto member =
        std::ranges::find(facts.members, input.seen.members[i].entry.id, &AdvisedMember::id);
    if (member != facts.members.end()) member->waits_for_leader = waits_for_leader(symptoms, i);
  }
  facts.stated = stated_causes(symptoms);
  facts.observations = observe(symptoms);
  return facts;
}

}  // namespace

bool AlertAdvice::update(const RuleInput& input, bool is_urgent) {
  const auto now = input.seen.at.steady;
  // Most clusters always have an alert about their release, and thousands of them cost a lot.
  const bool has_expired = !changed_at_ || now - *changed_at_ >= kExpires;
  if (!is_urgent && !has_expired) return false;
  auto facts = diagnosed_facts(input, filling_);
  const bool changed = facts != facts_ || has_expired;
  if (changed) changed_at_ = now;
  facts_ = std::move(facts);
  revision_ = common_revision(input.seen);
  return changed;
}

model::Advice AlertAdvice::of(const model::Alert& alert, StepKey& step_key) const {
  step_key = {};
  if (!needs_step(alert)) return {};
  const auto member = alert.labels->find("member_id");
  const auto id = member == alert.labels->end() ? std::nullopt : parse_hex(member->second);
  auto advice = advise({.facts = facts_,
                        .access = access_,
                        .rule = alert.rule,
                        .subject = alert.subject,
                        .member = MemberId{id.value_or(0)},
                        .revision = revision_,
                        .since = alert.pending_since,
                        .step_key = &step_key});
  advice.title = title_for(alert, facts_);
  return advice;
}

model::Advice AlertAdvice::of(const model::Verdict& verdict, const RuleInput& input) const {
  const auto facts = diagnosed_facts(input, filling_);
  return advise({.facts = facts,
                 .access = access_,
                 .rule = rule_of(verdict),
                 .subject = verdict.subject,
                 .member = verdict.member,
                 .revision = common_revision(input.seen),
                 .since = input.seen.at.wall - (input.seen.at.steady - verdict.since)});
}

model::Lead AlertAdvice::of(const model::Diagnosis& cause, WallTime since,
                            const RuleInput& input) const {
  const auto* const member = input.assessment.find_member(cause.member);
  const auto rule = rule_for_cause(cause);
  auto facts = diagnosed_facts(input, filling_);
  if (cause.culprit == model::culprits::kMonitorLink) facts.cause = cause;
  return {std::string(rule), cause.member, model::Severity::kWarning,
          advise({.facts = facts,
                  .access = access_,
                  .rule = rule,
                  .subject = cause.member,
                  .member = member == nullptr ? MemberId{} : member->id,
                  .revision = common_revision(input.seen),
                  .since = std::min(since, start_of_diagnosed_problem(input.assessment))})};
}

}  // namespace etcdmon::alert
