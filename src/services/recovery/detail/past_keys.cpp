#include "recovery/detail/past_keys.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <numeric>
#include <optional>
#include <tuple>
#include <utility>

#include "async/timeout.hpp"
#include "async/when_all.hpp"
#include "etcd/range_pages.hpp"
#include "etcd/watch.hpp"
#include "wire/watch.pb.h"

namespace etcdmon::recovery {

namespace {

// The versions are held in memory.
constexpr std::size_t kMaxCollectedBytes = 256'000'000;
constexpr std::size_t kBytesPerVersion = 250;
// A member visits each key in its index to count it, which takes about a second for this many.
constexpr std::int64_t kMaxCountedKeys = 10'000'000;
// To list a key, etcd before 3.6 also reads its value.
constexpr std::size_t kMaxListedKeys = 200'000;
constexpr std::size_t kMaxLists = 1'000;
// A watch reads all changes since its start while writes wait.
constexpr std::int64_t kMaxWatchedNewKeys = 10'000;
constexpr double kMaxWatchedBytes = 64e6;
// Of the values that one request for the versions of a key should return.
constexpr std::size_t kVersionBytesPerRequest = 1'000'000;
// Fewer revisions are always counted.
constexpr std::int64_t kFewCounts = 10'000;
// One count in a transaction takes about as long as this much of a snapshot.
constexpr std::int64_t kSnapshotBytesPerCount = 2'000;
// A request of its own takes about this many times as long.
constexpr std::int64_t kCostOfSeparateCount = 10;
constexpr std::size_t kConcurrentReads = 32;
constexpr std::int64_t kSamplesPerAge = 16;
// Sampling is an attempt to save time, so it gets a small part of kMaxCountedKeys.
constexpr std::int64_t kMaxSampledKeys = 2'000'000;

etcd::GetOptions count_of(etcd::KeyRange range, std::int64_t revision) {
  return {.range = std::move(range), .revision = revision, .count_only = true};
}

wire::KeyValue deletion_of(const std::string& key, std::int64_t revision) {
  wire::KeyValue deletion;
  deletion.set_key(key);
  deletion.set_mod_revision(revision);
  return deletion;
}

/// Follows one key from the newest revision backwards. A version tells since when the key was
/// unchanged, but a missing key must be looked for at each revision.
class VersionWalk {
 public:
  VersionWalk(std::string key, std::int64_t newest) : key_(std::move(key)), next_(newest) {}

  /// The newest revision at which the key is not known yet.
  std::int64_t next() const { return next_; }

  /// Of consecutive revisions, since most keys either change all the time or hardly ever.
  std::vector<etcd::GetOptions> plan_reads(std::int64_t oldest, std::size_t most) {
    const auto values = std::max<std::size_t>(1, kVersionBytesPerRequest / (value_bytes_ + 1));
    batch_ = std::min({2 * batch_, most, is_missing_ ? most : values});
    answered_ = next_ + 1;
    std::vector<etcd::GetOptions> reads;
    for (auto revision = next_; revision >= oldest && reads.size() < batch_; --revision)
      reads.push_back({.range = {key_}, .revision = revision, .count_only = is_missing_});
    return reads;
  }

  /// Takes the response to each of those reads, and returns the change that it reveals.
  std::optional<wire::KeyValue> take(wire::RangeResponse& response) {
    if (--answered_ != next_) return std::nullopt;
    if (response.count() == 0) {
      is_missing_ = true;
      --next_;
      return std::nullopt;
    }
    if (is_missing_) {
      is_missing_ = false;
      batch_ = 1;
      return deletion_of(key_, next_ + 1);
    }
    if (response.kvs().empty()) return std::nullopt;
    auto kv = std::move(*response.mutable_kvs(0));
    next_ = kv.mod_revision() - 1;
    value_bytes_ = kv.value().size();
    return kv;
  }

