#include "alert/words/conclusion/members.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/words/headline/headline.hpp"
#include "model/periods.hpp"

namespace etcdmon::alert {

namespace {

using model::ClusterView;
using model::DisplayedState;
using model::MemberAssessment;
using model::MemberDisplay;
using model::Severity;
using model::Tone;

std::optional<WallTime> wall_time_in(const ClusterView& view, SteadyTime time) {
  if (time == SteadyTime{}) return std::nullopt;
  const auto now = view.assessment.at;
  return now.wall - (now.steady - time);
}

// `value_of` returns the current value of a metric.
model::ExceededLimits find_exceeded(std::span<const MetricLimit> limits, const auto& value_of) {
  model::ExceededLimits exceeded;
  auto metric = model::Metric::kCount;
  std::optional<double> value;
  for (const auto& limit : limits) {
    // The limits of a rule are adjacent.
    if (limit.metric != metric) {
      metric = limit.metric;
      value = value_of(metric);
    }
    if (!value) continue;
    const auto whole = limit.share_of ? value_of(*limit.share_of) : std::optional(1.0);
    if (!whole || *value <= limit.above * *whole) continue;
    const model::ExceededLimit found{limit.metric, limit.severity, limit.above * *whole};
    const auto known = std::ranges::find(exceeded, limit.metric, &model::ExceededLimit::metric);
    if (known == exceeded.end())
      exceeded.push_back(found);
    else if (found.severity > known->severity)
      *known = found;
  }
  return exceeded;
}

// nullopt: the member answers the monitor.
std::optional<std::pair<DisplayedState, Tone>> state_by_reach(const MemberAssessment& member) {
  using enum DisplayedState;
  using model::Reach;
  if (member.reach == Reach::kMisAddressed) return std::pair(kMisAddressed, Tone::kWarning);
  // The reach is only a symptom of these states.
  if (member.state == model::State::kStarting) return std::pair(kStarting, Tone::kWarning);
  if (member.state == model::State::kOutOfReach) return std::pair(kOutOfReach, Tone::kWarning);
  // A silent member may work, unless a peer or its own host says that it does not.
  const auto of_silence = member.state == model::State::kUnknown ? Tone::kUnknown : Tone::kCritical;
  switch (member.reach) {
    case Reach::kUnknown:
      return std::pair(kUnknown, Tone::kUnknown);
    case Reach::kUnreachable:
      return std::pair(kUnreachable, of_silence);
    case Reach::kHung:
      return std::pair(kHung, of_silence);
    case Reach::kSuspect:
      return std::pair(kSuspect, Tone::kWarning);
    case Reach::kBackendBusy:
      return std::pair(kBackendBusy, Tone::kWarning);
    case Reach::kDefragmenting:
      return std::pair(kDefragmenting, Tone::kNotice);
    case Reach::kNotAuthorised:
      return std::pair(kNotAuthorised, Tone::kWarning);
    case Reach::kUnstarted:
      return std::pair(kUnstarted, Tone::kWarning);
    case Reach::kMisAddressed:
    case Reach::kReachable:
      break;
  }
  return std::nullopt;
}

// nullopt: the member answers the monitor, and has a leader.
std::optional<MemberDisplay> display_without_service(const ClusterView& view,
                                                     const MemberAssessment& member) {
  if (const auto found = state_by_reach(member))
    return MemberDisplay{found->first, found->second, wall_time_in(view, member.since)};
  const auto& judged = view.assessment;
  if (std::ranges::count(judged.partition.cut_off, member.name) > 0) {
    const auto cut =
        std::ranges::find(judged.verdicts, model::Check::kPartition, &model::Verdict::check);
    // A member may serve for a day, and then be cut off before its state changes.
    const auto since = cut != judged.verdicts.end() ? cut->since
                       : member.state.serves()      ? SteadyTime{}
                                                    : member.state.since;
    return MemberDisplay{DisplayedState::kCutOff, Tone::kWarning, wall_time_in(view, since)};
  }
  // A read may succeed before the answers to Status name the new leader.
  if (judged.leader.disputed || (!judged.leader.leader && judged.service.reads != true))
    return MemberDisplay{DisplayedState::kNoLeader, Tone::kWarning};
  return std::nullopt;
}

MemberDisplay display_in_service(const ClusterView& view, const MemberAssessment& member,
                                 const model::MetricValues& values) {
  using enum DisplayedState;
  using model::Metric;
  if (member.state == model::State::kUnknown) return {};
  if (member.state != model::State::kServing) {
    return {member.state == model::State::kSlow ? kSlow : kFailing, Tone::kWarning,
            wall_time_in(view, member.state.since)};
  }
  if (member.healthy == false) return {kUnhealthy, Tone::kWarning};
  // etcd raises its alarm only on the member that received the rejected write.
  if (const auto quota = values.get(Metric::kDbQuota);
      quota > 0.0 && values.get(Metric::kDbSize) > quota)
    return {kOverQuota, Tone::kWarning};
  const auto started = values.get(Metric::kProcessStartTime);
  // The value comes from a page of metrics, which may contain anything.
  const std::chrono::duration<double> now = view.assessment.at.wall.time_since_epoch();
  if (!started || *started <= 0 || *started > 2 * now.count())
    return {kReachable, Tone::kOk, wall_time_in(view, member.since)};
  return {kUp, Tone::kOk, WallTime(std::chrono::seconds(static_cast<std::int64_t>(*started)))};
}

// The worst problem of a warning or a critical alert that fires for the member. A present problem
// comes before an ended one, and the ranking decides between equally severe ones.
std::optional<Problem> worst_problem_on(const ClusterView& view, std::string_view member,
                                        std::span<const Problem> of_alerts) {
  const auto counts = [&](std::string_view rule, std::string_view subject, Severity severity) {
    return severity > Severity::kInfo && subject == member &&
           !(view.maintenance &&
             is_expected(*view.maintenance, rule, subject, view.assessment.at.wall));
  };
  const Problem* worst = nullptr;
  const auto is_worse = [&worst](bool is_present, Severity severity) {
    return worst == nullptr ||
           std::pair(is_present, severity) > std::pair(!worst->until, worst->severity);
  };
  for (const auto& problem : of_alerts) {
    if (problem.fires && counts(problem.rule, problem.subject, problem.severity) &&
        is_worse(!problem.until, problem.severity))
      worst = &problem;
  }
  // The problems of users' rules are not ranked. The most severe alerts come first.
  for (const auto& alert : *view.alerts) {
    if (alert->severity == Severity::kInfo || !is_worse(true, alert->severity)) break;
    if (alert->state == model::AlertState::kFiring &&
        counts(alert->rule, alert->subject, alert->severity) && find_rule(alert->rule) == nullptr)
      return problem_of(*alert, &view);
  }
  return worst == nullptr ? std::nullopt : std::optional(*worst);
}

void add_problem(const Problem& problem, MemberDisplay& display) {
  const bool looks_healthy = display.tone == Tone::kOk;
  if (problem.until) {
    if (looks_healthy)
      display = {DisplayedState::kRecovered, Tone::kOk, problem.until, describe_recovery(problem)};
    return;
  }
  if (looks_healthy || display.state == DisplayedState::kUnknown)
    display.state = DisplayedState::kAlerting;
  display.tone = problem.severity == Severity::kCritical ? Tone::kCritical : Tone::kWarning;
  display.since = problem.since;
  display.problem = describe(problem);
}

void mark_lag_and_certificate(std::string_view member, std::span<const Problem> of_alerts,
                              MemberDisplay& display) {
  for (const auto& problem : of_alerts) {
    // The subject of a certificate is "infra2 client url".
    const std::string_view subject = problem.subject;
    if (problem.until || !subject.starts_with(member) ||
        (subject.size() > member.size() && subject[member.size()] != ' '))
      continue;
    const auto severity = std::optional(problem.severity);
    if (problem.rule == "RevisionStall" || problem.rule == name_of(model::Check::kLearnerLagging))
      display.lag = std::max(display.lag, severity);
    else if (problem.kind == HeadlineKind::kCertificateExpired ||
             problem.rule == name_of(model::Check::kCertificateExpiry))
      display.certificate = std::max(display.certificate, severity);
  }
}

}  // namespace

std::vector<MemberDisplay> member_displays(const ClusterView& view,
                                           std::span<const Problem> of_alerts,
                                           std::span<const MetricLimit> limits) {
  const auto count = std::min(view.assessment.members.size(), view.members.size());
  std::vector<MemberDisplay> displays;
  displays.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    const auto& member = view.assessment.members[i];
    const auto& measured = view.members[i];
    auto display = display_without_service(view, member);
    if (!display) {
      display = display_in_service(view, member, measured.values);
      if (const auto problem = worst_problem_on(view, member.name, of_alerts))
        add_problem(*problem, *display);
    }
    display->exceeded = find_exceeded(limits, [&measured](model::Metric metric) {
      return model::value_in(model::Period::kNow, measured, metric);
    });
    mark_lag_and_certificate(member.name, of_alerts, *display);
    displays.push_back(*std::move(display));
  }
  return displays;
}

model::ExceededLimits exceeded_by_cluster(const ClusterView& view,
                                          std::span<const MemberDisplay> members,
                                          std::span<const MetricLimit> limits) {
  std::vector<MetricLimit> relevant;
  for (const auto& member : members) {
    for (const auto& exceeded : member.exceeded) {
      if (std::ranges::count(relevant, exceeded.metric, &MetricLimit::metric) > 0) continue;
      for (const auto& limit : limits) {
        if (limit.metric == exceeded.metric) relevant.push_back(limit);
      }
    }
  }
  return find_exceeded(relevant, [&view](model::Metric metric) {
    return model::total_in(model::Period::kNow, view.members, metric);
  });
}

}  // namespace etcdmon::alert
