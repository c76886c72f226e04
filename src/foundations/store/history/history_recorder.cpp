#include "store/history/history_recorder.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "model/periods.hpp"
#include "store/history/memory_history.hpp"
#include "store/history/open_history.hpp"
#include "store/recorded_causes.hpp"

namespace etcdmon::store {

namespace {

constexpr std::chrono::seconds kCheckLossesEvery{5};
constexpr std::chrono::minutes kLossEndsAfter{10};
constexpr MemoryHistoryLimits kMemoryLimits{};

HistoryStore::Options log_options(const StorageSettings& settings, const std::string& directory) {
  const auto& history = settings.history;
  HistoryStore::Options options;
  options.retention = {.raw = history.raw,
                       .minutes = history.minutes,
                       .hours = history.hours,
                       .events = settings.retention};
  if (directory.empty()) {
    options.retention.raw = std::min(history.raw, kMemoryLimits.age);
    options.max_waiting_rows = kMemoryLimits.waiting_bytes / sizeof(MetricsRow);
  }
  return options;
}

EventLogEntry to_log_entry(const model::Event& event) {
  return {.at = event.at,
          .type = std::string(name_of(event.kind)),
          .severity = event.severity,
          .cluster = event.cluster,
          .member = event.member,
          .subject = event.subject,
          .text = event.text,
          .detail = event.cause ? to_event_detail(*event.cause) : std::string()};
}

// Null: no metrics are kept.
Result<std::shared_ptr<HistoryBackend>> open_backend(const StorageSettings& settings,
                                                     const std::string& directory,
                                                     const Logger& logger) {
  using Backend = std::shared_ptr<HistoryBackend>;
  if (!settings.history.enabled) return Backend();
  if (directory.empty()) {
    logger.info(kHistoryInMemoryNotice);
    return Backend(make_memory_history(kMemoryLimits));
  }
  const auto path = [&](const char* name) {
    return (std::filesystem::path(directory) / name).string();
  };
  const auto& postgres = settings.postgres;
  const auto now = SystemClock{}.now().wall;
  std::string warning;
  auto backend =
      settings.type == StorageType::kPostgres
          ? open_history(postgres_options(postgres),
                         {.path = path(kSpoolFile), .max_bytes = postgres.max_spool.value}, now,
                         warning)
          : open_history(path("history.db"), now, warning);
  if (!warning.empty()) logger.error(warning);
  // A migration needs space. Clusters must be monitored on a full disk, too.
  if (!backend && backend.error().code == ErrorCode::kResourceExhausted) {
    logger.error("metrics history will not be stored until the next start",
                 {{"why", backend.error().message}});
    return Backend();
  }
  return backend;
}

}  // namespace

Result<std::unique_ptr<HistoryRecorder>> HistoryRecorder::open(
    const StorageSettings& settings, const std::string& directory,
    std::chrono::milliseconds metrics_interval, Executor executor, const Logger& logger) {
  ETCDMON_TRY(auto backend, open_backend(settings, directory, logger));
  auto recorder = std::make_unique<HistoryRecorder>(
      std::move(backend), log_options(settings, directory), metrics_interval, executor, logger);
  recorder->is_persistent_ = recorder->keeps_metrics_ && !directory.empty();
  return recorder;
}

HistoryRecorder::HistoryRecorder(std::shared_ptr<HistoryBackend> backend,
                                 const HistoryStore::Options& options,
                                 std::chrono::milliseconds metrics_interval, Executor executor,
                                 const Logger& logger)
    : metrics_interval_(metrics_interval),
      keeps_metrics_(backend != nullptr),
      log_(std::move(backend), options, logger),
      logger_(logger),
      scope_(executor, logger) {}

void HistoryRecorder::start(metrics::Registry& registry) {
  if (!keeps_metrics_) return;
  registry.gauge("etcdmon_history_rows_waiting", "History rows waiting to be written.", {},
                 [this] { return static_cast<double>(log_.health().waiting); });
  registry.counter("etcdmon_history_rows_written_total", "History rows written.", {},
                   [this] { return static_cast<double>(log_.health().written); });
  registry.counter("etcdmon_history_rows_dropped_total",
                   "History rows dropped because too many were queued.", {},
                   [this] { return static_cast<double>(log_.health().dropped); });
  registry.gauge("etcdmon_history_rows_spooled",
                 "History rows spooled to disk until their database is available.", {},
                 [this] { return static_cast<double>(log_.status().spooled); });
  registry.gauge("etcdmon_history_failing",
                 "1 while history cannot be written or its database is unavailable.", {}, [this] {
                   return log_.health().failing_since || log_.status().unavailable_since ? 1.0
                                                                                         : 0.0;
                 });
  scope_.spawn("history", log_.run());
  scope_.spawn("losses of history", watch_losses());
}

Task<> HistoryRecorder::watch_losses() {
  std::uint64_t known = 0;
  std::optional<Now> started;
  SteadyTime last{};
  while (true) {
    co_await async::sleep_for(kCheckLossesEvery);
    log_.report_hang();
    const auto now = SystemClock{}.now();
    const auto dropped = log_.health().dropped;
    if (dropped > known) {
      last = now.steady;
      if (!started) {
        started = now;
        logger_.error("history is being dropped: too many rows are waiting to be written",
                      {{"why", failure()}});
        if (on_loss_) on_loss_({.since = now.wall, .why = failure(), .over = false});
      }
    } else if (started && now.steady - last >= kLossEndsAfter && !log_.health().failing_since &&
               !log_.status().unavailable_since) {
      logger_.info("history is no longer being dropped");
      if (on_loss_) on_loss_({.since = started->wall, .why = {}, .over = true});
      started.reset();
    }
    known = dropped;
  }
}

std::string HistoryRecorder::failure() const {
  const auto& status = log_.status();
  return status.unavailable_since ? status.why : log_.health().last_error;
}

void HistoryRecorder::reload(const StorageSettings& settings,
                             std::chrono::milliseconds metrics_interval) {
  const auto before = std::exchange(metrics_interval_, metrics_interval);
  for (auto& [cluster, last] : last_rows_) last.next_at += metrics_interval_ - before;
  // In the background: a database that hangs must not delay the reload.
  scope_.spawn("history's password", log_.use_password(settings.postgres.password));
}

void HistoryRecorder::record(const model::ClusterView& view) {
  if (!keeps_metrics_) return;
  const auto& observation = view.observation;
  const auto now = observation.at.steady;
  auto& last = last_rows_[view.cluster];
  if (now < last.next_at) return;
  // After a pause, intervals that were missed get no rows.
  last.next_at = std::max(last.next_at + metrics_interval_, now + metrics_interval_ / 2);
  // Several views have the durations of the same minute. They are recorded once.
  const auto recorded = std::exchange(last.durations, {});
  for (std::size_t i = 0; i < observation.members.size() && i < view.members.size(); ++i) {
    const auto& entry = observation.members[i].entry;
    if (entry.id.none()) continue;
    MetricsRow row{view.cluster, entry.id, entry.name, observation.at.wall,
                   model::values_in(model::Period::kLastInterval, view.members[i])};
    const auto& durations = last.durations.emplace_back(view.members[i].durations);
    if (std::ranges::find(recorded, durations) == recorded.end()) row.durations = durations;
    row.interval = metrics_interval_;
    log_.record(std::move(row));
  }
  log_.record({view.cluster,
               MemberId{},
               {},
               observation.at.wall,
               model::totals_in(model::Period::kLastInterval, view),
               {},
               metrics_interval_});
}

void HistoryRecorder::record(const model::Event& event) {
  log_.record(to_log_entry(event));
}

void HistoryRecorder::record(const model::Event& event, Change& change) {
  record(to_log_entry(event), change);
}

Result<void> HistoryRecorder::keep_events(StateStore& state, EventJournal::Save save) {
  journal_.emplace(log_, is_persistent_, std::move(save));
  return journal_->restore(state);
}

Task<> HistoryRecorder::stop(Deadline deadline) {
  co_await scope_.close();
  static_cast<void>(co_await log_.close(deadline));
}

}  // namespace etcdmon::store
