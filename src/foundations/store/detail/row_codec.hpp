// store/detail/row_codec.hpp: encodes the values of a row as bytes.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "store/detail/history_tables.hpp"
#include "store/history/history.hpp"

namespace etcdmon::store::detail {

/// The body of an open row has for each value the metric's id (two bytes) and the value (eight
/// bytes), in little-endian order. The value of a duration count is the bucket's bound as a float,
/// then the count.
inline constexpr std::size_t kOpenValueBytes = 10;

template <class F>
void for_each_value(std::span<const std::uint8_t> body, const F& f) {
  for (; body.size() >= kOpenValueBytes; body = body.subspan(kOpenValueBytes)) {
    std::uint16_t key = 0;
    std::uint64_t bits = 0;
    std::memcpy(&key, body.data(), sizeof key);
    std::memcpy(&bits, body.data() + sizeof key, sizeof bits);
    f(MetricKey{key}, bits);
  }
}
inline double value_of(std::uint64_t bits) {
  return std::bit_cast<double>(bits);
}
inline float bound_of(std::uint64_t bits) {
  return std::bit_cast<float>(static_cast<std::uint32_t>(bits));
}
inline std::uint32_t count_of(std::uint64_t bits) {
  return static_cast<std::uint32_t>(bits >> 32U);
}

/// Also knows the ids of sources and metrics in the tables.
///
/// Errors:   those of the tables.
/// Lifetime: the tables outlive it.
class RowCodec {
 public:
  struct Source {
    SourceKey key = 0;
    std::string name;
  };
  using Sources = std::map<std::pair<std::string, MemberId>, Source>;

  explicit RowCodec(HistoryTables& tables) : tables_(tables) {}

  Result<void> load();
  /// Adds a new member to the tables, and updates its name.
  Result<OpenRow> encode(const MetricsRow& row);
  /// Ignores metrics that this version does not know.
  MetricsRow decode(const std::pair<std::string, MemberId>& member, const Source& source,
                    EpochMs at, std::span<const std::uint8_t> body) const;

  const Sources& sources() const { return sources_; }
  MetricKey key_of(model::Metric metric) const { return keys_[static_cast<std::size_t>(metric)]; }
  /// The id under which durations of this operation are counted.
  MetricKey key_of(model::Timed timed) const { return timed_[static_cast<std::size_t>(timed)]; }
  bool counts_durations(MetricKey key) const {
    return std::ranges::find(timed_, key) != timed_.end();
  }
  /// Ids of all metrics with values, also those that this version does not know.
  const std::vector<MetricKey>& value_metrics() const { return value_metrics_; }

 private:
  HistoryTables& tables_;
  Sources sources_;
  std::array<MetricKey, model::kMetricCount> keys_{};
  std::array<MetricKey, model::kTimedCount> timed_{};
  std::vector<MetricKey> value_metrics_;
};

}  // namespace etcdmon::store::detail
