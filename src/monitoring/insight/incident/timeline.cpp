#include "insight/incident/timeline.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/problem.hpp"
#include "alert/words/headline/headline.hpp"
#include "base/units.hpp"
#include "insight/incident/deliveries.hpp"
#include "model/restore_token.hpp"

namespace etcdmon::insight {

namespace {

using alert::HeadlineKind;
using model::Incident;
using EntryKind = TimelineEntry::Kind;

// Of events with one type. A leader that changes every second must not hide everything else.
constexpr std::size_t kMostAlike = 5;

constexpr auto kEventTypes = std::to_array<std::string_view>({
    "alarm_cleared",    "alarm_raised",       "auth_required",     "benchmark_ended",
    "clock_stepped",    "cluster_restored",   "defrag_ended",      "defrag_started",
    "leader_changed",   "leader_lost",        "maintenance_ended", "maintenance_started",
    "member_added",     "member_down",        "member_promoted",   "member_removed",
    "member_restarted", "member_up",          "repair_ended",      "repair_step",
    "version_changed",  "cause_found",        "cause_ended",       "writes_rose",
    "writes_fell",      "keys_deleted",       "reads_rose",        "reads_fell",
    "leases_expired",   "monitoring_resumed",
});

// In the order of model::Impact.
constexpr auto kRecoveryTexts =
    std::to_array<std::string_view>({"", "Requests are fast again.", "Requests succeed again.",
                                     "Writes work again.", "Members have the same data again."});

bool may_end_a_problem(std::string_view type) {
  constexpr auto kTypes = std::to_array<std::string_view>(
      {"alarm_cleared", "cluster_restored", "defrag_ended", "member_added", "member_removed",
       "member_restarted", "member_up", "repair_ended"});
  return std::ranges::find(kTypes, type) != kTypes.end();
}

class Timeline {
 public:
  explicit Timeline(const Incident& incident) : incident_(incident) {}

  void add_events(std::vector<store::EventLogEntry> events, bool of_other_incident) {
    std::ranges::sort(events, {}, &store::EventLogEntry::at);
    std::map<std::string, std::size_t> counts;
    for (const auto& event : events) ++counts[event.type];
    std::map<std::string, std::size_t> added;
    for (auto& event : events) {
      const auto number = ++added[event.type];
      if (number > kMostAlike) continue;
      if (const auto more = counts[event.type] - number; number == kMostAlike && more > 0)
        event.text += fmt::format(" {} more events like this followed.", more);
      add({.at = event.at,
           .kind = EntryKind::kEvent,
           .severity = event.severity,
           .text = std::move(event.text),
           .of_other_incident = of_other_incident});
    }
  }

  void add_alerts(const std::vector<model::AlertEvent>& transitions) {
    const auto& effect = incident_.effect;
    const model::Alert* decisive = nullptr;
    std::map<std::string_view, const model::AlertEvent*> first;
    for (const auto& transition : transitions) {
      const auto& alert = transition.alert;
      if (transition.what != model::AlertEvent::What::kFiring ||
          transition.at < incident_.started_at)
        continue;
      if (alert.rule == effect.rule && (decisive == nullptr || alert.subject == effect.subject))
        decisive = &alert;
      auto& known = first[alert.id];
      if (known == nullptr || transition.at < known->at) known = &transition;
    }
    add({.at = effect.rule.empty() ? incident_.started_at : effect.since,
         .kind = EntryKind::kImpact,
         .severity = incident_.severity,
         .text =
             decisive == nullptr ? incident_.title : alert::headline_of(*decisive, nullptr).text});
    for (const auto& [id, transition] : first) {
      // No event names the requests that failed.
      const bool names_requests =
          &transition->alert == decisive &&
          alert::ref_of(effect.rule, {}).kind == alert::ProblemKind::kFailingRequests;
      if (names_requests || is_own_problem(transition->alert))
        add({.at = transition->at,
             .kind = EntryKind::kAlert,
             .severity = transition->alert.severity,
             .text = transition->alert.summary});
    }
  }

  void add_notifications(const IncidentLogs& logs) {
    std::ranges::move(deliveries_of(incident_, logs), std::back_inserter(entries_));
  }

  void add_notes() {
    for (const auto& note : incident_.notes)
      add({.at = note.at,
           .kind = note.acknowledges ? EntryKind::kAcknowledgement : EntryKind::kNote,
           .text = note.text,
           .by = note.by});
  }

  void add_ends() {
    const auto& effect = incident_.effect;
    const auto level = alert::impact_of(effect.rule, effect.subject);
    const auto text = kRecoveryTexts.at(static_cast<std::size_t>(level));
    if (effect.until && !text.empty())
      add({.at = *effect.until, .kind = EntryKind::kRecovery, .text = std::string(text)});
    if (incident_.ended_at)
      add({.at = *incident_.ended_at, .kind = EntryKind::kEnd, .text = "The incident ended."});
  }

  std::vector<TimelineEntry> take() {
    // Within a second, the event comes before its consequence; what people wrote keeps its order.
    std::ranges::stable_sort(entries_, {}, [](const TimelineEntry& entry) {
      const auto second = std::chrono::floor<std::chrono::seconds>(entry.at);
      return std::tuple(second, entry.by.empty() ? entry.kind : EntryKind::kNote, entry.at);
    });
    return std::move(entries_);
  }

