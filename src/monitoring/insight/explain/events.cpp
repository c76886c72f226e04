// Finds events, alerts and expired certificates.
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/rules/rule.hpp"
#include "base/rfc3339.hpp"
#include "base/short_text.hpp"
#include "insight/explain/occurrences.hpp"
#include "insight/recorded_problems.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

using model::CauseKind;
using store::EventLogEntry;

struct EventRow {
  std::string_view type;
  CauseKind cause;
};
// Events that only report the end of something are not listed.
constexpr auto kEvents = std::to_array<EventRow>({
    {"anomaly_found", CauseKind::kAnomaly},
    {"auth_required", CauseKind::kChange},
    {"backup_made", CauseKind::kBackup},
    {"benchmark_ended", CauseKind::kBenchmark},
    {"clock_stepped", CauseKind::kClock},
    {"cluster_restored", CauseKind::kChange},
    {"compacted", CauseKind::kCompaction},
    {"configuration_changed", CauseKind::kChange},
    {"defrag_started", CauseKind::kDefragmentation},
    {"keys_deleted", CauseKind::kData},
    {"leader_changed", CauseKind::kLeader},
    {"leader_lost", CauseKind::kLeader},
    {"leases_expired", CauseKind::kData},
    {"maintenance_started", CauseKind::kChange},
    {"member_added", CauseKind::kChange},
    {"member_down", CauseKind::kMember},
    {"member_promoted", CauseKind::kChange},
    {"member_removed", CauseKind::kChange},
    {"member_restarted", CauseKind::kMember},
    {"monitoring_resumed", CauseKind::kChange},
    {"repair_step", CauseKind::kChange},
    {"version_changed", CauseKind::kChange},
});

// Repeated events with the same key are one finding.
std::string repetition_key(const EventLogEntry& event) {
  // Elections are one finding for the cluster, other events one for each member or rule.
  if (event.type == "leader_changed") return {};
  if (event.type == "leases_expired") return to_rfc3339(event.at);
  return event.type == "configuration_changed" ? event.text : event.subject;
}

CauseKind cause_of_rule(std::string_view rule) {
  const auto* const known = alert::find_rule(rule);
  if (known == nullptr) return CauseKind::kOther;
  if (known->relations.cause) return *known->relations.cause;
  namespace kinds = alert::kinds;
  if (known->problem == kinds::kSlowDisk) return CauseKind::kDisk;
  if (kinds::kFilling.has(known->problem)) return CauseKind::kDatabase;
  if (kinds::kSymptoms.has(known->problem)) return CauseKind::kLatency;
  // The remaining rules report lasting conditions, or the monitor's own work.
  const bool is_event = known->check || (kinds::kLag | kinds::kAnyAlarm).has(known->problem);
  return is_event ? CauseKind::kOther : alert::kNoCause;
}

// Empty: the event has no such text.
std::string text_in_detail(const EventLogEntry& event, const char* field) {
  const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
  const auto value = detail.is_object() ? detail.value(field, nlohmann::json()) : nlohmann::json();
  return value.is_string() ? value.get<std::string>() : std::string();
}

std::string member_of(const EventLogEntry& event) {
  const bool is_of_member =
      !event.member.none() && event.type != "leader_changed" && event.type != "alert_firing";
  return is_of_member ? event.subject : std::string();
}

// The event of a benchmark is logged when it ends.
WallTime began_at(const EventLogEntry& event) {
  if (event.type != store::kBenchmarkEnded) return event.at;
  const auto at = parse_rfc3339(text_in_detail(event, "started_at"));
  return at ? *at : event.at;
}

std::string phrase_of(const EventLogEntry& event) {
  auto text = first_sentence(event.text);
  const bool is_alert = event.type == "alert_firing" || event.type == "alert_pending";
  // The text of a user's rule may begin with any name.
  const bool is_users = is_alert && alert::find_rule(event.subject) == nullptr;
  const std::array names{member_of(event), event.cluster, event.subject,
                         is_users ? text.substr(0, text.find(' ')) : std::string()};
  return as_phrase(std::move(text), names);
}

class EventList {
 public:
  explicit EventList(WallTime from) : from_(from) {}

