// What fills a database.
#include <algorithm>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

void add_database_content(const Patient& patient, Candidates& candidates) {
  using model::Metric;
  const auto size = patient.highest(
      1, [&patient](std::size_t i) { return patient.view(i).values.get(Metric::kDbSize); });
  if (!size) return;
  const auto& values = patient.view(size->member).values;
  const auto add = [&candidates](std::string text, int points, std::string evidence) {
    add_candidate(candidates, model::CauseKind::kDatabase, {}, std::move(text))
        .weigh(points, std::move(evidence));
  };
  const auto in_use = values.get(Metric::kDbSizeInUse);
  const bool is_mostly_free = in_use && *in_use < size->value / 2;
  // etcd reuses free pages, so that space was freed after the alarm. What is left after a
  // compaction or a defragmentation is not what filled the database.
  if (patient.assessment().has_verdict(model::Check::kAlarmNospace) &&
      (is_mostly_free || 2 * size->value < values.get(Metric::kDbQuota)))
    return;
  if (is_mostly_free) {
    add("The database file has not been defragmented, and most of it is free space.", kLikely,
        fmt::format("{} of {} are in use", human_bytes(static_cast<std::uint64_t>(*in_use)),
                    human_bytes(static_cast<std::uint64_t>(size->value))));
    return;
  }
  const auto keys = values.get(Metric::kKeys);
  const auto revision = values.get(Metric::kRevision);
  const auto compacted = values.get(Metric::kCompactRevision);
  if (!keys || !revision || !compacted) return;
  const double kept = *revision - *compacted;
  const auto evidence =
      fmt::format("It has {} keys and retains {} revisions{}", human_number(*keys),
                  human_number(kept), *compacted == 0 ? ", since it has never been compacted" : "");
  // The revision may be newer than the number of keys, and each write since may have added one.
  const auto& facts = patient.facts(size->member);
  const double uncounted = facts.status && facts.metrics && facts.metrics->commit_index
                               ? std::max(0.0, static_cast<double>(facts.status->raft_index) -
                                                   *facts.metrics->commit_index)
                               : 0;
  const double most_keys = *keys + uncounted;
  // The counts do not tell how large the values are, so only a clear difference decides.
  constexpr double kClear = 5;
  constexpr double kLargestValue = 1.5 * 1024 * 1024;  // by default
  constexpr double kWrittenOnce = 1.1;
  if (kept > kClear * most_keys && 2 * most_keys * kLargestValue < size->value)
    add("Old revisions of keys are filling the database.", kLikely, evidence);
  else if (kept > kClear * most_keys)
    add("Old revisions of keys, or some large values, are filling the database.", kSign, evidence);
  else if (kClear * kept < *keys)
    add("Live keys are filling the database.", kLikely, evidence);
  else if (*compacted == 0 && kept <= kWrittenOnce * *keys)
    add("Live keys are filling the database.", kSign, evidence);
}

}  // namespace etcdmon::alert
