#include "alert/routing/message.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/notified_alert.hpp"
#include "base/short_text.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::NotificationKind;
using model::NotificationStatus;
using model::Severity;

constexpr std::size_t kMostRemaining = 2;

struct Line {
  Item item;
  const End* end = nullptr;  ///< nullptr: it fires
};

// Stable. `item_of` returns the Item of an element.
template <class T>
void sort_by_rank(std::vector<T>& all, const auto& item_of) {
  // The thousands of alerts that a user's rule may have are not among them.
  std::set<std::string_view> related;
  for (const auto& one : all) {
    if (item_of(one).problem->record->is_built_in) related.insert(item_of(one).alert->id());
  }
  std::ranges::stable_sort(all, {}, [&](const T& one) {
    const auto& report = item_of(one).report();
    const bool is_effect = std::ranges::any_of(report.relations, [&](const Relation& relation) {
      return relation.comes_first && related.contains(relation.alert_id);
    });
    return std::tuple<bool, bool, const Rank&>(report.stage.severity == Severity::kInfo, is_effect,
                                               report.rank);
  });
}

// The first alert names the message: of those with news, the one that the headline would name.
void sort_lines(std::vector<Line>& lines, const Differences& difference) {
  std::vector<Item> news = difference.ended.empty() ? difference.acknowledged : difference.ended;
  if (!difference.worse.empty()) news.clear();
  for (const auto& bad : difference.worse) news.push_back(bad.item);
  const auto incident_of = [](Item item) -> std::string_view {
    return item.report().fires() ? item.report().incident.key : item.problem->told->incident;
  };
  std::set<std::string_view> incidents;
  std::set<const RoutedAlert*> changed;
  for (const auto item : news) {
    incidents.insert(incident_of(item));
    changed.insert(item.alert);
  }
  std::ranges::stable_sort(lines, {}, [](const Line& line) {
    return std::string_view(line.item.report().alert->subject);
  });
  std::ranges::stable_sort(lines, std::greater(), [](const Line& line) {
    const auto& report = line.item.report();
    // The last alert of a problem of the cluster has its present values.
    const bool is_of_cluster = line.item.problem->record->key.subject.empty();
    return std::tuple(is_of_cluster ? report.alert->resolved_at : std::nullopt,
                      line.end == nullptr ? report.stage.severity : line.end->highest,
                      report.incident.is_cause);
  });
  sort_by_rank(lines, [](const Line& line) { return line.item; });
  std::ranges::stable_sort(lines, std::greater(), [&](const Line& line) {
    const auto phase = line.item.report().phase;
    return std::tuple(incidents.contains(incident_of(line.item)), changed.contains(line.item.alert),
                      phase == Phase::kPresent || phase == Phase::kOver);
  });
}

// People read each problem once: several members and rules may report the same fault. An effect is
// named only if applications notice more of it than of what has been named.
void mark_implied(const std::vector<Line>& lines, model::Notification& message) {
  auto& alerts = message.alerts;
  std::map<std::pair<std::string_view, bool>, std::vector<const Report*>> named;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto& [item, end] = lines[i];
    if (!item.problem->record->is_built_in) continue;
    const auto& report = item.report();
    auto& before = named[{alerts[i].incident, end != nullptr}];
    const auto includes_it = [&report](const Report* other) {
      return report.is(&Relation::includes, *other);
    };
    const auto is_milder = [&report](const Report* other) {
      return other->stage.impact < report.stage.impact;
    };
    const bool is_own =
        !item.problem->record->is_consequence() && std::ranges::none_of(before, includes_it);
    const bool adds_impact = end == nullptr && std::ranges::all_of(before, is_milder);
    alerts[i].is_implied = end == nullptr ? !is_own && !adds_impact : !is_own || end->is_implied;
    // Good news does not name a consequence that is about to end, so its step would puzzle readers.
    if (end == nullptr && alerts.front().resolved && message.remains.empty() &&
        item.problem->record->is_consequence())
      alerts[i].is_implied = true;
    if (!alerts[i].is_implied || before.empty()) before.push_back(&report);
  }
}

