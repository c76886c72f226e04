#include "store/history/memory_history.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "series/chunk.hpp"
#include "store/history/buckets.hpp"
#include "store/history/duration_sums.hpp"
#include "store/history/merged_quantiles.hpp"

namespace etcdmon::store {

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

// A row that is not compressed yet.
struct MemoryRow {
  explicit MemoryRow(const MetricsRow& row) : at(to_ms(row.at)), durations(row.durations) {
    for (std::size_t i = 0; i < model::kMetricCount; ++i) {
      const auto metric = static_cast<model::Metric>(i);
      if (const auto value = row.values.get(metric)) values.set(metric, rounded(*value));
    }
  }

  // The memory that it takes in a list.
  std::size_t bytes() const {
    const auto own = sizeof(MemoryRow) + kAllocationOverhead;
    if (!durations) return own;
    return own + durations->capacity() * sizeof(model::DurationBucket) + 2 * kAllocationOverhead;
  }

  void read(model::Metric metric, Buckets& out) const {
    if (const auto value = values.get(metric)) out.add(at, *value);
  }

  void read(model::Timed timed, DurationSums& out) const {
    if (!durations) return;
    for (const auto& bucket : *durations) {
      if (bucket.timed == timed) out.add(at, bucket.up_to, bucket.count);
    }
  }

  EpochMs at;
  model::MetricValues values;  // rounded
  std::shared_ptr<const model::Durations> durations;
};

// The chunks that a database has for an hour, in one allocation: the times, each metric, and the
// durations of each operation. Each follows its length as a varint, which is 0 if it is missing.
class MemoryBlock {
 public:
  // At least one row, and at most series::kMaxChunkRows within an hour.
  explicit MemoryBlock(const std::list<MemoryRow>& rows) {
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

  std::size_t bytes() const {
    return sizeof(MemoryBlock) + chunks_.capacity() + 2 * kAllocationOverhead;
  }

  bool overlaps(EpochMs from, EpochMs to) const { return first_minute_ < to && last_ >= from; }

  // Errors: kDataLoss.
  Result<void> read(model::Metric metric, Buckets& out) const {
    const auto encoded = chunk(1 + static_cast<std::size_t>(metric));
    if (encoded.empty()) return {};
    ETCDMON_TRY(const auto times, decode_times(first_minute_, chunk(0)));
    series::ChunkReader reader(encoded);
    double value = 0;
    for (std::size_t i = 0; i < times.size() && reader.next(value); ++i) out.add(times[i], value);
    return {};
  }

  Result<void> read(model::Timed timed, DurationSums& out) const {
    return out.add_encoded(first_minute_, kSumsStep,
                           chunk(1 + model::kMetricCount + static_cast<std::size_t>(timed)));
  }

 private:
  std::span<const std::uint8_t> chunk(std::size_t index) const {
    series::ChunkBytes rest(chunks_);
    for (std::uint64_t length = 0; rest.take_varint(length); --index) {
      const auto size = static_cast<std::size_t>(length);
      const auto* const begin = rest.take_bytes(size);
      if (index == 0) return {begin, size};
    }
    return {};
  }

  EpochMs first_minute_ = 0;
  EpochMs last_ = 0;
  std::vector<std::uint8_t> chunks_;
};

// The metrics of all members. Their rows are compressed together, into a generation of blocks, and
// deleted together. So the history of every member starts at the same time.
class MemoryMetrics {
 public:
  // Longer blocks compress better, but their rows need more memory until they are compressed.
  explicit MemoryMetrics(std::size_t max_bytes)
      : max_open_bytes_(std::min(max_bytes / 3, series::kMaxChunkRows * sizeof(MemoryRow))),
        max_block_bytes_(max_bytes - max_open_bytes_) {}

  void add(const MetricsRow& added) {
    MemoryRow row(added);
    // An hour in either direction, because the clock may be set back.
    if (open_ && (open_->bytes + row.bytes() > max_open_bytes_ ||
                  std::max(open_->last, row.at) - std::min(open_->first, row.at) >= kLongestBlock))
      compress();
    if (!open_) open_ = Generation{.first = row.at, .last = row.at};
    open_->first = std::min(open_->first, row.at);
    open_->last = std::max(open_->last, row.at);
    open_->bytes += row.bytes();
    auto& source = sources_[{added.cluster, added.member}];
    source.name = added.member_name;
    source.rows.push_back(std::move(row));
  }

