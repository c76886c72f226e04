#include "alert/routing/cluster_alerts.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

#include <fmt/format.h>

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

std::vector<std::string> describe_remaining(std::vector<const model::NotifiedAlert*> alerts) {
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
    if (texts.size() < kMostRemaining)
      texts.push_back("Not resolved: " + (title.empty() ? first_sentence(alert->summary) : title));
  }
  if (const auto more = named.size() - texts.size(); more > 0)
    texts.push_back(
        fmt::format("{} more {} open.", more, more == 1 ? "problem is" : "problems are"));
  return texts;
}

}  // namespace etcdmon::alert
