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

// Where a key is counted.
struct KeyPlace {
  std::string_view prefix;
  /// The key lies directly under `prefix`, which may also have keys of longer prefixes.
  bool is_direct = false;

  bool operator==(const KeyPlace&) const = default;
};

bool is_root(std::string_view prefix) {
  return prefix.empty() || prefix == "/";
}

KeyPlace place_of(std::string_view key, const std::string& under) {
  const KeyGrouping grouping{
      .prefix = under, .depth = under.empty() ? 2U : 1U, .by_resource = under.empty()};
  const auto prefix = grouping.group_of(key);
  if (prefix != path_prefix(key, under, grouping.depth - 1)) return {prefix};
  // Keys such as "session:4f2a" have no slash that would end a prefix.
  if (prefix == under || is_root(prefix)) {
    if (const auto end = end_of_segment(key, prefix.size()); end != std::string_view::npos)
      return {key.substr(0, end)};
  }
  return {prefix, true};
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
  if (!end_) return {.range = rest_, .limit = 1, .keys_only = true};
  return {.range = {rest_.key, *end_}, .limit = kSample};
}

void SampledPages::advance(const wire::RangeResponse& page, std::int64_t /*limit*/) {
  sample_.reset();
  if (!end_) {
    done_ = page.kvs().empty();
    if (done_) return;
    rest_.key = page.kvs(0).key();
    end_ = etcd::KeyRange::prefix(std::string(place_of(rest_.key, under_).prefix)).end;
    return;
  }
  const auto first = std::exchange(rest_.key, *std::exchange(end_, std::nullopt));
  const auto place = place_of(first, under_);
  sample_ = {is_root(place.prefix) ? std::string() : std::string(place.prefix), page.count(),
             page.kvs_size()};
  bool is_past_prefix = true;
  if (place.is_direct) {
    // Such keys say nothing about those of a longer prefix, or about the rest of the database.
    const auto other = std::ranges::find_if(
        page.kvs(), [&](const wire::KeyValue& kv) { return place_of(kv.key(), under_) != place; });
    if (other != page.kvs().end() || (is_root(place.prefix) && page.more())) {
      sample_->keys = sample_->read = static_cast<int>(other - page.kvs().begin());
      rest_.key = other != page.kvs().end() ? other->key() : page.kvs().rbegin()->key() + '\0';
      is_past_prefix = false;
    }
  }
  const bool is_at_end = rest_.key == rest_.end || rest_.key == etcd::KeyRange::all().end;
  done_ = ++sampled_ == kMaxSampledPrefixes || (is_past_prefix && is_at_end);
}

}  // namespace etcdmon::prefixes
