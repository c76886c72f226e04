// Why members do not answer, and why one accepts no connections or has slow watchers.
#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/searches.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

namespace culprits = model::culprits;
using model::CauseKind;
using model::Metric;

// etcd keeps 150 descriptors for itself, and accepts clients only below that.
constexpr double kReservedDescriptors = 150;
// etcd allocates its next log file of 64 MB before it needs it, and stops if it cannot.
constexpr double kFullDisk = 64e6;

bool is_flapping(const Measurements& cluster, std::size_t member) {
  return std::ranges::any_of(cluster.assessment().verdicts, [&](const model::Verdict& verdict) {
    return verdict.check == model::Check::kMemberFlapping && !verdict.monitor_only &&
           verdict.member == cluster.judged(member).id;
  });
}

bool has_expired_certificate(const Measurements& cluster, std::size_t member) {
  return std::ranges::any_of(cluster.facts(member).certificates, [&](const auto& certificate) {
    return certificate.where != model::CertificateFacts::kOwn &&
           certificate.where != model::CertificateFacts::kPeerUrl &&
           certificate.not_after <= cluster.assessment().at.wall;
  });
}

Diagnosis find_stopped_process(const Measurements& cluster, std::size_t member) {
  const auto name = cluster.name(member);
  const std::string refuses = "Its host is up, but refuses connections on etcd's port";
  const auto free = cluster.view(member).values.get(Metric::kDiskFree);
  if (!free || *free >= kFullDisk)
    return make_cause({CauseKind::kMemberDown, {name}, std::string(culprits::kProcess)},
                      fmt::format("etcd on {} has stopped, and only its log can show why.", name),
                      {refuses});
  auto cause =
      make_cause({CauseKind::kDiskFull, {name}},
                 fmt::format("The disk of {} is full, so etcd stopped there.", name),
                 {fmt::format("{} are free on the disk of {}",
                              human_bytes(static_cast<std::uint64_t>(std::max(0.0, *free))), name),
                  refuses});
  cause.evidence.front().metric = name_of(Metric::kDiskFree);
  cause.evidence.front().member = name;
  return cause;
}

Diagnosis find_why_silent(const Measurements& cluster, std::size_t member) {
  const auto& judged = cluster.judged(member);
  if (!judged.state.is_silent() || judged.state == model::State::kStarting) return {};
  const auto name = cluster.name(member);
  const bool is_host_silent =
      (judged.cause == Cause::kTimeout || judged.cause == Cause::kUnreachable) &&
      cluster.was_silent(member);
  if (judged.state.is_up()) {
    if (judged.cause != Cause::kUnreachable && !is_host_silent) return {};
    return make_cause({CauseKind::kNetwork, {name}, std::string(culprits::kMonitorLink)},
                      fmt::format("The network between this monitor and {} is cut.", name),
                      {"The other members still receive its messages"});
  }
  if (judged.cause == Cause::kRefused) return find_stopped_process(cluster, member);
  // Unless its peers have lost it too, the monitor itself may be cut off.
  if (!is_host_silent || judged.state != model::State::kDown ||
      cluster.facts(member).path.round_trip)
    return {};
  auto cause = make_cause(
      {CauseKind::kMemberDown, {name}, std::string(culprits::kHost)},
      fmt::format("Either the host of {0} is down, or the network of {0} is down.", name),
      {"Its host does not respond to a TCP handshake"}, model::Certainty::kPossible);
  cause.alternative = CauseKind::kNetwork;
  return cause;
}

// The voters that neither the monitor nor their peers hear, the last one that fell silent first.
std::vector<std::size_t> missing_voters(const Measurements& cluster) {
  std::vector<std::size_t> missing;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    const auto& judged = cluster.judged(i);
    if (judged.voter && judged.state.is_silent() && !judged.state.is_up()) missing.push_back(i);
  }
  std::ranges::stable_sort(missing, std::greater(),
                           [&cluster](std::size_t i) { return cluster.judged(i).since; });
  return missing;
}

// A specific reason why one of them stopped says more than that they did.
Diagnosis cause_among(const Measurements& cluster, const std::vector<std::size_t>& missing,
                      bool suffices) {
  for (const auto i : missing) {
    auto cause = find_why_member_is_lost(cluster, i);
    const bool is_only_one = missing.size() == 1 && suffices;
    if (cause.is_confident() && (is_only_one || cause.kind != CauseKind::kMemberDown)) return cause;
  }
  const auto last = cluster.name(missing.front());
  return make_cause({CauseKind::kMemberDown, {last}}, last + " stopped responding.", {},
                    model::Certainty::kCertain);
}

