#include "app/lost_coverage.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "alert/engine/engine_state.hpp"
#include "alert/rules/about_monitor.hpp"
#include "model/texts.hpp"
#include "notify/test_message.hpp"
#include "os/machine.hpp"

namespace etcdmon::app {

namespace {

using ChannelsByCluster = std::map<std::string, std::set<std::string>>;

constexpr const char* kCoverageLost = "CoverageLost";

// A lost quorum stands for the critical alerts: a route for some other rule does not replace it.
ChannelsByCluster critical_channels(const Settings& settings) {
  const auto routing = settings.alerts.routes().value_or(alert::RoutingOptions());
  ChannelsByCluster all;
  for (const auto& cluster : settings.clusters) {
    auto labels = routing.labels_of(cluster.name);
    labels.insert({{"alertname", "QuorumLost"},
                   {"cluster", cluster.name},
                   {"instance", cluster.name},
                   {"severity", "critical"}});
    auto& channels = all[cluster.name];
    for (const auto* const route : alert::routes_for(routing.root, labels)) {
      channels.insert(route->channels.begin(), route->channels.end());
      channels.insert(route->escalate_to.begin(), route->escalate_to.end());
    }
    std::erase_if(channels, [&routing](const std::string& name) {
      return !routing.filter_of(name).accepts_firing(model::Severity::kCritical);
    });
  }
  return all;
}

std::string some_clusters(std::vector<std::string> names) {
  constexpr std::size_t kMostShown = 10;
  if (names.size() > kMostShown) {
    const auto others = names.size() - (kMostShown - 1);
    names.resize(kMostShown - 1);
    names.push_back(fmt::format("{} other clusters", others));
  }
  return model::join_names(names);
}

model::Notification notice_of(const LostCoverage& lost, const std::string& channel, WallTime now) {
  model::Notification notice{.channel = channel, .created_at = now};
  auto& shown = notice.alerts.emplace_back();
  shown.cluster = alert::kThisMonitor;
  shown.rule = kCoverageLost;
  shown.summary = to_string(lost);
  shown.id = alert::fingerprint(shown.cluster, shown.rule, shown.summary);
  // Removing a cluster is routine. Watching one without being able to tell anyone is not.
  shown.severity = lost.unheard.empty() ? model::Severity::kWarning : model::Severity::kCritical;
  shown.detail =
      fmt::format("The configuration of the monitor on {} has changed.", os::host_name());
  shown.next.text =
      "If that was not intended, check whether the file is truncated, and apply the complete one. "
      "This notice is sent once, and does not resolve by itself.";
  shown.labels = {{"alertname", shown.rule},
                  {"cluster", shown.cluster},
                  {"instance", shown.cluster},
                  {"severity", std::string(name_of(shown.severity))}};
  shown.starts_at = now;
  notice.group_key = notice.dedup_key = shown.id;
  return notice;
}

}  // namespace

LostCoverage lost_coverage(const Settings& before, const Settings& after) {
  const auto remaining = critical_channels(after);
  LostCoverage lost;
  for (const auto& [cluster, channels] : critical_channels(before)) {
    const auto kept = remaining.find(cluster);
    if (kept == remaining.end())
      lost.dropped.push_back(cluster);
    else if (kept->second.empty() && !channels.empty())
      lost.unheard.push_back(cluster);
  }
  return lost;
}

std::string to_string(const LostCoverage& lost) {
  std::string text;
  if (!lost.unheard.empty())
    text = fmt::format("Critical alerts of {} no longer reach any channel.",
                       some_clusters(lost.unheard));
  if (!lost.dropped.empty())
    text += fmt::format("{}The monitor no longer watches {}.", text.empty() ? "" : " ",
                        some_clusters(lost.dropped));
  return text;
}

std::vector<CoverageNotice> coverage_notices(const Settings& before, const Settings& after,
                                             WallTime now) {
  const auto lost = lost_coverage(before, after);
  const auto channels = critical_channels(before);
  // A team's channel learns only of that team's clusters.
  std::map<std::string, LostCoverage> by_channel;
  for (const auto list : {&LostCoverage::dropped, &LostCoverage::unheard}) {
    for (const auto& cluster : lost.*list)
      for (const auto& channel : channels.at(cluster))
        (by_channel[channel].*list).push_back(cluster);
  }
  if (by_channel.empty()) return {};
  const auto alerts = std::make_shared<const AlertSettings>(before.alerts);
  std::vector<CoverageNotice> notices;
  for (const auto& [channel, own] : by_channel)
    notices.push_back({notice_of(own, channel, now), alerts});
  return notices;
}

Task<notify::Outcome> send_notice(const CoverageNotice& notice, net::OutboundTransport& outbound) {
  const auto channel = notice.alerts->find_channel(notice.message.channel);
  if (!channel) co_return notify::outcome_of_error(channel.error());
  const auto sent = co_await notify::send_test_message(*channel, notice.alerts->external_url,
                                                       outbound, notice.message);
  co_return sent ? sent->outcome : notify::outcome_of_error(sent.error());
}

}  // namespace etcdmon::app
