#include "store/fleet/ledger.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>
#include <tuple>

#include <fmt/format.h>

#include "base/stable_hash.hpp"

namespace etcdmon::store {

namespace {

constexpr std::size_t kTimeDigits = 19;
// Leaves room to add up half a million checksums.
constexpr unsigned kChecksumShift = 20;
// In the year 2261. Later versions add 1 to a time, which must not overflow.
constexpr std::int64_t kLatestTime = 9'200'000'000'000'000'000;

bool read_time(std::string_view digits, std::int64_t& time) {
  const auto* const end = digits.data() + digits.size();
  const auto read = std::from_chars(digits.data(), end, time);
  return read.ec == std::errc() && read.ptr == end && time >= 0 && time <= kLatestTime;
}

}  // namespace

std::string to_text(const LedgerEntry& entry) {
  return fmt::format("{:019} {:d} {:019} {}", entry.created, entry.is_removal, entry.changed,
                     entry.value);
}

std::optional<LedgerEntry> parse_ledger_entry(std::string_view text) {
  constexpr std::size_t kRemovalAt = kTimeDigits + 1;
  constexpr std::size_t kChangedAt = kRemovalAt + 2;
  constexpr std::size_t kValueAt = kChangedAt + kTimeDigits + 1;
  LedgerEntry entry;
  if (text.size() < kValueAt || !read_time(text.substr(0, kTimeDigits), entry.created) ||
      !read_time(text.substr(kChangedAt, kTimeDigits), entry.changed))
    return std::nullopt;
  entry.is_removal = text[kRemovalAt] == '1';
  entry.value = text.substr(kValueAt);
  return entry;
}

bool is_account(std::string_view subject) {
  return subject.starts_with("user/") || subject.starts_with("api_token/");
}

std::size_t Ledger::bucket_of(std::string_view subject) {
  return static_cast<std::size_t>(fnv1a(subject) % kBuckets);
}

std::int64_t Ledger::checksum(std::string_view subject, const LedgerEntry& entry) {
  // The subject comes last, so that it spreads every difference of the entries to the upper bits.
  return static_cast<std::int64_t>(fnv1a(to_text(entry).append(subject)) >> kChecksumShift);
}

LedgerEntries Ledger::add(const LedgerEntries& entries) {
  LedgerEntries added;
  for (const auto& [subject, entry] : entries) {
    const auto known = entries_.find(subject);
    if (known != entries_.end() && known->second >= entry) continue;
    auto& sum = checksums_[bucket_of(subject)];
    if (known != entries_.end()) sum -= checksum(subject, known->second);
    sum += checksum(subject, entry);
    entries_.insert_or_assign(subject, entry);
    added.emplace(subject, entry);
  }
  return added;
}

std::vector<std::size_t> Ledger::differing_buckets(const Checksums& stored) const {
  std::vector<std::size_t> buckets;
  for (std::size_t bucket = 0; bucket < kBuckets; ++bucket)
    if (stored[bucket] != checksums_[bucket]) buckets.push_back(bucket);
  return buckets;
}

Ledger::Difference Ledger::merge(std::span<const std::size_t> buckets,
                                 const LedgerEntries& stored) {
  Difference difference{.received = add(stored), .forgotten = forget_oldest()};
  for (const auto& [subject, entry] : difference.forgotten) difference.received.erase(subject);
  for (const auto& [subject, entry] : entries_) {
    if (std::ranges::find(buckets, bucket_of(subject)) == buckets.end()) continue;
    const auto other = stored.find(subject);
    if (other == stored.end() || other->second < entry) difference.missing.emplace(subject, entry);
  }
  return difference;
}

// By number and not by age, so that a wrong clock cannot erase a revocation. By kind, so that
// silences cannot displace one.
LedgerEntries Ledger::forget_oldest() {
  LedgerEntries forgotten;
  if (entries_.size() <= kMostOfKind) return forgotten;
  std::map<std::string, std::vector<LedgerEntries::iterator>> kinds;
  for (auto at = entries_.begin(); at != entries_.end(); ++at)
    if (!is_account(at->first) || at->second.value.empty())
      kinds[at->first.substr(0, at->first.find('/'))].push_back(at);
  for (auto& [kind, all] : kinds) {
    if (all.size() <= kMostOfKind) continue;
    std::ranges::sort(all, [](const auto& one, const auto& other) {
      return std::tie(one->second.changed, one->first) >
             std::tie(other->second.changed, other->first);
    });
    for (const auto& at : std::span(all).subspan(kMostOfKind)) {
      checksums_[bucket_of(at->first)] -= checksum(at->first, at->second);
      forgotten.insert(entries_.extract(at));
    }
  }
  return forgotten;
}

}  // namespace etcdmon::store