  void remove_before(EpochMs oldest) {
    hidden_before_ = oldest;
    if (open_ && open_->last < oldest) compress();
    while (!generations_.empty() && generations_.front().last < oldest) remove_oldest();
  }

  Result<MetricsResult> query(const MetricsQuery& range) const {
    const EpochMs to = to_ms(range.to);
    const EpochMs step =
        step_within_limit(to_ms(range.from), to, std::max<EpochMs>(range.step.count(), 1));
    const EpochMs from = std::max(to_ms(range.from), hidden_before_);
    const auto quantile = merged_quantile(range.metric, step);
    MetricsResult answer;
    answer.step = std::chrono::milliseconds(step);
    for (auto each = sources_.lower_bound({range.cluster, MemberId{}});
         each != sources_.end() && each->first.first == range.cluster; ++each) {
      const auto& [id, source] = *each;
      if (!is_series_needed(range, step, id.second)) continue;
      ETCDMON_TRY(const auto buckets, source.read<Buckets>(range.metric, from, to, step));
      auto points = buckets.take();
      if (quantile) {
        ETCDMON_TRY(const auto sums, source.read<DurationSums>(quantile->timed, from, to, step));
        set_quantiles(points, sums, *quantile);
      }
      answer.series.push_back({id.second, source.name, std::move(points)});
    }
    finish_series(range, step, answer.series);
    return answer;
  }

  std::optional<WallTime> since() const {
    if (generations_.empty() && !open_) return std::nullopt;
    const auto& oldest = generations_.empty() ? *open_ : generations_.front();
    return from_ms(std::max(oldest.first, hidden_before_));
  }

  std::size_t bytes() const { return block_bytes() + (open_ ? open_->bytes : 0); }

 private:
  static constexpr EpochMs kLongestBlock = 3'600'000;
  static constexpr std::size_t kSourceBytes = 256;  // with its key and names

  struct Generation {
    EpochMs first = 0;
    EpochMs last = 0;
    std::size_t bytes = 0;
    std::uint64_t number = 0;
  };

  // A member, or the cluster itself.
  struct Source {
    // `Out` is Buckets for a metric, and DurationSums for an operation.
    template <class Out, class What>
    Result<Out> read(What what, EpochMs from, EpochMs to, EpochMs step) const {
      Out out(from, to, step);
      for (const auto& [generation, block] : blocks) {
        if (!block.overlaps(from, to)) continue;
        if (auto done = block.read(what, out); !done) return std::move(done).error();
      }
      for (const auto& row : rows) row.read(what, out);
      return out;
    }

    std::string name;
    std::list<std::pair<std::uint64_t, MemoryBlock>> blocks;  // by generation
    std::list<MemoryRow> rows;
  };

  std::size_t block_bytes() const {
    std::size_t sum = sources_.size() * kSourceBytes;
    for (const auto& generation : generations_) sum += generation.bytes;
    return sum;
  }

  void compress() {
    Generation next{.first = open_->first, .last = open_->last, .number = next_number_++};
    for (auto& [id, source] : sources_) {
      if (source.rows.empty()) continue;
      next.bytes +=
          source.blocks.emplace_back(next.number, MemoryBlock(source.rows)).second.bytes();
      source.rows.clear();
    }
    open_.reset();
    generations_.push_back(next);
    while (!generations_.empty() && block_bytes() > max_block_bytes_) remove_oldest();
  }

  void remove_oldest() {
    const auto number = generations_.front().number;
    generations_.pop_front();
    for (auto each = sources_.begin(); each != sources_.end();) {
      auto& source = each->second;
      if (!source.blocks.empty() && source.blocks.front().first == number)
        source.blocks.pop_front();
      each = source.blocks.empty() && source.rows.empty() ? sources_.erase(each) : std::next(each);
    }
  }

  std::size_t max_open_bytes_;
  std::size_t max_block_bytes_;
  std::map<std::pair<std::string, MemberId>, Source> sources_;
  std::deque<Generation> generations_;  // oldest first
  std::optional<Generation> open_;      // the rows that are not compressed yet
  std::uint64_t next_number_ = 0;
  // A block is only deleted when all of its values are too old.
  EpochMs hidden_before_ = std::numeric_limits<EpochMs>::min();
};

// The events of all clusters, by id. Most queries ask for one cluster, and must not cost more
// because the monitor watches others, so each cluster also has an index.
class MemoryEvents {
 public:
  explicit MemoryEvents(std::size_t max_bytes) : max_bytes_(max_bytes) {}

