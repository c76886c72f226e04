#include "store/history/open_history.hpp"

#include <utility>

#include <fmt/format.h>

#include "store/detail/set_aside.hpp"
#include "store/history/sqlite_history.hpp"

namespace etcdmon::store {

namespace {

std::string damage_text(const std::string& path, const Error& damage, const std::string& aside) {
  return fmt::format("{} is damaged ({}): it was renamed to {}, and a new history was started",
                     path, damage.message, aside);
}

// maintain() returns one error for each damaged block and continues with the next one. After so
// many errors in a row the file itself is damaged, and old data would never be summarised or
// deleted.
constexpr int kMaxDamageErrors = 100;

// Replaces the file if the damage is found after it was opened.
class SelfRepairingHistory final : public HistoryBackend {
 public:
  SelfRepairingHistory(std::string path, std::unique_ptr<HistoryBackend> file)
      : path_(std::move(path)), file_(std::move(file)), database_(file_->status().database) {}

  Result<void> write(std::span<const MetricsRow> rows) override {
    return write_or_replace_file([&](HistoryBackend& file) { return file.write(rows); });
  }
  Result<void> write_events(std::span<const EventLogEntry> events) override {
    return write_or_replace_file([&](HistoryBackend& file) { return file.write_events(events); });
  }
  Result<MetricsResult> query(const MetricsQuery& range) override {
    ETCDMON_TRY(auto* const file, opened());
    return file->query(range);
  }
  Result<std::vector<EventLogEntry>> events(const EventQuery& query) override {
    ETCDMON_TRY(auto* const file, opened());
    return file->events(query);
  }
  Result<bool> maintain(WallTime now, const HistoryRetention& retention) override {
    ETCDMON_TRY(auto* const file, opened());
    auto done = file->maintain(now, retention);
    const bool damaged = !done && done.error().code == ErrorCode::kDataLoss;
    damage_errors_ = damaged ? damage_errors_ + 1 : 0;
    if (damage_errors_ < kMaxDamageErrors) return done;
    damage_errors_ = 0;
    if (auto replaced = replace_file(done.error()); !replaced) return std::move(replaced).error();
    return false;
  }
  HistoryStatus status() const override {
    return {.database = database_, .damage_report = damage_report_};
  }

 private:
  Result<HistoryBackend*> opened() {
    if (!file_) {
      ETCDMON_TRY(file_, open_sqlite_history(path_));
    }
    return file_.get();
  }

  Result<void> replace_file(const Error& damage) {
    // Close the file first, because SQLite then deletes its log by name.
    file_.reset();
    ETCDMON_TRY(const auto aside, detail::set_aside(path_, SystemClock{}.now().wall));
    damage_report_ = damage_text(path_, damage, aside);
    return {};
  }

  template <class Write>
  Result<void> write_or_replace_file(const Write& write) {
    ETCDMON_TRY(auto* const file, opened());
    auto written = write(*file);
    if (written || written.error().code != ErrorCode::kDataLoss) return written;
    if (auto replaced = replace_file(written.error()); !replaced) return replaced;
    ETCDMON_TRY(auto* const fresh, opened());
    return write(*fresh);
  }

  std::string path_;
  std::unique_ptr<HistoryBackend> file_;  ///< null: the new file could not be opened yet
  HistoryDatabase database_;
  std::string damage_report_;
  int damage_errors_ = 0;  ///< of maintain(), in a row
};

template <class Open>
Result<std::shared_ptr<HistoryBackend>> open_or_replace(const std::string& path, WallTime now,
                                                        std::string& warning, const Open& open) {
  auto history = detail::is_empty_file(path) ? Error{ErrorCode::kDataLoss, "it is empty"} : open();
  if (!history && history.error().code == ErrorCode::kDataLoss) {
    ETCDMON_TRY(const auto aside, detail::set_aside(path, now));
    warning = damage_text(path, history.error(), aside);
    history = open();
  }
  if (!history) return std::move(history).error();
  return std::shared_ptr<HistoryBackend>(*std::move(history));
}

}  // namespace

Result<std::shared_ptr<HistoryBackend>> open_history(const std::string& path, WallTime now,
                                                     std::string& warning) {
  const auto open = [&]() -> Result<std::unique_ptr<HistoryBackend>> {
    ETCDMON_TRY(auto file, open_sqlite_history(path));
    return std::make_unique<SelfRepairingHistory>(path, std::move(file));
  };
  return open_or_replace(path, now, warning, open);
}

Result<std::shared_ptr<HistoryBackend>> open_history(const PostgresOptions& database,
                                                     const SpooledHistory::Options& spool,
                                                     WallTime now, std::string& warning) {
  const auto open = [&]() -> Result<std::unique_ptr<HistoryBackend>> {
    ETCDMON_TRY(auto remote, make_postgres_history(database));
    ETCDMON_TRY(auto history, SpooledHistory::open(std::move(remote), spool));
    return std::unique_ptr<HistoryBackend>(std::move(history));
  };
  return open_or_replace(spool.path, now, warning, open);
}

}  // namespace etcdmon::store
