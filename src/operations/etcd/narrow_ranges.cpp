#include "etcd/narrow_ranges.hpp"

#include <algorithm>
#include <utility>

#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

std::string_view common_prefix(std::string_view a, std::string_view b) {
  return a.substr(0, static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin()));
}

}  // namespace

NarrowRanges::NarrowRanges(std::string next, std::int64_t few_keys)
    : next_(next.empty() ? KeyRange::all().key : std::move(next)), few_keys_(few_keys) {}

KeyRange NarrowRanges::range() const {
  return {next_, KeyRange::prefix(prefix_).end};
}

void NarrowRanges::advance(const wire::RangeResponse& page, std::string_view limit) {
  if (page.kvs().empty() || !page.more()) {
    widen();
    return;
  }
  removed_ = 1;
  const auto& last = page.kvs(page.kvs_size() - 1).key();
  const auto& first = page.kvs_size() > 1 ? page.kvs(0).key() : next_;
  if (limit.size() > prefix_.size()) prefix_ = limit;
  const auto common = common_prefix(first, last);
  if (page.count() - page.kvs_size() > few_keys_ && common.size() > prefix_.size())
    prefix_ = common;
  next_ = last + '\0';
}

void NarrowRanges::widen() {
  next_ = KeyRange::prefix(prefix_).end;
  done_ = next_ == KeyRange::all().end;
  if (done_) return;
  // Twice as many each time: many prefixes have no other keys than those of a longer one.
  do {
    prefix_.resize(prefix_.size() - std::min(prefix_.size(), removed_));
    removed_ *= 2;
  } while (!prefix_.empty() && KeyRange::prefix(prefix_).end == next_);
}

}  // namespace etcdmon::etcd
