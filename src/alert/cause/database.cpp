// What fills a database.
#include <algorithm>

#include <fmt/format.h>

#include "alert/basis.hpp"
#include "alert/cause/candidates.hpp"
#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

constexpr double kLargestValue = 1.5 * 1024 * 1024;  // by default

// The alarm stays until someone disarms it, also after the quota was raised or space was freed.
bool is_alarm_outdated(const Patient& patient) {
  using model::Metric;
  constexpr double kRoomy = 0.9;
  const auto fullest = patient.highest(0, [&patient](std::size_t i) -> std::optional<double> {
    const auto size = patient.view(i).values.get(Metric::kDbSize);
    const auto quota = patient.view(i).values.get(Metric::kDbQuota);
    return size && quota > 0.0 ? std::optional((*size + kLargestValue) / *quota) : std::nullopt;
  });
  return fullest && fullest->value < kRoomy &&
         patient.assessment().has_verdict(model::Check::kAlarmNospace);
}

// From etcd's counts of keys and revisions. False: what filled the database is no longer there.
bool add_counted_content(const Patient& patient, Candidates& candidates) {
  using model::Metric;
  const auto size = patient.highest(
      1, [&patient](std::size_t i) { return patient.view(i).values.get(Metric::kDbSize); });
  if (!size) return true;
  const auto& values = patient.view(size->member).values;
  const auto add = [&candidates](std::string_view culprit, std::string text, int points,
                                 std::string evidence) {
    add_candidate(candidates, model::CauseKind::kDatabase, {}, std::move(text))
        .identify({}, culprit)
        .weigh(points, std::move(evidence));
  };
  const auto in_use = values.get(Metric::kDbSizeInUse);
  const bool is_mostly_free = in_use && *in_use < size->value / 2;
  // etcd reuses free pages, so that space was freed after the alarm. What is left after a
  // compaction is not what filled the database.
  if (is_mostly_free && patient.assessment().has_verdict(model::Check::kAlarmNospace)) return false;
  if (is_mostly_free) {
    add(model::culprits::kFreePages,
        "The database file has not been defragmented, and most of it is free space.", kLikely,
        fmt::format("{} of {} are in use", human_bytes(static_cast<std::uint64_t>(*in_use)),
                    human_bytes(static_cast<std::uint64_t>(size->value))));
    candidates.back().add_detail(patient.circumstances().deletion);
    return false;
  }
  const auto keys = values.get(Metric::kKeys);
  const auto revision = values.get(Metric::kRevision);
  const auto compacted = values.get(Metric::kCompactRevision);
  if (!keys || !revision || !compacted) return true;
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
  constexpr double kWrittenOnce = 1.1;
  if (kept > kClear * most_keys && 2 * most_keys * kLargestValue < size->value)
    add(model::culprits::kOldRevisions, "Old revisions of keys are filling the database.", kLikely,
        evidence);
  else if (kept > kClear * most_keys)
    add(model::culprits::kOldRevisions,
        "Old revisions of keys, or some large values, are filling the database.", kSign, evidence);
  else if (kClear * kept < *keys)
    add(model::culprits::kLiveKeys, "Live keys are filling the database.", kLikely, evidence);
  else if (*compacted == 0 && kept <= kWrittenOnce * *keys)
    add(model::culprits::kLiveKeys, "Live keys are filling the database.", kSign, evidence);
  return true;
}

// As LeadingWrites::group.
std::string group_named(std::string_view prefix) {
  if (auto resource = kubernetes_resource(prefix); !resource.empty()) return resource;
  return prefix.empty() ? "keys without a slash" : std::string(prefix);
}

Candidate& add_filling_writes(std::string_view prefix, Candidates& candidates) {
  return add_candidate(candidates, model::CauseKind::kDatabase, {},
                       fmt::format("Writes to {} are filling the database.",
                                   printable_line(group_named(prefix))))
      .identify({}, fmt::format("{} {}", model::culprits::kWrites, group_named(prefix)));
}

std::string as_evidence(std::string sentence) {
  if (sentence.ends_with('.')) sentence.pop_back();
  return sentence;
}

}  // namespace

void add_database_content(const Patient& patient, Candidates& candidates) {
  if (is_alarm_outdated(patient)) return;
  const auto& known = patient.circumstances();
  Candidates counted;
  const bool is_in_use = add_counted_content(patient, counted);
  // Sizes by prefix prove more than counts, and the writes since the last compaction are all there.
  if (is_in_use && !known.filling.sentence.empty()) {
    auto& found = add_candidate(candidates, model::CauseKind::kDatabase, {},
                                "Live keys are filling the database.");
    found.identify({}, model::culprits::kLiveKeys);
    found.blame_keys(known.filling.prefix, known.filling.sentence);
    found.add_detail(known.retained_writes.sentence);
    found.weigh(kLikely, "The keys and their current values take up most of the space in use");
  } else if (!counted.empty()) {
    auto& found = candidates.emplace_back(std::move(counted.front()));
    if (is_in_use) found.blame_keys(known.retained_writes.group, known.retained_writes.sentence);
  } else if (is_in_use) {
    add_database_growth(patient, std::nullopt, candidates);
  }
}

void add_database_growth(const Patient& patient, std::optional<std::string_view> prefix,
                         Candidates& candidates) {
  const auto& known = patient.circumstances();
  const auto& writes = known.recent_writes.has_risen && !known.recent_writes.group.empty()
                           ? known.recent_writes
                           : known.retained_writes;
  const auto growing = prefix ? std::ranges::find(known.growing, *prefix, &ReportedKeys::prefix)
                              : known.growing.begin();
  if (growing != known.growing.end()) {
    auto& found = add_filling_writes(growing->prefix, candidates);
    // The writes of a longer time may still be led by an earlier storm.
    if (Basis{group_named(growing->prefix)}.agrees_with(writes.group))
      found.add_detail(writes.sentence);
    found.weigh(kLikely, as_evidence(growing->sentence));
  } else if (!prefix && !writes.group.empty() && !writes.until) {
    // Keys that are written most need not be those that stay.
    auto& found = add_filling_writes(writes.group, candidates);
    found.add_detail(writes.sentence);
    found.weigh(kSign, "They receive more than half of the sampled writes");
  }
}

}  // namespace etcdmon::alert
