// Causes that etcd states outright, and that need no weighing.
#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;

// After a single exit, the growth may be a coincidence.
constexpr std::size_t kRepeatedExits = 2;
// As long as CrashLoop keeps firing.
constexpr std::chrono::minutes kExitCounts{4};
// Of a quota. QuotaSteps warns from here on.
constexpr double kNearQuota = 0.75;
// More elections than a rolling restart causes in this time.
constexpr std::size_t kManyElections = 4;
constexpr std::chrono::minutes kElectionsWithin{2};
constexpr std::chrono::seconds kElectionCounts{30};

std::string size_in_words(double bytes) {
  constexpr double kLargest = 1e18;
  return human_bytes(static_cast<std::uint64_t>(std::clamp(bytes, 0.0, kLargest)));
}

void add_snapshot(const Patient& patient, std::size_t i, Candidates& candidates) {
  if (!patient.judged(i).receives_snapshot || patient.judged(i).state == model::State::kDown)
    return;
  const auto name = patient.name(i);
  auto& found = add_candidate(candidates, CauseKind::kSnapshot, name,
                              name + " is receiving a snapshot to catch up with the leader.");
  found.cause.certainty = model::Certainty::kCertain;
  found.weigh(kLikely, "The sender reports a snapshot in flight to " + name);
}

void add_growing_memory(const Patient& patient, std::size_t i, Candidates& candidates) {
  const auto& exits = patient.trends(i).exits;
  if (exits.size() < kRepeatedExits || patient.now() - exits.back().at > kExitCounts) return;
  const auto name = patient.name(i);
  add_candidate(candidates, CauseKind::kMemory, name,
                fmt::format("The memory usage of {} grows until etcd exits.", name))
      .weigh(kLikely,
             fmt::format("It grew before {} recent exits, the last time from {} to at least {}",
                         exits.size(), size_in_words(exits.back().usual),
                         size_in_words(exits.back().last)));
}

void add_smaller_quota(const Patient& patient, std::size_t i, Candidates& candidates) {
  const auto quota_of = [&patient](std::size_t member) {
    return patient.view(member).values.get(model::Metric::kDbQuota);
  };
  const double quota = quota_of(i).value_or(0);
  const double size = patient.view(i).values.get(model::Metric::kDbSize).value_or(0);
  if (quota <= 0 || size < kNearQuota * quota) return;
  // Otherwise the others are nearly full too.
  const auto largest = patient.highest(std::max(size, quota) / kNearQuota, quota_of);
  if (!largest) return;
  const auto name = patient.name(i);
  auto& found = add_candidate(
      candidates, CauseKind::kQuota, name,
      fmt::format("{} has a smaller quota than {}.", name, patient.name(largest->member)));
  found.cause.certainty = model::Certainty::kCertain;
  found.weigh(kLikely,
              fmt::format("The quota is {} on {}, and {} on {}", size_in_words(quota), name,
                          size_in_words(largest->value), patient.name(largest->member)));
}

}  // namespace

std::vector<model::Diagnosis> stated_causes(const Symptoms& symptoms) {
  const Patient patient(symptoms);
  Candidates candidates;
  for (const auto add : {&add_growing_memory, &add_snapshot, &add_smaller_quota}) {
    for (std::size_t i = 0; i < patient.size(); ++i) add(patient, i, candidates);
  }
  std::vector<model::Diagnosis> causes;
  causes.reserve(candidates.size());
  for (auto& candidate : candidates) causes.push_back(std::move(candidate.cause));
  return causes;
}

void add_elections(const Patient& patient, Candidates& candidates) {
  const auto& history = patient.assessment().leader.history;
  if (history.size() < kManyElections) return;
  const auto& first = history[history.size() - kManyElections];
  const auto& last = history.back();
  if (patient.now() - first.at_steady > kElectionsWithin ||
      patient.now() - last.at_steady > kElectionCounts)
    return;
  // Restores and restarts need elections.
  for (auto i = history.size() - kManyElections + 1; i < history.size(); ++i) {
    if (history[i].ends_outage || history[i].term <= history[i - 1].term) return;
  }
  bool has_witness = false;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    if (patient.has_just_restarted(i)) return;
    has_witness = has_witness || patient.judged(i).since <= first.at_steady;
  }
  if (!has_witness) return;
  add_candidate(candidates, CauseKind::kLeader, {},
                "The members keep holding elections, and only their logs can show why.")
      .weigh(kLikely, fmt::format("The raft term rose from {} to {} within {}", first.term,
                                  last.term, human_duration(last.at_steady - first.at_steady)));
}

}  // namespace etcdmon::alert
