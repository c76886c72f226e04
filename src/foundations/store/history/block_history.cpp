#include "store/history/block_history.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "series/chunk.hpp"
#include "store/detail/history_blocks.hpp"
#include "store/detail/history_tables.hpp"
#include "store/detail/row_codec.hpp"
#include "store/history/buckets.hpp"
#include "store/history/merged_quantiles.hpp"

namespace etcdmon::store {

namespace {

using detail::BlockId;
using detail::HistoryBlocks;
using detail::MetricKey;
using detail::OpenRow;
using detail::RawBlock;
using detail::SourceKey;
using detail::Summary;

constexpr double kMissing = std::numeric_limits<double>::quiet_NaN();

// Queries wait while maintain() runs.
constexpr std::chrono::milliseconds kMaxMaintainTime{200};

}  // namespace

struct BlockHistory::Core {
  explicit Core(std::unique_ptr<detail::HistoryTables> given)
      : tables(std::move(given)), codec(*tables), blocks(*tables, codec) {}

  Result<void> connect();
  Result<void> encode_hour(SourceKey source, EpochMs hour);
  Result<RawBlock> take_hour(SourceKey source, EpochMs hour);
  Result<bool> roll_up_days(EpochMs before, std::chrono::steady_clock::time_point until);
  Result<void> roll_up(SourceKey source, EpochMs day);
  template <class Out>
  Result<void> read_blocks(const HistoryBlocks::Part& part, Out& out);
  Result<void> summarise_values(const HistoryBlocks::Part& day, Summary& minutes, Summary& hours);
  Result<void> summarise_durations(const HistoryBlocks::Part& day, Summary& minutes,
                                   Summary& hours);

  struct PointsRequest {
    HistoryBlocks::Part part;  ///< at the resolution that fits the interval
    const HistoryBlocks::Coverage* covered = nullptr;
  };
  /// `out` is a Buckets or a DurationSums.
  template <class Out>
  Result<void> read_range(const PointsRequest& request, MetricsResult& answer, Out& out);
  template <class Out>
  Result<void> read_finer(PointsRequest request, MetricsResult& answer, Out& out);
  Result<void> read_open(const HistoryBlocks::Part& part, Buckets& out);
  Result<void> read_open(const HistoryBlocks::Part& part, DurationSums& out);
  Result<std::vector<MetricsPoint>> points(const PointsRequest& request, const MetricsQuery& range,
                                           MetricsResult& answer);

