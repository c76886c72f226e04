#include "prefixes/writes/byte_check.hpp"

#include <algorithm>
#include <iterator>

namespace etcdmon::prefixes {

namespace {

// Of pages that wait for samples, and of samples that wait for pages.
constexpr std::size_t kMaxUnchecked = 128;

}  // namespace

void ByteCheck::add(const Page& page) {
  // The member has restarted.
  if (!pages_.empty() &&
      (page.put_bytes < pages_.back().put_bytes || page.revision < pages_.back().revision))
    pages_.clear();
  if (!pages_.empty()) {
    auto& last = pages_.back();
    if (page.revision == last.revision) {
      if (pages_.size() == 1) last.at = page.at;
      return;
    }
    revision_size_ =
        (page.put_bytes - last.put_bytes) / static_cast<double>(page.revision - last.revision);
  }
  if (pages_.size() == kMaxUnchecked) pages_.erase(pages_.begin());
  pages_.push_back(page);
}

void ByteCheck::add_sample(std::int64_t after, std::int64_t last, double put_bytes) {
  if (totals_.empty() || totals_.back().revision != after) totals_ = {{.revision = after}};
  if (totals_.size() == kMaxUnchecked) totals_.erase(totals_.begin());
  totals_.push_back({last, totals_.back().bytes + put_bytes});
}

double ByteCheck::estimate_at(std::int64_t revision) const {
  const auto next = std::ranges::lower_bound(totals_, revision, {}, &RunningTotal::revision);
  if (next->revision == revision) return next->bytes;
  const auto& previous = *std::prev(next);
  return previous.bytes + (next->bytes - previous.bytes) *
                              static_cast<double>(revision - previous.revision) /
                              static_cast<double>(next->revision - previous.revision);
}

std::optional<ByteCheck::Difference> ByteCheck::take() {
  if (totals_.empty()) return std::nullopt;
  while (pages_.size() > 1 && pages_[0].revision < totals_.front().revision)
    pages_.erase(pages_.begin());
  if (pages_.size() < 2 || pages_[1].revision > totals_.back().revision) return std::nullopt;
  const auto first = pages_[0];
  const auto second = pages_[1];
  pages_.erase(pages_.begin());
  const double estimated = estimate_at(second.revision) - estimate_at(first.revision);
  return Difference{.at = first.at + (second.at - first.at) / 2,
                    .missed_bytes = second.put_bytes - first.put_bytes - estimated};
}

}  // namespace etcdmon::prefixes
