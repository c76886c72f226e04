// store/history/block_history.hpp: stores metrics history in compressed blocks, and the event log.
#pragma once

#include <memory>

#include "store/history/history.hpp"

namespace etcdmon::store {

namespace detail {
class HistoryTables;
}

/// write() stores each row as it is. maintain() encodes the rows of an hour as a block when the
/// hour is over, and summarises a day by minute and by hour when the day is over. A value then
/// takes less than 3 bytes.
///
/// Threads: one at a time.
class BlockHistory final : public HistoryBackend {
 public:
  explicit BlockHistory(std::unique_ptr<detail::HistoryTables> tables);
  ~BlockHistory() override;

  /// Opens the tables. Without this, the first call of another function does. Errors: those of the
  /// tables.
  Result<void> load();

  Result<void> write(std::span<const MetricsRow> rows) override;
  Result<MetricsResult> query(const MetricsQuery& range) override;
  Result<void> write_events(std::span<const EventLogEntry> events) override;
  Result<std::vector<EventLogEntry>> events(const EventQuery& query) override;
  Result<bool> maintain(WallTime now, const HistoryRetention& retention) override;
  void use_password(Secret password) override;
  HistoryStatus status() const override;
  void stop_waiting() override;

 private:
  struct Core;
  std::unique_ptr<Core> core_;
};

}  // namespace etcdmon::store
