#include "etcd/page_bound.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

// One byte higher up, this covers the rest of the current prefix and its next sibling.
constexpr int kStrideToSibling = 2;

}  // namespace

std::optional<KeyRange> PageBound::after(const Page& page, const std::string& whole_end) {
  auto next = page.more ? std::string(page.last) + '\0' : end_;
  if (next.empty()) return std::nullopt;
  if (sibling_size_ > 0 && page.keys > 0) keys_since_first_ = 0;
  keys_since_first_ += page.keys;
  if (page.more) {
    narrow(page.first, page.last, page.keys, page.count - page.keys);
  } else {
    advance(page.keys, page.limit);
  }
  if (whole_end != KeyRange::all().end && end_ >= whole_end) *this = {};
  return KeyRange{std::move(next), end_.empty() ? whole_end : end_};
}

void PageBound::narrow(std::string_view first, std::string_view last, std::int64_t keys,
                       std::int64_t remaining) {
  was_full_ = true;
  sibling_size_ = 0;
  const auto [from, to] = std::ranges::mismatch(first, last);
  if (remaining <= std::max(kFewKeys, 2 * keys) || to == last.end()) return;
  PageBound narrower;
  narrower.was_full_ = true;
  if (from != first.end())
    narrower.stride_ = static_cast<unsigned char>(*to) - static_cast<unsigned char>(*from);
  narrower.first_end_ = {last.begin(), to + 1};
  narrower.first_stride_ = narrower.stride_;
  narrower.step_from(narrower.first_end_);
  if (!narrower.end_.empty() && (end_.empty() || narrower.end_ < end_)) *this = std::move(narrower);
}

void PageBound::advance(std::int64_t keys, std::int64_t page_keys) {
  const bool was_sparse = !std::exchange(was_full_, false) && 2 * keys < page_keys;
  const auto sibling_size = std::exchange(sibling_size_, 0);
  if (was_sparse && sibling_size > 0) {
    // The sibling is not like the last prefix, so all of it follows.
    if (keys > 0) first_end_.clear();
    end_.resize(sibling_size);
    stride_ = 1;
  } else if (was_sparse && keys == 0) {
    leave_prefix();
    return;
  } else if (was_sparse) {
    stride_ *= 2;
  }
  step_from(end_);
}

// Siblings tend to have similar keys. Requesting all of the next one would make the member walk
// over its keys once more for each level of prefixes.
void PageBound::leave_prefix() {
  end_.pop_back();
  const auto size = end_.size();
  // Walking over a small sibling costs less than the requests for its parts.
  if (keys_since_first_ <= kFewKeys || size == 0 || size >= first_end_.size() ||
      end_.back() == '\xff') {
    stride_ = kStrideToSibling;
    step_from(end_);
    return;
  }
  end_.back() = static_cast<char>(static_cast<unsigned char>(end_.back()) + 1);
  end_.append(first_end_, size);
  stride_ = first_stride_;
  sibling_size_ = size;
}

void PageBound::step_from(std::string key) {
  constexpr int kMaxByte = std::numeric_limits<unsigned char>::max();
  while (!key.empty() && static_cast<unsigned char>(key.back()) + stride_ > kMaxByte) {
    key.pop_back();
    stride_ = kStrideToSibling;
  }
  if (!key.empty())
    key.back() = static_cast<char>(static_cast<unsigned char>(key.back()) + stride_);
  end_ = std::move(key);
}

PageBound::Page outline_of(const wire::RangeResponse& page, std::int64_t limit) {
  if (page.kvs().empty()) return {.limit = limit};
  return {.first = page.kvs(0).key(),
          .last = page.kvs(page.kvs_size() - 1).key(),
          .keys = page.kvs_size(),
          .limit = limit,
          .count = page.count(),
          .more = page.more()};
}

}  // namespace etcdmon::etcd