  void add(EventLogEntry event) {
    // Otherwise one large benchmark result could replace all other events.
    if (event.detail.size() > max_bytes_ / 4) std::string().swap(event.detail);
    if (const auto known = events_.find(event.id); known != events_.end()) remove(known);
    const auto id = event.id;
    const auto& added = events_.emplace(id, std::move(event)).first->second;
    by_cluster_[added.cluster].emplace(id, &added);
    bytes_ += bytes_of(added);
    while (bytes_ > max_bytes_) remove(events_.begin());
  }

  void remove_before(WallTime oldest) {
    while (!events_.empty() && events_.begin()->first < first_event_id(oldest))
      remove(events_.begin());
  }

  std::vector<EventLogEntry> find(const EventQuery& query) const {
    std::vector<EventLogEntry> found;
    if (query.clusters.empty()) {
      add_newest(events_, query, found);
      return found;
    }
    for (const auto& name : query.clusters) {
      const auto cluster = by_cluster_.find(name);
      if (cluster != by_cluster_.end()) add_newest(cluster->second, query, found);
    }
    return to_page(std::move(found), query.limit).events;
  }

  std::optional<WallTime> since() const {
    if (events_.empty()) return std::nullopt;
    return time_of_event(events_.begin()->first);
  }

  std::size_t bytes() const { return bytes_; }

 private:
  using ById = std::map<std::int64_t, EventLogEntry>;

  static const EventLogEntry* address_of(const EventLogEntry& event) { return &event; }
  static const EventLogEntry* address_of(const EventLogEntry* event) { return event; }

  // Adds up to `query.limit` events.
  template <class Map>
  static void add_newest(const Map& events, const EventQuery& query,
                         std::vector<EventLogEntry>& found) {
    const auto [first, end] = id_range(query);
    std::size_t added = 0;
    for (auto each = std::make_reverse_iterator(events.lower_bound(end));
         each != events.rend() && each->first >= first && added < query.limit; ++each) {
      const auto& event = *address_of(each->second);
      if (!matches(query, event)) continue;
      auto& detail = found.emplace_back(event).detail;
      if (detail.size() > query.max_detail) detail.clear();
      ++added;
    }
  }

  static std::size_t bytes_of(const EventLogEntry& event) {
    constexpr std::size_t kOverhead = 160;  // of the maps and the allocator
    return sizeof event + kOverhead + event.type.size() + event.cluster.size() +
           event.subject.size() + event.text.size() + event.detail.size();
  }

  void remove(ById::iterator event) {
    bytes_ -= bytes_of(event->second);
    const auto cluster = by_cluster_.find(event->second.cluster);
    cluster->second.erase(event->first);
    if (cluster->second.empty()) by_cluster_.erase(cluster);
    events_.erase(event);
  }

  std::size_t max_bytes_;
  std::size_t bytes_ = 0;
  ById events_;
  std::map<std::string, std::map<std::int64_t, const EventLogEntry*>> by_cluster_;
};

class MemoryHistory final : public HistoryBackend {
 public:
  explicit MemoryHistory(const MemoryHistoryLimits& limits)
      : metrics_(limits.metrics_bytes), events_(limits.events_bytes) {}

  Result<void> write(std::span<const MetricsRow> rows) override {
    for (const auto& row : rows) metrics_.add(row);
    return {};
  }
  Result<MetricsResult> query(const MetricsQuery& range) override { return metrics_.query(range); }
  Result<void> write_events(std::span<const EventLogEntry> events) override {
    for (const auto& event : events) events_.add(event);
    return {};
  }
  Result<std::vector<EventLogEntry>> events(const EventQuery& query) override {
    return events_.find(query);
  }
  Result<bool> maintain(WallTime now, const HistoryRetention& retention) override {
    metrics_.remove_before(to_ms(now - retention.raw));
    events_.remove_before(now - retention.events);
    return false;
  }
  HistoryStatus status() const override {
    return {.database = {.type = "memory", .layout = "blocks", .where = "memory", .version = {}},
            .memory = HistoryInMemory{.since = metrics_.since(),
                                      .events_since = events_.since(),
                                      .bytes = metrics_.bytes() + events_.bytes()}};
  }

 private:
  MemoryMetrics metrics_;
  MemoryEvents events_;
};

}  // namespace

std::unique_ptr<HistoryBackend> make_memory_history(const MemoryHistoryLimits& limits) {
  return std::make_unique<MemoryHistory>(limits);
}

}  // namespace etcdmon::store
