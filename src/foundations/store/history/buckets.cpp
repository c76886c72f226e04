#include "store/history/buckets.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "base/assert.hpp"
#include "series/chunk.hpp"

namespace etcdmon::store {

namespace {

constexpr double kNoValue = std::numeric_limits<double>::quiet_NaN();
constexpr std::size_t kColumns = 5;
constexpr std::size_t kLengthBytes = 4;

Error damaged_block() {
  return {ErrorCode::kDataLoss, "a block of metrics history is damaged"};
}

}  // namespace

std::string_view name_of(HistoryResolution resolution) {
  switch (resolution) {
    case HistoryResolution::kRaw:
      return "raw";
    case HistoryResolution::kMinute:
      return "1m";
    case HistoryResolution::kHour:
      return "1h";
  }
  return "raw";
}

EpochMs to_ms(WallTime time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).time_since_epoch().count();
}

WallTime from_ms(EpochMs ms) {
  return WallTime{} + std::chrono::milliseconds(ms);
}

double rounded(double value) {
  constexpr int kDigits = 5;
  constexpr std::array<double, 10> kTens = {1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9};
  if (!std::isfinite(value) || value == std::trunc(value)) return value;
  const int before_point = static_cast<int>(std::floor(std::log10(std::abs(value)))) + 1;
  const auto places = static_cast<std::size_t>(std::clamp(kDigits - before_point, 0, 9));
  return std::round(value * kTens[places]) / kTens[places];
}

Buckets::Buckets(EpochMs from, EpochMs to, EpochMs step)
    : from_(from), to_(to), step_(step), begin_(floor_to(from, step)) {
  ETCDMON_ASSERT(step > 0);
  if (to > from) buckets_.resize(static_cast<std::size_t>((to - begin_ + step - 1) / step));
}

void Buckets::add(EpochMs at, double value) {
  if (!std::isnan(value)) add(at, value, value, value, value, 1);
}

void Buckets::add(const MetricsPoint& point) {
  add(to_ms(point.at), point.min, point.max, point.average * static_cast<double>(point.count),
      point.last, point.count);
}

void Buckets::add(EpochMs at, double min, double max, double sum, double last,
                  std::uint64_t count) {
  if (at < from_ || at >= to_ || count == 0) return;
  auto& bucket = buckets_[static_cast<std::size_t>((at - begin_) / step_)];
  bucket.min = bucket.count == 0 ? min : std::min(bucket.min, min);
  bucket.max = bucket.count == 0 ? max : std::max(bucket.max, max);
  if (bucket.count == 0 || at >= bucket.last_at) {
    bucket.last = last;
    bucket.last_at = at;
  }
  bucket.sum += sum;
  bucket.count += count;
}

std::vector<MetricsPoint> Buckets::take() const {
  std::vector<MetricsPoint> points;
  EpochMs at = begin_;
  for (const auto& bucket : buckets_) {
    if (bucket.count != 0) {
      points.push_back({from_ms(at), bucket.min, bucket.max,
                        bucket.sum / static_cast<double>(bucket.count), bucket.last, bucket.count});
    }
    at += step_;
  }
  return points;
}

EpochMs step_within_limit(EpochMs from, EpochMs to, EpochMs step) {
  // One less, because the first interval may start before `from`.
  const EpochMs max_intervals = static_cast<EpochMs>(kMaxMetricsPoints) - 1;
  const EpochMs span = std::max<EpochMs>(to - from, 0);
  const EpochMs times =
      std::max<EpochMs>((span + step * max_intervals - 1) / (step * max_intervals), 1);
  return step * times;
}

void append_column(std::span<const double> values, std::vector<std::uint8_t>& out) {
  const std::size_t start = out.size();
  out.resize(start + kLengthBytes);
  series::encode_chunk(values, out);
  const std::size_t length = out.size() - start - kLengthBytes;
  for (std::size_t i = 0; i < kLengthBytes; ++i)
    out[start + i] = static_cast<std::uint8_t>(length >> (8 * i));
}

Result<std::vector<double>> take_column(std::span<const std::uint8_t>& bytes) {
  if (bytes.size() < kLengthBytes) return damaged_block();
  std::size_t length = 0;
  for (std::size_t i = 0; i < kLengthBytes; ++i) length |= std::size_t{bytes[i]} << (8 * i);
  if (length > bytes.size() - kLengthBytes) return damaged_block();
  const auto body = bytes.subspan(kLengthBytes, length);
  bytes = bytes.subspan(kLengthBytes + length);
  return series::decode_chunk(body);
}

std::vector<std::uint8_t> encode_points(std::span<const EpochMs> times,
                                        std::span<const MetricsPoint> points) {
  std::vector<std::uint8_t> out;
  if (points.empty()) return out;
  std::array<std::vector<double>, kColumns> columns;
  for (auto& column : columns) column.assign(times.size(), kNoValue);
  std::size_t row = 0;
  for (const auto& point : points) {
    const EpochMs at = to_ms(point.at);
    while (row < times.size() && times[row] < at) ++row;
    ETCDMON_ASSERT(row < times.size() && times[row] == at);
    columns[0][row] = point.min;
    columns[1][row] = point.max;
    columns[2][row] = rounded(point.average);
    columns[3][row] = point.last;
    columns[4][row] = static_cast<double>(point.count);
  }
  for (const auto& column : columns) append_column(column, out);
  return out;
}

Result<std::vector<MetricsPoint>> decode_points(std::span<const EpochMs> times,
                                                std::span<const std::uint8_t> bytes) {
  std::vector<MetricsPoint> points;
  if (bytes.empty()) return points;
  std::array<std::vector<double>, kColumns> columns;
  for (auto& column : columns) {
    ETCDMON_TRY(column, take_column(bytes));
    if (column.size() != times.size()) return damaged_block();
  }
  for (std::size_t row = 0; row < times.size(); ++row) {
    if (std::isnan(columns[4][row]) || columns[4][row] < 1) continue;
    points.push_back({from_ms(times[row]), columns[0][row], columns[1][row], columns[2][row],
                      columns[3][row], static_cast<std::uint64_t>(columns[4][row])});
  }
  return points;
}

std::vector<std::uint8_t> encode_times(EpochMs first, std::span<const EpochMs> times) {
  std::vector<double> distances;
  distances.reserve(times.size());
  for (const auto at : times) distances.push_back(static_cast<double>(at - first));
  std::vector<std::uint8_t> out;
  series::encode_chunk(distances, out);
  return out;
}

Result<std::vector<EpochMs>> decode_times(EpochMs first, std::span<const std::uint8_t> bytes) {
  ETCDMON_TRY(const auto distances, series::decode_chunk(bytes));
  std::vector<EpochMs> times;
  times.reserve(distances.size());
  for (const double distance : distances) {
    if (std::isnan(distance)) return damaged_block();
    times.push_back(first + static_cast<EpochMs>(distance));
  }
  return times;
}

}  // namespace etcdmon::store
