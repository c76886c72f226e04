#include "series/forecast/hourly_values.hpp"

#include <algorithm>

#include "series/chunk.hpp"

namespace etcdmon::series::forecast {

namespace {

constexpr std::uint32_t kFourWeeks = 28 * 24 * 3600;
constexpr std::size_t kDay = 24;  // values

}  // namespace

void HourlyValues::add(const PastValue& value) {
  newest_.push_back(value);
  if (newest_.size() >= 2 * kDay) pack(since_four_weeks(value.seconds));
}

void HourlyValues::raise_last(float value) {
  newest_.back().value = std::max(newest_.back().value, value);
}

void HourlyValues::add_older(std::span<const PastValue> values) {
  std::vector<PastValue> joined(values.begin(), values.end());
  const auto known = all();
  joined.insert(joined.end(), known.begin(), known.end());
  pack(joined);
}

std::vector<PastValue> HourlyValues::since_four_weeks(std::uint32_t now) const {
  auto values = all();
  std::erase_if(values, [now](const PastValue& value) { return value.seconds + kFourWeeks < now; });
  return values;
}

std::vector<PastValue> HourlyValues::all() const {
  const std::span<const std::uint8_t> packed(packed_);
  ChunkReader times(packed.first(times_length_));
  ChunkReader numbers(packed.subspan(times_length_));
  std::vector<PastValue> values;
  values.reserve(times.rows() + newest_.size());
  double seconds = 0;
  double number = 0;
  while (times.next(seconds) && numbers.next(number))
    values.push_back({static_cast<std::uint32_t>(seconds), static_cast<float>(number)});
  values.insert(values.end(), newest_.begin(), newest_.end());
  return values;
}

// All but those of the last day.
void HourlyValues::pack(std::span<const PastValue> values) {
  const auto newest = values.last(std::min(values.size(), kDay));
  const auto older = values.first(values.size() - newest.size());
  std::vector<std::uint8_t> bytes;
  std::vector<double> column;
  if (!older.empty()) {
    for (const auto& value : older) column.push_back(value.seconds);
    encode_chunk(column, bytes);
    times_length_ = bytes.size();
    std::ranges::transform(older, column.begin(), &PastValue::value);
    encode_chunk(column, bytes);
  }
  packed_.assign(bytes.begin(), bytes.end());
  newest_.assign(newest.begin(), newest.end());
}

}  // namespace etcdmon::series::forecast