// A clause that follows the text of the message. Empty if the text says all.
std::string reason_of(NotificationKind kind, const Differences& difference, const Policy& policy) {
  if (kind == NotificationKind::kEscalated)
    return "not acknowledged within " + format_duration(*policy.route->escalate_after);
  const auto& worse = difference.worse;
  const auto is_answer = [](const BadNews& bad) { return bad.news == News::kAnswer; };
  if (!worse.empty() && std::ranges::all_of(worse, is_answer))
    return "the diagnosis has changed since the last notification";
  // Nobody is known to work on a later outage that the message has too.
  const bool is_all_acknowledged = std::ranges::all_of(
      difference.listed, [](Item item) { return item.alert->acknowledged.has_value(); });
  for (const auto& bad : worse) {
    if (const auto& acknowledged = bad.item.alert->acknowledged;
        acknowledged && acknowledged->is_exceeded && is_all_acknowledged)
      return acknowledged->first->by + " is working on it";
  }
  std::set<std::string> users;
  for (const auto item : difference.acknowledged) users.insert(item.alert->acknowledged->first->by);
  if (users.empty() || difference.got_worse) return {};
  return fmt::format("acknowledged by {}", fmt::join(users, " and "));
}

// Of the incident of `end`, all that remains. Of the cluster's other incidents, lost members and
// what applications notice. What the reader does not know gets its own message, unless it is muted.
std::vector<Item> remaining_beside(Item end, const Reader& reader, WallTime now) {
  std::vector<Item> remaining;
  for (const auto& problem : reader.problems()) {
    const auto& record = *problem.record;
    if (!record.is_built_in || record.cluster != end.problem->record->cluster) continue;
    for (const auto& alert : problem.alerts) {
      const auto& report = *alert.report;
      const bool matters = report.incident.key == end.problem->told->incident ||
                           kinds::kLostMember.has(record.key.family) ||
                           report.stage.impact > model::Impact::kNone;
      if (matters && report.phase == Phase::kPresent && report.stage.severity > Severity::kInfo &&
          !report.fades(now) && !report.is_cause_ending &&
          (reader.known(problem) != nullptr || alert.placement < Placement::kElsewhere))
        remaining.push_back({&problem, &alert});
    }
  }
  sort_worst_first(remaining);
  std::vector<Item> named;
  for (const auto item : remaining) {
    const auto includes_it = [item](Item other) {
      return item.report().is(&Relation::includes, other.report());
    };
    if (std::ranges::none_of(named, includes_it)) named.push_back(item);
  }
  return named;
}

std::string sentence_about(Item item) {
  const auto& alert = *item.report().alert;
  return alert.next->title.empty() ? first_sentence(alert.summary) : alert.next->title;
}

// Readers take "Not resolved" to refer to their last message, so it is said only of what has been
// true since. What is new to them, or can bring back what has ended, comes before the good news.
void name_remaining(Item end, const Reader& reader, model::Notification& message) {
  const auto last = reader.last_message(end.problem->record->cluster);
  const auto is_new = [last](Item item) { return last && item.report().present_since > *last; };
  const auto leads = [&](Item item) {
    return is_new(item) || end.report().is(&Relation::can_bring_back, item.report());
  };
  auto remaining = remaining_beside(end, reader, message.created_at);
  const auto more = remaining.size() - std::min(remaining.size(), kMostRemaining);
  // The worst one is named in any case.
  if (more > 0) std::stable_partition(remaining.begin() + 1, remaining.end(), leads);
  remaining.resize(remaining.size() - more);
  std::ranges::stable_partition(remaining, leads);
  for (const auto item : remaining) {
    const auto* const label = is_new(item)  ? "Now firing: "
                              : leads(item) ? "Still firing: "
                                            : "Not resolved: ";
    message.remains.push_back(label + sentence_about(item));
    message.leading_remains += leads(item) ? 1U : 0U;
    message.impact = std::max(message.impact, item.report().impact_on_requests());
  }
  if (more > 0)
    message.remains.push_back(
        fmt::format("{} more {} open.", more, more == 1 ? "problem is" : "problems are"));
}

// People believe the newest message about a cluster, so it must not say less than they know.
void name_worse_problem(const Reader& reader, const Policy& policy, model::Notification& message) {
  std::optional<Item> worst;
  for (const auto& problem : reader.problems()) {
    if (!is_last_word_on(problem, message, reader)) continue;
    for (const auto& alert : problem.alerts) {
      const Item item{&problem, &alert};
      const auto impact = item.report().impact_on_requests();
      if (impact <= message.impact || !is_present(item, policy, message.created_at)) continue;
      message.impact = impact;
      worst = item;
    }
  }
  if (worst) message.remains.push_back("Also firing: " + sentence_about(*worst));
}

