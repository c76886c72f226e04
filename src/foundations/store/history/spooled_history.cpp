#include "store/history/spooled_history.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <limits>
#include <utility>
#include <vector>

#include "store/detail/row_codec.hpp"
#include "store/detail/sqlite_tables.hpp"

namespace etcdmon::store {

namespace {

// Queries wait while catch_up() runs.
constexpr std::chrono::milliseconds kCatchUpSlice{200};
constexpr std::size_t kMaxEvents = 1'000;
constexpr auto kEndOfTime = std::numeric_limits<EpochMs>::max();

// Written, or permanently refused by the server.
bool is_final(const Result<void>& written) {
  return written || written.error().code == ErrorCode::kInvalidArgument;
}

}  // namespace

// The file has the tables of history, but only open rows and events.
struct SpooledHistory::Spool {
  using Hour = std::pair<detail::SourceKey, EpochMs>;

  explicit Spool(std::unique_ptr<detail::SqliteTables> given)
      : tables(std::move(given)), codec(*tables) {}

  Result<void> open();
  Result<void> add(std::span<const MetricsRow> added, std::uint64_t max_bytes);
  Result<void> add(std::span<const EventLogEntry> added, std::uint64_t max_bytes);
  Result<void> make_room(std::uint64_t max_bytes);
  Result<std::vector<MetricsRow>> read(const Hour& hour);
  Result<void> remove(const Hour& hour, std::size_t count);
  std::uint64_t waiting() const { return rows + events; }

