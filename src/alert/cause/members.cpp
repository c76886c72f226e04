// Why members do not answer, and why one accepts no connections or has slow watchers.
#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;
using model::Metric;

// etcd keeps 150 descriptors for itself, and accepts clients only below that.
constexpr double kReservedDescriptors = 150;
// etcd allocates its next log file of 64 MB before it needs it, and stops if it cannot.
constexpr double kFullDisk = 64e6;

bool has_verdict(const Patient& patient, std::size_t member, model::Check check) {
  return std::ranges::any_of(patient.assessment().verdicts, [&](const model::Verdict& verdict) {
    return verdict.check == check && !verdict.monitor_only &&
           verdict.member == patient.judged(member).id;
  });
}

bool has_expired_certificate(const Patient& patient, std::size_t member) {
  return std::ranges::any_of(patient.facts(member).certificates, [&](const auto& certificate) {
    return certificate.where != model::CertificateFacts::kOwn &&
           certificate.not_after <= patient.assessment().at.wall;
  });
}

void add_stopped_process(const Patient& patient, std::size_t member, Candidates& candidates) {
  const auto name = patient.name(member);
  const auto free = patient.view(member).values.get(Metric::kDiskFree);
  const bool is_full = free && *free < kFullDisk;
  auto& found =
      is_full ? add_candidate(candidates, CauseKind::kDiskFull, name,
                              fmt::format("The disk of {} is full, so etcd stopped there.", name))
              : add_candidate(
                    candidates, CauseKind::kMemberDown, name,
                    fmt::format("etcd on {} has stopped, and only its log can show why.", name));
  if (is_full) {
    found.cause.evidence.push_back(
        {.text = fmt::format("{} are free on the disk of {}",
                             human_bytes(static_cast<std::uint64_t>(std::max(0.0, *free))), name),
         .metric = std::string(name_of(Metric::kDiskFree)),
         .member = name});
  }
  if (!is_full) found.cause.culprit = model::culprits::kProcess;
  found.weigh(kLikely, "Its host is up, but refuses connections on etcd's port");
}

// The voters that neither the monitor nor their peers hear, the last one that fell silent first.
std::vector<std::size_t> missing_voters(const Patient& patient) {
  std::vector<std::size_t> missing;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    const auto& judged = patient.judged(i);
    if (judged.voter && judged.state.is_silent() && !judged.state.is_up()) missing.push_back(i);
  }
  std::ranges::stable_sort(missing, std::greater(),
                           [&patient](std::size_t i) { return patient.judged(i).since; });
  return missing;
}

// A specific reason why one of them stopped says more than that they did.
model::Diagnosis cause_among(const Patient& patient, const std::vector<std::size_t>& missing,
                             bool suffices) {
  for (const auto i : missing) {
    Candidates candidates;
    add_lost_member(patient, i, candidates);
    auto cause = choose(std::move(candidates));
    const bool is_only_one = missing.size() == 1 && suffices;
    if (cause.is_confident() && (is_only_one || cause.kind != CauseKind::kMemberDown)) return cause;
  }
  const auto last = patient.name(missing.front());
  return {.kind = CauseKind::kMemberDown,
          .text = last + " stopped responding.",
          .certainty = model::Certainty::kCertain,
          .member = last,
          .members = {last}};
}

void add_other_members(const Patient& patient, const std::vector<std::size_t>& missing,
                       model::Diagnosis& cause) {
  // Members that fail together are noticed within a pulse or two.
  constexpr std::chrono::seconds kTogether{2};
  const auto own = *std::ranges::find(missing, cause.member,
                                      [&patient](std::size_t i) { return patient.name(i); });
  std::vector<std::string> earlier;
  std::vector<std::string> together;
  std::vector<std::string> later;
  for (const auto i : missing) {
    const auto& judged = patient.judged(i);
    const auto silent_for =
        std::chrono::duration_cast<WallTime::duration>(patient.now() - judged.since);
    cause.evidence.push_back({.text = fmt::format("{} is not responding{}{}", patient.name(i),
                                                  judged.reason.empty() ? "" : ": ", judged.reason),
                              .at = patient.assessment().at.wall - silent_for});
    const auto after = judged.since - patient.judged(own).since;
    auto& others = after > kTogether ? later : (after < -kTogether ? earlier : together);
    if (i != own) others.push_back(patient.name(i));
  }
  const auto add = [&cause](std::vector<std::string>& names, std::string_view what) {
    std::ranges::sort(names);
    if (!names.empty()) cause.text += fmt::format(" {} {}.", model::join_names(names), what);
  };
  add(together, "stopped responding at the same time");
  add(earlier, "had stopped responding earlier");
  add(later, "stopped responding later");
}

}  // namespace