 private:
  void add(TimelineEntry entry) { entries_.push_back(std::move(entry)); }

  // An alert without an event of its own that is no consequence of the others.
  bool is_own_problem(const model::Alert& alert) const {
    const auto& effect = incident_.effect;
    const bool is_shown = alert.rule == effect.rule || alert.severity == model::Severity::kInfo;
    return !is_shown && alert::kind_of(alert.rule, alert.subject) == HeadlineKind::kOther &&
           !can_produce(alert::ref_of(effect.rule, {}), alert::ref_of(alert.rule, {}));
  }

  const Incident& incident_;
  std::vector<TimelineEntry> entries_;
};

}  // namespace

std::string_view name_of(TimelineEntry::Kind kind) {
  constexpr std::array<std::string_view, 8> kNames{
      "event", "alert", "impact", "notification", "acknowledgement", "note", "recovery", "end"};
  return kNames.at(static_cast<std::size_t>(kind));
}

std::vector<std::string> timeline_events() {
  return {kEventTypes.begin(), kEventTypes.end()};
}

std::vector<TimelineEntry> make_timeline(const Incident& incident, const IncidentLogs& logs) {
  Timeline timeline(incident);
  timeline.add_events(logs.events, /*of_other_incident=*/false);
  timeline.add_events(logs.events_of_others, /*of_other_incident=*/true);
  timeline.add_alerts(logs.transitions);
  timeline.add_notifications(logs);
  timeline.add_notes();
  timeline.add_ends();
  return timeline.take();
}

std::vector<TimelineEntry> handling_of(const Incident& incident, const IncidentLogs& logs) {
  Timeline timeline(incident);
  timeline.add_notifications(logs);
  timeline.add_notes();
  return timeline.take();
}

std::vector<FirstNotice> first_notices(const Incident& incident,
                                       const std::vector<store::Attempt>& attempts) {
  std::map<std::string_view, WallTime> first;
  for (const auto& attempt : attempts) {
    if (attempt.outcome != "delivered" || attempt.at < incident.started_at) continue;
    const auto [known, is_new] = first.try_emplace(attempt.channel, attempt.at);
    if (!is_new) known->second = std::min(known->second, attempt.at);
  }
  std::vector<FirstNotice> notices;
  for (const auto& [channel, at] : first) notices.push_back({std::string(channel), at});
  std::ranges::stable_sort(notices, {}, &FirstNotice::at);
  return notices;
}

std::string find_end(const model::Incident& incident,
                     const std::vector<store::EventLogEntry>& events) {
  constexpr std::chrono::minutes kBefore{5};
  constexpr std::chrono::seconds kAfter{5};
  const auto ended = incident.effect.until ? incident.effect.until : incident.ended_at;
  if (!ended) return {};
  const auto from = std::max<WallTime>(*ended - kBefore, incident.effect.since);
  const store::EventLogEntry* last = nullptr;
  const store::EventLogEntry* election = nullptr;
  const store::EventLogEntry* repair = nullptr;
  for (const auto& event : events) {
    if (event.at < from || event.at > *ended + kAfter) continue;
    // A member that was restarted also answers again.
    const bool is_later = last == nullptr || event.at > last->at ||
                          (event.at == last->at && event.type == "member_up");
    if (may_end_a_problem(event.type) && is_later) last = &event;
    if (event.type == "repair_ended" && (repair == nullptr || event.at > repair->at))
      repair = &event;
    if (event.type == "leader_changed" && (election == nullptr || event.at > election->at))
      election = &event;
  }
  const auto elected = [election] { return fmt::format("{} was elected.", election->subject); };
  if (last == nullptr) return election == nullptr ? std::string() : elected();
  // The monitor may see that an alarm is gone only after the repair that disarmed it has ended.
  if (repair != nullptr && last->type == "alarm_cleared") return repair->text + ' ' + last->text;
  if (election == nullptr || election->at <= last->at) return last->text;
  const auto later = std::chrono::round<std::chrono::seconds>(election->at - last->at);
  if (later < std::chrono::seconds(1)) return fmt::format("{} Then {}", last->text, elected());
  return fmt::format("{} {} later {}", last->text, human_duration(later), elected());
}

std::optional<model::Diagnosis> find_planned_restore(
    const model::Incident& incident, const std::vector<store::EventLogEntry>& events,
    std::span<const model::MemberEntry> members) {
  constexpr std::chrono::seconds kNoticedWithin{30};
  const auto& outages = incident.outages;
  if (!outages || outages->ended.empty() || members.empty()) return std::nullopt;
  const auto& [since, until] = outages->ended.front();
  const auto is_its_end = [from = since, to = until + kNoticedWithin](const auto& event) {
    return event.type == "cluster_restored" && from <= event.at && event.at <= to;
  };
  if (std::ranges::none_of(events, is_its_end)) return std::nullopt;
  const auto planned_at = model::restore_planned_at(members.front(), until);
  if (!planned_at || *planned_at > incident.began_at.value_or(incident.started_at))
    return std::nullopt;
  return model::Diagnosis{.kind = model::CauseKind::kChange,
                          .text = "The members were stopped for a restore.",
                          .certainty = model::Certainty::kLikely,
                          .culprit = std::string(model::culprits::kRestore)};
}

}  // namespace etcdmon::insight