  std::unique_ptr<detail::SqliteTables> tables;
  detail::RowCodec codec;
  std::vector<Hour> hours;  ///< to be written to the server, the next one last; empty: unknown
  std::uint64_t rows = 0;
  std::uint64_t events = 0;
  std::uint64_t dropped = 0;
};

Result<void> SpooledHistory::Spool::open() {
  if (auto loaded = codec.load(); !loaded) return loaded;
  ETCDMON_TRY(rows, tables->count_open_rows());
  std::vector<EventLogEntry> found;
  auto read = tables->events({.first = 0, .end = kEndOfTime, .limit = 1}, found);
  events = found.size();
  return read;
}

Result<void> SpooledHistory::Spool::make_room(std::uint64_t max_bytes) {
  while (true) {
    ETCDMON_TRY(const auto used, tables->bytes_used());
    if (used < max_bytes) return {};
    ETCDMON_TRY(const auto all, tables->open_hours(kEndOfTime));
    if (all.empty()) return Error{ErrorCode::kResourceExhausted, "the history spool file is full"};
    const auto oldest = std::ranges::min(all, {}, &Hour::second).second;
    for (const auto& hour : all) {
      if (hour.second != oldest) continue;
      ETCDMON_TRY(const auto lost, read(hour));
      dropped += lost.size();
      if (auto gone = remove(hour, lost.size()); !gone) return gone;
    }
  }
}

Result<void> SpooledHistory::Spool::add(std::span<const MetricsRow> added,
                                        std::uint64_t max_bytes) {
  if (auto room = make_room(max_bytes); !room) return room;
  hours.clear();
  auto stored = tables->in_transaction([&]() -> Result<void> {
    std::vector<detail::OpenRow> coded;
    for (const auto& row : added) {
      ETCDMON_TRY(auto next, codec.encode(row));
      coded.push_back(std::move(next));
    }
    return tables->put_open_rows(coded);
  });
  if (stored) {
    rows += added.size();
  } else if (auto loaded = codec.load(); !loaded) {
    // The rollback may have removed new sources.
    return loaded;
  }
  return stored;
}

Result<void> SpooledHistory::Spool::add(std::span<const EventLogEntry> added,
                                        std::uint64_t max_bytes) {
  if (auto room = make_room(max_bytes); !room) return room;
  auto stored = tables->in_transaction([&] { return tables->put_events(added); });
  if (stored) events += added.size();
  return stored;
}

Result<std::vector<MetricsRow>> SpooledHistory::Spool::read(const Hour& hour) {
  std::vector<MetricsRow> found;
  const auto source = std::ranges::find_if(
      codec.sources(), [&](const auto& each) { return each.second.key == hour.first; });
  if (source == codec.sources().end()) return found;
  auto done = tables->open_rows(
      hour.first, hour.second, hour.second + detail::block_duration(HistoryResolution::kRaw),
      [&](EpochMs at, std::span<const std::uint8_t> body) {
        found.push_back(codec.decode(source->first, source->second, at, body));
      });
  if (!done) return std::move(done).error();
  return found;
}

Result<void> SpooledHistory::Spool::remove(const Hour& hour, std::size_t count) {
  auto gone = tables->remove_open_rows(
      hour.first, hour.second, hour.second + detail::block_duration(HistoryResolution::kRaw));
  if (gone) rows -= std::min<std::uint64_t>(rows, count);
  return gone;
}

Result<void> remove_spooled_events(const std::string& path, WallTime from) {
  std::error_code none;
  if (!std::filesystem::exists(path, none)) return {};
  ETCDMON_TRY(const auto tables, detail::SqliteTables::open(path));
  return tables->remove_events(first_event_id(from), std::numeric_limits<std::int64_t>::max());
}

SpooledHistory::SpooledHistory(std::unique_ptr<HistoryBackend> remote, std::unique_ptr<Spool> spool,
                               Options options)
    : remote_(std::move(remote)), spool_(std::move(spool)), options_(std::move(options)) {}
SpooledHistory::~SpooledHistory() = default;

Result<std::unique_ptr<SpooledHistory>> SpooledHistory::open(std::unique_ptr<HistoryBackend> remote,
                                                             Options options) {
  ETCDMON_TRY(auto tables, detail::SqliteTables::open(options.path));
  auto spool = std::make_unique<Spool>(std::move(tables));
  if (auto opened = spool->open(); !opened)
    return with_context(std::move(opened).error(), "opening " + options.path);
  if (!options.clock) options.clock = std::make_shared<SystemClock>();
  return std::unique_ptr<SpooledHistory>(
      new SpooledHistory(std::move(remote), std::move(spool), std::move(options)));
}

template <class Work>
auto SpooledHistory::try_remote(const Work& work) -> std::invoke_result_t<Work> {
  if (unavailable_since_ && options_.clock->now().steady < next_try_)
    return Error{ErrorCode::kUnavailable, error_};
  auto done = work();
  const auto now = options_.clock->now();
  if (done || done.error().code == ErrorCode::kInvalidArgument) {
    unavailable_since_.reset();
    error_.clear();
    return done;
  }
  if (!unavailable_since_) unavailable_since_ = now.wall;
  error_ = done.error().message;
  next_try_ = now.steady + options_.retry_after;
  return done;
}

Result<bool> SpooledHistory::forward_hour() {
  auto& hours = spool_->hours;
  if (hours.empty()) {
    ETCDMON_TRY(hours, spool_->tables->open_hours(kEndOfTime));
    std::ranges::sort(hours, std::greater(), &Spool::Hour::second);
    // Corrects the count after rows were replaced.
    if (hours.empty()) spool_->rows = 0;
    if (hours.empty()) return true;
  }
  const auto hour = hours.back();
  ETCDMON_TRY(auto rows, spool_->read(hour));
  for (auto& row : rows) row.interval = interval_;
  const auto done = try_remote([&] { return remote_->write(rows); });
  if (!is_final(done)) return false;
  if (!done) spool_->dropped += rows.size();
  hours.pop_back();
  if (auto removed = spool_->remove(hour, rows.size()); !removed) return std::move(removed).error();
  return true;
}

Result<bool> SpooledHistory::forward_events() {
  std::vector<EventLogEntry> events;
  const detail::EventFilter all{.first = 0,
                                .end = kEndOfTime,
                                .limit = kMaxEvents,
                                .max_detail = std::numeric_limits<std::int64_t>::max()};
  if (auto read = spool_->tables->events(all, events); !read) return std::move(read).error();
  if (events.empty()) {
    spool_->events = 0;
    return true;
  }
  const auto done = try_remote([&] { return remote_->write_events(events); });
  if (!is_final(done)) return false;
  if (!done) spool_->dropped += events.size();
  spool_->events -= std::min<std::uint64_t>(spool_->events, events.size());
  auto removed = spool_->tables->remove_events(events.back().id, kEndOfTime);
  if (!removed) return std::move(removed).error();
  // After a restart the exact number is unknown.
  if (spool_->events == 0 && events.size() == kMaxEvents) spool_->events = 1;
  return true;
}

Result<bool> SpooledHistory::catch_up() {
  const auto until = std::chrono::steady_clock::now() + kCatchUpSlice;
  while (spool_->waiting() > 0) {
    if (std::chrono::steady_clock::now() >= until) return true;
    ETCDMON_TRY(const bool forwarded, spool_->events > 0 ? forward_events() : forward_hour());
    if (!forwarded) return false;
  }
  return false;
}

Result<void> SpooledHistory::write(std::span<const MetricsRow> rows) {
  if (!rows.empty()) interval_ = rows.back().interval;
  const auto done = try_remote([&] { return remote_->write(rows); });
  if (!done) return spool_->add(rows, options_.max_bytes);
  // maintain() returns errors of the waiting rows.
  static_cast<void>(catch_up().has_value());
  return {};
}

Result<void> SpooledHistory::write_events(std::span<const EventLogEntry> events) {
  const auto done = try_remote([&] { return remote_->write_events(events); });
  if (!done) return spool_->add(events, options_.max_bytes);
  return {};
}

Result<MetricsResult> SpooledHistory::query(const MetricsQuery& range) {
  return try_remote([&] { return remote_->query(range); });
}

Result<std::vector<EventLogEntry>> SpooledHistory::events(const EventQuery& query) {
  return try_remote([&] { return remote_->events(query); });
}

Result<bool> SpooledHistory::maintain(WallTime now, const HistoryRetention& retention) {
  ETCDMON_TRY(const bool more, catch_up());
  if (more) return true;
  // An unavailable server is not an error here: status() reports it.
  return try_remote([&] { return remote_->maintain(now, retention); }).value_or(false);
}

void SpooledHistory::use_password(Secret password) {
  remote_->use_password(std::move(password));
  next_try_ = {};
}

HistoryStatus SpooledHistory::status() const {
  auto status = remote_->status();
  status.unavailable_since = unavailable_since_;
  status.why = error_;
  status.spooled = spool_->waiting();
  status.spool_dropped = spool_->dropped;
  return status;
}

}  // namespace etcdmon::store
