// store/history/event_journal.hpp: keeps events in state.db until the event log has stored them.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <span>

#include "base/result.hpp"
#include "store/history/history_store.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// The event log is written later than state.db, and possibly to another server. An event that is
/// saved together with what follows from it, such as a notification, is in the log also after a
/// crash.
///
/// Threads:  the loop only.
/// Lifetime: the log outlives it and calls it until it is closed.
class EventJournal {
 public:
  /// Saves the changes in their order: StateWriter::add().
  using Save = std::function<void(Change)>;

  /// `is_stored`: the log has a backend. Otherwise nothing is kept.
  EventJournal(HistoryStore& log, bool is_stored, Save save);

  /// Records the events that did not reach the log before the last stop. Blocks. Errors: those of
  /// StateStore::load(); kDataLoss.
  Result<void> restore(StateStore& state);
  /// Records the event in the log, and adds it to `change`.
  void record(EventLogEntry event, Change& change);

 private:
  void remove(std::span<const EventLogEntry> stored);

  HistoryStore& log_;
  bool is_stored_;
  Save save_;
  std::set<std::int64_t> kept_;  ///< ids of the events in state.db
};

}  // namespace etcdmon::store
