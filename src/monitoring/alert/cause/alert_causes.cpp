#include "alert/cause/alert_causes.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "alert/cause/diagnosis.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertState;
using model::Severity;

namespace {

// The commands of some next steps contain the revision of the cluster, which grows all the time.
constexpr std::chrono::seconds kExpires{10};

// The cause of the previous fault is still found while its values fade.
constexpr std::chrono::seconds kIdentifiedAfter{15};

// A shorter gap is no repair: an election, for example, interrupts the evidence for a cut link.
constexpr std::chrono::seconds kShortestPause{5};

// Many faults raise the alerts of these kinds, so the next one may begin before they resolve.
constexpr auto kOfManyFaults = kinds::kSlowRequests | kinds::kEarlySign | kinds::kPartition;

// An alert that fires keeps its cause while the diagnosis finds none, unless it counts elections:
// the next one may have another cause. True: the cause has changed.
bool renew_cause(Alert& alert, model::Diagnosis found) {
  if (!found.is_known()) {
    const bool keeps_cause = alert.state != AlertState::kPending &&
                             ref_of(alert.rule, {}).kind != ProblemKind::kElections;
    return !keeps_cause && std::exchange(alert.cause, nullptr) != nullptr;
  }
  if (alert.cause && alert.cause->key() == found.key() && alert.cause->certainty == found.certainty)
    return false;
  alert.cause = std::make_shared<const model::Diagnosis>(std::move(found));
  return true;
}

// Some problems last for weeks, such as an old backup, and their step does not follow the cluster's
// state. That of a database that is filling up changes with each part of a repair.
bool needs_fresh_step(const Rule& rule, const Alert& alert) {
  if (alert.severity == Severity::kInfo) return false;
  return alert.severity == Severity::kCritical || rule.check ||
         (kinds::kLittleSpace | kinds::kGrowth).has(rule.problem) ||
         !lasts_unnoticed(rule, kind_of(alert.rule, alert.subject), &rule.meaning);
}

// A problem that returns without its first cause is another fault. True: the alert begins anew.
bool identify_fault(AlertRecord& record, const model::Diagnosis& found, Now now) {
  auto& alert = record.alert;
  auto& first = record.first_cause;
  const auto returned = std::exchange(record.paused_until, std::nullopt);
  const bool is_root = found.is_confident() && !is_symptom(found.kind);
  const bool had_root = first.kind != CauseKind::kUnknown;
  const bool is_young = now.wall - alert.pending_since < kCorrectedWithin;
  if (!returned || (!had_root && (!is_root || is_young)) || is_same_cause(first, found.key())) {
    if (is_root && (!had_root || is_young) && !is_healing(first, found.key())) first = found.key();
    return false;
  }
  first = is_root ? found.key() : model::CauseKey();
  alert.pending_since = returned->wall;
  alert.is_start_unobserved = false;
  alert.cause.reset();
  alert.incident.clear();
  if (alert.firing_since) alert.firing_since = now.wall;
  return true;
}

// `has_news`: the facts of diagnoses have changed. Returns whether the alert has changed.
bool renew_problem(AlertRecord& record, RuleDiagnoses& diagnoses, bool has_news, Now now,
                   std::vector<model::AlertEvent>& events) {
  using enum model::Evidence;
  auto& alert = record.alert;
  auto& pause = record.paused_until;
  if (alert.evidence == kEnding && now.steady - record.last_true >= kShortestPause &&
      kOfManyFaults.has(ref_of(alert.rule, {}).kind))
    pause = now;
  // After a restart, a rule may only lack its data.
  if (alert.evidence == kHidden || record.remembered) pause.reset();
  const bool is_due =
      pause ? now.steady - pause->steady >= kIdentifiedAfter : has_news || !events.empty();
  if (alert.evidence != kFound || !is_due) return false;
  auto found = diagnoses.of(alert.rule, alert.subject);
  const bool is_next = identify_fault(record, found, now);
  const bool has_other_cause = renew_cause(alert, std::move(found));
  using enum model::AlertEvent::What;
  if (is_next) events.push_back({alert.firing_since ? kFiring : kPending, alert, now.wall});
  return has_other_cause || is_next;
}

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

}  // namespace

void AlertCauses::set_filling(const Filling& filling) {
  if (filling == filling_) return;
  filling_ = filling;
  changed_at_.reset();
}

void AlertCauses::step(Engine& engine, const RuleInput& input,
                       std::vector<model::AlertEvent>& events) {
  if (engine.state().empty()) return;
  bool is_urgent = !events.empty();
  engine.complete_alerts([&is_urgent](const Rule& rule, const AlertRecord& record) {
    is_urgent = is_urgent || needs_fresh_step(rule, record.alert);
    return false;
  });
  update(input, is_urgent);
  RuleDiagnoses diagnoses({input.seen, input.assessment, input.members, input.circumstances});
  engine.complete_alerts([&](const Rule& /*rule*/, AlertRecord& record) {
    return renew_problem(record, diagnoses, has_news_, input.seen.at, events);
  });
  for (auto& event : events) {
    if (const auto record = engine.state().find(event.alert.id); record != engine.state().end())
      event.alert.cause = record->second.alert.cause;
  }
}

void AlertCauses::update(const RuleInput& input, bool is_urgent) {
  const auto now = input.seen.at.steady;
  // Most clusters always have an alert about their release, and thousands of them cost a lot.
  has_news_ = !changed_at_ || now - *changed_at_ >= kExpires;
  if (!is_urgent && !has_news_) return;
  auto facts = facts_of(input);
  has_news_ = has_news_ || facts != facts_;
  if (has_news_) changed_at_ = now;
  facts_ = std::move(facts);
  revision_ = common_revision(input.seen);
}

AdviceFacts AlertCauses::facts_of(const RuleInput& input) const {
  const Symptoms symptoms{input.seen, input.assessment, input.members, input.circumstances};
  auto facts = advice_facts(input.seen, input.assessment);
  facts.loss.is_suspected = input.is_loss_suspected;
  facts.filling = filling_;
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
    if (next && !next->text.empty()) facts.loss.recovery = next;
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
    if (member != facts.members.end())
      member->waits_for_leader = Measurements(symptoms).waits_for_leader(i);
  }
  facts.stated = stated_causes(symptoms);
  facts.observations = observe(symptoms);
  return facts;
}

}  // namespace etcdmon::alert