  /// In the order of time.
  void add(const EventLogEntry& event) {
    if (event.type == "alert_pending") {
      pending_since_[text_in_detail(event, "alert_id")] = event.at;
    } else if (event.type == "alert_firing") {
      add_alert(event);
    } else if (const auto* const row = std::ranges::find(kEvents, event.type, &EventRow::type);
               row != kEvents.end()) {
      add(event, row->cause, began_at(event));
    }
  }

  std::vector<Occurrence> take() {
    std::vector<Occurrence> found;
    for (auto& [key, repeated] : repeated_) {
      auto& [occurrence, count] = repeated;
      if (count > 1) occurrence.text = with_count(occurrence, count);
      found.push_back(std::move(occurrence));
    }
    return found;
  }

 private:
  struct Repeated {
    Occurrence occurrence;
    int count = 0;
  };

  // nullptr: it is too old.
  Occurrence* add(const EventLogEntry& event, CauseKind cause, WallTime at) {
    if (at < from_) return nullptr;
    auto& [occurrence, count] = repeated_[{event.type, repetition_key(event)}];
    if (std::exchange(count, count + count_in(event)) == 0) {
      occurrence = {.at = at,
                    .cause = cause,
                    .member = member_of(event),
                    .text = phrase_of(event),
                    .event_type = event.type};
    } else {
      occurrence.until = std::max(at, occurrence.until.value_or(occurrence.at));
      occurrence.at = std::min(occurrence.at, at);
    }
    return &occurrence;
  }

  // An alert's condition holds from when it became pending.
  void add_alert(const EventLogEntry& event) {
    const auto cause = cause_of_rule(event.subject);
    if (cause == alert::kNoCause) return;
    auto id = text_in_detail(event, "alert_id");
    const auto pending = pending_since_.extract(id);
    if (auto* const occurrence = add(event, cause, pending ? pending.mapped() : event.at))
      occurrence->alerts.push_back(std::move(id));
  }

  static std::string with_count(const Occurrence& occurrence, int count) {
    if (occurrence.event_type == "leader_changed")
      return fmt::format("the leader changed {} times", count);
    return fmt::format("{} ({} {})", occurrence.text, count,
                       occurrence.alerts.empty() ? "times" : "alerts like this");
  }

  WallTime from_;
  std::map<std::string, WallTime> pending_since_;  ///< by the id of the alert
  /// By type, and member or rule.
  std::map<std::pair<std::string, std::string>, Repeated> repeated_;
};

void add_expired_certificates(const RecordedPast& past, std::vector<Occurrence>& found) {
  // Members often share a certificate, or have them from the same day.
  std::map<WallTime, std::set<std::string>> expired;
  for (const auto& [member, expires] : past.certificates) {
    if (expires >= past.at - kSearched && expires <= past.at + kReadAfter)
      expired[expires].insert(member);
  }
  for (const auto& [at, names] : expired) {
    const std::vector<std::string> members(names.begin(), names.end());
    found.push_back(
        {.at = at,
         .cause = CauseKind::kCertificate,
         .member = members.size() == 1 ? members.front() : std::string(),
         .text = fmt::format("the TLS certificate of {} expired", model::join_names(members))});
  }
}

}  // namespace

std::string as_phrase(std::string text, std::span<const std::string> names) {
  if (text.ends_with('.')) text.pop_back();
  const auto word = text.substr(0, text.find(' '));
  // Abbreviations and the names of rules have further capitals.
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  if (std::ranges::count_if(word, is_capital) == 1 && is_capital(word.front()) &&
      std::ranges::count(names, word) == 0)
    text.front() = static_cast<char>(text.front() - 'A' + 'a');
  return text;
}

std::vector<std::string> needed_events() {
  std::vector<std::string> types{"alert_firing", "alert_pending"};
  for (const auto& row : kEvents) types.emplace_back(row.type);
  return types;
}

std::vector<Occurrence> find_events(const RecordedPast& past) {
  auto events = past.events;
  std::ranges::sort(events, {}, [](const EventLogEntry& each) {
    return std::pair(each.at, each.type == "alert_firing");
  });
  EventList list(past.at - kSearched);
  for (const auto& event : events) list.add(event);
  auto found = list.take();
  add_expired_certificates(past, found);
  std::ranges::stable_sort(found, {}, &Occurrence::at);
  return found;
}

}  // namespace etcdmon::insight
