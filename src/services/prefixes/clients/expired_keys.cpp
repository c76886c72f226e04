#include "prefixes/clients/expired_keys.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/units.hpp"
#include "model/texts.hpp"
#include "prefixes/key_segments.hpp"
#include "wire/watch.pb.h"

namespace etcdmon::prefixes {

namespace {

constexpr std::int64_t kMostExpiryRevisions = 3'000;
constexpr double kMostExpiryBytes = 8e6;
// Counting more would hold up the loop.
constexpr double kMostExpiredKeys = 20'000;
constexpr std::size_t kMostNamedPrefixes = 3;
// The named prefixes have at least this share of the deleted keys.
constexpr double kNamedShare = 0.8;

using CountedPrefixes = std::vector<std::pair<double, std::string>>;

// The fewest that have kNamedShare of the keys; empty: too many are needed.
CountedPrefixes leading_prefixes(CountedPrefixes prefixes, double all_keys) {
  std::ranges::stable_sort(prefixes, std::greater(), &CountedPrefixes::value_type::first);
  double keys = 0;
  for (std::size_t i = 0; i < std::min(prefixes.size(), kMostNamedPrefixes); ++i) {
    keys += prefixes[i].first;
    if (keys < kNamedShare * all_keys) continue;
    prefixes.resize(i + 1);
    return prefixes;
  }
  return {};
}

CountedPrefixes most_specific_of(const std::map<std::string, double>& keys_by_prefix) {
  std::vector<MeasuredPrefix> all;
  all.reserve(keys_by_prefix.size());
  for (const auto& [prefix, keys] : keys_by_prefix) all.push_back({prefix, {keys, keys}});
  CountedPrefixes chosen;
  for (const auto prefix : most_specific(all))
    chosen.emplace_back(keys_by_prefix.at(std::string(prefix)), prefix);
  return chosen;
}

std::string reason_of(const LeaseExpiry& expiry) {
  if (expiry.stall)
    return fmt::format("Just before, the cluster was slow or unavailable for {}.",
                       human_duration(*expiry.stall));
  if (!expiry.were_renewed)
    return "The monitor has counted renewals too briefly to tell whether any are missing.";
  return *expiry.were_renewed
             ? "The cluster was working, so their clients have stopped or cannot reach it."
             : "No renewals are missing, so these leases may have been meant to expire.";
}

}  // namespace

bool is_cheap_to_read(const ExpiryRevisions& revisions) {
  return revisions.first <= revisions.last &&
         revisions.last - revisions.first < kMostExpiryRevisions && revisions.put_bytes &&
         *revisions.put_bytes <= kMostExpiryBytes;
}

void ExpiredKeys::add(const ExpiryRevisions& revisions, const wire::WatchResponse& read) {
  // A lock is created and deleted within moments, and did not expire.
  std::set<std::string_view> created;
  std::set<std::int64_t> with_puts;
  for (const auto& event : read.events()) {
    if (event.type() != wire::Event::DELETE) with_puts.insert(event.kv().mod_revision());
  }
  std::vector<std::string_view> keys;
  std::vector<std::int64_t> revisions_of_keys;
  for (const auto& event : read.events()) {
    const auto& kv = event.kv();
    if (kv.mod_revision() > revisions.last) break;
    if (deleted_.total.writes + static_cast<double>(keys.size()) >= kMostExpiredKeys) {
      has_gap_ = true;
      break;
    }
    if (event.type() != wire::Event::DELETE && kv.version() == 1) created.insert(kv.key());
    if (with_puts.contains(kv.mod_revision()) || created.contains(kv.key())) continue;
    keys.emplace_back(kv.key());
    if (revisions_of_keys.empty() || revisions_of_keys.back() != kv.mod_revision()) ++revisions_;
    revisions_of_keys.push_back(kv.mod_revision());
  }
  const KeySet all(keys);
  std::set<std::pair<std::string_view, std::int64_t>> counted;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const auto shared = all.shared_length(keys[i]);
    const auto group = write_group_of(keys[i], shared);
    deleted_.count({.key = keys[i], .group = group, .is_delete = true, .shared = shared});
    if (counted.emplace(group, revisions_of_keys[i]).second)
      ++revisions_of_groups_[std::string(group)];
  }
}

std::string ExpiredKeys::describe(double expired_leases) const {
  if (revisions_ == 0 || revisions_ > 2 * expired_leases) return {};
  CountedPrefixes groups;
  std::map<std::string, double> all;
  const auto largest = deleted_.largest({.keys = 0, .writers = 0});
  double total = deleted_.total.writes;
  for (const auto& [prefix, group] : largest.groups) {
    const auto own = revisions_of_groups_.find(prefix);
    if (own != revisions_of_groups_.end() && own->second <= revisions_ - expired_leases) {
      total -= group.load.writes;
      continue;
    }
    if (prefix.size() < 2) continue;
    groups.emplace_back(group.load.writes, prefix);
    all[prefix] = group.load.writes;
    for (const auto& [name, part] : group.parts) all[prefix + name] = part.load.writes;
  }
  auto named = leading_prefixes(most_specific_of(all), total);
  if (named.empty()) named = leading_prefixes(std::move(groups), total);
  if (named.empty()) return {};
  double keys = 0;
  std::vector<std::string> names;
  for (auto& [count, prefix] : named) {
    keys += count;
    names.push_back(std::move(prefix));
  }
  return fmt::format("{}{:.0f} {} under {}", has_gap_ ? "at least " : "", keys,
                     keys == 1 ? "key" : "keys", model::join_names(names));
}

alert::Finding describe_expiry(const LeaseExpiry& expiry, const ExpiredKeys& keys,
                               std::string_view cluster) {
  auto leases = fmt::format("{:.0f} {}", expiry.expired, expiry.expired == 1 ? "lease" : "leases");
  if (expiry.leases_before >= expiry.expired && expiry.leases_before > 1.0)
    leases = fmt::format("{:.0f} of {:.0f} leases", expiry.expired, *expiry.leases_before);
  const auto deleted = keys.describe(expiry.expired);
  return {.summary = fmt::format("{} expired in {}{}.", leases, cluster,
                                 deleted.empty() ? "" : ", which deleted " + deleted),
          .detail = reason_of(expiry) + (deleted.empty() ? " Their keys are not known." : ""),
          .value = expiry.were_renewed == true ? expiry.percent() : 0,
          .since = expiry.until.steady};
}

model::Event event_of(const LeaseExpiry& expiry, const alert::Finding& finding,
                      const std::string& cluster) {
  return {
      .kind = model::EventKind::kLeasesExpired,
      .severity = expiry.were_renewed == true ? model::Severity::kWarning : model::Severity::kInfo,
      .cluster = cluster,
      .subject = cluster,
      .text = fmt::format("{} {}", finding.summary, finding.detail),
      .at = expiry.until.wall};
}

}  // namespace etcdmon::prefixes
