#include "alert/routing/cluster_alerts.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <tuple>

#include <fmt/format.h>

#include "alert/headline/headline.hpp"
#include "alert/rule.hpp"

namespace etcdmon::alert {

namespace {

// What begins later than this after the end of a cause is not left over from it.
constexpr std::chrono::seconds kNextScrape{15};
constexpr std::size_t kMostRemaining = 2;

// It names the problem. Further ones tell what that means for the cluster.
std::string first_sentence(const std::string& summary) {
  const auto end = summary.find(". ");
  return end == std::string::npos ? summary : summary.substr(0, end + 1);
}

}  // namespace

Situation known_outside(const ClusterAlerts& alerts, const NotificationGroup& group,
                        const std::string& channel) {
  Situation known;
  for (const auto& other : alerts) {
    const auto* const sent = other.entry->sent_to(channel);
    if (other.group == &group || other.entry->alert.resolved || sent == nullptr ||
        !sent->is_known())
      continue;
    if (const auto fact = what_still_holds(known_fact(*other.entry, *sent), other.evidence))
      known.push_back(*fact);
  }
  return known;
}

std::optional<WallTime> fades_until(const ClusterAlerts& alerts, const model::NotifiedAlert& alert,
                                    WallTime now) {
  const auto effect = fact_of(alert);
  auto until = now;
  for (const auto& other : alerts) {
    const auto& cause = other.entry->alert;
    if (!fades_after(fact_of(cause), effect)) continue;
    if (other.is_found() && effect.topic == Topic::kFewerMembers) return std::nullopt;
    if (cause.resolved && cause.ends_at && effect.since <= *cause.ends_at + kNextScrape)
      until = std::max<WallTime>(until, *cause.ends_at + kFades);
  }
  return until > now ? std::optional(until) : std::nullopt;
}

PreviousMessage::PreviousMessage(const ClusterAlerts& alerts, WallTime at) : at_(at) {
  for (const auto& one : alerts) {
    const auto& alert = one.entry->alert;
    if (alert.resolved) continue;
    const auto fact = fact_of(alert);
    const bool is_ending =
        one.evidence == model::Evidence::kEnding && !find_rule(alert.rule)->recurs;
    if (is_ending || !what_still_holds(fact, one.evidence)) interrupted_.insert(alert.id);
    if (!one.is_found()) continue;
    had_outage_ = had_outage_ || stops_writes(alert.rule);
    statements_.insert(first_sentence(alert.summary));
  }
}

bool PreviousMessage::had(const model::NotifiedAlert& alert) const {
  // One such alert continues while one member returns and another one fails.
  if (fact_of(alert).topic == Topic::kFewerMembers)
    return statements_.contains(first_sentence(alert.summary));
  return alert.starts_at <= at_ && !interrupted_.contains(alert.id);
}

void mention_recovery(model::NotifiedAlert& alert) {
  constexpr std::string_view kStill = "The cluster still works";
  if (const auto at = alert.summary.find(kStill); at != std::string::npos)
    alert.summary.replace(at, kStill.size(), "The cluster works again");
}

std::vector<std::string> describe_remaining(std::vector<const model::NotifiedAlert*> alerts,
                                            const PreviousMessage* previous) {
  std::ranges::stable_sort(alerts, std::ranges::greater(), [](const model::NotifiedAlert* alert) {
    const auto fact = fact_of(*alert);
    // Topics are declared with causes before their effects.
    return std::tuple(fact.impact, -static_cast<int>(fact.topic), fact.severity);
  });
  Situation named;
  std::vector<std::string> texts;
  for (const auto* alert : alerts) {
    const auto fact = fact_of(*alert);
    if (!is_over(fact, named)) continue;
    named.push_back(fact);
    // These sentences are part of a title.
    const auto& title = alert->next.title;
    const auto label = previous == nullptr || previous->had(*alert) ? "Not resolved: " : kNowFiring;
    texts.push_back(std::string(label) + (title.empty() ? first_sentence(alert->summary) : title));
  }
  std::ranges::stable_partition(texts,
                                [](const auto& text) { return text.starts_with(kNowFiring); });
  if (texts.size() <= kMostRemaining) return texts;
  const auto more = texts.size() - kMostRemaining;
  texts.resize(kMostRemaining);
  texts.push_back(fmt::format("{} more {} open.", more, more == 1 ? "problem is" : "problems are"));
  return texts;
}

}  // namespace etcdmon::alert