model::Diagnosis with_missing_members(const Patient& patient, model::Diagnosis found,
                                      bool needs_majority) {
  const auto missing = missing_voters(patient);
  // That one member stopped responding is the problem itself, unless it takes the quorum with it.
  if (missing.empty() || (missing.size() == 1 && (found.is_known() || !needs_majority)))
    return found;
  const bool is_about_one = std::ranges::any_of(
      missing, [&](std::size_t i) { return found.is_known() && found.member == patient.name(i); });
  // If the others could still form a majority, something else has failed too.
  const auto& quorum = patient.assessment().quorum;
  const bool suffices =
      !needs_majority || std::cmp_greater(missing.size(), quorum.voters - quorum.quorum_size);
  auto cause = is_about_one ? std::move(found) : cause_among(patient, missing, suffices);
  if (!suffices) cause.certainty = model::Certainty::kPossible;
  add_other_members(patient, missing, cause);
  if (cause.kind == CauseKind::kMemberDown && missing.size() > 1) {
    cause.culprit.clear();
    cause.members.clear();
    for (const auto i : missing) cause.members.push_back(patient.name(i));
    std::ranges::sort(cause.members);
  }
  return cause;
}

void add_expired_certificate(const Patient& patient, std::size_t member, Candidates& candidates) {
  if (!has_expired_certificate(patient, member)) return;
  // Members often share a certificate, or have them from the same day.
  std::vector<std::string> names;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    if (has_expired_certificate(patient, i)) names.push_back(patient.name(i));
  }
  std::ranges::sort(names);
  auto& found = add_candidate(
      candidates, CauseKind::kCertificate, names.size() == 1 ? names.front() : "",
      fmt::format("The TLS certificate of {} has expired.", model::join_names(names)));
  found.identify(names).cause.certainty = model::Certainty::kCertain;
  found.weigh(kExplainsOthers, "Clients that verify it cannot open new connections");
}

void add_lost_member(const Patient& patient, std::size_t member, Candidates& candidates) {
  const auto& judged = patient.judged(member);
  const auto name = patient.name(member);
  const auto add = [&](CauseKind kind, std::string_view culprit, int points, std::string_view text,
                       std::string evidence) {
    add_candidate(candidates, kind, name, fmt::format(fmt::runtime(text), name))
        .identify({name}, culprit)
        .weigh(points, std::move(evidence));
  };
  const bool is_flapping = has_verdict(patient, member, model::Check::kMemberFlapping);
  const bool was_silent = patient.was_silent(member);
  if (is_flapping && was_silent) {
    add(CauseKind::kNetwork, model::culprits::kCut, kLikely, "The network of {} keeps going down.",
        "During the outages, its host does not even respond to a TCP handshake, and etcd has not "
        "restarted");
    return;
  }
  if (is_flapping) add_disk_pauses(patient, candidates);
  if (judged.cause == Cause::kTls) add_expired_certificate(patient, member, candidates);
  if (!judged.state.is_silent() || judged.state == model::State::kStarting) return;
  const bool is_silent = judged.cause == Cause::kTimeout || judged.cause == Cause::kUnreachable;
  if (judged.state.is_up()) {
    if (judged.cause == Cause::kUnreachable || (is_silent && was_silent))
      add(CauseKind::kNetwork, model::culprits::kMonitorLink, kLikely,
          "The network between this monitor and {} is cut.",
          "The other members still receive its messages");
  } else if (judged.cause == Cause::kRefused) {
    add_stopped_process(patient, member, candidates);
  } else if (is_silent && was_silent && judged.state == model::State::kDown &&
             !patient.facts(member).path.round_trip) {
    // Its peers have lost it too. Otherwise, the monitor itself may be cut off.
    const std::string evidence = "Its host does not respond to a TCP handshake";
    add(CauseKind::kMemberDown, model::culprits::kHost, kSign, "The host of {} is down.", evidence);
    add(CauseKind::kNetwork, model::culprits::kCut, kSign, "The network of {} is down.", evidence);
  }
}

void add_clients(const Patient& patient, std::size_t member, CauseKind kind,
                 Candidates& candidates) {
  const auto name = patient.name(member);
  const auto& values = patient.view(member).values;
  if (kind == CauseKind::kWatcher && values.get(Metric::kSlowWatchers) > 0) {
    auto& found = add_candidate(candidates, kind, name,
                                fmt::format("A client of {} is not reading its events.", name));
    found.weigh(kSign, fmt::format("{} of the {} watchers on {} have fallen behind",
                                   human_number(*values.get(Metric::kSlowWatchers)),
                                   human_number(values.get(Metric::kWatchers).value_or(0)), name));
    if (!patient.reads_slowly(member) && !patient.slow_answer(member))
      found.weigh(2, fmt::format("{} itself responds quickly", name));
  }
  const auto open = values.get(Metric::kOpenFds);
  const auto most = values.get(Metric::kMaxFds);
  if ((kind != CauseKind::kLoad && kind != CauseKind::kErrors) || !open || !most ||
      *open < std::min(0.8 * *most, *most - kReservedDescriptors))
    return;
  add_candidate(candidates, CauseKind::kLoad, name,
                fmt::format("Clients hold too many connections to {}.", name))
      .identify({name}, model::culprits::kConnections)
      .weigh(kLikely,
             fmt::format("{} of its {} file descriptors are open, and etcd reserves {} for itself",
                         human_number(*open), human_number(*most), kReservedDescriptors));
}

}  // namespace etcdmon::alert
