// What fills a database.
#include <algorithm>

#include <fmt/format.h>

#include "alert/cause/searches.hpp"
#include "alert/engine/step_key.hpp"
#include "alert/rules/prefix_growth.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "model/quota.hpp"

namespace etcdmon::alert {

namespace {

namespace culprits = model::culprits;

constexpr auto* kLiveKeysFill = "Live keys are filling the database.";
constexpr auto kLargestValue = static_cast<double>(model::kLargestWrite);

// The alarm stays until someone disarms it, also after the quota was raised or space was freed.
bool is_alarm_outdated(const Measurements& cluster) {
  using model::Metric;
  constexpr double kRoomy = 0.9;
  const auto fullest = cluster.highest(0, [&cluster](std::size_t i) -> std::optional<double> {
    const auto size = cluster.view(i).values.get(Metric::kDbSize);
    const auto quota = cluster.view(i).values.get(Metric::kDbQuota);
    return size && quota > 0.0 ? std::optional((*size + kLargestValue) / *quota) : std::nullopt;
  });
  return fullest && fullest->value < kRoomy &&
         cluster.assessment().has_verdict(model::Check::kAlarmNospace);
}

// `keys`: those that are blamed. They become part of the culprit.
Diagnosis database_cause(std::string_view culprit, std::string text, std::string evidence,
                         bool is_confirmed, const ReportedKeys& keys = {}) {
  std::string key(culprit);
  if (!keys.sentence.empty()) {
    text += ' ' + keys.sentence;
    if (!keys.prefix.empty()) key += ' ' + keys.prefix;
  }
  return make_cause({model::CauseKind::kDatabase, {}, std::move(key)}, std::move(text),
                    {std::move(evidence)}, likely_if(is_confirmed));
}

// What to say about `writes` after a sentence that has named `group`.
std::string addition_to(std::string_view group, const LeadingWrites& writes) {
  // "/" stands for the keys directly under it, and "pods" does not include "podtemplates".
  const bool is_parent =
      writes.group != "/" && writes.group.ends_with('/') && group.starts_with(writes.group);
  return is_parent || group == writes.group ? writes.addition : writes.sentence;
}

// From etcd's counts of keys and revisions on the member with the largest database.
Diagnosis find_counted_content(const Measurements& cluster, const Highest& size) {
  using model::Metric;
  const auto& values = cluster.view(size.member).values;
  const auto keys = values.get(Metric::kKeys);
  const auto revision = values.get(Metric::kRevision);
  const auto compacted = values.get(Metric::kCompactRevision);
  if (!keys || !revision || !compacted) return {};
  const double kept = *revision - *compacted;
  const auto evidence =
      fmt::format("The database has {} keys and retains {} revisions{}", human_number(*keys),
                  human_number(kept), *compacted == 0 ? ", since it has never been compacted" : "");
  // The revision may be newer than the number of keys, and each write since may have added one.
  const auto& facts = cluster.facts(size.member);
  const double uncounted = facts.status && facts.metrics && facts.metrics->commit_index
                               ? std::max(0.0, static_cast<double>(facts.status->raft_index) -
                                                   *facts.metrics->commit_index)
                               : 0;
  const double most_keys = *keys + uncounted;
  // The counts do not tell how large the values are, so only a clear difference decides.
  constexpr double kClear = 5;
  constexpr double kWrittenOnce = 1.1;
  const auto& writes = cluster.circumstances().retained_writes;
  const ReportedKeys written{writes.group, writes.sentence};
  if (kept > kClear * most_keys) {
    const bool are_keys_too_few = 2 * most_keys * kLargestValue < size.value;
    return database_cause(
        culprits::kOldRevisions,
        are_keys_too_few ? "Old revisions of keys are filling the database."
                         : "Old revisions of keys, or some large values, are filling the database.",
        evidence, are_keys_too_few, written);
  }
  const bool are_revisions_few = kClear * kept < *keys;
  if (!are_revisions_few && (*compacted != 0 || kept > kWrittenOnce * *keys)) return {};
  return database_cause(culprits::kLiveKeys, kLiveKeysFill, evidence, are_revisions_few, written);
}

// If large keys were deleted, few revisions have most of the data. But each key also needs space
// beside its name and its value, so very many small ones can fill a database.
bool has_only_small_keys(const Measurements& cluster, const Highest& size) {
  constexpr double kMostBesideData = 1'000;
  const auto keys = cluster.view(size.member).values.get(model::Metric::kKeys);
  return cluster.circumstances().filling.is_rewritten() && keys &&
         *keys * kMostBesideData < size.value;
}

}  // namespace

Diagnosis find_database_content(const Measurements& cluster) {
  using model::Metric;
  if (is_alarm_outdated(cluster)) return {};
  const auto& known = cluster.circumstances();
  const auto size = cluster.highest(
      1, [&cluster](std::size_t i) { return cluster.view(i).values.get(Metric::kDbSize); });
  const auto in_use =
      size ? cluster.view(size->member).values.get(Metric::kDbSizeInUse) : std::nullopt;
  if (in_use && *in_use < size->value / 2) {
    // etcd reuses free pages, so that space was freed after the alarm. What is left after a
    // compaction is not what filled the database.
    if (cluster.assessment().has_verdict(model::Check::kAlarmNospace)) return {};
    return database_cause(
        culprits::kFreePages,
        "The database file has not been defragmented, and most of it is free space.",
        fmt::format("{} of {} are in use", human_bytes(static_cast<std::uint64_t>(*in_use)),
                    human_bytes(static_cast<std::uint64_t>(size->value))),
        true, {.sentence = known.deletion});
  }
  // Sizes by prefix prove more than counts, and the writes since the last compaction are all there.
  if (!known.filling.sentence.empty()) {
    auto cause = database_cause(
        culprits::kLiveKeys, kLiveKeysFill,
        "The keys and their current values take up most of the space in use", true, known.filling);
    const auto writes = addition_to(group_title(known.filling.prefix), known.retained_writes);
    if (!writes.empty()) cause.text += ' ' + writes;
    return cause;
  }
  auto counted = size ? find_counted_content(cluster, *size) : Diagnosis();
  if (counted.culprit.starts_with(culprits::kLiveKeys) && has_only_small_keys(cluster, *size))
    return database_cause(
        culprits::kOldRevisions, "Deleted keys and old revisions are filling the database.",
        "The keys and their current values take up a small part of the space in use", true);
  return counted.is_known() ? counted : find_database_growth(cluster, std::nullopt);
}

Diagnosis find_database_growth(const Measurements& cluster,
                               std::optional<std::string_view> prefix) {
  const auto& known = cluster.circumstances();
  const auto& recent = known.recent_writes;
  const bool is_rising = recent.has_risen && !recent.until && !recent.group.empty();
  const auto& writes = is_rising ? recent : known.retained_writes;
  // Without a rise, the share of these keys is all that the writes show.
  const auto about_writes_to = [&](std::string_view group) {
    return is_rising ? addition_to(group, writes) : writes.sentence;
  };
  const auto growing = prefix ? std::ranges::find(known.growing, *prefix, &ReportedKeys::prefix)
                              : known.growing.begin();
  if (growing != known.growing.end()) {
    const auto group = group_title(growing->prefix);
    // The writes of a longer time may still be led by an earlier storm.
    const bool are_same_keys = StepKey{group}.agrees_with(writes.group);
    return database_cause(growing->culprit,
                          fmt::format("{} {} are filling the database.",
                                      growing->is_rewritten() ? "Old revisions of" : "Writes to",
                                      printable_line(group)),
                          growing->sentence, true,
                          {.sentence = are_same_keys ? about_writes_to(group) : ""});
  }
  if (prefix || writes.group.empty()) return {};
  // Keys that are written most need not be those that stay.
  return database_cause(
      culprits::kWrites,
      fmt::format("Writes to {} are filling the database.", printable_line(writes.group)),
      "These keys receive more than half of the sampled writes", false,
      {writes.group, about_writes_to(writes.group)});
}

}  // namespace etcdmon::alert
