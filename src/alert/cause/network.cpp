// The network between the members as a cause.
//
// etcd's process answers the probes of its peers, and their round trip is smoothed over a minute or
// two. So it is also high beside a member without CPU, and long after an outage.
#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "alert/rules/readings.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;

// Seconds of a round trip: beside faster links, and if there are none.
constexpr double kSlowLink = 0.03;
constexpr double kSlowNetwork = 0.1;
constexpr double kDetourIsFaster = 5;
// A member that serves its metrics within these seconds has enough CPU.
constexpr double kPromptAnswer = 0.05;
// Seconds of an fsync. A member with such a disk serves slowly, whatever its links do.
constexpr double kSlowDisk = 0.3;

bool answers_steadily(const Patient& patient, std::size_t i) {
  const auto& member = patient.judged(i);
  const auto& syncs = patient.recent(i).syncs;
  if (syncs && syncs->p99 >= kSlowDisk) return false;
  return member.state.has_status() && patient.now() - member.since >= std::chrono::minutes(1);
}

// The round trip through a third member, if that is much faster.
std::optional<double> faster_detour(const Patient& patient, std::size_t a, std::size_t b) {
  for (std::size_t other = 0; other < patient.size(); ++other) {
    const auto first = patient.round_trip(a, other);
    const auto second = patient.round_trip(other, b);
    if (first && second && patient.round_trip(a, b) > kDetourIsFaster * (*first + *second))
      return *first + *second;
  }
  return std::nullopt;
}

void add_slow_link(const Patient& patient, std::size_t a, std::size_t b, Candidates& candidates) {
  const auto time = patient.round_trip(a, b);
  if (!(time >= kSlowLink) || !answers_steadily(patient, a) || !answers_steadily(patient, b))
    return;
  if (!patient.reads_slowly(a) && !patient.reads_slowly(b)) return;
  const auto detour = faster_detour(patient, a, b);
  if (!detour) return;
  const auto [from, to] = std::pair(patient.name(a), patient.name(b));
  auto& found =
      add_candidate(candidates, CauseKind::kNetwork, from,
                    fmt::format("The link between {} and {} is slow or losing packets.", from, to));
  found.identify({from, to}, model::culprits::kSlowLinks).cause.peer = to;
  found.weigh(kLikely,
              fmt::format("A round trip between them takes {}, and {} through a third member",
                          human_seconds(*time), human_seconds(*detour)));
  for (const auto end : {a, b}) {
    // The average still contains the round trips to its previous process.
    if (patient.judged(end).restarts_15m > 0) found.cause.certainty = model::Certainty::kPossible;
    if (const auto answer = patient.slow_answer(end))
      found.weigh(-kSign, fmt::format("{} also takes {} to respond to this monitor",
                                      patient.name(end), human_seconds(*answer)));
  }
}

// A link to a member that is in trouble says nothing about the network.
bool has_sound_peer(const Patient& patient, std::size_t i) {
  for (std::size_t other = 0; other < patient.size(); ++other) {
    if (patient.round_trip(i, other) && answers_steadily(patient, other) &&
        !patient.slow_answer(other))
      return true;
  }
  return false;
}

// The round trips to a member that also answers the monitor slowly do not measure the network.
void add_slow_links_of_member(const Patient& patient, Candidates& candidates) {
  const auto links = patient.highest(kSlowNetwork, [&patient](std::size_t i) {
    return answers_steadily(patient, i) && has_sound_peer(patient, i) ? patient.fastest_link(i)
                                                                      : std::nullopt;
  });
  if (!links || patient.slow_answer(links->member) ||
      patient.usual_pulse(links->member) >= links->value / 2)
    return;
  const auto name = patient.name(links->member);
  auto& found = links->stands_out(kDetourIsFaster)
                    ? add_candidate(candidates, CauseKind::kNetwork, name,
                                    fmt::format("The network of {} is slow.", name))
                    : add_candidate(candidates, CauseKind::kNetwork, {},
                                    "The network between the members is slow.");
  found.cause.culprit = model::culprits::kSlowLinks;
  found.weigh(kSign, patient.compare("The round-trip time to the nearest peer", *links));
  const auto answer = patient.view(links->member).metrics_time_1m;
  if (answer && *answer < kPromptAnswer && patient.reads_slowly(links->member))
    found.weigh(2, fmt::format("{} responds to this monitor in {}, so it has enough CPU", name,
                               human_seconds(*answer)));
}

