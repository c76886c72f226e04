#include "notify/sending/daily_digest.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/routing/notification_router.hpp"
#include "alert/rules/reported.hpp"
#include "alert/words/notified_alert.hpp"
#include "model/texts.hpp"

namespace etcdmon::notify {

namespace {

using model::NotifiedAlert;

constexpr int kMostDays = 7;

// An alert with its newest event.
struct Candidate {
  model::Alert alert;
  WallTime changed_at;
  model::Severity highest;
};

std::vector<Candidate> candidates_of(const std::vector<model::AlertEvent>& history) {
  std::map<std::string, Candidate> found;
  for (const auto& event : history) {
    const auto& alert = event.alert;
    // Unusual values are sent only by channels with `min_severity: info`.
    if (alert.state == model::AlertState::kPending || alert.rule == alert::kAnomaly) continue;
    const Candidate newest{.alert = alert, .changed_at = event.at, .highest = alert.severity};
    auto& known = found.try_emplace(alert.id, newest).first->second;
    known.highest = std::max(known.highest, alert.severity);
  }
  std::vector<Candidate> infos;
  for (auto& [id, candidate] : found) {
    // Alerts that were more severe at any time had messages of their own.
    if (candidate.highest == model::Severity::kInfo) infos.push_back(std::move(candidate));
  }
  return infos;
}

bool is_muted(const alert::Route& route, const alert::RoutingOptions& routing, WallTime at) {
  return !muting_times(routing, route, at).empty();
}

bool is_silenced(const Candidate& candidate, const std::vector<alert::Silence>& silences,
                 WallTime now) {
  return std::ranges::any_of(silences, [&](const alert::Silence& silence) {
    return (silence.active(now) || silence.active(candidate.changed_at)) &&
           all_match(silence.matchers, *candidate.alert.labels);
  });
}

// True: the alert belongs to a route of this channel, and no digest has had this change.
bool is_news(const Candidate& candidate, const std::string& channel, const DigestInput& input,
             WallTime now) {
  const auto& routing = input.routing;
  return std::ranges::any_of(
      routes_for(routing.root, *candidate.alert.labels), [&](const alert::Route* route) {
        if (std::ranges::find(route->channels, channel) == route->channels.end()) return false;
        auto reported_until = input.last;
        for (int i = 0; i < kMostDays && is_muted(*route, routing, reported_until); ++i)
          reported_until = input.previous(reported_until);
        return candidate.changed_at >= reported_until && !is_muted(*route, routing, now);
      });
}

// One line for the same rule on several members.
std::vector<NotifiedAlert> merge(const std::vector<NotifiedAlert>& alerts) {
  std::map<std::tuple<bool, std::string, std::string>, std::vector<const NotifiedAlert*>> lines;
  for (const auto& alert : alerts)
    lines[{alert.resolved, alert.cluster, alert.rule}].push_back(&alert);
  std::vector<NotifiedAlert> merged;
  for (const auto& [key, same] : lines) {
    auto& line = merged.emplace_back(*same.front());
    if (same.size() == 1) continue;
    std::vector<std::string> others;
    for (std::size_t i = 1; i < same.size(); ++i) others.push_back(same[i]->subject);
    line.summary += fmt::format(" Also {}.", model::join_names(others));
    others.insert(others.begin(), line.subject);
    line.subject = fmt::format("{}", fmt::join(others, ", "));
  }
  return merged;
}

}  // namespace

WallTime history_start(const DigestInput& input) {
  return input.routing.mute_times.empty() ? input.last : input.last - std::chrono::days(kMostDays);
}

std::vector<model::Notification> make_digest(const DigestInput& input,
                                             const std::vector<model::AlertEvent>& history,
                                             WallTime now) {
  auto candidates = candidates_of(history);
  std::erase_if(candidates, [&](const Candidate& candidate) {
    return is_silenced(candidate, input.silences, now);
  });
  std::vector<model::Notification> messages;
  for (const auto& [channel, filter] : input.routing.channels) {
    if (!filter.enabled || !filter.has_digest) continue;
    std::vector<NotifiedAlert> alerts;
    for (const auto& candidate : candidates) {
      const bool wanted =
          candidate.alert.state == model::AlertState::kFiring || filter.accepts_resolved();
      if (wanted && is_news(candidate, channel, input, now))
        alerts.push_back(alert::to_notified(candidate.alert));
    }
    if (alerts.empty()) continue;
    auto& message = messages.emplace_back();
    message.channel = channel;
    // The same from all monitors that share a queue.
    message.dedup_key = "digest-" + to_rfc3339(now).substr(0, 10);
    message.group_key = message.dedup_key;
    message.kind = model::NotificationKind::kDigest;
    message.alerts = merge(alerts);
    message.created_at = now;
  }
  return messages;
}

}  // namespace etcdmon::notify
