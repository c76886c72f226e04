#include "store/history/duration_sums.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

#include "base/assert.hpp"
#include "series/windows.hpp"

namespace etcdmon::store {

DurationSums::DurationSums(EpochMs from, EpochMs to, EpochMs step)
    : from_(from), to_(to), step_(step), begin_(floor_to(from, step)) {
  ETCDMON_ASSERT(step > 0);
  if (to > from) steps_ = static_cast<std::size_t>((to - begin_ + step - 1) / step);
}

std::optional<std::size_t> DurationSums::index_of(EpochMs at) const {
  if (at < from_ || at >= to_) return std::nullopt;
  return static_cast<std::size_t>((at - begin_) / step_);
}

std::vector<double>& DurationSums::column(float up_to) {
  auto& counts = columns_[up_to];
  counts.resize(steps_);
  return counts;
}

void DurationSums::add(EpochMs at, float up_to, double count) {
  if (const auto index = index_of(at)) column(up_to)[*index] += count;
}

void DurationSums::add(const DurationSums& others) {
  for (const auto& [up_to, counts] : others.columns_) {
    auto& own = column(up_to);
    for (std::size_t i = 0; i < counts.size(); ++i) {
      if (const auto index = index_of(others.start_of(i))) own[*index] += counts[i];
    }
  }
}

void DurationSums::replace(const DurationSums& newer) {
  for (std::size_t i = 0; i < newer.steps_; ++i) {
    const auto index = index_of(newer.start_of(i));
    const bool any = std::ranges::any_of(newer.columns_,
                                         [&](const auto& column) { return column.second[i] > 0; });
    if (!index || !any) continue;
    for (auto& [up_to, counts] : columns_) counts[*index] = 0;
  }
  add(newer);
}

std::optional<double> DurationSums::quantile(EpochMs at, const model::QuantileOf& wanted) const {
  // The first interval may start before the range.
  const auto index = index_of(std::max(at, from_));
  if (!index) return std::nullopt;
  std::vector<double> bounds;
  std::vector<double> counts;
  double all = 0;
  for (const auto& [up_to, column] : columns_) {
    bounds.push_back(up_to);
    counts.push_back(column[*index]);
    all += column[*index];
  }
  if (all < wanted.least) return std::nullopt;
  if (!std::isinf(bounds.back())) {
    bounds.push_back(std::numeric_limits<double>::infinity());
    counts.push_back(0);
  }
  return series::histogram_quantile(wanted.share, bounds, counts);
}

std::vector<std::uint8_t> DurationSums::encode() const {
  std::vector<std::uint8_t> out;
  for (const auto& [up_to, counts] : columns_) {
    const std::size_t end = out.size();
    out.resize(end + sizeof up_to);
    std::memcpy(out.data() + end, &up_to, sizeof up_to);
    append_column(counts, out);
  }
  return out;
}

Result<void> DurationSums::add_encoded(EpochMs first, EpochMs step,
                                       std::span<const std::uint8_t> bytes, EpochMs from,
                                       EpochMs to) {
  while (!bytes.empty()) {
    float up_to = 0;
    if (bytes.size() < sizeof up_to)
      return Error{ErrorCode::kDataLoss, "a duration histogram is incomplete"};
    std::memcpy(&up_to, bytes.data(), sizeof up_to);
    // NaN cannot be a key of a map.
    if (std::isnan(up_to))
      return Error{ErrorCode::kDataLoss, "a duration histogram has an invalid bound"};
    bytes = bytes.subspan(sizeof up_to);
    ETCDMON_TRY(const auto counts, take_column(bytes));
    auto& own = column(up_to);
    EpochMs at = first;
    for (const double count : counts) {
      if (count > 0 && at >= from && at < to) {
        if (const auto index = index_of(at)) own[*index] += count;
      }
      at += step;
    }
  }
  return {};
}

}  // namespace etcdmon::store
