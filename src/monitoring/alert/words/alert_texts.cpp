#include "alert/words/alert_texts.hpp"

#include <utility>

#include <fmt/format.h>

#include "alert/words/advice/advice.hpp"
#include "alert/words/headline/headline.hpp"

namespace etcdmon::alert {

namespace {

// An alert continues for a while after its problem, but its step has been done or is not needed.
// Only problems that come and go still need to be looked into.
bool needs_step(const model::Alert& alert) {
  const auto* const rule = find_rule(alert.rule);
  return alert.evidence != model::Evidence::kEnding || rule == nullptr || rule->recurs() ||
         kinds::kSymptoms.has(rule->problem) || rule->problem == ProblemKind::kSlowDisk;
}

// It depends on the rule and on the state of the cluster, not on the measured value.
model::Advice next_step_of(AlertRecord& record, const AlertCauses& causes,
                           const EtcdAccess& access) {
  const auto& alert = record.alert;
  record.step_key = {};
  if (!needs_step(alert)) return {};
  const auto member = alert.labels->find("member_id");
  const auto id = member == alert.labels->end() ? std::nullopt : parse_hex(member->second);
  auto advice = advise({.facts = causes.facts(),
                        .access = access,
                        .rule = alert.rule,
                        .subject = alert.subject,
                        .member = MemberId{id.value_or(0)},
                        .revision = causes.revision(),
                        .since = alert.pending_since,
                        .step_key = &record.step_key});
  advice.title = title_for(alert, causes.facts());
  return advice;
}

// Each returns whether it has changed the alert.

bool renew_step(AlertRecord& record, const AlertCauses& causes, const EtcdAccess& access) {
  auto& alert = record.alert;
  const bool is_current =
      !causes.has_news() && alert.evidence != model::Evidence::kEnding && !alert.next->text.empty();
  if (record.has_own_next || is_current) return false;
  auto next = next_step_of(record, causes, access);
  if (next == *alert.next) return false;
  alert.next = std::move(next);
  return true;
}

bool renew_hidden_text(AlertRecord& record) {
  auto& alert = record.alert;
  if (alert.evidence != model::Evidence::kHidden) return false;
  auto text = record.obstacle == Obstacle::kNone ? ending_text(alert.rule, alert.subject)
                                                 : hidden_text(alert, record.obstacle);
  if (alert.summary == text) return false;
  alert.summary = std::move(text);
  alert.summary_after_outage.clear();
  alert.detail.clear();
  return true;
}

}  // namespace

void word_alerts(Engine& engine, const AlertCauses& causes, const EtcdAccess& access,
                 std::span<model::AlertEvent> events) {
  engine.complete_alerts([&](const Rule& /*rule*/, AlertRecord& record) {
    const bool has_other_text = renew_hidden_text(record);
    return renew_step(record, causes, access) || has_other_text;
  });
  for (auto& event : events) {
    const auto record = engine.state().find(event.alert.id);
    event.alert.next =
        record == engine.state().end() ? SharedValue<model::Advice>() : record->second.alert.next;
  }
}

std::string hidden_text(const model::Alert& alert, Obstacle obstacle) {
  const auto of_member = [&alert](std::string_view fault) {
    return fmt::format("{} of {} now has a different problem: {}.", alert.subject, alert.cluster,
                       fault);
  };
  const auto of_cluster = [&alert](std::string_view fault) {
    return fmt::format("The cluster {} now has a different problem: {}.", alert.cluster, fault);
  };
  switch (obstacle) {
    case Obstacle::kMemberSilent:
      return of_member("it is not responding");
    case Obstacle::kMemberCutOff:
      return of_member("it cannot reach the leader");
    case Obstacle::kNotReplaced:
      return fmt::format("{} was removed from {}, and no new member has taken its place yet.",
                         alert.subject, alert.cluster);
    case Obstacle::kRestored:
      return fmt::format("The cluster {} was restored, and is not monitored yet.", alert.cluster);
    case Obstacle::kNoQuorum:
      return of_cluster("it is not accepting writes");
    case Obstacle::kTooFewMembers:
      return of_cluster("too few of its members are up");
    case Obstacle::kTwoLeaders:
      return of_cluster("two members claim to be the leader");
    case Obstacle::kWritesRefused:
      return of_cluster("it refuses all writes");
    case Obstacle::kReadsTimeOut:
      return of_cluster("its reads are timing out");
    case Obstacle::kLinksCut:
      return of_cluster("members are cut off from each other");
    case Obstacle::kLinksOfAbsentMember:
      return of_cluster("not all of its members are up");
    case Obstacle::kLinksUnmeasured:
      return of_cluster("some of its links have not been measured yet");
    case Obstacle::kNone:
    case Obstacle::kUnobserved:
      break;
  }
  return alert.summary;
}

std::string ending_text(std::string_view rule, std::string_view subject) {
  return describe_recovery(problem_of(rule, subject, model::Severity::kWarning, {})).text;
}

}  // namespace etcdmon::alert
