#include "alert/routing/group.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/engine_state.hpp"
#include "alert/headline/headline.hpp"
#include "alert/routing/channel_news.hpp"
#include "alert/routing/remaining_problems.hpp"

namespace etcdmon::alert {

using model::NotificationKind;
using model::NotificationStatus;
using model::Severity;

namespace {

// Mute times and silences end without an event.
constexpr std::chrono::seconds kRecheckMuted{15};
constexpr std::chrono::seconds kBetweenMessages{1};

using Entries = ChannelNews::Entries;
using Contexts = std::map<std::string, AlertContext>;

void make_earlier(std::optional<SteadyTime>& time, SteadyTime candidate) {
  if (!time || candidate < *time) time = candidate;
}

bool has_channel(const std::vector<std::string>& channels, const std::string& channel) {
  return std::ranges::find(channels, channel) != channels.end();
}

void add(std::vector<std::string>& channels, const std::string& channel) {
  if (!has_channel(channels, channel)) channels.push_back(channel);
}

/// The message that is due, or when one will be.
struct Due {
  std::optional<NotificationKind> kind;
  std::string reason{};
  std::optional<SteadyTime> later{};
};

/// One step of one group.
class GroupStepper {
 public:
  GroupStepper(NotificationGroup& group, const Route& route, const RoutingOptions& options, Now now,
               const Contexts& contexts)
      : group_(group), route_(route), options_(options), now_(now), contexts_(contexts) {}

  GroupStep run() {
    const auto escalation = escalation_due();
    escalates_ = escalation && *escalation <= now_.steady;
    for (const auto& channel : channels()) notify(channel);
    if (std::exchange(escalates_, false)) group_.escalated = step_.changed = true;
    update_entries();
    remove_resolved();
    find_next_due();
    return std::move(step_);
  }

  NextMessages next_messages() const {
    std::optional<SteadyTime> reminder;
    for (const auto& [channel, last] : group_.last_sent) {
      if (needs_reminder(news_for(channel)))
        make_earlier(reminder, last.steady + route_.repeat_interval);
    }
    return {.reminder = wall_time(reminder), .escalation = wall_time(escalation_due())};
  }

 private:
  const AlertContext& context_of(const GroupEntry& entry) const {
    return contexts_.at(entry.alert.id);
  }
  bool is_escalated() const { return group_.escalated || escalates_; }
  std::optional<WallTime> wall_time(std::optional<SteadyTime> time) const {
    if (!time) return std::nullopt;
    return now_.wall + std::max(Duration(0), *time - now_.steady);
  }

  std::vector<std::string> channels() const;
  ChannelNews news_for(const std::string& channel) const;
  std::optional<SteadyTime> escalation_due() const;
  SteadyTime next_allowed(const ChannelNews& news, std::optional<Now> last) const;
  Due find_due(const ChannelNews& news) const;
  bool needs_reminder(const ChannelNews& news) const;
  std::string reason_of(const ChannelNews& news) const;
  bool is_listed(const GroupEntry& entry, const ChannelNews& news) const;
  void sort(std::vector<model::NotifiedAlert>& alerts, const ChannelNews& news) const;
  model::Notification make_message(const ChannelNews& news, Due due) const;
  void notify(const std::string& channel);
  static std::set<std::string> named_alerts(const model::Notification& message);
  void record(const ChannelNews& news, const model::Notification& message);
  void note_recovery(const ChannelNews& news, std::string_view incident);
  void note_critical_alerts(const model::Notification& message);
  void record_updates(const ChannelNews& news);
  void mark_firing(GroupEntry& entry, const std::string& channel, bool joined) const;
  static std::set<std::string_view> ended_incidents(const ChannelNews& news);
  void close_pages(const ChannelNews& news, model::Notification& message) const;
  void close_incidents(const ChannelNews& news);
  void update_entries();
  void remove_resolved();
  void find_next_due();

