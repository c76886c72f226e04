// Why one member does not answer, accepts no connections, or has slow watchers.
#include <algorithm>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;
using model::Metric;

// etcd keeps 150 descriptors for itself, and accepts clients only below that.
constexpr double kReservedDescriptors = 150;

bool has_verdict(const Patient& patient, std::size_t member, model::Check check) {
  return std::ranges::any_of(patient.assessment().verdicts, [&](const model::Verdict& verdict) {
    return verdict.check == check && !verdict.monitor_only &&
           verdict.member == patient.judged(member).id;
  });
}

}  // namespace

void add_lost_member(const Patient& patient, std::size_t member, Candidates& candidates) {
  const auto& judged = patient.judged(member);
  const auto name = patient.name(member);
  const auto add = [&](CauseKind kind, int points, std::string_view text, std::string evidence) {
    add_candidate(candidates, kind, name, fmt::format(fmt::runtime(text), name))
        .weigh(points, std::move(evidence));
  };
  const bool is_flapping = has_verdict(patient, member, model::Check::kMemberFlapping);
  const bool was_silent = patient.was_silent(member);
  if (is_flapping && was_silent) {
    add(CauseKind::kNetwork, kLikely, "The network of {} keeps going down.",
        "During the outages, its host does not even respond to a TCP handshake, and etcd has not "
        "restarted");
    return;
  }
  if (is_flapping) add_disk_pause(patient, member, candidates);
  if (!judged.state.is_silent() || judged.state == model::State::kStarting) return;
  const bool is_silent = judged.cause == Cause::kTimeout || judged.cause == Cause::kUnreachable;
  if (judged.state.is_up()) {
    if (judged.cause == Cause::kUnreachable || (is_silent && was_silent))
      add(CauseKind::kNetwork, kLikely, "The network between this monitor and {} is cut.",
          "The other members still receive its messages");
  } else if (judged.cause == Cause::kRefused) {
    add(CauseKind::kMemberDown, kLikely, "etcd on {} has stopped, and only its log can show why.",
        "Its host is up, but refuses connections on etcd's port");
  } else if (is_silent && was_silent) {
    const std::string evidence = "Its host does not respond to a TCP handshake";
    add(CauseKind::kMemberDown, kSign, "The host of {} is down.", evidence);
    add(CauseKind::kNetwork, kSign, "The network of {} is down.", evidence);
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
      .weigh(kLikely,
             fmt::format("{} of its {} file descriptors are open, and etcd reserves {} for itself",
                         human_number(*open), human_number(*most), kReservedDescriptors));
}

}  // namespace etcdmon::alert