  std::unique_ptr<detail::HistoryTables> tables;
  detail::RowCodec codec;
  HistoryBlocks blocks;
  /// Hours whose block is damaged: their rows stay open.
  std::set<std::pair<SourceKey, EpochMs>> damaged_hours;
  bool loaded = false;
};

BlockHistory::BlockHistory(std::unique_ptr<detail::HistoryTables> tables)
    : core_(std::make_unique<Core>(std::move(tables))) {}
BlockHistory::~BlockHistory() = default;

Result<void> BlockHistory::load() {
  return core_->connect();
}

void BlockHistory::use_password(Secret password) {
  core_->tables->use_password(std::move(password));
}

HistoryStatus BlockHistory::status() const {
  return {.database = core_->tables->description()};
}

void BlockHistory::stop_waiting() {
  core_->tables->stop_waiting();
}

Result<void> BlockHistory::Core::connect() {
  ETCDMON_TRY(const bool fresh, tables->connect());
  if (fresh) loaded = false;
  if (loaded) return {};
  auto done = codec.load();
  loaded = done.has_value();
  return done;
}

Result<void> BlockHistory::write(std::span<const MetricsRow> rows) {
  if (auto connected = core_->connect(); !connected) return connected;
  auto written = core_->tables->in_transaction([&]() -> Result<void> {
    // Of two rows with the same time, the last one counts.
    std::map<std::pair<SourceKey, EpochMs>, std::size_t> places;
    std::vector<OpenRow> coded;
    coded.reserve(rows.size());
    for (const auto& row : rows) {
      ETCDMON_TRY(auto next, core_->codec.encode(row));
      // The interval varies a little.
      next.apart = row.interval.count() * 3 / 4;
      const auto [index, added] = places.try_emplace({next.source, next.at}, coded.size());
      if (added) {
        coded.push_back(std::move(next));
      } else {
        coded[index->second] = std::move(next);
      }
    }
    return core_->tables->put_open_rows(coded);
  });
  // The rollback may have removed new sources.
  if (!written) core_->loaded = false;
  return written;
}

Result<RawBlock> BlockHistory::Core::take_hour(SourceKey source, EpochMs hour) {
  RawBlock block;
  const BlockId id{source, HistoryResolution::kRaw, hour};
  const auto add = [&](EpochMs at, std::span<const std::uint8_t> body) {
    block.times.push_back(at);
    detail::for_each_value(body, [&](MetricKey metric, std::uint64_t bits) {
      if (codec.counts_durations(metric)) {
        const auto sums = block.durations.try_emplace(metric, HistoryBlocks::sums_for(id)).first;
        sums->second.add(at, detail::bound_of(bits), detail::count_of(bits));
        return;
      }
      auto& column = block.values[metric];
      column.resize(block.times.size() - 1, kMissing);
      column.push_back(detail::value_of(bits));
    });
  };
  const EpochMs end = hour + detail::block_duration(HistoryResolution::kRaw);
  if (auto done = tables->take_open_rows(source, hour, end, add); !done)
    return std::move(done).error();
  for (auto& [metric, column] : block.values) column.resize(block.times.size(), kMissing);
  return block;
}

Result<void> BlockHistory::Core::encode_hour(SourceKey source, EpochMs hour) {
  return tables->in_exclusive_transaction([&]() -> Result<void> {
    ETCDMON_TRY(const auto added, take_hour(source, hour));
    if (added.times.empty()) return {};  // another monitor has encoded it
    ETCDMON_TRY(auto block, blocks.raw(source, hour));
    block.merge(added);
    if (block.times.size() > series::kMaxChunkRows)
      return Error{ErrorCode::kResourceExhausted, "an hour of metrics history has too many rows"};
    return blocks.put_raw(source, hour, block);
  });
}

// Ignores damaged blocks.
template <class Out>
Result<void> BlockHistory::Core::read_blocks(const HistoryBlocks::Part& part, Out& out) {
  const Out unchanged = out;
  auto read = blocks.read(part, out);
  if (read || read.error().code != ErrorCode::kDataLoss) return read;
  // Reading stopped at the damaged block: read each block on its own.
  out = unchanged;
  const EpochMs span = detail::block_duration(part.resolution);
  HistoryBlocks::Part block = part;
  for (; block.from < part.to; block.from = block.to) {
    block.to = std::min(floor_to(block.from, span) + span, part.to);
    Out more = out;
    read = blocks.read(block, more);
    if (read) {
      out = std::move(more);
    } else if (read.error().code != ErrorCode::kDataLoss) {
      return read;
    }
  }
  return {};
}

// Adds the minutes and hours of a metric.
Result<void> BlockHistory::Core::summarise_values(const HistoryBlocks::Part& day, Summary& minutes,
                                                  Summary& hours) {
  Buckets fine(day.from, day.to, detail::row_width(HistoryResolution::kMinute));
  if (auto read = read_blocks(day, fine); !read) return read;
  auto points = fine.take();
  if (points.empty()) return {};
  Buckets coarse(day.from, day.to, detail::row_width(HistoryResolution::kHour));
  for (const auto& point : points) coarse.add(point);
  hours.points[day.metric] = coarse.take();
  minutes.points[day.metric] = std::move(points);
  return {};
}

// The same for durations.
Result<void> BlockHistory::Core::summarise_durations(const HistoryBlocks::Part& day,
                                                     Summary& minutes, Summary& hours) {
  DurationSums fine = HistoryBlocks::sums_for({day.source, HistoryResolution::kMinute, day.from});
  if (auto read = read_blocks(day, fine); !read) return read;
  if (fine.empty()) return {};
  const auto first = floor_to(day.from, detail::block_duration(HistoryResolution::kHour));
  auto& coarse =
      hours.durations
          .try_emplace(day.metric,
                       HistoryBlocks::sums_for({day.source, HistoryResolution::kHour, first}))
          .first->second;
  coarse.add(fine);
  minutes.durations.try_emplace(day.metric, std::move(fine));
  return {};
}

// For whole days, because a block of minutes would otherwise be rewritten every hour.
Result<void> BlockHistory::Core::roll_up(SourceKey source, EpochMs day) {
  const EpochMs end = day + detail::block_duration(HistoryResolution::kMinute);
  return tables->in_exclusive_transaction([&]() -> Result<void> {
    Summary minutes;
    Summary hours;
    HistoryBlocks::Part part{source, HistoryResolution::kRaw, 0, day, end};
    for (const auto metric : codec.value_metrics()) {
      part.metric = metric;
      if (auto done = summarise_values(part, minutes, hours); !done) return done;
    }
    for (std::size_t i = 0; i < model::kTimedCount; ++i) {
      part.metric = codec.key_of(static_cast<model::Timed>(i));
      if (auto done = summarise_durations(part, minutes, hours); !done) return done;
    }
    const EpochMs first = floor_to(day, detail::block_duration(HistoryResolution::kHour));
    auto put = blocks.put_summary({source, HistoryResolution::kMinute, day}, std::move(minutes));
    if (put) put = blocks.put_summary({source, HistoryResolution::kHour, first}, std::move(hours));
    return put ? tables->mark_rolled_up(source, day, end) : put;
  });
}

// True: there is more to do.
Result<bool> BlockHistory::Core::roll_up_days(EpochMs before,
                                              std::chrono::steady_clock::time_point until) {
  ETCDMON_TRY(const auto hours, tables->hours_to_roll_up(before));
  std::set<std::pair<SourceKey, EpochMs>> days;
  for (const auto& [source, hour] : hours)
    days.emplace(source, floor_to(hour, detail::block_duration(HistoryResolution::kMinute)));
  for (const auto& [source, day] : days) {
    if (std::chrono::steady_clock::now() >= until) return true;
    if (auto rolled = roll_up(source, day); !rolled) return std::move(rolled).error();
  }
  return false;
}

Result<bool> BlockHistory::maintain(WallTime now, const HistoryRetention& retention) {
  if (auto connected = core_->connect(); !connected) return std::move(connected).error();
  const auto until = std::chrono::steady_clock::now() + kMaxMaintainTime;
  const auto is_time_over = [&] { return std::chrono::steady_clock::now() >= until; };
  const EpochMs at = to_ms(now);
  auto& tables = *core_->tables;
  const auto current_hour = floor_to(at, detail::block_duration(HistoryResolution::kRaw));
  ETCDMON_TRY(const auto hours, tables.open_hours(current_hour));
  for (const auto& [source, hour] : hours) {
    if (is_time_over()) return true;
    if (core_->damaged_hours.contains({source, hour})) continue;
    auto encoded = core_->encode_hour(source, hour);
    if (encoded) continue;
    // The error is returned once. The rows stay open, and the next call continues with other hours.
    if (encoded.error().code == ErrorCode::kDataLoss) core_->damaged_hours.emplace(source, hour);
    return std::move(encoded).error();
  }
  const auto today = floor_to(at, detail::block_duration(HistoryResolution::kMinute));
  ETCDMON_TRY(const bool more, core_->roll_up_days(today, until));
  if (more) return true;
  ETCDMON_TRY(const EpochMs deletes_at, tables.deletion_time(at));
  const std::array<std::pair<HistoryResolution, std::chrono::hours>, kHistoryResolutions> kept_for =
      {{{HistoryResolution::kRaw, retention.raw},
        {HistoryResolution::kMinute, retention.minutes},
        {HistoryResolution::kHour, retention.hours}}};
  for (const auto& [resolution, span] : kept_for) {
    // Keeps the raw values of today, which are not summarised yet.
    const EpochMs before =
        std::min<EpochMs>(deletes_at - std::chrono::milliseconds(span).count(), today);
    const auto of = resolution;
    auto done = tables.in_exclusive_transaction(
        [&] { return tables.remove_blocks(of, before - detail::block_duration(of)); });
    if (!done) return std::move(done).error();
  }
  const auto oldest =
      first_event_id(WallTime(std::chrono::milliseconds(deletes_at)) - retention.events);
  auto done = tables.in_transaction([&] { return tables.remove_events(0, oldest); });
  if (!done) return std::move(done).error();
  return false;
}

Result<void> BlockHistory::Core::read_open(const HistoryBlocks::Part& part, Buckets& out) {
  return tables->open_rows(part.source, part.from, part.to,
                           [&](EpochMs at, std::span<const std::uint8_t> body) {
                             detail::for_each_value(body, [&](MetricKey key, std::uint64_t bits) {
                               if (key == part.metric) out.add(at, detail::value_of(bits));
                             });
                           });
}

Result<void> BlockHistory::Core::read_open(const HistoryBlocks::Part& part, DurationSums& out) {
  return tables->open_rows(part.source, part.from, part.to,
                           [&](EpochMs at, std::span<const std::uint8_t> body) {
                             detail::for_each_value(body, [&](MetricKey key, std::uint64_t bits) {
                               if (key == part.metric)
                                 out.add(at, detail::bound_of(bits), detail::count_of(bits));
                             });
                           });
}

Result<void> BlockHistory::write_events(std::span<const EventLogEntry> events) {
  if (auto connected = core_->connect(); !connected) return connected;
  auto& tables = *core_->tables;
  return tables.in_transaction([&] { return tables.put_events(events); });
}

Result<std::vector<EventLogEntry>> BlockHistory::events(const EventQuery& query) {
  if (auto connected = core_->connect(); !connected) return std::move(connected).error();
  std::vector<std::optional<std::string_view>> clusters(query.clusters.begin(),
                                                        query.clusters.end());
  std::vector<std::optional<std::string_view>> types(query.types.begin(), query.types.end());
  if (clusters.empty()) clusters.emplace_back();
  if (types.empty()) types.emplace_back();
  detail::EventFilter filter{
      .subject = query.subject, .limit = query.limit, .max_detail = query.max_detail};
  std::tie(filter.first, filter.end) = id_range(query);
  std::vector<EventLogEntry> found;
  for (const auto& cluster : clusters) {
    for (const auto& type : types) {
      filter.cluster = cluster;
      filter.type = type;
      const auto before = found.size();
      if (auto read = core_->tables->events(filter, found); !read) return std::move(read).error();
      if (found.size() == before || found.size() < query.limit) continue;
      // Limits memory, and lets the next queries skip older events.
      found = to_page(std::move(found), query.limit).events;
      if (found.size() == query.limit && !found.empty()) filter.first = found.back().id;
    }
  }
  return to_page(std::move(found), query.limit).events;
}

// Reads this resolution, and newer data from the finer ones.
template <class Out>
Result<void> BlockHistory::Core::read_finer(PointsRequest request, MetricsResult& answer,
                                            Out& out) {
  auto& part = request.part;
  for (auto at = static_cast<int>(part.resolution); at >= 0 && part.from < part.to; --at) {
    part.resolution = static_cast<HistoryResolution>(at);
    const auto& covered = (*request.covered)[static_cast<std::size_t>(at)];
    answer.finest = std::min(answer.finest, part.resolution);
    if (!covered || covered->to <= part.from) continue;
    HistoryBlocks::Part own = part;
    own.to = std::min(part.to, covered->to);
    if (auto done = read_blocks(own, out); !done) return done;
    part.from = covered->to;
  }
  if (part.from >= part.to) return {};
  return read_open(part, out);
}

template <class Out>
Result<void> BlockHistory::Core::read_range(const PointsRequest& request, MetricsResult& answer,
                                            Out& out) {
  const auto& covered = *request.covered;
  const auto& part = request.part;
  // Older data exists only in coarser resolutions.
  for (auto above = static_cast<std::uint8_t>(HistoryResolution::kHour);
       above > static_cast<std::uint8_t>(part.resolution); --above) {
    const auto& finer = covered[above - 1U];
    const auto& coarse = covered[above];
    if (!coarse || coarse->from >= part.to || coarse->to <= part.from) continue;
    HistoryBlocks::Part older = part;
    older.resolution = static_cast<HistoryResolution>(above);
    older.from = std::max(part.from, coarse->from);
    older.to = std::min(finer ? finer->from : coarse->to, part.to);
    if (older.from >= older.to) continue;
    answer.coarsest = std::max(answer.coarsest, older.resolution);
    if (auto done = read_blocks(older, out); !done) return done;
  }
  PointsRequest rest = request;
  const auto& own = covered[static_cast<std::size_t>(part.resolution)];
  if (own) rest.part.from = std::max(part.from, own->from);
  return read_finer(rest, answer, out);
}

Result<std::vector<MetricsPoint>> BlockHistory::Core::points(const PointsRequest& request,
                                                             const MetricsQuery& range,
                                                             MetricsResult& answer) {
  const EpochMs step = answer.step.count();
  Buckets buckets(request.part.from, request.part.to, step);
  if (auto done = read_range(request, answer, buckets); !done) return std::move(done).error();
  auto points = buckets.take();
  const auto quantile = merged_quantile(range.metric, step);
  if (!quantile) return points;
  PointsRequest counts = request;
  counts.part.metric = codec.key_of(quantile->timed);
  DurationSums sums(request.part.from, request.part.to, step);
  if (auto done = read_range(counts, answer, sums); !done) return std::move(done).error();
  set_quantiles(points, sums, *quantile);
  return points;
}

Result<MetricsResult> BlockHistory::query(const MetricsQuery& range) {
  if (auto connected = core_->connect(); !connected) return std::move(connected).error();
  MetricsResult answer;
  const EpochMs from = to_ms(range.from);
  const EpochMs to = to_ms(range.to);
  const EpochMs step = step_within_limit(from, to, std::max<EpochMs>(range.step.count(), 1));
  answer.step = std::chrono::milliseconds(step);
  auto resolution = HistoryResolution::kRaw;
  for (const auto coarser : {HistoryResolution::kMinute, HistoryResolution::kHour}) {
    if (step % detail::row_width(coarser) == 0) resolution = coarser;
  }
  answer.finest = answer.coarsest = resolution;
  std::vector<SourceKey> sources;
  const auto wanted = [&](const auto& id, const detail::RowCodec::Source& source) {
    return id.first == range.cluster && source.key != 0 && is_series_needed(range, step, id.second);
  };
  for (const auto& [id, source] : core_->codec.sources()) {
    if (wanted(id, source)) sources.push_back(source.key);
  }
  ETCDMON_TRY(auto coverage, core_->blocks.coverage(sources));
  for (const auto& [id, source] : core_->codec.sources()) {
    if (!wanted(id, source)) continue;
    const Core::PointsRequest request{
        {source.key, resolution, core_->codec.key_of(range.metric), from, to},
        &coverage[source.key]};
    ETCDMON_TRY(auto points, core_->points(request, range, answer));
    answer.series.push_back({id.second, source.name, std::move(points)});
  }
  finish_series(range, step, answer.series);
  return answer;
}

}  // namespace etcdmon::store
