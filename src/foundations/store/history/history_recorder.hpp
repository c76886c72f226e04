// store/history/history_recorder.hpp: records the metrics and events of all clusters.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/task_scope.hpp"
#include "base/metrics.hpp"
#include "model/cluster_view.hpp"
#include "model/event.hpp"
#include "store/history/event_journal.hpp"
#include "store/history/history_store.hpp"
#include "store/settings.hpp"

namespace etcdmon::store {

/// Records one row for each member and one for the cluster in each metrics interval, and every
/// event.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class HistoryRecorder {
 public:
  /// Opens history.db in `directory`, or the PostgreSQL of the settings. Blocks. If the directory
  /// is empty or the file is unusable, the history is in memory. If history is disabled, only the
  /// last events are kept. Errors: those of make_postgres_history().
  static Result<std::unique_ptr<HistoryRecorder>> open(const StorageSettings& settings,
                                                       const std::string& directory,
                                                       std::chrono::milliseconds metrics_interval,
                                                       Executor executor, const Logger& logger);

  /// The history.db that a run uses.
  struct File {
    std::string path{};  ///< empty: none
    bool is_new = false;
  };

  /// Without a backend, only the last events are kept.
  HistoryRecorder(std::shared_ptr<HistoryBackend> backend, const HistoryStore::Options& options,
                  std::chrono::milliseconds metrics_interval, Executor executor,
                  const Logger& logger);

  void start(metrics::Registry& registry);
  Task<> stop(Deadline deadline);
  void reload(const StorageSettings& settings, std::chrono::milliseconds metrics_interval);

  void record(const model::ClusterView& view);
  void record(const model::Event& event);
  void record(EventLogEntry event) { log_.record(std::move(event)); }
  /// Also adds the event to `change`, so that a crash cannot lose it. After keep_events().
  void record(EventLogEntry event, Change& change) { journal_->record(std::move(event), change); }
  void record(const model::Event& event, Change& change);
  /// Keeps events in state.db until they are written, and records those of the last run. Blocks.
  /// Errors: those of EventJournal::restore().
  Result<void> keep_events(StateStore& state, EventJournal::Save save);

  struct Loss {
    enum class What : std::uint8_t {
      kNewRows,  ///< they were dropped, because they could not be written in time
      kOldRows,  ///< a damaged file was replaced
      kFile,     ///< it cannot be opened, so the history is in memory until the next start
    };

    What what = What::kNewRows;
    std::string why{};
    bool over = false;
  };
  /// Called when a loss starts and when it is over. To be set before start().
  void on_loss(std::function<void(const Loss&)> callback) { on_loss_ = std::move(callback); }

  /// Reports the loss of a history.db that the last run had and that this start had to create, and
  /// notes in state.db whether this run has one. Before start(). Blocks. Errors: those of load().
  Result<void> compare_with_last_run(StateStore& state, const EventJournal::Save& save);

  HistoryStore& log() { return log_; }
  /// Why the database cannot be written; empty: no error is known.
  std::string failure() const;
  /// Rows are waiting because they cannot be written.
  bool is_delayed() const { return log_.health().failing_since || log_.status().unavailable_since; }
  /// False: only events are kept.
  bool keeps_metrics() const { return keeps_metrics_; }
  /// The history outlives the process, so it may have values of earlier runs.
  bool is_persistent() const { return is_persistent_; }

 private:
  /// What was recorded last for one cluster.
  struct LastRows {
    SteadyTime next_at;
    std::vector<std::shared_ptr<const model::Durations>> durations;
  };

  Task<> watch_losses();
  bool lacks_file() const;

  std::chrono::milliseconds metrics_interval_;
  bool keeps_metrics_;
  bool is_persistent_ = false;
  File file_;
  HistoryStore log_;
  std::optional<EventJournal> journal_;
  Logger logger_;
  std::function<void(const Loss&)> on_loss_;
  std::optional<Loss> loss_at_start_;
  async::TaskScope scope_;
  std::map<std::string, LastRows> last_rows_;  ///< by cluster
};

}  // namespace etcdmon::store
