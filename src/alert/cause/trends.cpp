// Values that have risen above their baseline: as a cause, or as a lead if none is known.
#include <algorithm>
#include <cctype>
#include <chrono>
#include <functional>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "alert/rules/readings.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::Indicator;

constexpr std::size_t kMostChanges = 3;
// Rates cover a minute, so two that rise at once may pass their limits this far apart.
constexpr std::chrono::seconds kRiseTogether{75};

struct MemberRise {
  std::size_t member = 0;
  model::Rise rise;
};

// The largest first, and of each indicator only one member.
std::vector<MemberRise> largest_rises(const Patient& patient) {
  std::vector<MemberRise> rises;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    for (const auto& rise : patient.trends(i).rises) {
      const auto same = std::ranges::find(rises, rise.indicator,
                                          [](const MemberRise& one) { return one.rise.indicator; });
      if (same == rises.end())
        rises.push_back({i, rise});
      else if (rise.size() > same->rise.size())
        *same = {i, rise};
    }
  }
  std::ranges::stable_sort(rises, std::greater(),
                           [](const MemberRise& one) { return one.rise.size(); });
  return rises;
}

// "Logins on m1 rose from 0 to 40 per second"
std::string describe_rise(const Patient& patient, std::size_t member, const model::Rise& rise) {
  const auto unit = rise.definition().unit;
  const auto number = [unit](double value) {
    if (unit.starts_with("bytes")) return human_bytes(static_cast<std::uint64_t>(value));
    return human_number(value < 0.005 ? 0 : value);
  };
  auto text = fmt::format("{} on {} rose from {} to {}{}", rise.definition().name,
                          patient.name(member), number(rise.usual), number(rise.now),
                          unit.ends_with("per_second") ? " per second" : "");
  text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text.front())));
  return text;
}

// A rise stays in the rates of a minute after its end, and so do the bytes and events of its
// writes.
bool have_writes_fallen(const Patient& patient, std::size_t member) {
  const auto* const rise = patient.trends(member).find(Indicator::kWrites);
  const auto latest = last_interval(patient.view(member), model::Metric::kWriteRequestRate);
  return rise != nullptr && latest && *latest < rise->now / 4;
}

}  // namespace

std::vector<model::CauseEvidence> largest_changes(const Symptoms& symptoms) {
  const Patient patient(symptoms);
  std::vector<model::CauseEvidence> changes;
  for (const auto& [member, rise] : largest_rises(patient)) {
    if (changes.size() < kMostChanges)
      changes.push_back({.text = describe_rise(patient, member, rise)});
  }
  return changes;
}

void add_risen_load(const Patient& patient, Candidates& candidates) {
  auto work = largest_rises(patient);
  const auto busiest = std::ranges::find(work, Indicator::kCpuCores,
                                         [](const MemberRise& one) { return one.rise.indicator; });
  if (busiest == work.end()) return;
  const auto cpu = *busiest;
  std::erase_if(work, [&](const MemberRise& one) {
    return !one.rise.is_client_work() || have_writes_fallen(patient, one.member) ||
           std::chrono::abs(one.rise.since - cpu.rise.since) > kRiseTogether;
  });
  // A new process reads its log, and its clients all reconnect.
  if (work.empty() || patient.has_just_restarted(cpu.member)) return;
  // The kind of request says more than its bytes.
  std::ranges::stable_partition(
      work, [](const MemberRise& one) { return !one.rise.definition().unit.starts_with("bytes"); });
  work.resize(std::min(work.size(), kMostChanges));
  auto& found =
      add_candidate(candidates, model::CauseKind::kLoad, patient.name(work.front().member),
                    fmt::format("Clients are keeping etcd busy with more {} than usual.",
                                work.front().rise.definition().name));
  found.identify({}, work.front().rise.definition().name);
  found.work = work.front().rise.indicator;
  for (const auto& [member, rise] : work) found.weigh(0, describe_rise(patient, member, rise));
  found.weigh(kLikely, describe_rise(patient, cpu.member, cpu.rise));
  const auto slowest =
      patient.highest(0, [&patient](std::size_t i) { return patient.slow_answer(i); });
  if (const auto answer = patient.slow_answer(cpu.member))
    found.weigh(1, fmt::format("{} takes {} to serve its metrics", patient.name(cpu.member),
                               human_seconds(*answer)));
  else if (slowest && patient.trends(slowest->member).find(Indicator::kCpuCores) == nullptr)
    found.weigh(-kSign,
                fmt::format("{} is slow without being busier", patient.name(slowest->member)));
}

}  // namespace etcdmon::alert