void add_other_members(const Measurements& cluster, const std::vector<std::size_t>& missing,
                       Diagnosis& cause) {
  // Members that fail together are noticed within a pulse or two.
  constexpr std::chrono::seconds kTogether{2};
  const auto own = *std::ranges::find(missing, cause.member,
                                      [&cluster](std::size_t i) { return cluster.name(i); });
  std::vector<std::string> earlier;
  std::vector<std::string> together;
  std::vector<std::string> later;
  std::vector<std::string> unobserved;
  const auto is_unobserved = [&cluster](std::size_t i) {
    return cluster.assessment().is_start_unobserved(cluster.judged(i).since);
  };
  for (const auto i : missing) {
    const auto& judged = cluster.judged(i);
    const auto silent_for =
        std::chrono::duration_cast<WallTime::duration>(cluster.now() - judged.since);
    cause.evidence.push_back({.text = fmt::format("{} is not responding{}{}", cluster.name(i),
                                                  judged.reason.empty() ? "" : ": ", judged.reason),
                              .at = cluster.assessment().at.wall - silent_for});
    const auto after = judged.since - cluster.judged(own).since;
    auto& others = after > kTogether ? later : (after < -kTogether ? earlier : together);
    // Nobody has seen in which order they stopped.
    if (i != own)
      (is_unobserved(i) && is_unobserved(own) ? unobserved : others).push_back(cluster.name(i));
  }
  const auto add = [&cause](std::vector<std::string>& names, std::string_view what) {
    std::ranges::sort(names);
    if (!names.empty()) cause.text += fmt::format(" {} {}.", model::join_names(names), what);
  };
  add(unobserved, "had also stopped while the monitor was not running");
  add(together, "stopped responding at the same time");
  add(earlier, "had stopped responding earlier");
  add(later, "stopped responding later");
}

}  // namespace

Diagnosis with_missing_members(const Measurements& cluster, Diagnosis found, bool needs_majority) {
  const auto missing = missing_voters(cluster);
  // That one member stopped responding is the problem itself, unless it takes the quorum with it.
  if (missing.empty() || (missing.size() == 1 && (found.is_known() || !needs_majority)))
    return found;
  const bool is_about_one = std::ranges::any_of(
      missing, [&](std::size_t i) { return found.is_known() && found.member == cluster.name(i); });
  // If the others could still form a majority, something else has failed too.
  const auto& quorum = cluster.assessment().quorum;
  const bool suffices =
      !needs_majority || std::cmp_greater(missing.size(), quorum.voters - quorum.quorum_size);
  auto cause = is_about_one ? std::move(found) : cause_among(cluster, missing, suffices);
  if (!suffices) cause.certainty = model::Certainty::kPossible;
  add_other_members(cluster, missing, cause);
  if (cause.kind == CauseKind::kMemberDown && missing.size() > 1) {
    cause.culprit.clear();
    cause.members.clear();
    for (const auto i : missing) cause.members.push_back(cluster.name(i));
    std::ranges::sort(cause.members);
  }
  return cause;
}

Diagnosis find_expired_certificate(const Measurements& cluster, std::size_t member) {
  if (!has_expired_certificate(cluster, member)) return {};
  // Members often share a certificate, or have them from the same day.
  std::vector<std::string> names;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    if (has_expired_certificate(cluster, i)) names.push_back(cluster.name(i));
  }
  std::ranges::sort(names);
  return make_cause({CauseKind::kCertificate, names},
                    fmt::format("The TLS certificate of {} has expired.", model::join_names(names)),
                    {"Clients that verify it cannot open new connections"},
                    model::Certainty::kCertain);
}

Diagnosis find_why_member_is_lost(const Measurements& cluster, std::size_t member) {
  const auto name = cluster.name(member);
  const bool flaps = is_flapping(cluster, member);
  if (flaps && cluster.was_silent(member))
    return make_cause({CauseKind::kNetwork, {name}, std::string(culprits::kCut)},
                      fmt::format("The network of {} keeps going down.", name),
                      {"During the outages, its host does not even respond to a TCP handshake, and "
                       "etcd has not restarted"});
  auto cause = cluster.judged(member).cause == Cause::kTls
                   ? find_expired_certificate(cluster, member)
                   : find_why_silent(cluster, member);
  return flaps && !cause.is_known() ? find_disk_pauses(cluster) : cause;
}

Diagnosis find_slow_watchers(const Measurements& cluster, std::size_t member) {
  const auto& values = cluster.view(member).values;
  const double slow = values.get(Metric::kSlowWatchers).value_or(0);
  if (slow <= 0) return {};
  const auto name = cluster.name(member);
  std::vector<std::string> evidence{
      fmt::format("{} of the {} watchers on {} have fallen behind", human_number(slow),
                  human_number(values.get(Metric::kWatchers).value_or(0)), name)};
  const bool is_fast = !cluster.reads_slowly(member) && !cluster.slow_answer(member);
  if (is_fast) evidence.push_back(name + " itself responds quickly");
  return make_cause({CauseKind::kWatcher, {name}},
                    fmt::format("A client of {} is not reading its events.", name),
                    std::move(evidence), likely_if(is_fast));
}

Diagnosis find_excess_connections(const Measurements& cluster, std::size_t member) {
  const auto open = cluster.view(member).values.get(Metric::kOpenFds);
  const auto most = cluster.view(member).values.get(Metric::kMaxFds);
  if (!open || !most || *open < std::min(0.8 * *most, *most - kReservedDescriptors)) return {};
  const auto name = cluster.name(member);
  return make_cause(
      {CauseKind::kLoad, {name}, std::string(culprits::kConnections)},
      fmt::format("Clients hold too many connections to {}.", name),
      {fmt::format("{} of its {} file descriptors are open, and etcd reserves {} for itself",
                   human_number(*open), human_number(*most), kReservedDescriptors)});
}

}  // namespace etcdmon::alert
