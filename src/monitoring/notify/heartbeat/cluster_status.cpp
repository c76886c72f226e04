#include "notify/heartbeat/cluster_status.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;
using model::Check;
using State = ClusterStatus::State;

// A busy machine may delay a few checks, but not for this long.
constexpr Duration kMinProgressTimeout = 15s;
constexpr int kMissedChecks = 3;

const model::Verdict* find_verdict(const model::ClusterView& view, Check check) {
  const auto& all = view.assessment.verdicts;
  const auto found = std::ranges::find(all, check, &model::Verdict::check);
  return found == all.end() ? nullptr : &*found;
}

bool has_answers(const model::ClusterView& view) {
  // The members' last answers are from before they all became unreachable.
  if (find_verdict(view, Check::kMonitorIsolated) != nullptr) return false;
  return std::ranges::any_of(view.assessment.members, [](const model::MemberAssessment& member) {
    return member.state.responds();
  });
}

// Of the members, or of the configured endpoints while no member is known.
std::vector<Cause> failure_causes(const model::ClusterView& view) {
  std::vector<Cause> causes;
  for (const auto& member : view.assessment.members) {
    if (member.cause != Cause::kNone) causes.push_back(member.cause);
  }
  if (!causes.empty()) return causes;
  for (const auto& endpoint : view.observation.endpoints) {
    if (endpoint.last_error) causes.push_back(endpoint.last_error->cause);
  }
  return causes;
}

// The failure proves that a host of the cluster is reachable.
bool is_answer(Cause cause) {
  return cause == Cause::kRefused || cause == Cause::kReset || cause == Cause::kGoAway ||
         cause == Cause::kTls || cause == Cause::kProtocol;
}

// Which side is at fault if no member answers, and why.
std::pair<const char*, std::string> find_fault(const model::ClusterView& view, bool others_answer) {
  if (const auto* stalled = find_verdict(view, Check::kMonitorStalled))
    return {"monitor", stalled->summary};
  if (others_answer) return {"cluster", "no member is responding, but other clusters are"};
  const auto causes = failure_causes(view);
  if (std::ranges::any_of(causes, is_answer))
    return {"cluster",
            "no member is serving requests, but their hosts are reachable and reject connections"};
  const auto all = [&](Cause cause) {
    return !causes.empty() &&
           std::ranges::all_of(causes, [cause](Cause each) { return each == cause; });
  };
  if (all(Cause::kDns)) return {"monitor", "none of the cluster's host names can be resolved"};
  if (all(Cause::kUnreachable)) return {"monitor", "there is no route to any member"};
  if (all(Cause::kLocal)) return {"monitor", "it cannot open connections"};
  if (const auto* isolated = find_verdict(view, Check::kMonitorIsolated))
    return {"monitor", isolated->summary};
  return {"monitor", "no member is responding or refusing connections"};
}

}  // namespace

std::string_view name_of(State state) {
  switch (state) {
    case State::kHealthy:
      return "healthy";
    case State::kUnhealthy:
      return "unhealthy";
    case State::kUnknown:
      return "unknown";
    case State::kUnwatched:
      return "unwatched";
  }
  return "unwatched";
}

bool all_unknown(const std::vector<ClusterStatus>& clusters) {
  return !clusters.empty() && std::ranges::all_of(clusters, [](const ClusterStatus& status) {
    return status.state == State::kUnknown;
  });
}

std::vector<ClusterStatus> ClusterStatusTracker::update(
    const std::vector<std::string>& names, const std::vector<model::ClusterViewPtr>& views,
    Duration interval, SteadyTime now) {
  std::vector<ClusterStatus> all;
  const auto timeout = std::max(kMinProgressTimeout, interval * kMissedChecks);
  const bool any_answers = std::ranges::any_of(
      views, [](const model::ClusterViewPtr& view) { return view && has_answers(*view); });
  for (std::size_t i = 0; i < names.size(); ++i) {
    static const model::ClusterView kNoView;
    const auto& view = i < views.size() && views[i] ? *views[i] : kNoView;
    auto& status = all.emplace_back(ClusterStatus{.cluster = names[i]});
    const auto& observation = view.observation;
    auto [known, is_new] = progress_.try_emplace(
        names[i], Progress{observation.pulse_rounds, observation.last_health_check, now});
    auto& progress = known->second;
    if (!is_new && (progress.rounds != observation.pulse_rounds ||
                    progress.health_check != observation.last_health_check))
      progress = {observation.pulse_rounds, observation.last_health_check, now};
    if (const auto idle = now - progress.changed_at; idle > timeout) {
      status.state = State::kUnwatched;
      status.why = fmt::format("no check has completed for {}",
                               format_duration(std::chrono::floor<std::chrono::seconds>(idle)));
    } else if (!has_answers(view)) {
      status.state = State::kUnknown;
      std::tie(status.at_fault, status.why) = find_fault(view, any_answers);
    } else if (!view.assessment.healthy.value_or(false)) {
      status.state = State::kUnhealthy;
      const auto& verdicts = view.assessment.verdicts;
      status.why = verdicts.empty() ? "not known yet" : verdicts.front().summary;
    }
  }
  return all;
}

}  // namespace etcdmon::notify
