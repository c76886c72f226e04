#include "recovery/detail/past_keys.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "async/timeout.hpp"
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

etcd::GetOptions count_of(etcd::KeyRange range, std::int64_t revision) {
  return {.range = std::move(range), .revision = revision, .count_only = true};
}

}  // namespace

Error snapshot_costs_less() {
  return {ErrorCode::kResourceExhausted, "a snapshot costs less than reading these keys"};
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
  auto any = etcd::KeyRange::one("/");
  const auto read = co_await count(std::move(any), revision);
  if (!read && read.error().message.find("compacted") == std::string::npos) co_return read.error();
  co_return !read;
}

// A watch would name the compacted revision, but only after up to 100 ms, and without a compaction
// it would read the whole database.
Task<Result<void>> PastKeys::find_revisions() {
  auto any = count_of(etcd::KeyRange::one("/"), 0);
  const auto now = co_await get(std::move(any));
  if (!now) co_return now.error();
  revision_ = now->header().revision();
  std::int64_t last_gone = 0;
  for (auto step = static_cast<std::int64_t>(std::bit_floor(static_cast<std::uint64_t>(revision_)));
       step > 0; step /= 2) {
    const auto next = std::min(last_gone + step, revision_);
    const auto is_gone = co_await is_compacted(next);
    if (!is_gone) co_return is_gone.error();
    if (*is_gone) last_gone = next;
  }
  if (last_gone == revision_) co_return Error{ErrorCode::kOutOfRange, "etcd has just compacted"};
  oldest_ = last_gone + 1;
  co_return Result<void>{};
}

Task<Result<void>> PastKeys::get_each(const std::vector<etcd::GetOptions>& reads,
                                      const ResponseVisitor& visit) {
  etcd::Kv kv(cluster_.cluster());
  for (std::size_t next = 0; next < reads.size();) {
    const auto size = std::min(reads_per_request_, reads.size() - next);
    wire::TxnRequest request;
    for (auto i = next; i < next + size; ++i) *request.add_success() = etcd::operation(reads[i]);
    auto reply = co_await kv.txn(std::move(request), cluster_.deadline());
    if (!reply && size > 1 &&
        reply.error().message.find("too many operations") != std::string::npos) {
      reads_per_request_ = size / 2;
      continue;
    }
    if (!reply) co_return reply.error();
    if (reply->responses_size() != static_cast<int>(size))
      co_return Error{ErrorCode::kInternal, "a transaction has not answered all of its reads"};
    for (auto& response : *reply->mutable_responses())
      if (auto done = visit(*response.mutable_response_range()); !done) co_return done;
    next += size;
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

// The first count is that of oldest().
Task<Result<std::vector<std::int64_t>>> PastKeys::count_at_each_revision(etcd::KeyRange range) {
  const auto revisions = revision_ - oldest_ + 1;
  std::vector<std::int64_t> counts;
  std::int64_t counted = 0;
  const ResponseVisitor collect = [&](const wire::RangeResponse& response) -> Result<void> {
    counted += counts.emplace_back(response.count());
    if (counted > kMaxCountedKeys) return snapshot_costs_less();
    return {};
  };
  while (std::ssize(counts) < revisions) {
    std::vector<etcd::GetOptions> reads;
    for (auto revision = oldest_ + std::ssize(counts);
         revision <= revision_ && reads.size() < reads_per_request_; ++revision)
      reads.push_back(count_of(range, revision));
    const auto done = co_await get_each(reads, collect);
    if (!done) co_return done.error();
  }
  co_return counts;
}

Task<Result<PastKeys::ModRevisions>> PastKeys::list_keys(etcd::KeyRange range,
                                                         std::int64_t revision) {
  etcd::GetOptions options{.range = std::move(range), .revision = revision, .keys_only = true};
  etcd::RangePages pages(cluster_.cluster(), std::move(options));
  ModRevisions keys;
  while (!pages.done()) {
    const auto page = co_await pages.next(cluster_.deadline());
    if (!page) co_return page.error();
    if (!*page) break;
    for (const auto& kv : (*page)->kvs())
      keys.emplace_hint(keys.end(), kv.key(), kv.mod_revision());
  }
  co_return keys;
}

// Goes back from change to change. All keys of a list have existed unchanged since their newest
// revision. Any other key in that time raises the count, so the counts reveal every deletion.
Task<Result<void>> PastKeys::add_changes_of(etcd::KeyRange range) {
  const auto now = co_await count(range, revision_);
  if (!now) co_return now.error();
  if (*now * (revision_ - oldest_) > kMaxCountedKeys) co_return snapshot_costs_less();
  const auto counts = co_await count_at_each_revision(range);
  if (!counts) co_return counts.error();
  const auto count_at = [&](std::int64_t revision) {
    return (*counts)[static_cast<std::size_t>(revision - oldest_)];
  };
  auto after = co_await list_keys(range, revision_);
  if (!after) co_return after.error();
  std::vector<etcd::GetOptions> puts;
  std::size_t listed = 0;
  std::size_t lists = 0;
  for (auto changed = revision_;; --changed) {
    auto newest = oldest_;
    for (const auto& each : *after) newest = std::max(newest, each.second);
    while (changed > newest && count_at(changed - 1) == count_at(changed)) --changed;
    if (changed == oldest_) break;
    listed += static_cast<std::size_t>(count_at(changed - 1));
    if (++lists > kMaxLists || listed > kMaxListedKeys) co_return snapshot_costs_less();
    auto before = co_await list_keys(range, changed - 1);
    if (!before) co_return before.error();
    for (const auto& [key, revision] : *after)
      if (revision == changed) puts.push_back({.range = {key}, .revision = changed});
    for (const auto& each : *before) {
      if (after->contains(each.first)) continue;
      wire::KeyValue deletion;
      deletion.set_key(each.first);
      deletion.set_mod_revision(changed);
      if (auto added = add(std::move(deletion)); !added) co_return added;
    }
    after = std::move(before);
  }
  co_return co_await add_each(puts);
}

// Each revision has an event, so the watch is complete without a progress notification.
Task<Result<void>> PastKeys::add_all_changes() {
  // Without a compaction, the changes are the whole database.
  if (oldest_ == 1 || revision_ - oldest_ > etcd::kMaxWatchBacklog) co_return snapshot_costs_less();
  const auto all = etcd::KeyRange::all();
  const auto before = co_await count(all, oldest_);
  if (!before) co_return before.error();
  const auto now = co_await count(all, revision_);
  if (!now) co_return now.error();
  if (*now - *before > kMaxWatchedNewKeys) co_return snapshot_costs_less();
  etcd::Watch watch(cluster_.cluster(), {.range = all, .start_revision = oldest_ + 1});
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
