#include "api/cluster/key_prefixes.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "etcd/page_bound.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::api {

namespace {

using std::chrono::steady_clock;

constexpr std::int64_t kFirstPage = 100;
constexpr std::int64_t kMostKeysAtOnce = 20'000;
// Larger pages delay the member's other readers.
constexpr std::int64_t kPageBytes = 4 << 20;
constexpr std::int64_t kKeysPerSecond = 20'000;
constexpr std::size_t kMaxPrefixes = 1'000;

void count_key(PrefixSize& size, const wire::KeyValue& kv) {
  ++size.keys;
  size.bytes += static_cast<std::int64_t>(kv.key().size() + kv.value().size());
}

/// Sums up keys that arrive in order, so that those of a prefix follow each other.
class LargestPrefixes {
 public:
  explicit LargestPrefixes(const PrefixQuery& query) : under_(query.under), depth_(query.depth) {}

  void add(const wire::KeyValue& kv) {
    const auto prefix = prefix_of(kv.key());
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
  // Up to a slash, or the whole key. A leading slash does not end a prefix.
  std::string_view prefix_of(std::string_view key) const {
    auto end = std::max<std::size_t>(1, under_.size());
    for (std::size_t i = 0; i < depth_; ++i) {
      const auto slash = key.find('/', end);
      if (slash == std::string_view::npos) return key;
      end = slash + 1;
    }
    return key.substr(0, end);
  }
  void finish_current() {
    if (current_.keys > 0) largest_.push_back(std::exchange(current_, {}));
    if (largest_.size() >= 2 * kMaxPrefixes) keep_largest();
  }
  void keep_largest() {
    std::ranges::stable_sort(largest_, std::greater{}, &PrefixSize::bytes);
    if (largest_.size() > kMaxPrefixes) largest_.resize(kMaxPrefixes);
  }

  std::string under_;
  std::size_t depth_;
  PrefixSize current_{};
  std::vector<PrefixSize> largest_;
};

etcd::PageBound::Page outline_of_page(const wire::RangeResponse& page, std::int64_t limit) {
  if (page.kvs().empty()) return {.limit = limit};
  return {.first = page.kvs(0).key(),
          .last = page.kvs(page.kvs_size() - 1).key(),
          .keys = page.kvs_size(),
          .limit = limit,
          .count = page.count(),
          .more = page.more()};
}

Error out_of_time(std::int64_t read, std::int64_t count) {
  return {ErrorCode::kDeadlineExceeded,
          fmt::format("timed out after reading {} of {} keys: choose a longer prefix, or use "
                      "`etcd-monitor ctl du`, which has no limit",
                      read, count)};
}

}  // namespace

Task<Result<PrefixSizes>> read_prefix_sizes(KeySource& keys, std::string cluster, PrefixQuery query,
                                            Deadline deadline) {
  PrefixSizes sizes;
  LargestPrefixes prefixes(query);
  etcd::GetOptions options{.range = etcd::KeyRange::prefix(std::move(query.under)),
                           .limit = kFirstPage,
                           .consistency = etcd::Consistency::kSerializable};
  const auto end = options.range.end;
  etcd::PageBound bound;
  const auto begun = steady_clock::now();
  std::int64_t count = 0;
  for (;;) {
    const auto page = co_await keys.read(cluster, options, deadline);
    // These values are larger than the previous ones.
    if (!page && page.error().code == ErrorCode::kResourceExhausted && options.limit > 1) {
      options.limit = std::max<std::int64_t>(1, options.limit / 8);
      continue;
    }
    if (!page && page.error().code == ErrorCode::kDeadlineExceeded && count > 0)
      co_return out_of_time(sizes.total.keys, count);
    if (!page) co_return page.error();
    if (options.revision == 0) {
      options.revision = page->header().revision();
      sizes.read_from = MemberId{page->header().member_id()};
      count = page->count();
    }
    for (const auto& kv : page->kvs()) {
      count_key(sizes.total, kv);
      prefixes.add(kv);
    }
    auto range = bound.after(outline_of_page(*page, options.limit), end);
    if (!range) break;
    options.range = *std::move(range);
    const auto key_size = std::max<std::int64_t>(1, sizes.total.bytes / sizes.total.keys);
    options.limit = std::clamp<std::int64_t>(kPageBytes / key_size, 1,
                                             std::min(kMostKeysAtOnce, 8 * options.limit));
    const auto next = begun + std::chrono::milliseconds(sizes.total.keys * 1'000 / kKeysPerSecond);
    if (next >= deadline) co_return out_of_time(sizes.total.keys, count);
    co_await async::sleep_until(next);
  }
  sizes.revision = options.revision;
  sizes.prefixes = prefixes.take();
  co_return sizes;
}

}  // namespace etcdmon::api
