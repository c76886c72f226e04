// Whose work keeps etcd busy: that of this monitor, or of the clients that write most.
#include "alert/cause/circumstances.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "base/units.hpp"
#include "model/periods.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;
using model::Indicator;

// Of the member on which it is largest; nullptr: it has not risen.
const model::Rise* largest_rise_of(const Patient& patient, Indicator indicator) {
  const model::Rise* largest = nullptr;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    const auto* const rise = patient.trends(i).find(indicator);
    if (rise != nullptr && (largest == nullptr || rise->size() > largest->size())) largest = rise;
  }
  return largest;
}

// Load that had risen before is someone else's.
bool rose_after(const Patient& patient, Indicator indicator, std::optional<SteadyTime> start) {
  const auto* const rise = largest_rise_of(patient, indicator);
  return start && rise != nullptr && rise->since >= *start;
}

bool is_backup_load(const Patient& patient, Indicator work) {
  return (work == Indicator::kDownloads || work == Indicator::kSentBytes) &&
         rose_after(patient, Indicator::kDownloads, patient.circumstances().backup_since);
}

void blame_own_work(const Patient& patient, CauseKind kind, SteadyTime since, Candidate& found) {
  found.identify({});
  found.cause.kind = kind;
  found.cause.text =
      fmt::format("A {} that this monitor runs is keeping etcd busy.", name_of(kind));
  found.weigh(0, fmt::format("The {} began {} ago, before the load rose", name_of(kind),
                             human_duration(patient.now() - since)));
}

// etcd counts a transaction as a write even if its comparison fails.
bool writes_change_nothing(const Patient& patient) {
  const auto* const rise = largest_rise_of(patient, Indicator::kWrites);
  const auto changes_in = [&patient](model::Period period) {
    return patient.highest(0, [&](std::size_t i) -> std::optional<double> {
      const auto puts = value_in(period, patient.view(i), model::Metric::kPutRate);
      const auto deletes = value_in(period, patient.view(i), model::Metric::kDeleteRate);
      return puts ? std::optional(*puts + deletes.value_or(0)) : std::nullopt;
    });
  };
  const auto now = changes_in(model::Period::kNow);
  // Writes that have just ended are still in the rise, which covers a fifth of this period.
  const auto five_minutes = changes_in(model::Period::kRules);
  if (rise == nullptr || !now || !five_minutes) return false;
  const double added = rise->now - rise->usual;
  return now->value < added / 2 && five_minutes->value < added / 6;
}

void name_clients(const Patient& patient, Indicator work, Candidate& found) {
  const auto& writes = patient.circumstances().recent_writes;
  if (work == Indicator::kReads || found.cause.kind == CauseKind::kLargeReads) {
    found.add_detail("etcd does not report which client sends these reads.");
  } else if (work == Indicator::kWrites && writes_change_nothing(patient)) {
    found.add_detail(
        "Most of them change no key, as with failed transactions, and etcd does not report which "
        "client sends them.");
  } else if (!writes.until &&
             (work == Indicator::kReceivedBytes ||
              (writes.has_risen && (work == Indicator::kWrites || work == Indicator::kEvents)))) {
    found.blame_keys(writes.group, writes.sentence);
  }
}

}  // namespace

void add_sources_of_work(const Patient& patient, Candidates& candidates) {
  const auto& known = patient.circumstances();
  for (auto& found : candidates) {
    const auto kind = found.cause.kind;
    if ((kind == CauseKind::kCompaction || kind == CauseKind::kDefragmentation) &&
        known.repair_since)
      found.add_detail("This monitor is running a repair.");
    if (kind == CauseKind::kCompaction) found.add_detail(known.deletion);
    if (!found.work) continue;
    if (is_backup_load(patient, *found.work))
      blame_own_work(patient, CauseKind::kBackup, *known.backup_since, found);
    else if (found.work != Indicator::kDownloads &&
             rose_after(patient, *found.work, known.benchmark_since))
      blame_own_work(patient, CauseKind::kBenchmark, *known.benchmark_since, found);
    else
      name_clients(patient, *found.work, found);
  }
}

}  // namespace etcdmon::alert