 private:
  std::string key_;
  std::int64_t next_;
  std::int64_t answered_ = 0;  ///< the revision of the last response
  bool is_missing_ = false;    ///< at the revision after `next_`
  std::size_t batch_ = 1;
  std::size_t value_bytes_ = 0;  ///< of the last version
};

}  // namespace

bool WatchBacklog::is_too_large() const {
  if (revisions > etcd::kMaxWatchBacklog) return true;
  const auto share =
      static_cast<double>(revisions) / static_cast<double>(revisions + older_versions);
  return share * static_cast<double>(database_bytes) > kMaxWatchedBytes;
}

Error snapshot_costs_less() {
  return {ErrorCode::kResourceExhausted, "a snapshot costs less than reading these keys"};
}

bool is_read_only_txn_safe(std::string_view version) {
  std::array<int, 3> numbers{};
  const auto* next = version.data();
  const auto* const end = next + version.size();
  for (auto& number : numbers) {
    const auto parsed = std::from_chars(next, end, number);
    if (parsed.ec != std::errc()) return false;
    next = parsed.ptr == end ? end : parsed.ptr + 1;
  }
  const auto [major, minor, patch] = numbers;
  return std::tuple(major, minor, patch) >= std::tuple(3, 5, 7) ||
         (major == 3 && minor == 4 && patch >= 23);
}

std::vector<std::int64_t> sampled_revisions(std::int64_t oldest, std::int64_t newest) {
  std::vector<std::int64_t> samples;
  for (std::int64_t age = 1; newest - age > oldest;
       age += std::max<std::int64_t>(1, age / kSamplesPerAge))
    samples.push_back(newest - age);
  samples.push_back(oldest);
  return samples;
}

bool PastKeys::can_afford(std::int64_t reads) const {
  const auto cost = reads * (options_.has_transactions ? 1 : kCostOfSeparateCount);
  return options_.is_only_way ||
         cost <= std::max(kFewCounts, database_bytes_ / kSnapshotBytesPerCount);
}

Task<Result<wire::RangeResponse>> PastKeys::get(etcd::GetOptions options) {
  etcd::Kv kv(cluster_.cluster());
  co_return co_await kv.get(std::move(options), cluster_.deadline());
}

Task<Result<std::int64_t>> PastKeys::count(etcd::KeyRange range, std::int64_t revision) {
  auto options = count_of(std::move(range), revision);
  const auto reply = co_await get(std::move(options));
  if (!reply) co_return reply.error();
  co_return reply->count();
}

Task<Result<bool>> PastKeys::is_compacted(std::int64_t revision) {
  auto any = etcd::KeyRange::one(options_.any_key);
  const auto read = co_await count(std::move(any), revision);
  if (!read && read.error().reason != ErrorReason::kCompacted) co_return read.error();
  co_return !read;
}

// A watch would name the compacted revision, but only after up to 100 ms, and without a compaction
// it would read the whole database.
Task<Result<void>> PastKeys::find_revisions() {
  auto any = count_of(etcd::KeyRange::one(options_.any_key), 0);
  const auto now = co_await get(std::move(any));
  if (!now) co_return now.error();
  revision_ = now->header().revision();
  const auto has_compacted = co_await is_compacted(1);
  if (!has_compacted) co_return has_compacted.error();
  if (!*has_compacted) co_return Result<void>{};
  std::int64_t last_gone = 0;
  for (auto step = static_cast<std::int64_t>(std::bit_floor(static_cast<std::uint64_t>(revision_)));
       step > 0; step /= 2) {
    const auto next = std::min(last_gone + step, revision_);
    const auto is_gone = co_await is_compacted(next);
    if (!is_gone) co_return is_gone.error();
    if (*is_gone) last_gone = next;
  }
  if (last_gone == revision_)
    co_return Error{ErrorCode::kOutOfRange, "etcd has just compacted", Cause::kNone,
                    ErrorReason::kCompacted};
  oldest_ = last_gone + 1;
  co_return Result<void>{};
}

// These two return how many of the reads they have done.
Task<Result<std::size_t>> PastKeys::get_in_transaction(std::span<const etcd::GetOptions> reads,
                                                       const ResponseVisitor& visit) {
  const auto size = std::min(reads_per_request_, reads.size());
  wire::TxnRequest request;
  for (const auto& read : reads.first(size)) *request.add_success() = etcd::operation(read);
  etcd::Kv kv(cluster_.cluster());
  auto reply = co_await kv.txn(std::move(request), cluster_.deadline());
  if (!reply && size > 1 && reply.error().reason == ErrorReason::kTooManyOperations) {
    reads_per_request_ = size / 2;
    co_return std::size_t{0};
  }
  if (!reply) co_return reply.error();
  if (reply->responses_size() != static_cast<int>(size))
    co_return Error{ErrorCode::kInternal, "a transaction has not answered all of its reads"};
  for (auto& response : *reply->mutable_responses())
    if (auto done = visit(*response.mutable_response_range()); !done) co_return done.error();
  co_return size;
}

Task<Result<std::size_t>> PastKeys::get_separately(std::span<const etcd::GetOptions> reads,
                                                   const ResponseVisitor& visit) {
  std::vector<Task<Result<wire::RangeResponse>>> calls;
  for (const auto& read : reads.first(std::min(kConcurrentReads, reads.size())))
    calls.push_back(get(read));
  auto replies = co_await async::when_all(std::move(calls));
  for (auto& reply : replies) {
    if (!reply) co_return reply.error();
    if (auto done = visit(*reply); !done) co_return done.error();
  }
  co_return replies.size();
}

Task<Result<void>> PastKeys::get_each(const std::vector<etcd::GetOptions>& reads,
                                      const ResponseVisitor& visit) {
  for (std::span rest(reads); !rest.empty();) {
    auto batch =
        options_.has_transactions ? get_in_transaction(rest, visit) : get_separately(rest, visit);
    const auto size = co_await std::move(batch);
    if (!size) co_return size.error();
    rest = rest.subspan(*size);
  }
  co_return Result<void>{};
}

Result<void> PastKeys::add(wire::KeyValue kv) {
  bytes_ += kv.key().size() + kv.value().size() + kBytesPerVersion;
  if (bytes_ > kMaxCollectedBytes) return snapshot_costs_less();
  const auto& kept = kvs_.emplace_back(std::move(kv));
  entries_.push_back({.key = kept.key(),
                      .value = kept.value(),
                      .revision = kept.mod_revision(),
                      .create_revision = kept.create_revision(),
                      .version = kept.version(),
                      .lease = kept.lease(),
                      .is_deletion = kept.version() == 0});
  return {};
}

Task<Result<void>> PastKeys::add_range(etcd::GetOptions options) {
  etcd::RangePages pages(cluster_.cluster(), std::move(options));
  while (!pages.done()) {
    auto page = co_await pages.next(cluster_.deadline());
    if (!page) co_return page.error();
    if (!*page) break;
    for (auto& kv : *(*page)->mutable_kvs())
      if (auto added = add(std::move(kv)); !added) co_return added;
  }
  co_return Result<void>{};
}

Task<Result<void>> PastKeys::add_each(const std::vector<etcd::GetOptions>& reads) {
  const ResponseVisitor collect = [this](wire::RangeResponse& response) {
    for (auto& kv : *response.mutable_kvs())
      if (auto added = add(std::move(kv)); !added) return added;
    return Result<void>();
  };
  co_return co_await get_each(reads, collect);
}

Task<Result<std::vector<std::int64_t>>> PastKeys::count_at(
    etcd::KeyRange range, const std::vector<std::int64_t>& revisions) {
  std::vector<std::int64_t> counts;
  std::int64_t counted = 0;
  const ResponseVisitor collect = [&](const wire::RangeResponse& response) -> Result<void> {
    counted += counts.emplace_back(response.count());
    if (counted > kMaxCountedKeys && !options_.is_only_way) return snapshot_costs_less();
    return {};
  };
  while (counts.size() < revisions.size()) {
    std::vector<etcd::GetOptions> reads;
    for (auto i = counts.size(); i < revisions.size() && reads.size() < reads_per_request_; ++i)
      reads.push_back(count_of(range, revisions[i]));
    const auto done = co_await get_each(reads, collect);
    if (!done) co_return done.error();
    if (options_.on_progress) options_.on_progress(std::ssize(counts), std::ssize(revisions));
  }
  co_return counts;
}

Task<Result<PastKeys::ListedKeys>> PastKeys::list_keys(etcd::KeyRange range,
                                                       std::int64_t revision) {
  etcd::GetOptions options{.range = std::move(range), .revision = revision, .keys_only = true};
  etcd::RangePages pages(cluster_.cluster(), std::move(options));
  ListedKeys keys;
  while (!pages.done()) {
    const auto page = co_await pages.next(cluster_.deadline());
    if (!page) co_return page.error();
    if (!*page) break;
    for (const auto& kv : (*page)->kvs())
      keys.emplace_hint(keys.end(), kv.key(),
                        KeyRevisions{kv.create_revision(), kv.mod_revision()});
  }
  co_return keys;
}

// A key of a list has existed since its creation. If an earlier revision has more keys than the
// list explains, one was deleted in between.
Task<Result<std::int64_t>> PastKeys::find_quiet_revision(etcd::KeyRange range) {
  const auto samples = sampled_revisions(oldest_, revision_);
  if (!range.end.empty() && !options_.is_only_way) {
    std::vector<std::int64_t> few;
    for (std::size_t i = 0; i < samples.size(); i += kSamplesPerAge) few.push_back(samples[i]);
    const auto sizes = co_await count_at(range, few);
    if (!sizes) co_return sizes.error();
    if (std::ranges::max(*sizes) * std::ssize(samples) > kMaxSampledKeys)
      co_return snapshot_costs_less();
  }
  const auto counts = co_await count_at(range, samples);
  if (!counts) co_return counts.error();
  auto quiet = revision_;
  if (std::ranges::max(*counts) == 0) co_return quiet;
  std::size_t listed = 0;
  for (std::size_t next = 0; next < samples.size(); quiet = samples[next++]) {
    const auto keys = co_await list_keys(range, quiet);
    if (!keys) co_return keys.error();
    listed += keys->size();
    if (listed > kMaxListedKeys) co_return snapshot_costs_less();
    std::vector<std::int64_t> created;
    for (const auto& each : *keys) created.push_back(each.second.created);
    std::ranges::sort(created);
    while (next < samples.size() &&
           (*counts)[next] <= std::ranges::upper_bound(created, samples[next]) - created.begin())
      ++next;
    if (next == samples.size()) break;
  }
  co_return quiet;
}

// Goes back from change to change. All keys of a list have existed unchanged since their newest
// revision. Any other key in that time raises the count, so the counts reveal every deletion.
Task<Result<void>> PastKeys::add_changes_of(etcd::KeyRange range) {
  if (start() == revision_) co_return Result<void>{};
  const auto now = co_await count(range, revision_);
  if (!now) co_return now.error();
  const auto first = start();
  if (*now * (revision_ - first) > kMaxCountedKeys && !options_.is_only_way)
    co_return snapshot_costs_less();
  std::vector<std::int64_t> revisions(static_cast<std::size_t>(revision_ - first + 1));
  std::iota(revisions.begin(), revisions.end(), first);
  const auto counts = co_await count_at(range, revisions);
  if (!counts) co_return counts.error();
  const auto keys_at = [&](std::int64_t revision) {
    return (*counts)[static_cast<std::size_t>(revision - first)];
  };
  auto after = co_await list_keys(range, revision_);
  if (!after) co_return after.error();
  std::vector<etcd::GetOptions> puts;
  std::size_t listed = 0;
  std::size_t lists = 0;
  for (auto changed = revision_;; --changed) {
    auto newest = first;
    for (const auto& each : *after) newest = std::max(newest, each.second.modified);
    while (changed > newest && keys_at(changed - 1) == keys_at(changed)) --changed;
    if (changed == first) break;
    listed += static_cast<std::size_t>(keys_at(changed - 1));
    if ((++lists > kMaxLists || listed > kMaxListedKeys) && !options_.is_only_way)
      co_return snapshot_costs_less();
    auto before = co_await list_keys(range, changed - 1);
    if (!before) co_return before.error();
    for (const auto& [key, revisions_of_key] : *after)
      if (revisions_of_key.modified == changed)
        puts.push_back({.range = {key}, .revision = changed});
    for (const auto& each : *before) {
      if (after->contains(each.first)) continue;
      if (auto added = add(deletion_of(each.first, changed)); !added) co_return added;
    }
    after = std::move(before);
  }
  co_return co_await add_each(puts);
}

Task<Result<void>> PastKeys::add_versions_of(std::string key) {
  VersionWalk walk(std::move(key), revision_);
  const ResponseVisitor collect = [&](wire::RangeResponse& response) {
    auto change = walk.take(response);
    return change ? add(*std::move(change)) : Result<void>();
  };
  for (std::int64_t sent = 0; walk.next() >= start();) {
    if (!can_afford(sent)) co_return snapshot_costs_less();
    const auto reads = walk.plan_reads(start(), reads_per_request_);
    const auto done = co_await get_each(reads, collect);
    if (!done) co_return done;
    sent += std::ssize(reads);
    if (options_.on_progress)
      options_.on_progress(revision_ - std::max(start(), walk.next()), revision_ - start());
  }
  co_return Result<void>{};
}

// Each revision has an event, so the watch is complete without a progress notification.
Task<Result<void>> PastKeys::add_all_changes() {
  if (start() == revision_) co_return Result<void>{};
  // Without a compaction, the changes are the whole database.
  if (start() == 1 && !options_.is_only_way) co_return snapshot_costs_less();
  const auto all = etcd::KeyRange::all();
  const auto before = co_await count(all, start());
  if (!before) co_return before.error();
  const WatchBacklog backlog{.revisions = revision_ - start(),
                             .older_versions = *before + start() - oldest_,
                             .database_bytes = database_bytes_};
  if (backlog.is_too_large()) co_return snapshot_costs_less();
  const auto now = co_await count(all, revision_);
  if (!now) co_return now.error();
  if (*now - *before > kMaxWatchedNewKeys) co_return snapshot_costs_less();
  etcd::Watch watch(cluster_.cluster(), {.range = all, .start_revision = start() + 1});
  while (watch.next_revision() <= revision_) {
    auto response = co_await async::with_deadline(watch.next(), cluster_.deadline());
    if (!response) co_return Error{ErrorCode::kDeadlineExceeded, "the watch has timed out"};
    if (!*response) co_return response->error();
    for (auto& event : *(*response)->mutable_events()) {
      if (event.kv().mod_revision() > revision_) break;
      if (auto added = add(std::move(*event.mutable_kv())); !added) co_return added;
    }
  }
  co_return Result<void>{};
}

}  // namespace etcdmon::recovery
