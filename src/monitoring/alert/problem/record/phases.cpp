#include "alert/problem/record/phases.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "alert/rules/ended.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::Evidence;

// A shorter pause does not end an outage.
constexpr std::chrono::seconds kOutageIsOver{5};
// A quorum that is lost again after this time is another outage, also if its alert still fires.
constexpr std::chrono::minutes kNextOutage{1};
// A problem that was hidden for this long may have been repaired and have returned meanwhile.
constexpr std::chrono::minutes kLongAbsence{2};
// Nothing measures these while a member is away.
constexpr auto kNeedsMember = ProblemKind::kFailingRequests | ProblemKind::kPartition;

// The rules of these report different stages, and each states the time of its own.
constexpr auto kInStages = kinds::kLostMember | kinds::kCertificates | ProblemKind::kFewerMembers;

// Whether what the alert states is untrue in this phase.
bool is_break(const model::Alert& alert, Phase phase) {
  const auto* const rule = find_rule(alert.rule);
  if (rule == nullptr) return false;
  if (phase == Phase::kHidden)
    return (kinds::kSymptoms | ProblemKind::kSlowDisk).has(rule->problem);
  return phase == Phase::kEnding && !rule->recurs();
}

// Only a note, such as that a disk is a little slow, may have begun long before the problem.
bool is_only_note(const model::Alert& alert) {
  const auto* const rule = find_rule(alert.rule);
  return alert.severity == model::Severity::kInfo && rule != nullptr &&
         !rule->tuning.limits[static_cast<std::size_t>(model::Severity::kWarning)];
}

// An alert knows only its own outage. Empty unless the incident had others.
std::string describe_total(const model::Incident& incident, Duration own, WallTime now) {
  const auto& outages = incident.outages;
  if (!outages || outages->ongoing_since || outages->ended.size() < 2) return {};
  const auto total = outages->total(now);
  if (human_duration(total) == human_duration(own)) return {};
  return fmt::format(" The outages of this incident total {}{}.",
                     incident.has_blind_spot() ? "at least " : "", human_duration(total));
}

// The time in which the problem of the alert was found; several if note_absence() has divided it.
std::vector<Duration> parts_of(const ProblemRecord& record, const model::Alert& resolved) {
  const auto from =
      kNeedsMember.has(record.key.family) ? resolved.pending_since : *resolved.cleared_at;
  std::vector<Duration> parts;
  for (const auto& [since, until] : record.spans.ended) {
    if (since >= *resolved.cleared_at || until < from) continue;
    parts.push_back(until - since -
                    (since <= resolved.pending_since ? resolved.paused : Duration(0)));
  }
  return parts;
}

}  // namespace

Phase phase_of_firing(const model::Alert& alert, bool has_stopped) {
  switch (alert.evidence) {
    case Evidence::kFound:
      return has_stopped ? Phase::kEnding : Phase::kPresent;
    case Evidence::kEnding:
      return Phase::kEnding;
    case Evidence::kAssumed:
      return Phase::kUnobserved;
    case Evidence::kHidden:
      break;
  }
  // What hides that a member hangs is that it is down.
  return kinds::kLostMember.has(ref_of(alert.rule, {}).kind) ? Phase::kUnobserved : Phase::kHidden;
}

bool set_phase(Report& report, Phase phase, WallTime now) {
  if (report.phase == phase) return false;
  report.phase = phase;
  if (is_break(*report.alert, phase)) report.present_since = WallTime::max();
  if (phase == Phase::kPresent) report.present_since = std::min(report.present_since, now);
  return true;
}

void note_pauses(ProblemRecord& record, WallTime now) {
  if (!kinds::kOutages.has(record.key.family)) return;
  const auto present = std::ranges::find(record.reports, Phase::kPresent, &Report::phase);
  if (present != record.reports.end()) {
    if (!record.paused_at) return;
    const auto& alert = *present->alert;
    if (now - *record.paused_at >= kOutageIsOver)
      record.returned_at =
          std::max(alert.returned_at.value_or(alert.pending_since), *record.paused_at);
    if (record.key.family == ProblemKind::kNoQuorum && now - *record.paused_at >= kNextOutage)
      record.since = *record.returned_at;
    record.paused_at.reset();
    return;
  }
  // Several rules and members may report one outage. Another outage may keep their alerts firing.
  std::optional<WallTime> end;
  for (const auto& report : record.reports) {
    if (!report.alert->cleared_at) return;
    end = std::max(end, report.alert->cleared_at);
  }
  record.paused_at = end;
}

void note_absence(ProblemRecord& record, const model::Assessment& assessment) {
  const auto& subject = record.key.subject;
  const auto is_away = [&subject](const model::MemberAssessment& member) {
    return !member.state.responds() && (subject.empty() || member.name == subject);
  };
  if (!kNeedsMember.has(record.key.family) || std::ranges::none_of(assessment.members, is_away))
    return;
  const auto now = assessment.at.wall;
  for (const auto& report : record.reports) {
    const auto& alert = *report.alert;
    if (report.phase != Phase::kHidden || !alert.cleared_at ||
        now - *alert.cleared_at < kLongAbsence)
      continue;
    record.spans.add({std::max(alert.pending_since, record.since), *alert.cleared_at});
    record.since = now;
  }
}

void note_start(const model::Alert& fired, ProblemRecord& record) {
  const auto lasts_until_then = [&fired](const Report& other) {
    return other.fires() ? other.phase != Phase::kHidden
                         : other.alert->resolved_at >= fired.pending_since;
  };
  const bool has_ended = std::ranges::any_of(record.reports, std::not_fn(&Report::fires));
  if (has_ended && std::ranges::none_of(record.reports, lasts_until_then))
    record.since = fired.pending_since;
}

void add_span(const model::Alert& resolved, ProblemRecord& record) {
  if (!record.is_built_in || kInStages.has(record.key.family) || is_only_note(resolved)) return;
  auto since = std::max(resolved.pending_since, record.since);
  // The problem may have moved here from an alert that had not resolved yet. Only of an outage is
  // such a pause known to be real.
  for (const auto& other : record.reports) {
    if (!other.fires() && other.alert->resolved_at >= since && !is_only_note(*other.alert) &&
        !kinds::kOutages.has(record.key.family))
      since = std::min(since, *other.alert->cleared_at);
  }
  record.spans.add({since, *resolved.cleared_at});
}

std::string end_of(const ProblemRecord& record, const model::Alert& resolved,
                   const RuleInput* input, const model::Incident* incident) {
  auto ending = ending_of(resolved);
  auto text = resolved.summary;
  const auto parts = parts_of(record, resolved);
  if (!parts.empty() && input != nullptr && resolved.is_end_seen && !is_only_note(resolved)) {
    const auto longest = std::ranges::max(parts);
    if (longest >= std::chrono::seconds(1) && longest != ending.lasted) {
      ending.lasted = longest;
      ending.is_unobserved = ending.is_unobserved || parts.size() > 1;
      text = ended_text(*input, resolved, ending);
    }
  }
  if (incident != nullptr && record.key.family == ProblemKind::kNoQuorum)
    text += describe_total(*incident, ending.lasted, *resolved.resolved_at);
  return text;
}

}  // namespace etcdmon::alert
