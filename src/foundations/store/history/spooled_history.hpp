// store/history/spooled_history.hpp: stores history on disk while its server is unavailable.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

#include "base/clock.hpp"
#include "store/history/history.hpp"

namespace etcdmon::store {

/// The name of the file in the state directory.
inline constexpr const char* kSpoolFile = "history-spool.db";

/// Deletes the waiting events since `from`, which another monitor has stored. Blocks. Errors: those
/// of open_sqlite_history().
Result<void> remove_spooled_events(const std::string& path, WallTime from);

/// Rows that cannot be written to the server wait in a file, also during restarts, and are written
/// later. New rows are written first. If the file is full, its oldest hour is deleted.
///
/// write() fails only if the file cannot be written either. Queries are answered by the server
/// alone.
///
/// Threads: one at a time; functions block.
class SpooledHistory final : public HistoryBackend {
 public:
  struct Options {
    std::string path;  ///< may be ":memory:"
    std::uint64_t max_bytes = 1ULL << 30U;
    std::chrono::milliseconds retry_after{
        5'000};                            ///< time between two attempts to reach the server
    std::shared_ptr<const Clock> clock{};  ///< null: the system clock
  };

  /// Errors: those of open_sqlite_history().
  static Result<std::unique_ptr<SpooledHistory>> open(std::unique_ptr<HistoryBackend> remote,
                                                      Options options);
  ~SpooledHistory() override;

  Result<void> write(std::span<const MetricsRow> rows) override;
  Result<MetricsResult> query(const MetricsQuery& range) override;
  Result<void> write_events(std::span<const EventLogEntry> events) override;
  Result<std::vector<EventLogEntry>> events(const EventQuery& query) override;
  Result<bool> maintain(WallTime now, const HistoryRetention& retention) override;
  void use_password(Secret password) override;
  HistoryStatus status() const override;
  void stop_waiting() override { remote_->stop_waiting(); }

 private:
  struct Spool;
  SpooledHistory(std::unique_ptr<HistoryBackend> remote, std::unique_ptr<Spool> spool,
                 Options options);

  /// Runs `work` on the server, unless the last attempt failed less than `retry_after` ago.
  template <class Work>
  auto try_remote(const Work& work) -> std::invoke_result_t<Work>;
  /// Writes waiting rows to the server, for some tenths of a second. True: there are more.
  Result<bool> catch_up();
  /// False: the server is unavailable.
  Result<bool> forward_hour();
  Result<bool> forward_events();

  std::unique_ptr<HistoryBackend> remote_;
  std::unique_ptr<Spool> spool_;
  Options options_;
  std::optional<WallTime> unavailable_since_;
  std::string error_;
  SteadyTime next_try_{};
  std::chrono::milliseconds interval_{0};  ///< of the last rows; the file does not have it
};

}  // namespace etcdmon::store
