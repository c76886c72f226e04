#include "store/detail/history_blocks.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>
#include <utility>

#include "series/chunk.hpp"

namespace etcdmon::store::detail {

namespace {

constexpr double kNoValue = std::numeric_limits<double>::quiet_NaN();
constexpr EpochMs kMinute = 60'000;
constexpr EpochMs kHour = 60 * kMinute;
constexpr EpochMs kDay = 24 * kHour;

// The step of duration sums in a block.
EpochMs duration_step(HistoryResolution resolution) {
  return std::max(row_width(resolution), kMinute);
}

bool has_value(const std::vector<double>& values) {
  return std::ranges::any_of(values, [](double value) { return !std::isnan(value); });
}

// Copies `values` at `times` to their rows in `out`, which has a row for each of `all_times`.
void copy_to_rows(const std::vector<EpochMs>& times, const std::vector<double>& values,
                  const std::vector<EpochMs>& all_times, std::vector<double>& out) {
  out.resize(all_times.size(), kNoValue);
  std::size_t row = 0;
  for (std::size_t i = 0; i < times.size(); ++i) {
    while (all_times[row] < times[i]) ++row;
    if (!std::isnan(values[i])) out[row] = values[i];
  }
}

}  // namespace

EpochMs block_duration(HistoryResolution resolution) {
  switch (resolution) {
    case HistoryResolution::kRaw:
      return kHour;
    case HistoryResolution::kMinute:
      return kDay;
    case HistoryResolution::kHour:
      return 32 * kDay;
  }
  return kHour;
}

EpochMs row_width(HistoryResolution resolution) {
  switch (resolution) {
    case HistoryResolution::kRaw:
      return 0;
    case HistoryResolution::kMinute:
      return kMinute;
    case HistoryResolution::kHour:
      return kHour;
  }
  return 0;
}

void RawBlock::merge(const RawBlock& newer) {
  std::vector<EpochMs> all;
  all.reserve(times.size() + newer.times.size());
  std::ranges::set_union(times, newer.times, std::back_inserter(all));
  std::map<MetricKey, std::vector<double>> merged;
  for (const auto& [metric, column] : values) copy_to_rows(times, column, all, merged[metric]);
  for (const auto& [metric, column] : newer.values)
    copy_to_rows(newer.times, column, all, merged[metric]);
  times = std::move(all);
  values = std::move(merged);
  for (const auto& [metric, sums] : newer.durations) {
    const auto [own, added] = durations.try_emplace(metric, sums);
    if (!added) own->second.replace(sums);
  }
}

DurationSums HistoryBlocks::sums_for(const BlockId& id) {
  return {id.first, id.first + block_duration(id.resolution), duration_step(id.resolution)};
}

Result<RawBlock> HistoryBlocks::raw(SourceKey source, EpochMs first) {
  RawBlock block;
  const BlockId id{source, HistoryResolution::kRaw, first};
  ETCDMON_TRY(const auto stored, tables_.block(id));
  if (stored.times.empty()) return block;
  ETCDMON_TRY(block.times, decode_times(first, stored.times));
  for (const auto& [metric, body] : stored.chunks) {
    if (codec_.counts_durations(metric)) {
      auto& sums = block.durations.try_emplace(metric, sums_for(id)).first->second;
      if (auto added = sums.add_encoded(first, kMinute, body); !added)
        return std::move(added).error();
      continue;
    }
    ETCDMON_TRY(auto values, series::decode_chunk(body));
    if (values.size() != block.times.size())
      return Error{
          ErrorCode::kDataLoss,
          "a block of metrics history is damaged: the numbers of values and timestamps differ"};
    block.values[metric] = std::move(values);
  }
  return block;
}

Result<void> HistoryBlocks::put_raw(SourceKey source, EpochMs first, const RawBlock& block) {
  if (block.times.empty()) return {};
  StoredBlock stored{encode_times(first, block.times), {}};
  for (const auto& [metric, values] : block.values) {
    if (!has_value(values)) continue;
    auto& [key, body] = stored.chunks.emplace_back(metric, ByteVector{});
    series::encode_chunk(values, body);
  }
  for (const auto& [metric, sums] : block.durations)
    stored.chunks.emplace_back(metric, sums.encode());
  return tables_.put_block({source, HistoryResolution::kRaw, first}, stored);
}

Result<Summary> HistoryBlocks::summary(const BlockId& id) {
  Summary found;
  ETCDMON_TRY(const auto stored, tables_.block(id));
  if (stored.times.empty()) return found;
  ETCDMON_TRY(const auto rows, decode_times(id.first, stored.times));
  for (const auto& [metric, body] : stored.chunks) {
    if (codec_.counts_durations(metric)) {
      auto& sums = found.durations.try_emplace(metric, sums_for(id)).first->second;
      if (auto added = sums.add_encoded(id.first, duration_step(id.resolution), body); !added)
        return std::move(added).error();
    } else {
      ETCDMON_TRY(found.points[metric], decode_points(rows, body));
    }
  }
  return found;
}

Result<void> HistoryBlocks::put_summary(const BlockId& id, Summary newer) {
  const auto hour_of = [](const MetricsPoint& point) { return floor_to(to_ms(point.at), kHour); };
  std::set<EpochMs> hours;
  for (const auto& [metric, column] : newer.points) {
    for (const auto& point : column) hours.insert(hour_of(point));
  }
  auto all = summary(id);
  // A damaged block is replaced: its data is lost in any case.
  if (!all && all.error().code == ErrorCode::kDataLoss) all = Summary();
  if (!all) return std::move(all).error();
  std::vector<EpochMs> rows;
  for (const auto& [metric, added] : newer.points) all->points.try_emplace(metric);
  for (auto& [metric, column] : all->points) {
    std::erase_if(column, [&](const auto& point) { return hours.contains(hour_of(point)); });
    const auto added = newer.points.find(metric);
    if (added != newer.points.end())
      column.insert(column.end(), added->second.begin(), added->second.end());
    std::ranges::sort(column, {}, &MetricsPoint::at);
    for (const auto& point : column) rows.push_back(to_ms(point.at));
  }
  std::ranges::sort(rows);
  const auto twice = std::ranges::unique(rows);
  rows.erase(twice.begin(), twice.end());
  if (rows.empty()) return {};
  StoredBlock stored{encode_times(id.first, rows), {}};
  for (const auto& [metric, column] : all->points) {
    if (!column.empty()) stored.chunks.emplace_back(metric, encode_points(rows, column));
  }
  for (auto& [metric, sums] : newer.durations) {
    const auto [own, added] = all->durations.try_emplace(metric, std::move(sums));
    if (!added) own->second.replace(sums);
  }
  for (const auto& [metric, sums] : all->durations)
    stored.chunks.emplace_back(metric, sums.encode());
  return tables_.put_block(id, stored);
}

Result<std::map<SourceKey, HistoryBlocks::Coverage>> HistoryBlocks::coverage(
    std::span<const SourceKey> sources) {
  std::map<SourceKey, Coverage> coverage;
  ETCDMON_TRY(const auto ranges, tables_.ranges(sources));
  for (const auto& [source, resolutions] : ranges) {
    for (std::size_t i = 0; i < resolutions.size(); ++i) {
      if (!resolutions[i]) continue;
      const auto last = decode_times(resolutions[i]->last, resolutions[i]->last_times);
      const EpochMs width = std::max<EpochMs>(row_width(static_cast<HistoryResolution>(i)), 1);
      // A damaged block covers nothing: finer resolutions may have its data.
      const EpochMs to = last && !last->empty() ? last->back() + width : resolutions[i]->last;
      coverage[source][i] = Covered{resolutions[i]->first, to};
    }
  }
  return coverage;
}

Result<void> HistoryBlocks::read(const Part& part, Buckets& out) {
  const auto inside = [&](EpochMs at) { return at >= part.from && at < part.to; };
  const auto add = [&](EpochMs first, std::span<const std::uint8_t> times,
                       std::span<const std::uint8_t> body) -> Result<void> {
    ETCDMON_TRY(const auto rows, decode_times(first, times));
    if (part.resolution == HistoryResolution::kRaw) {
      series::ChunkReader reader(body);
      double value = 0;
      for (std::size_t i = 0; i < rows.size() && reader.next(value); ++i) {
        if (inside(rows[i])) out.add(rows[i], value);
      }
      if (!reader.exhausted())
        return Error{
            ErrorCode::kDataLoss,
            "a block of metrics history is damaged: the numbers of values and timestamps differ"};
      return {};
    }
    ETCDMON_TRY(const auto points, decode_points(rows, body));
    for (const auto& point : points) {
      if (inside(to_ms(point.at))) out.add(point);
    }
    return {};
  };
  return tables_.chunks(part.source, part.resolution, part.metric,
                        part.from - block_duration(part.resolution), part.to, add);
}

Result<void> HistoryBlocks::read(const Part& part, DurationSums& out) {
  const auto add = [&](EpochMs first, std::span<const std::uint8_t> /*times*/,
                       std::span<const std::uint8_t> body) {
    return out.add_encoded(first, duration_step(part.resolution), body, part.from, part.to);
  };
  return tables_.chunks(part.source, part.resolution, part.metric,
                        part.from - block_duration(part.resolution), part.to, add);
}

}  // namespace etcdmon::store::detail