class AlertWriter {
 public:
  AlertWriter(const Differences& difference, const Reader& reader)
      : difference_(difference), reader_(reader) {
    for (const auto& bad : difference.worse) worse_.insert(bad.item.alert);
  }

  model::NotifiedAlert write(const Line& line) const {
    const auto& [item, end] = line;
    if (end != nullptr) {
      auto alert = as_told(item, item.problem->told);
      alert.severity = std::max(alert.severity, end->highest);
      return alert;
    }
    const auto& record = *item.problem->record;
    const auto last = record.outage_ended_at ? reader_.last_message(record.cluster) : std::nullopt;
    auto alert =
        as_told(item, reader_.told(*item.problem), last && *last <= record.outage_ended_at);
    if (const auto& acknowledged = item.alert->acknowledged; acknowledged && !is_later(item))
      alert.acknowledged_by = acknowledged->first->by;
    return alert;
  }

 private:
  // Services do not ring for what is acknowledged, and nobody has acknowledged a later problem.
  bool is_later(Item item) const {
    const auto& acknowledged = *item.alert->acknowledged;
    const auto* const told = item.problem->told;
    return (worse_.contains(item.alert) && (difference_.got_worse || acknowledged.is_exceeded)) ||
           (told != nullptr && told->is_known() && told->page.opened_at > acknowledged.at);
  }

  const Differences& difference_;
  const Reader& reader_;
  std::set<const RoutedAlert*> worse_;
};

}  // namespace

void sort_worst_first(std::vector<Item>& items) {
  std::ranges::sort(items, {}, [](Item item) {
    return std::tie(item.report().alert->subject, item.report().alert->rule, item.alert->id());
  });
  sort_by_rank(items, std::identity());
}

model::NotifiedAlert as_told(Item item, const SentProblem* told, bool follows_outage) {
  auto alert = to_notified(item.report(), follows_outage);
  if (item.alert->labels != &*item.report().alert->labels) alert.labels = *item.alert->labels;
  if (told == nullptr) return alert;
  if (!told->page.key.empty()) alert.page = told->page.key;
  if (alert.resolved && !told->incident.empty()) {
    alert.incident = told->incident;
    alert.incident_id = told->incident_id;
  }
  const auto* const shown = told->find_open(alert.id);
  if (shown != nullptr && !shown->labels.empty() &&
      std::ranges::includes(alert.labels, shown->labels))
    alert.labels = shown->labels;
  return alert;
}

model::Notification make_message(NotificationKind kind, const Differences& difference,
                                 const std::vector<End>& ends, const Reader& reader,
                                 const Policy& policy, WallTime now) {
  std::vector<Line> lines;
  lines.reserve(difference.listed.size() + ends.size());
  for (const auto item : difference.listed) lines.push_back({item});
  if (policy.filter.accepts_resolved()) {
    for (const auto& end : ends) lines.push_back({end.item, &end});
  }
  sort_lines(lines, difference);

  const auto& group = *policy.group;
  model::Notification message{.channel = policy.channel,
                              .group_key = group.key,
                              .group_labels = group.labels,
                              .dedup_key = group.dedup_key(),
                              .kind = kind,
                              .reason = reason_of(kind, difference, policy),
                              .got_worse = difference.got_worse,
                              .alerts = {},
                              .created_at = now,
                              .repeat_interval = policy.route->repeat_interval,
                              .destination = policy.filter.destination};
  const AlertWriter writer(difference, reader);
  message.alerts.reserve(lines.size());
  for (const auto& line : lines) message.alerts.push_back(writer.write(line));
  const bool is_acknowledged = std::ranges::all_of(message.alerts, [](const auto& alert) {
    return alert.resolved || !alert.acknowledged_by.empty();
  });
  message.status = difference.listed.empty() ? NotificationStatus::kResolved
                   : is_acknowledged         ? NotificationStatus::kAcknowledged
                                             : NotificationStatus::kFiring;
  if (lines.empty()) return message;
  const auto& [first, end] = lines.front();
  for (const auto item : difference.listed)
    message.impact = std::max(message.impact, item.report().impact_on_requests());
  if (end != nullptr && first.problem->record->is_built_in) name_remaining(first, reader, message);
  mark_implied(lines, message);
  if (policy.is_conversation() && !first.problem->stands_alone())
    name_worse_problem(reader, policy, message);
  return message;
}

}  // namespace etcdmon::alert
