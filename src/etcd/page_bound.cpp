#include "etcd/page_bound.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace etcdmon::etcd {

namespace {

// One byte higher up, this covers the rest of the current prefix and its next sibling.
constexpr int kStrideToSibling = 2;

}  // namespace

std::optional<KeyRange> PageBound::after(const Page& page, const std::string& whole_end) {
  auto next = page.more ? std::string(page.last) + '\0' : end_;
  if (next.empty()) return std::nullopt;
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
  const auto [from, to] = std::ranges::mismatch(first, last);
  if (remaining <= std::max(kFewKeys, 2 * keys) || to == last.end()) return;
  PageBound narrower;
  narrower.was_full_ = true;
  if (from != first.end())
    narrower.stride_ = static_cast<unsigned char>(*to) - static_cast<unsigned char>(*from);
  narrower.step_from({last.begin(), to + 1});
  if (!narrower.end_.empty() && (end_.empty() || narrower.end_ < end_)) *this = std::move(narrower);
}

void PageBound::advance(std::int64_t keys, std::int64_t page_keys) {
  const bool was_sparse = !std::exchange(was_full_, false) && 2 * keys < page_keys;
  if (was_sparse && keys == 0) {
    end_.pop_back();
    stride_ = kStrideToSibling;
  } else if (was_sparse) {
    stride_ *= 2;
  }
  step_from(end_);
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

}  // namespace etcdmon::etcd
