#include "alert/problem/course.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>

#include <fmt/format.h>

#include "alert/cause/explains.hpp"
#include "alert/rule.hpp"
#include "alert/rules/ended.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::Evidence;

// A shorter pause does not end an outage.
constexpr std::chrono::seconds kOutageIsOver{5};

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

bool note_pauses(ProblemRecord& record, WallTime now) {
  if (!kinds::kOutages.has(record.key.family)) return false;
  const auto present = std::ranges::find(record.reports, Phase::kPresent, &Report::phase);
  if (present != record.reports.end()) {
    if (!record.paused_at) return false;
    const auto& alert = *present->alert;
    if (now - *record.paused_at >= kOutageIsOver)
      record.returned_at =
          std::max(alert.returned_at.value_or(alert.pending_since), *record.paused_at);
    record.paused_at.reset();
    return true;
  }
  // Several rules and members may report one outage. Another outage may keep their alerts firing.
  std::optional<WallTime> end;
  for (const auto& report : record.reports) {
    if (!report.alert->cleared_at) return false;
    end = std::max(end, report.alert->cleared_at);
  }
  return std::exchange(record.paused_at, end) != end;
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
  const auto span = std::ranges::find_if(record.spans.ended, [&](const model::Outage& one) {
    return one.since < *resolved.cleared_at && *resolved.cleared_at <= one.until;
  });
  if (span != record.spans.ended.end() && input != nullptr && resolved.is_end_seen &&
      !is_only_note(resolved)) {
    const auto whole = span->until - span->since - resolved.paused;
    if (whole >= std::chrono::seconds(1) && whole != ending.lasted) {
      ending.lasted = whole;
      text = ended_text(*input, resolved, ending);
    }
  }
  if (incident != nullptr && record.key.family == ProblemKind::kNoQuorum)
    text += describe_total(*incident, ending.lasted, *resolved.resolved_at);
  return text;
}

}  // namespace etcdmon::alert
