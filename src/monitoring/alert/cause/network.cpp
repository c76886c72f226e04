// The network as a cause: links that are cut, and packets that the monitor's own link loses.
#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/cause/searches.hpp"
#include "alert/rules/readings.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;

// The members that have lost all others, or the two ends of the only broken link. Empty: the
// matrix does not show yet whether the other links of these ends work.
std::vector<MemberId> ends_of_cut(const model::Assessment& assessment) {
  const auto& groups = assessment.partition.groups;
  if (groups.size() == 2 && groups[0].size() > groups[1].size()) return groups[1];
  // The other members are down.
  if (groups.size() == 2 && groups[0].size() == 1) return {groups[0].front(), groups[1].front()};
  const auto& peers = assessment.peers;
  const auto count = peers.members.size();
  if (!groups.empty() || peers.cells.size() != count * count) return {};
  std::vector<MemberId> ends;
  for (std::size_t a = 0; a < count; ++a) {
    for (std::size_t b = a + 1; b < count; ++b) {
      if (peers.at(a, b) == model::LinkState::kUp && peers.at(b, a) == model::LinkState::kUp)
        continue;
      if (!ends.empty()) return {};
      ends = {peers.members[a], peers.members[b]};
    }
  }
  return ends;
}

std::string describe_cut(const std::vector<std::string>& ends, bool is_one_link) {
  if (ends.empty()) return "Messages between members are not getting through.";
  if (is_one_link) return fmt::format("The link between {} is cut.", model::join_names(ends));
  return fmt::format("{} {} cut off from the other members.", model::join_names(ends),
                     ends.size() == 1 ? "is" : "are");
}

}  // namespace

Diagnosis find_cut_links(const Measurements& cluster) {
  const auto& partition = cluster.assessment().partition;
  if (!model::is_cut(partition) || partition.suspected) return {};
  std::vector<std::string> evidence;
  for (const auto& [from, to] : partition.cut_links) {
    const auto [a, b] = std::pair(cluster.find(from), cluster.find(to));
    if (a && b)
      evidence.push_back(fmt::format("{} is running, but its messages do not reach {}",
                                     cluster.name(*a), cluster.name(*b)));
  }
  if (evidence.empty()) return {};
  std::vector<std::string> ends;
  for (const auto id : ends_of_cut(cluster.assessment())) {
    if (const auto end = cluster.find(id)) ends.push_back(cluster.name(*end));
  }
  std::ranges::sort(ends);
  const bool is_one_link = partition.groups.empty() || partition.groups.front().size() == 1;
  return make_cause({CauseKind::kNetwork, ends, std::string(model::culprits::kCut)},
                    describe_cut(ends, is_one_link), std::move(evidence));
}

Diagnosis find_lossy_monitor_link(const Measurements& cluster) {
  // Seconds. The kernel waits at least this long before it sends a packet again.
  constexpr double kRetransmission = 0.2;
  const auto slowest = cluster.highest(kRetransmission, [&cluster](std::size_t i) {
    return cluster.judged(i).has_lossy_link
               ? last_minute(cluster.view(i), model::Timed::kProbeStatus, 0.99)
               : std::nullopt;
  });
  // The probes of an idle cluster cover more than a minute, and so outlast the losses.
  bool has_recent_loss = false;
  for (std::size_t i = 0; i < cluster.size(); ++i)
    has_recent_loss |= cluster.facts(i).path.lost_at >= cluster.now() - std::chrono::minutes(1);
  if (!slowest || !has_recent_loss) return {};
  std::vector<std::string> evidence{"The monitor's own connections needed TCP retransmissions"};
  // Otherwise the network of the members may lose packets too.
  const auto link = cluster.highest(0, [&](std::size_t i) { return cluster.fastest_link(i); });
  const bool are_peers_near = link && link->value < kSlowLink;
  if (are_peers_near)
    evidence.push_back("Each member reaches a peer within " + human_seconds(link->value));
  return make_cause({CauseKind::kNetwork, {}, std::string(model::culprits::kMonitorLink)},
                    "The network between this monitor and the members is losing packets.",
                    std::move(evidence), likely_if(are_peers_near));
}

}  // namespace etcdmon::alert
