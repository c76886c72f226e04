#include "prefixes/scan/page_plans.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/key_grouping.hpp"
#include "base/key_prefix.hpp"
#include "prefixes/key_segments.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {

namespace {

// A member holds a whole page in memory, and the size of the next values is unknown: the first page
// of each prefix is small, and no later one has more than kMaxKeys.
constexpr std::int64_t kFirstKeys = 50;
constexpr std::int64_t kMaxKeys = 500;
// If a page has keys of several prefixes.
constexpr std::int64_t kMaxMixedKeys = 200;
constexpr std::int64_t kPageSize = 1 << 20;
constexpr int kGentlePagesPerPage = 4;

constexpr std::int64_t kFirstLargePageKeys = 100;
// Larger pages delay the member's other readers.
constexpr std::int64_t kLargePageSize = 4 << 20;

constexpr std::int64_t kSample = 20;
// Of a database without a structure that an operator knows.
constexpr int kMaxSampledPrefixes = 100;

// Keys with the same resource, or the same first path segment, have similar sizes. Empty: there are
// many small segments.
std::string_view similar_prefix(const wire::RangeResponse& page) {
  const std::string_view last = page.kvs(page.kvs_size() - 1).key();
  const auto resource = kubernetes_prefix(last);
  if (!resource.empty()) return resource;
  const auto segment = path_prefix(last, "", 1);
  return page.kvs(0).key().starts_with(segment) ? segment : std::string_view();
}

std::string_view sampled_prefix(std::string_view key, const std::string& under) {
  const KeyGrouping grouping{
      .prefix = under, .depth = under.empty() ? 2U : 1U, .by_resource = under.empty()};
  const auto prefix = grouping.group_of(key);
  // Keys such as "session:4f2a" have no slash that would end a prefix.
  if (prefix == under) {
    if (const auto end = end_of_segment(key, under.size()); end != std::string_view::npos)
      return key.substr(0, end);
  }
  return prefix.empty() ? key : prefix;
}

}  // namespace

SmallPages::SmallPages(std::string next, bool is_gentle)
    : ranges_(std::move(next)), is_gentle_(is_gentle), page_keys_(scaled(kFirstKeys)) {}

std::int64_t SmallPages::scaled(std::int64_t amount) const {
  return is_gentle_ ? amount / kGentlePagesPerPage : amount;
}

etcd::GetOptions SmallPages::request() const {
  return {.range = ranges_.range(), .limit = page_keys_};
}

void SmallPages::advance(const wire::RangeResponse& page, std::int64_t limit) {
  page_keys_ = limit;
  if (page.more()) {
    similar_ = similar_prefix(page);
    const auto key_size = 1 + static_cast<std::int64_t>(page.ByteSizeLong()) / page.kvs_size();
    const auto most = scaled(similar_.empty() ? kMaxMixedKeys : kMaxKeys);
    page_keys_ =
        std::clamp<std::int64_t>(scaled(kPageSize) / key_size, 1, std::min(most, 4 * limit));
  }
  ranges_.advance(page, similar_);
  if (!ranges_.prefix().starts_with(similar_)) page_keys_ = scaled(kFirstKeys);
}

LargePages::LargePages(std::string under)
    : next_{.range = etcd::KeyRange::prefix(std::move(under)), .limit = kFirstLargePageKeys},
      end_(next_.range.end) {}

void LargePages::advance(const wire::RangeResponse& page, std::int64_t limit) {
  if (next_.revision == 0) next_.revision = page.header().revision();
  keys_ += page.kvs_size();
  for (const auto& kv : page.kvs()) bytes_ += stored_bytes(kv);
  auto range = bound_.after(etcd::outline_of(page, limit), end_);
  done_ = !range;
  if (!range) return;
  next_.range = *std::move(range);
  const auto key_size = std::max<std::int64_t>(1, bytes_ / keys_);
  next_.limit =
      std::clamp<std::int64_t>(kLargePageSize / key_size, 1, std::min(kMaxPageKeys, 8 * limit));
}

SampledPages::SampledPages(std::string under)
    : under_(std::move(under)), rest_(etcd::KeyRange::prefix(under_)) {}

etcd::GetOptions SampledPages::request() const {
  if (prefix_.empty()) return {.range = rest_, .limit = 1, .keys_only = true};
  return {.range = etcd::KeyRange::prefix(prefix_), .limit = kSample};
}

void SampledPages::advance(const wire::RangeResponse& page, std::int64_t /*limit*/) {
  if (prefix_.empty()) {
    done_ = page.kvs().empty();
    if (!done_) prefix_ = sampled_prefix(page.kvs(0).key(), under_);
    return;
  }
  rest_.key = etcd::KeyRange::prefix(std::exchange(prefix_, {})).end;
  ++sampled_;
  done_ = rest_.key == rest_.end || rest_.key == etcd::KeyRange::all().end ||
          sampled_ == kMaxSampledPrefixes;
}

}  // namespace etcdmon::prefixes
