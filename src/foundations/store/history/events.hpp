// store/history/events.hpp: the entries of the event log, and queries for them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/verdict.hpp"

namespace etcdmon::store {

/// An event of a cluster, an alert, a notification or a benchmark.
struct EventLogEntry {
  std::int64_t id = 0;  ///< ascending with the time; assigned by HistoryStore
  WallTime at{};        ///< rounded to the millisecond
  std::string type{};   ///< "leader_changed", "alert_firing"
  model::Severity severity = model::Severity::kInfo;
  std::string cluster{};  ///< empty: the monitor itself
  MemberId member{};      ///< none(): the cluster
  std::string subject{};  ///< the member's name, the rule, the workload
  std::string text{};     ///< one line for users
  std::string detail{};   ///< JSON object for programs; empty: none

  bool operator==(const EventLogEntry&) const = default;
};

/// Type of the event at the end of a benchmark: `subject` is its workload, `detail` its result.
inline constexpr std::string_view kBenchmarkEnded = "benchmark_ended";

struct EventQuery {
  std::vector<std::string> clusters{};  ///< "": the monitor itself; empty: all
  std::vector<std::string> types{};     ///< empty: all
  std::string subject{};                ///< empty: any
  std::optional<WallTime> from{};
  std::optional<WallTime> to{};  ///< not included
  /// Only older ids: EventPage::next of the previous page.
  std::int64_t before = std::numeric_limits<std::int64_t>::max();
  std::size_t limit = 100;
  std::size_t max_detail = 16U << 10U;  ///< bytes; a longer detail is omitted
};

struct EventPage {
  std::vector<EventLogEntry> events;  ///< newest first
  std::int64_t next = 0;              ///< for EventQuery::before; 0: this is the last page
  std::string missing;                ///< why only recent events are included; empty: all are
};

/// Unknown names become kWarning.
model::Severity parse_severity(std::string_view name);

/// The smallest id of an event at this time.
std::int64_t first_event_id(WallTime at);
WallTime time_of_event(std::int64_t id);
/// The ids that match the times of the query: [first, second).
std::pair<std::int64_t, std::int64_t> id_range(const EventQuery& query);
/// Ignores `limit`.
bool matches(const EventQuery& query, const EventLogEntry& event);

/// Generates ids that are unique in this process, and almost certainly among several monitors.
class EventIds {
 public:
  EventIds();
  std::int64_t next(WallTime at);

 private:
  std::int64_t count_;
};

/// The newest `limit` of `found`. Of events with the same id, the first one is used.
EventPage to_page(std::vector<EventLogEntry> found, std::size_t limit);

}  // namespace etcdmon::store
