#include "prefixes/scan/prefix_sizes.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "base/key_grouping.hpp"
#include "prefixes/scan/page_plans.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {

namespace {

constexpr std::int64_t kKeysPerSecond = 20'000;
constexpr std::size_t kMaxPrefixes = 1'000;

void count_key(PrefixSize& size, const wire::KeyValue& kv) {
  ++size.keys;
  size.bytes += stored_bytes(kv);
}

/// Sums up keys that arrive in order, so that those of a prefix follow each other.
class LargestPrefixes {
 public:
  explicit LargestPrefixes(const PrefixQuery& query)
      : grouping_{.prefix = query.under, .depth = query.depth, .separates_short_keys = true} {}

  void add(const wire::KeyValue& kv) {
    const auto prefix = grouping_.group_of(kv.key());
    if (current_.keys == 0 || current_.prefix != prefix) {
      finish_current();
      current_.prefix = prefix;
    }
    count_key(current_, kv);
  }
  std::vector<PrefixSize> take() {
    finish_current();
    keep_largest();
    return std::move(largest_);
  }

 private:
  void finish_current() {
    if (current_.keys > 0) largest_.push_back(std::exchange(current_, {}));
    if (largest_.size() >= 2 * kMaxPrefixes) keep_largest();
  }
  void keep_largest() {
    std::ranges::stable_sort(largest_, std::greater{}, &PrefixSize::bytes);
    if (largest_.size() > kMaxPrefixes) largest_.resize(kMaxPrefixes);
  }

  KeyGrouping grouping_;
  PrefixSize current_{};
  std::vector<PrefixSize> largest_;
};

Error out_of_time(std::int64_t read, std::int64_t count) {
  return {ErrorCode::kDeadlineExceeded,
          fmt::format("timed out after reading {} of {} keys: choose a longer prefix, or use "
                      "`etcd-monitor ctl du`, which has no limit",
                      read, count)};
}

Error too_many_keys(std::int64_t count) {
  return {ErrorCode::kDeadlineExceeded,
          fmt::format("{} keys are too many to read within the request timeout: choose a longer "
                      "prefix, or use `etcd-monitor ctl du`, which has no limit",
                      count)};
}

}  // namespace

Task<Result<PrefixSizes>> read_prefix_sizes(ReadKeys read, PrefixQuery query, Deadline deadline) {
  PrefixSizes sizes;
  LargestPrefixes largest(query);
  LargePages pages(std::move(query.under));
  PrefixScanner scanner(std::move(read), pages);
  const auto after_reading = [begun = std::chrono::steady_clock::now()](std::int64_t keys) {
    return begun + std::chrono::milliseconds(keys * 1'000 / kKeysPerSecond);
  };
  std::int64_t count = 0;
  for (;;) {
    const auto page = co_await scanner.next();
    if (!page && page.error().code == ErrorCode::kDeadlineExceeded && count > 0)
      co_return out_of_time(sizes.total.keys, count);
    if (!page) co_return page.error();
    if (sizes.revision == 0) {
      sizes.revision = page->header().revision();
      sizes.read_from = MemberId{page->header().member_id()};
      count = page->count();
    }
    for (const auto& kv : page->kvs()) {
      count_key(sizes.total, kv);
      largest.add(kv);
    }
    if (scanner.done()) break;
    // The member is spared a read whose last page could not begin in time.
    if (after_reading(count - LargePages::kMaxPageKeys) >= deadline) co_return too_many_keys(count);
    const auto next = after_reading(sizes.total.keys);
    if (next >= deadline) co_return out_of_time(sizes.total.keys, count);
    co_await async::sleep_until(next);
  }
  sizes.prefixes = largest.take();
  co_return sizes;
}

}  // namespace etcdmon::prefixes