// The kernel answers a handshake without etcd, so that measures only the network.
void add_slow_path(const Patient& patient, Candidates& candidates) {
  constexpr double kSlowHandshake = 0.02;
  const auto answer = patient.slowest_answer();
  if (!answer || !patient.reads_slowly(answer->member)) return;
  const auto i = answer->member;
  const double handshake = patient.handshake(i).value_or(0);
  const bool is_slow =
      handshake >= std::max(kSlowHandshake, answer->value / 10) +
                       std::chrono::duration<double>(patient.judged(i).distance).count();
  // If all are slow, the monitor may just be busy itself.
  if ((!is_slow && !patient.was_silent(i)) ||
      (answer->next && !answer->stands_out(kAnswerStandsOut)))
    return;
  const auto name = patient.name(i);
  const bool is_own_link = is_slow && !(patient.fastest_link(i) >= kSlowHandshake);
  const auto* const text = is_own_link ? "The network between this monitor and {} is slow."
                           : is_slow   ? "The network of {} is slow."
                                       : "Packets to {} are being lost.";
  auto& found =
      add_candidate(candidates, CauseKind::kNetwork, name, fmt::format(fmt::runtime(text), name));
  found.cause.culprit = is_own_link ? model::culprits::kMonitorLink : model::culprits::kSlowLinks;
  found.weigh(
      kSign,
      fmt::format("A TCP handshake with the host of {}, which does not involve etcd, {}", name,
                  is_slow ? "takes " + human_seconds(handshake) : "recently timed out"));
  found.weigh(patient.is_comparable(*answer) ? 2 : 0,
              patient.compare("The response time of /metrics", *answer));
}

// The members that have lost all others, or the two ends of the only broken link. Empty: the
// matrix does not show yet whether the other links of these ends work.
std::vector<MemberId> ends_of_cut(const model::Assessment& assessment) {
  const auto& groups = assessment.partition.groups;
  if (groups.size() == 2 && groups[0].size() > groups[1].size()) return groups[1];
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

void add_slow_network(const Patient& patient, Candidates& candidates) {
  bool has_effect = false;
  for (std::size_t i = 0; i < patient.size(); ++i) has_effect |= patient.reads_slowly(i);
  // Reads also wait for links that are cut.
  if (!has_effect || model::is_cut(patient.assessment().partition)) return;
  for (std::size_t a = 0; a < patient.size(); ++a) {
    for (std::size_t b = a + 1; b < patient.size(); ++b) add_slow_link(patient, a, b, candidates);
  }
  add_slow_links_of_member(patient, candidates);
  add_slow_path(patient, candidates);
}

void add_cut_links(const Patient& patient, Candidates& candidates) {
  const auto& partition = patient.assessment().partition;
  if (!model::is_cut(partition) || partition.suspected) return;
  std::vector<std::string> ends;
  for (const auto id : ends_of_cut(patient.assessment())) {
    if (const auto end = patient.find(id)) ends.push_back(patient.name(*end));
  }
  std::ranges::sort(ends);
  auto& found = add_candidate(candidates, CauseKind::kNetwork, ends.size() == 1 ? ends.front() : "",
                              describe_cut(ends, partition.groups.empty()))
                    .identify(ends, model::culprits::kCut);
  for (const auto& [from, to] : partition.cut_links) {
    const auto [a, b] = std::pair(patient.find(from), patient.find(to));
    if (!a || !b) continue;
    found.weigh(kLikely, fmt::format("{} is running, but its messages do not reach {}",
                                     patient.name(*a), patient.name(*b)));
  }
}

void add_lossy_monitor_link(const Patient& patient, Candidates& candidates) {
  // Seconds. The kernel waits at least this long before it sends a packet again.
  constexpr double kRetransmission = 0.2;
  const auto slowest = patient.highest(kRetransmission, [&patient](std::size_t i) {
    return patient.judged(i).has_lossy_link
               ? last_minute(patient.view(i), model::Timed::kProbeStatus, 0.99)
               : std::nullopt;
  });
  if (!slowest) return;
  auto& found = add_candidate(candidates, CauseKind::kNetwork, {},
                              "The network between this monitor and the members is losing packets.")
                    .identify({}, model::culprits::kMonitorLink);
  found.weigh(kSign, "The monitor's own connections needed TCP retransmissions");
  // Otherwise the network of the members may lose packets too.
  const auto link =
      patient.highest(0, [&patient](std::size_t i) { return patient.fastest_link(i); });
  if (link && link->value < kSlowLink)
    found.weigh(2, fmt::format("Each member reaches a peer within {}", human_seconds(link->value)));
}

}  // namespace etcdmon::alert
