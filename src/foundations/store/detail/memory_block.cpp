#include "store/detail/memory_block.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "series/chunk.hpp"

namespace etcdmon::store::detail {

namespace {

constexpr EpochMs kSumsStep = 60'000;
// What the allocator and a list add to an object.
constexpr std::size_t kAllocationOverhead = 32;

void append_with_length(std::span<const std::uint8_t> chunk, std::vector<std::uint8_t>& out) {
  auto length = chunk.size();
  for (; length >= 128; length >>= 7U) out.push_back(static_cast<std::uint8_t>(length | 128U));
  out.push_back(static_cast<std::uint8_t>(length));
  out.insert(out.end(), chunk.begin(), chunk.end());
}

}  // namespace

MemoryRow::MemoryRow(const MetricsRow& row) : at(to_ms(row.at)), durations(row.durations) {
  for (std::size_t i = 0; i < model::kMetricCount; ++i) {
    const auto metric = static_cast<model::Metric>(i);
    if (const auto value = row.values.get(metric)) values.set(metric, rounded(*value));
  }
}

std::size_t MemoryRow::bytes() const {
  const auto own = sizeof(MemoryRow) + kAllocationOverhead;
  if (!durations) return own;
  return own + durations->capacity() * sizeof(model::DurationBucket) + 2 * kAllocationOverhead;
}

void MemoryRow::read(model::Metric metric, Buckets& out) const {
  if (const auto value = values.get(metric)) out.add(at, *value);
}

void MemoryRow::read(model::Timed timed, DurationSums& out) const {
  if (!durations) return;
  for (const auto& bucket : *durations) {
    if (bucket.timed == timed) out.add(at, bucket.up_to, bucket.count);
  }
}

MemoryBlock::MemoryBlock(const std::list<MemoryRow>& rows) {
  std::vector<EpochMs> times;
  for (const auto& row : rows) times.push_back(row.at);
  first_minute_ = floor_to(std::ranges::min(times), kSumsStep);
  last_ = std::ranges::max(times);
  std::vector<std::uint8_t> all;
  append_with_length(encode_times(first_minute_, times), all);
  std::vector<double> column;
  std::vector<std::uint8_t> encoded;
  for (std::size_t i = 0; i < model::kMetricCount; ++i) {
    column.clear();
    encoded.clear();
    for (const auto& row : rows) {
      column.push_back(row.values.get(static_cast<model::Metric>(i))
                           .value_or(std::numeric_limits<double>::quiet_NaN()));
    }
    if (!std::ranges::all_of(column, [](double value) { return std::isnan(value); }))
      series::encode_chunk(column, encoded);
    append_with_length(encoded, all);
  }
  for (std::size_t i = 0; i < model::kTimedCount; ++i) {
    DurationSums sums(first_minute_, last_ + 1, kSumsStep);
    for (const auto& row : rows) row.read(static_cast<model::Timed>(i), sums);
    append_with_length(sums.encode(), all);
  }
  // A copy has no spare capacity.
  chunks_.assign(all.begin(), all.end());
}

std::size_t MemoryBlock::bytes() const {
  return sizeof(MemoryBlock) + chunks_.capacity() + 2 * kAllocationOverhead;
}

std::span<const std::uint8_t> MemoryBlock::chunk(std::size_t index) const {
  series::ChunkBytes rest(chunks_);
  for (std::uint64_t length = 0; rest.take_varint(length); --index) {
    const auto size = static_cast<std::size_t>(length);
    const auto* const begin = rest.take_bytes(size);
    if (index == 0) return {begin, size};
  }
  return {};
}

Result<void> MemoryBlock::read(model::Metric metric, Buckets& out) const {
  const auto encoded = chunk(1 + static_cast<std::size_t>(metric));
  if (encoded.empty()) return {};
  ETCDMON_TRY(const auto times, decode_times(first_minute_, chunk(0)));
  series::ChunkReader reader(encoded);
  double value = 0;
  for (std::size_t i = 0; i < times.size() && reader.next(value); ++i) out.add(times[i], value);
  return {};
}

Result<void> MemoryBlock::read(model::Timed timed, DurationSums& out) const {
  return out.add_encoded(first_minute_, kSumsStep,
                         chunk(1 + model::kMetricCount + static_cast<std::size_t>(timed)));
}

}  // namespace etcdmon::store::detail