  NotificationGroup& group_;
  const Route& route_;
  const RoutingOptions& options_;
  Now now_;
  const Contexts& contexts_;
  bool escalates_ = false;  ///< in this step
  GroupStep step_;
};

// Those of the route, and those that still need a resolved message, for example because a reload
// took the channel out of the route.
std::vector<std::string> GroupStepper::channels() const {
  std::vector<std::string> all;
  for (const auto& channel : route_.channels) add(all, channel);
  if (is_escalated()) {
    for (const auto& channel : route_.escalate_to) add(all, channel);
  }
  for (const auto& [id, entry] : group_.entries) {
    for (const auto& [channel, sent] : entry.sent) {
      if (sent.needs_resolved_message()) add(all, channel);
    }
  }
  return all;
}

ChannelNews GroupStepper::news_for(const std::string& channel) const {
  const bool in_route = has_channel(route_.channels, channel) ||
                        (is_escalated() && has_channel(route_.escalate_to, channel));
  const ChannelView view{.channel = channel,
                         .in_route = in_route,
                         .filter = options_.filter_of(channel),
                         .dedup_window = options_.dedup_window,
                         .now = now_};
  return find_news(group_, view, contexts_);
}

std::optional<SteadyTime> GroupStepper::escalation_due() const {
  if (!route_.escalate_after || group_.escalated) return std::nullopt;
  std::optional<SteadyTime> due;
  for (const auto& [id, entry] : group_.entries) {
    const auto& context = context_of(entry);
    if (!entry.critical_since || entry.alert.resolved || !entry.handed_to.empty() ||
        context.muted || context.hidden || context.ending || context.acknowledged_by)
      continue;
    make_earlier(due, entry.critical_since->steady + *route_.escalate_after);
  }
  return due;
}

SteadyTime GroupStepper::next_allowed(const ChannelNews& news, std::optional<Now> last) const {
  if (news.is_urgent()) return now_.steady;
  const bool only_acknowledged = news.fresh.empty() && news.resolved.empty();
  if (only_acknowledged) return group_.acknowledgements_due.value_or(now_.steady);
  return last ? last->steady + route_.group_interval : group_.created_at.steady + route_.group_wait;
}

Due GroupStepper::find_due(const ChannelNews& news) const {
  Due due{.later = news.delayed_until};
  if (escalates_ && news.has_firing() &&
      (news.has_news() || has_channel(route_.escalate_to, news.channel))) {
    due.kind = NotificationKind::kEscalated;
    due.reason = "not acknowledged within " + format_duration(*route_.escalate_after);
    return due;
  }
  const auto last = group_.last_sent.find(news.channel);
  const bool is_first = last == group_.last_sent.end();
  if (news.has_news()) {
    const auto allowed = next_allowed(news, is_first ? std::nullopt : std::optional(last->second));
    if (allowed <= now_.steady) {
      due.kind = news.opens_incident() ? NotificationKind::kNew
                 : news.has_firing()   ? NotificationKind::kChanged
                                       : NotificationKind::kResolved;
      due.reason = reason_of(news);
      return due;
    }
    make_earlier(due.later, allowed);
  }
  if (news.has_firing() && news.has_updates() && options_.filter_of(news.channel).takes_updates) {
    due.kind = NotificationKind::kUpdated;
    return due;
  }
  if (!is_first && needs_reminder(news)) {
    const auto repeat = last->second.steady + route_.repeat_interval;
    if (repeat <= now_.steady) due.kind = NotificationKind::kRepeat;
    make_earlier(due.later, repeat);
  }
  return due;
}

bool GroupStepper::needs_reminder(const ChannelNews& news) const {
  return std::ranges::any_of(news.known, [this](const GroupEntry* entry) {
    const auto& context = context_of(*entry);
    return entry->alert.severity > Severity::kInfo && entry->handed_to.empty() &&
           !context.acknowledged_by && !context.hidden && !context.ending;
  });
}

// A clause that follows the text of the message. Empty if the text says all.
std::string GroupStepper::reason_of(const ChannelNews& news) const {
  for (const auto* entries : {&news.worse, &news.louder, &news.fresh}) {
    for (const auto* entry : *entries) {
      const auto& context = context_of(*entry);
      if (context.acknowledged_by && context.is_worse_than_acknowledged)
        return *context.acknowledged_by + " is working on it";
    }
  }
  const auto by = news.acknowledged_by(contexts_);
  return by.empty() || news.got_worse() ? std::string() : "acknowledged by " + by;
}

// Whether a message shows that the alert fires.
bool GroupStepper::is_listed(const GroupEntry& entry, const ChannelNews& news) const {
  if (options_.filter_of(news.channel).keeps_groups) return true;
  const auto& context = context_of(entry);
  // The text of a hidden alert describes the problem that hides it.
  if (context.ending || (context.hidden && !news.resolved.empty())) return false;
  const auto sent = entry.sent.find(news.channel);
  if (sent != entry.sent.end() && !sent->second.joined) return true;
  if (context.hidden || (context.assumed && !news.resolved.empty())) return false;
  const auto window = options_.dedup_window;
  return news.resolved.empty() ? !fades_until(group_, entry.alert, now_.wall, window)
                               : is_own_problem(group_, entry.alert, now_.wall, window);
}

// The first alert names the message: one with news, the worst one, the cause of its incident.
void GroupStepper::sort(std::vector<model::NotifiedAlert>& alerts, const ChannelNews& news) const {
  const bool ends = !news.resolved.empty() && news.fresh.empty() && !news.got_worse();
  std::set<std::string_view> incidents;
  std::set<std::string_view> changed;
  for (const auto* entries :
       {&news.worse, &news.louder, &news.fresh, &news.acknowledged, &news.resolved}) {
    for (const auto* entry : *entries) {
      incidents.insert(entry->alert.incident);
      changed.insert(entry->alert.id);
    }
  }
  // Ends, acknowledgements and reminders have the name that users know.
  const bool has_new_name = !news.fresh.empty() || news.got_worse();
  const auto began = [&](const model::NotifiedAlert& alert) {
    const auto& sent = group_.entries.at(alert.id).sent;
    const auto about = sent.find(news.channel);
    return !has_new_name && about != sent.end() && !about->second.joined;
  };
  const auto rank = [&](const model::NotifiedAlert& alert) {
    const auto& context = contexts_.at(alert.id);
    return std::tuple(incidents.contains(alert.incident), alert.resolved == ends,
                      !alert.resolved || !context.is_missing, changed.contains(alert.id),
                      !context.hidden, began(alert), alert.impact, context.is_cause,
                      alert.severity);
  };
  std::ranges::stable_sort(alerts, [&](const auto& one, const auto& other) {
    const auto ranks = std::pair(rank(one), rank(other));
    return ranks.first == ranks.second ? one.subject < other.subject : ranks.first > ranks.second;
  });
}

model::Notification GroupStepper::make_message(const ChannelNews& news, Due due) const {
  model::Notification message;
  message.channel = news.channel;
  message.group_key = group_.key;
  message.group_labels = group_.labels;
  message.dedup_key = dedup_key_of(group_);
  message.kind = *due.kind;
  message.reason = std::move(due.reason);
  message.got_worse = news.got_worse();
  message.created_at = now_.wall;
  message.repeat_interval = route_.repeat_interval;
  // Services notify no user of an acknowledged incident. One that has become more severe since may
  // be new to this channel.
  const bool gets_worse = !news.fresh.empty() || news.got_worse();
  bool all_acknowledged = true;
  for (const auto* entries : {&news.known, &news.fresh, &news.joined}) {
    for (const auto* entry : *entries) {
      if (!is_listed(*entry, news)) continue;
      const auto& context = context_of(*entry);
      auto& alert = message.alerts.emplace_back(entry->alert);
      if (!gets_worse || !context.is_worse_than_acknowledged)
        alert.acknowledged_by = context.acknowledged_by.value_or("");
      all_acknowledged = all_acknowledged && !alert.acknowledged_by.empty();
    }
  }
  // The text of a hidden alert describes the problem that hides it.
  const auto is_hidden = [this](const model::NotifiedAlert& alert) {
    return contexts_.at(alert.id).hidden;
  };
  const bool lists_all = options_.filter_of(news.channel).keeps_groups;
  if (!lists_all && !std::ranges::all_of(message.alerts, is_hidden))
    std::erase_if(message.alerts, is_hidden);
  const bool is_update = message.kind == NotificationKind::kUpdated;
  const bool is_end = !news.has_firing() || (message.alerts.empty() && !is_update);
  if (is_end) message.kind = NotificationKind::kResolved;
  message.status = is_end             ? NotificationStatus::kResolved
                   : all_acknowledged ? NotificationStatus::kAcknowledged
                                      : NotificationStatus::kFiring;
  if (options_.filter_of(news.channel).accepts_resolved()) {
    for (const auto* entry : is_update ? news.ended : news.resolved) {
      auto& alert = message.alerts.emplace_back(entry->alert);
      alert.severity = std::max(alert.severity, entry->sent.at(news.channel).highest);
    }
  }
  sort(message.alerts, news);
  if (is_end && options_.filter_of(news.channel).keeps_incidents) close_pages(news, message);
  return message;
}

void GroupStepper::notify(const std::string& channel) {
  const auto news = news_for(channel);
  auto due = find_due(news);
  if (!due.kind) {
    // Updates are for this channel no messages.
    if (!options_.filter_of(channel).takes_updates) record_updates(news);
    return;
  }
  const bool is_update = due.kind == NotificationKind::kUpdated;
  auto message = make_message(news, std::move(due));
  record_updates(news);
  if (!is_update) record(news, message);
  if (!message.alerts.empty()) step_.messages.push_back(std::move(message));
}

void GroupStepper::mark_firing(GroupEntry& entry, const std::string& channel, bool joined) const {
  const auto severity = entry.alert.severity;
  auto [known, is_new] = entry.sent.try_emplace(channel);
  auto& sent = known->second;
  const bool returned = !is_new && now_.steady - sent.at.steady < options_.dedup_window;
  auto highest = severity;
  if (!is_new && sent.needs_resolved_message()) highest = std::max(highest, sent.highest);
  sent = {
      .severity = severity,
      .highest = highest,
      .impact = joined ? entry.alert.impact : implied_impact(entry.alert.rule, entry.alert.impact),
      .at = now_,
      .joined = joined,
      .returned = returned};
}

void GroupStepper::record_updates(const ChannelNews& news) {
  if (!news.has_updates()) return;
  const auto& channel = news.channel;
  step_.changed = true;
  for (auto* entry : news.joined) mark_firing(*entry, channel, true);
  for (auto* entry : news.changed) {
    auto& known = entry->sent.at(channel);
    known.severity = entry->alert.severity;
    known.highest = std::max(known.highest, known.severity);
  }
  for (auto* entry : news.ended) entry->sent.at(channel).end_shown = true;
  for (auto* entry : news.unnoticed) {
    auto& known = entry->sent.at(channel);
    known.state = SentAlert::State::kResolved;
    known.at = now_;
  }
}

// The end of a problem lists what remains of its incident. Users believe that the rest is over.
void GroupStepper::note_recovery(const ChannelNews& news, std::string_view incident) {
  for (auto& [id, entry] : group_.entries) {
    const auto known = entry.sent.find(news.channel);
    if (known == entry.sent.end() || entry.alert.incident != incident) continue;
    auto& sent = known->second;
    sent.impact = std::min(sent.impact, context_of(entry).incident_impact);
    if (!entry.alert.resolved && is_listed(entry, news)) continue;
    sent.joined = true;
    if (entry.alert.resolved || fades_after_cause(entry.alert.rule)) sent.shown_critical = false;
  }
}

// The alerts in the headlines of a message: the first one of each incident.
std::set<std::string> GroupStepper::named_alerts(const model::Notification& message) {
  std::set<std::string> ids;
  std::set<std::string_view> incidents;
  for (const auto& alert : message.alerts) {
    if (incidents.insert(alert.incident).second || alert.incident.empty()) ids.insert(alert.id);
  }
  return ids;
}

void GroupStepper::record(const ChannelNews& news, const model::Notification& message) {
  const auto& channel = news.channel;
  const bool sent = !message.alerts.empty();
  const auto named = named_alerts(message);
  step_.changed = true;
  if (sent) group_.last_sent.insert_or_assign(channel, now_);
  for (auto* entry : news.aftereffects) entry->sent.erase(channel);
  if (sent && message.status == NotificationStatus::kResolved) close_incidents(news);
  if (sent && message.alerts.front().resolved) note_recovery(news, message.alerts.front().incident);
  for (auto* entry : news.fresh) mark_firing(*entry, channel, !named.contains(entry->alert.id));
  for (const auto* louder : news.louder) {
    for (auto* entry : news.known) {
      auto& known = entry->sent.at(channel);
      if (entry->alert.incident == louder->alert.incident)
        known.impact = implied_impact(louder->alert.rule, known.impact);
    }
  }
  for (auto* entry : news.worse) {
    auto& known = entry->sent.at(channel);
    known.joined = false;
    known.impact = implied_impact(entry->alert.rule, entry->alert.impact);
    known.severity = entry->alert.severity;
    known.highest = std::max(known.highest, known.severity);
    known.at = now_;
  }
  for (auto* entry : news.resolved) {
    auto& known = entry->sent.at(channel);
    known.state = SentAlert::State::kResolved;
    known.at = now_;
  }
  for (const auto* entries : {&news.known, &news.fresh}) {
    for (auto* entry : *entries)
      entry->sent.at(channel).acknowledgement_shown =
          context_of(*entry).acknowledged_by.has_value();
  }
  note_critical_alerts(message);
}

void GroupStepper::note_critical_alerts(const model::Notification& message) {
  for (const auto& alert : message.alerts) {
    if (!alert.resolved && alert.severity == Severity::kCritical)
      group_.entries.at(alert.id).sent.at(message.channel).shown_critical = true;
  }
}

std::set<std::string_view> GroupStepper::ended_incidents(const ChannelNews& news) {
  std::set<std::string_view> ended;
  for (const auto* entry : news.resolved) ended.insert(entry->alert.incident);
  return ended;
}

// What is silenced, or fades after its cause, is no reason to keep an incident at a pager open.
void GroupStepper::close_pages(const ChannelNews& news, model::Notification& message) const {
  const auto ended = ended_incidents(news);
  for (const auto& [id, entry] : group_.entries) {
    const auto sent = entry.sent.find(news.channel);
    const bool is_open = sent != entry.sent.end() && sent->second.is_firing();
    if (!is_open || !ended.contains(entry.alert.incident) ||
        std::ranges::find(message.alerts, id, &model::NotifiedAlert::id) != message.alerts.end())
      continue;
    auto& alert = message.alerts.emplace_back(entry.alert);
    alert.resolved = true;
    alert.ends_at = alert.ends_at.value_or(now_.wall);
  }
}

// A resolved message ends the whole incident. Alerts that fire and were not in it are news for the
// channel as soon as they can be shown again. Only programs need the end of each.
void GroupStepper::close_incidents(const ChannelNews& news) {
  const auto& filter = options_.filter_of(news.channel);
  const bool is_program = filter.keeps_groups;
  const auto ended = ended_incidents(news);
  for (auto& [id, entry] : group_.entries) {
    const bool has_ended = !is_program && ended.contains(entry.alert.incident);
    // Other incidents of the group are still open, at a pager also those that are muted.
    const bool stays_open = filter.keeps_incidents || !context_of(entry).muted;
    if (!has_ended && !is_program && stays_open) continue;
    const auto sent = entry.sent.find(news.channel);
    if (sent == entry.sent.end() || !sent->second.is_firing()) continue;
    if (entry.alert.resolved && !has_ended) continue;
    sent->second.state = has_ended ? SentAlert::State::kResolved : SentAlert::State::kClosed;
    sent->second.at = now_;
  }
}

void GroupStepper::update_entries() {
  bool is_open = false;
  auto& due = group_.acknowledgements_due;
  if (due && *due <= now_.steady) due.reset();
  for (auto& [id, entry] : group_.entries) {
    const bool muted = context_of(entry).muted;
    if (!due) entry.newly_acknowledged = false;
    const bool notified = entry.is_firing_somewhere();
    const bool critical = !entry.alert.resolved && entry.alert.severity == Severity::kCritical;
    if (!critical || (muted && !notified)) {
      entry.critical_since.reset();
    } else if (!entry.critical_since && !muted && (notified || route_.channels.empty())) {
      entry.critical_since = now_;
      step_.changed = true;
    }
    is_open = is_open || notified || entry.critical_since;
  }
  if (!is_open) group_.escalated = false;
}

// A resolved alert is kept for the dedup window, to recognize that it fires again.
void GroupStepper::remove_resolved() {
  const auto removed = std::erase_if(group_.entries, [this](const auto& item) {
    const GroupEntry& entry = item.second;
    if (!entry.alert.resolved) return false;
    std::optional<SteadyTime> keep_until;
    for (const auto& [channel, sent] : entry.sent) {
      if (sent.needs_resolved_message()) return false;
      const auto window_ends = sent.at.steady + options_.dedup_window;
      keep_until = std::max(keep_until.value_or(window_ends), window_ends);
    }
    if (!keep_until || *keep_until <= now_.steady) return true;
    make_earlier(step_.next_due, *keep_until);
    return false;
  });
  if (removed > 0) step_.changed = true;
}

void GroupStepper::find_next_due() {
  const auto soonest = now_.steady + kBetweenMessages;
  for (const auto& channel : channels()) {
    const auto due = find_due(news_for(channel));
    if (due.kind) make_earlier(step_.next_due, soonest);
    if (due.later) make_earlier(step_.next_due, *due.later);
  }
  if (const auto escalation = escalation_due())
    make_earlier(step_.next_due, std::max(*escalation, soonest));
  const bool has_muted = std::ranges::any_of(group_.entries, [this](const auto& item) {
    return !item.second.alert.resolved && context_of(item.second).muted;
  });
  if (has_muted) make_earlier(step_.next_due, now_.steady + kRecheckMuted);
}

}  // namespace

model::NotifiedAlert to_notified(const model::Alert& alert) {
  model::NotifiedAlert out;
  out.id = alert.id;
  out.cluster = alert.cluster;
  out.rule = alert.rule;
  out.subject = alert.subject;
  out.severity = alert.severity;
  // Info alerts also fire on healthy clusters.
  if (alert.severity > Severity::kInfo) out.impact = impact_of(alert.rule, alert.subject);
  out.resolved = alert.state == model::AlertState::kResolved;
  out.summary = alert.summary;
  out.detail = alert.detail;
  out.value = alert.value;
  out.threshold = alert.threshold;
  out.labels = *alert.labels;
  out.annotations = *alert.annotations;
  out.next = *alert.next;
  out.runbook = alert.runbook;
  out.starts_at = alert.pending_since;
  out.ends_at = alert.resolved_at;
  return out;
}

bool GroupEntry::is_firing_somewhere() const {
  return std::ranges::any_of(sent, [](const auto& item) { return item.second.is_firing(); });
}

std::string dedup_key_of(const NotificationGroup& group) {
  if (group.single_alert && !group.entries.empty()) return group.entries.begin()->first;
  return fingerprint("group", group.key, "");
}

GroupStep step_group(NotificationGroup& group, const Route& route, const RoutingOptions& options,
                     Now now, const std::map<std::string, AlertContext>& contexts) {
  return GroupStepper(group, route, options, now, contexts).run();
}

NextMessages next_messages(NotificationGroup group, const Route& route,
                           const RoutingOptions& options, Now now,
                           const std::map<std::string, AlertContext>& contexts) {
  return GroupStepper(group, route, options, now, contexts).next_messages();
}

}  // namespace etcdmon::alert
