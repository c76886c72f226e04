#include "alert/routing/cluster_alerts.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "alert/headline/headline.hpp"
#include "alert/headline/names.hpp"
#include "alert/rule.hpp"

namespace etcdmon::alert {

namespace {

// What begins later than this after the end of a cause is not left over from it.
constexpr std::chrono::seconds kNextScrape{15};
constexpr std::size_t kMostRemaining = 2;

// A problem that a stalling member or a slow disk has caused ends without a repair. "Resolved" as
// the first word would tell a reader that nothing is left to do.
bool may_bring_back(const model::NotifiedAlert& remaining, const model::NotifiedAlert& end) {
  const auto cause = notified_problem_of(remaining);
  const auto ended = notified_problem_of(end);
  const bool comes_and_goes =
      (kinds::kCrashLoop | kinds::kFlapping | kinds::kSlowDisk).has(cause.kind);
  return comes_and_goes && remaining.incident == end.incident && !is_same_kind(cause, ended) &&
         can_produce(cause, ended);
}

}  // namespace

NotifiedProblems known_outside(const ClusterAlerts& alerts, const NotificationGroup& group,
                               const std::string& channel) {
  NotifiedProblems known;
  for (const auto& other : alerts) {
    const auto& entry = *other.entry;
    if (other.group == &group || entry.alert.resolved || !entry.is_known_to(channel)) continue;
    if (const auto problem =
            what_still_holds(known_problem(entry, entry.sent.at(channel)), other.evidence))
      known.push_back(*problem);
  }
  return known;
}

std::optional<WallTime> fades_until(const ClusterAlerts& alerts, const model::NotifiedAlert& alert,
                                    WallTime now) {
  const auto effect = notified_problem_of(alert);
  auto until = now;
  for (const auto& other : alerts) {
    const auto& cause = other.entry->alert;
    if (!fades_after(notified_problem_of(cause), effect)) continue;
    if (other.is_found() && effect.kind == ProblemKind::kFewerMembers) return std::nullopt;
    if (cause.resolved && cause.ends_at && effect.since <= *cause.ends_at + kNextScrape)
      until = std::max<WallTime>(until, *cause.ends_at + kFades);
  }
  return until > now ? std::optional(until) : std::nullopt;
}

PreviousMessage::PreviousMessage(const ClusterAlerts& alerts, WallTime at) : at_(at) {
  for (const auto& one : alerts) {
    const auto& alert = one.entry->alert;
    if (alert.resolved) continue;
    const auto problem = notified_problem_of(alert);
    const bool is_ending =
        one.evidence == model::Evidence::kEnding && !find_rule(alert.rule)->recurs();
    if (is_ending || !what_still_holds(problem, one.evidence)) interrupted_.insert(alert.id);
    had_outage_ = had_outage_ || (one.is_found() && stops_writes(alert.rule));
  }
}

void PreviousMessage::note_members(const model::Assessment& assessment) {
  auto missing = assessment.partition.cut_off;
  for (const auto& member : assessment.members) {
    if (!member.state.is_up()) missing.push_back(member.name);
  }
  members_changed_ = members_changed_ || (missing_ && *missing_ != missing);
  missing_ = std::move(missing);
}

bool PreviousMessage::had(const model::NotifiedAlert& alert) const {
  // One such alert continues while one member returns and another one fails.
  if (members_changed_ && ref_of(alert.rule, {}).kind == ProblemKind::kFewerMembers) return false;
  return alert.starts_at <= at_ && !interrupted_.contains(alert.id);
}

void mention_recovery(model::NotifiedAlert& alert) {
  constexpr std::string_view kStill = "The cluster still works";
  if (const auto at = alert.summary.find(kStill); at != std::string::npos)
    alert.summary.replace(at, kStill.size(), "The cluster works again");
}

bool leads_title(std::string_view remaining) {
  return remaining.starts_with(kNowFiring) || remaining.starts_with(kStillFiring);
}

std::vector<std::string> describe_remaining(std::vector<const model::NotifiedAlert*> alerts,
                                            const PreviousMessage* previous,
                                            const model::NotifiedAlert* end) {
  sort_like_headline(alerts);
  NotifiedProblems named;
  std::vector<std::string> texts;
  for (const auto* alert : alerts) {
    const auto problem = notified_problem_of(*alert);
    if (!is_over(problem, named)) continue;
    named.push_back(problem);
    // These sentences are part of a title.
    const auto& title = alert->next.title;
    const bool is_new = previous != nullptr && !previous->had(*alert);
    const auto label = is_new                                           ? kNowFiring
                       : end != nullptr && may_bring_back(*alert, *end) ? kStillFiring
                                                                        : "Not resolved: ";
    texts.push_back(std::string(label) + (title.empty() ? first_sentence(alert->summary) : title));
  }
  std::ranges::stable_partition(texts, &leads_title);
  if (texts.size() <= kMostRemaining) return texts;
  const auto more = texts.size() - kMostRemaining;
  texts.resize(kMostRemaining);
  texts.push_back(fmt::format("{} more {} open.", more, more == 1 ? "problem is" : "problems are"));
  return texts;
}

}  // namespace etcdmon::alert
