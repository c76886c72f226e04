#include "alert/words/maintenance/texts.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/problem/present_problems.hpp"
#include "base/short_text.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::Headline;
using model::Maintenance;
using model::Tone;

constexpr std::size_t kLongestText = 50;
constexpr std::size_t kLongestImpact = 90;

std::string describe_pause(const Maintenance& maintenance) {
  const auto& pause = maintenance.longest_pause;
  return pause ? fmt::format("Writes paused for at most {}.", human_duration(pause->length))
               : std::string("No pause in writes was observed.");
}

Headline headline_of_ended(const Maintenance& maintenance) {
  Headline out{.text = "Maintenance has ended.",
               .impact = describe_pause(maintenance),
               .tone = Tone::kOk,
               .since = maintenance.starts_at,
               .until = maintenance.ended_at.value_or(maintenance.until)};
  std::vector<std::string> down;
  for (const auto& member : maintenance.members) {
    if (member.state == model::MaintainedMember::State::kStopped || is_down_out_of_turn(member))
      down.push_back(member.name);
  }
  if (down.empty()) return out;
  const auto rest =
      fmt::format(" {} still down. {}", down.size() == 1 ? "was" : "were", out.impact);
  out.impact = join_to_fit(down, kLongestImpact - rest.size()) + rest;
  out.tone = Tone::kNotice;
  return out;
}

std::string describe_alerts(const model::ClusterView& view) {
  const auto firing = count_serious_alerts(view);
  if (firing == 0) return "no alert needs attention";
  return fmt::format("{} {} attention", firing, firing == 1 ? "alert needs" : "alerts need");
}

}  // namespace

std::ptrdiff_t count_serious_alerts(const model::ClusterView& view) {
  return std::ranges::count_if(*view.alerts, [&view](const model::AlertPtr& alert) {
    const auto problem = problem_of(*alert, &view);
    return problem.fires && alert->severity > model::Severity::kInfo &&
           (!problem.until || is_loss(problem));
  });
}

std::optional<Headline> headline_of(const model::NextStop& next) {
  constexpr std::string_view kSafe = "Safe to restart .";
  if (next.obstacle == model::StopObstacle::kTooFewMembers) return std::nullopt;
  if (next.is_safe()) {
    if (next.member.empty()) return std::nullopt;
    return Headline{.text = fmt::format("Safe to restart {}.",
                                        shorten_name(next.member, kLongestText - kSafe.size())),
                    .impact = next.reason,
                    .tone = Tone::kOk};
  }
  Headline out{
      .text = "Do not stop any other member.", .impact = next.reason, .tone = Tone::kWarning};
  const auto left = next.wait ? fmt::format(" About {} left.", human_duration(*next.wait)) : "";
  if (count_characters(out.impact) + left.size() <= kLongestImpact) out.impact += left;
  return out;
}

Headline headline_of(const Maintenance& maintenance, WallTime now) {
  if (maintenance.ended_at && *maintenance.ended_at < maintenance.starts_at)
    return {.text = "Maintenance was cancelled.",
            .impact = "No alerts were suppressed.",
            .tone = Tone::kOk};
  if (maintenance.ended_at || now >= maintenance.until) return headline_of_ended(maintenance);
  if (now < maintenance.starts_at)
    return {.text = "Maintenance starts at {since}.",
            .impact = "Until then, all alerts are sent.",
            .tone = Tone::kOk,
            .since = maintenance.starts_at,
            .until = maintenance.until};
  auto out =
      headline_of(maintenance.next)
          .value_or(Headline{.text = maintenance.next.is_safe() ? "All members are done."
                                                                : "Do not stop any member.",
                             .impact = maintenance.next.reason,
                             .tone = maintenance.next.is_safe() ? Tone::kOk : Tone::kWarning});
  out.since = maintenance.starts_at;
  out.until = maintenance.until;
  return out;
}

std::string describe_start(const model::ClusterView& view) {
  const auto& members = view.assessment.members;
  const auto up = std::ranges::count_if(
      members, [](const model::MemberAssessment& member) { return member.state.is_up(); });
  const auto& backup = view.backup.last;
  const auto age = backup ? fmt::format("the newest backup is {} old",
                                        human_duration(view.assessment.at.wall - *backup))
                          : std::string("there is no known backup");
  return fmt::format("{} of {} members are up, {}, and {}.", up, members.size(),
                     describe_alerts(view), age);
}

}  // namespace etcdmon::alert
