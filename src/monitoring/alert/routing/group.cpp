#include "alert/routing/group.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/headline/headline.hpp"
#include "alert/routing/channel_news.hpp"
#include "alert/routing/cluster_alerts.hpp"
#include "alert/routing/ended_outages.hpp"
#include "alert/routing/route_filter.hpp"
#include "alert/rule.hpp"
#include "alert/rules/ended.hpp"

namespace etcdmon::alert {

using model::Evidence;
using model::NotificationKind;
using model::NotificationStatus;
using model::Severity;

namespace {

// Mute times and silences end without an event.
constexpr std::chrono::seconds kRecheckMuted{15};
constexpr std::chrono::seconds kBetweenMessages{1};
constexpr std::size_t kMostBases = 8;

using Entries = ChannelNews::Entries;

void make_earlier(std::optional<SteadyTime>& time, SteadyTime candidate) {
  if (!time || candidate < *time) time = candidate;
}

bool has_channel(const std::vector<std::string>& channels, const std::string& channel) {
  return std::ranges::find(channels, channel) != channels.end();
}

std::vector<std::string> with_basis(std::vector<std::string> sent, const Basis& basis) {
  if (basis.text.empty()) return sent;
  // A more specific answer replaces the general one, which would agree with any other culprit too.
  if (sent.empty() || !basis.agrees_with(sent.back()))
    sent.push_back(basis.text);
  else if (sent.back().size() < basis.text.size())
    sent.back() = basis.text;
  if (sent.size() > kMostBases) sent.erase(sent.begin());
  return sent;
}

void add(std::vector<std::string>& channels, const std::string& channel) {
  if (!has_channel(channels, channel)) channels.push_back(channel);
}

// Programs also receive alerts whose problem has gone, so that their last text no longer holds. A
// text that counts repeated failures holds between two of them.
model::NotifiedAlert with_present_text(model::NotifiedAlert alert, Evidence evidence) {
  const auto* const rule = find_rule(alert.rule);
  if (evidence != Evidence::kEnding || rule == nullptr || rule->recurs()) return alert;
  alert.summary = ending_text(alert.rule, alert.subject);
  alert.detail.clear();
  alert.next = {};
  return alert;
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

  GroupStep run(const KnownElsewhere& elsewhere) {
    elsewhere_ = &elsewhere;
    const auto escalation = escalation_due();
    escalates_ = escalation && *escalation <= now_.steady;
    if (const auto due = mark_ended_outages(group_, contexts_, now_.wall, step_.changed))
      make_earlier(step_.next_due, now_.steady + (*due - now_.wall));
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
  bool has_ended(const GroupEntry& entry) const {
    return entry.alert.resolved && !context_of(entry).is_end_refuted;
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
  Entries ended_with(const ChannelNews& news) const;
  void sort(std::vector<model::NotifiedAlert>& alerts, const ChannelNews& news) const;
  model::Notification make_message(const ChannelNews& news, Due due, const Entries& ended) const;
  void notify(const std::string& channel);
  void mark_firing(GroupEntry& entry, const std::string& channel, bool is_implied) const;
  void record_firing(const ChannelNews& news);
  void record_updates(const ChannelNews& news);
  void record_ends(const ChannelNews& news, const Entries& ended);
  void update_entries();
  void remove_resolved();
  void find_next_due();

  NotificationGroup& group_;
  const Route& route_;
  const RoutingOptions& options_;
  Now now_;
  const Contexts& contexts_;
  const KnownElsewhere* elsewhere_ = nullptr;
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
      if (sent.state != SentAlert::State::kResolved) add(all, channel);
    }
  }
  return all;
}

ChannelNews GroupStepper::news_for(const std::string& channel) const {
  const bool in_route = has_channel(route_.channels, channel) ||
                        (is_escalated() && has_channel(route_.escalate_to, channel));
  const ChannelView view{.channel = channel,
                         .in_route = in_route,
                         .filter = filter_on(route_, channel, options_),
                         .dedup_window = options_.dedup_window,
                         .now = now_,
                         .elsewhere = escalates_ ? nullptr : elsewhere_};
  return find_news(group_, view, contexts_);
}

std::optional<SteadyTime> GroupStepper::escalation_due() const {
  if (!route_.escalate_after || group_.escalated) return std::nullopt;
  std::optional<SteadyTime> due;
  for (const auto& [id, entry] : group_.entries) {
    const auto& context = context_of(entry);
    if (!entry.critical_since || entry.alert.resolved || !entry.handed_to.empty() ||
        context.muted || context.evidence != Evidence::kFound || context.fades_until ||
        context.acknowledged_by)
      continue;
    make_earlier(due, entry.critical_since->steady + *route_.escalate_after);
  }
  return due;
}

SteadyTime GroupStepper::next_allowed(const ChannelNews& news, std::optional<Now> last) const {
  if (news.is_urgent) return now_.steady;
  if (news.worse.empty() && news.better.empty())
    return group_.acknowledgements_due.value_or(now_.steady);
  if (!last) return group_.created_at.steady + route_.group_wait;
  // Good news has already waited for the bad news of the last message.
  const bool has_waited = std::ranges::any_of(
      news.better, [&](const GroupEntry* entry) { return entry->alert.ends_at <= last->wall; });
  return last->steady + (has_waited ? kBetweenMessages : route_.group_interval);
}

Due GroupStepper::find_due(const ChannelNews& news) const {
  Due due{.later = news.delayed_until};
  if (escalates_ && !news.firing.empty() && news.better.empty() &&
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
      due.kind = !news.worse.empty() && !news.got_worse ? NotificationKind::kNew
                 : news.firing.empty()                  ? NotificationKind::kResolved
                                                        : NotificationKind::kChanged;
      due.reason = reason_of(news);
    } else {
      make_earlier(due.later, allowed);
    }
    return due;
  }
  if (!news.firing.empty() && !news.updated.empty() &&
      options_.filter_of(news.channel).takes_updates) {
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
  return std::ranges::any_of(news.firing, [&](const GroupEntry* entry) {
    const auto& context = context_of(*entry);
    const auto* const sent = entry->sent_to(news.channel);
    return sent != nullptr && sent->is_firing() && entry->alert.severity > Severity::kInfo &&
           entry->handed_to.empty() && !context.acknowledged_by &&
           context.evidence == Evidence::kFound;
  });
}

// A clause that follows the text of the message. Empty if the text says all.
std::string GroupStepper::reason_of(const ChannelNews& news) const {
  if (news.is_revision) return "the diagnosis has changed since the last notification";
  for (const auto* entry : news.worse) {
    const auto& context = context_of(*entry);
    if (context.acknowledged_by && context.is_worse_than_acknowledged)
      return *context.acknowledged_by + " is working on it";
  }
  std::set<std::string> users;
  for (const auto* entry : news.acknowledged) {
    if (const auto& by = context_of(*entry).acknowledged_by) users.insert(*by);
  }
  if (users.empty() || news.got_worse) return {};
  return fmt::format("acknowledged by {}", fmt::join(users, " and "));
}

// The alerts that readers believe to be over after good news, since it does not list them: those
// that have ended, consequences, those that make requests fail, and all of an incident that it
// closes. Programs get the real end of each alert, and so do people of one that is only muted.
Entries GroupStepper::ended_with(const ChannelNews& news) const {
  const auto filter = options_.filter_of(news.channel);
  std::map<std::string_view, bool> closes;  // by thread
  for (const auto* entry : news.better) closes.emplace(thread_of(group_, *entry), true);
  for (const auto* entry : news.firing) {
    if (const auto thread = closes.find(thread_of(group_, *entry)); thread != closes.end())
      thread->second = false;
  }
  const std::set<const GroupEntry*> firing(news.firing.begin(), news.firing.end());
  Entries entries;
  for (auto& [id, entry] : group_.entries) {
    const auto thread = closes.find(thread_of(group_, entry));
    const auto* const sent = entry.sent_to(news.channel);
    if (thread == closes.end() || firing.contains(&entry) || sent == nullptr ||
        sent->state == SentAlert::State::kResolved)
      continue;
    const auto& context = context_of(entry);
    const bool is_only_muted = context.muted && context.evidence == Evidence::kFound &&
                               !context.fades_until && !filter.keeps_incidents;
    const auto problem = notified_problem_of(entry.alert);
    const bool seems_over = thread->second || context.fades_until || is_consequence(problem) ||
                            problem.impact > model::Impact::kSlow;
    if (has_ended(entry) || (seems_over && !is_only_muted && !filter.keeps_groups))
      entries.push_back(&entry);
  }
  return entries;
}

// The first alert names the message: of those with news, the one that the headline would name.
void GroupStepper::sort(std::vector<model::NotifiedAlert>& alerts, const ChannelNews& news) const {
  std::set<std::string_view> incidents;
  std::set<std::string_view> changed;
  for (const auto* entry : !news.worse.empty()    ? news.worse
                           : !news.better.empty() ? news.better
                                                  : news.acknowledged) {
    incidents.insert(entry->alert.incident);
    changed.insert(entry->alert.id);
  }
  std::vector<const model::NotifiedAlert*> order;
  for (const auto& alert : alerts) order.push_back(&alert);
  std::ranges::stable_sort(order, {}, &model::NotifiedAlert::subject);
  std::ranges::stable_sort(order, std::greater(), [this](const model::NotifiedAlert* alert) {
    // If the problem is that of the cluster, its last alert tells how long it lasted.
    const bool is_last_needed =
        alert->resolved && ref_of(alert->rule, alert->subject).subject.empty();
    return std::tuple(is_last_needed ? alert->ends_at : std::nullopt, alert->severity,
                      contexts_.at(alert->id).is_cause);
  });
  sort_like_headline(order);
  std::ranges::stable_sort(order, std::greater(), [&](const model::NotifiedAlert* alert) {
    return std::tuple(incidents.contains(alert->incident), changed.contains(alert->id),
                      contexts_.at(alert->id).evidence == Evidence::kFound);
  });
  std::vector<model::NotifiedAlert> sorted;
  for (const auto* alert : order) sorted.push_back(*alert);
  alerts = std::move(sorted);
}

model::Notification GroupStepper::make_message(const ChannelNews& news, Due due,
                                               const Entries& ended) const {
  model::Notification message;
  message.channel = news.channel;
  message.group_key = group_.key;
  message.group_labels = group_.labels;
  message.dedup_key = dedup_key_of(group_);
  message.kind = *due.kind;
  message.reason = std::move(due.reason);
  message.got_worse = news.got_worse;
  message.created_at = now_.wall;
  message.repeat_interval = route_.repeat_interval;
  const auto filter = options_.filter_of(news.channel);
  const std::set<const GroupEntry*> worse(news.worse.begin(), news.worse.end());
  bool all_acknowledged = true;
  for (const auto* entry : news.firing) {
    const auto& context = context_of(*entry);
    auto& alert = message.alerts.emplace_back(with_present_text(entry->alert, context.evidence));
    entry->address(alert, news.channel, filter);
    // Services do not ring for what is acknowledged, and nobody has acknowledged a later problem.
    const bool is_later =
        (worse.contains(entry) && (news.got_worse || context.is_worse_than_acknowledged)) ||
        (entry->is_known_to(news.channel) &&
         entry->sent_to(news.channel)->page.opened_at > context.acknowledged_at);
    if (!is_later) alert.acknowledged_by = context.acknowledged_by.value_or("");
    all_acknowledged = all_acknowledged && !alert.acknowledged_by.empty();
  }
  message.status = news.firing.empty() ? NotificationStatus::kResolved
                   : all_acknowledged  ? NotificationStatus::kAcknowledged
                                       : NotificationStatus::kFiring;
  const bool is_update = message.kind == NotificationKind::kUpdated;
  const auto& ends = !filter.accepts_resolved() ? Entries() : is_update ? news.updated : ended;
  for (const auto* entry : ends) {
    const auto* const sent = entry->sent_to(news.channel);
    if (!has_ended(*entry) || !(is_update || sent->needs_resolved_message())) continue;
    auto& alert = message.alerts.emplace_back(entry->alert);
    alert.severity = std::max(alert.severity, sent->highest);
    entry->address(alert, news.channel, filter);
  }
  sort(message.alerts, news);
  if (!filter.keeps_incidents || is_update) return message;
  // An alert that fades or is muted must not keep a page open.
  for (const auto* entry : ends) {
    if (has_ended(*entry) || !entry->sent_to(news.channel)->is_known()) continue;
    auto alert = entry->alert;
    entry->address(alert, news.channel, filter);
    alert.resolved = true;
    alert.ends_at = now_.wall;
    alert.summary = message.alerts.front().summary;
    message.alerts.push_back(std::move(alert));
  }
  return message;
}

void GroupStepper::notify(const std::string& channel) {
  const auto news = news_for(channel);
  auto due = find_due(news);
  if (!due.kind) {
    if (!options_.filter_of(channel).takes_updates || !news.has_news()) record_updates(news);
    return;
  }
  const auto ended = ended_with(news);
  auto message = make_message(news, std::move(due), ended);
  record_updates(news);
  if (message.kind != NotificationKind::kUpdated) {
    step_.changed = true;
    if (!message.alerts.empty()) group_.last_sent.insert_or_assign(channel, now_);
    if (!news.better.empty()) record_ends(news, ended);
    record_firing(news);
  }
  if (!news.ringing.empty()) step_.ringing[channel] = news.ringing;
  if (!message.alerts.empty()) step_.messages.push_back(std::move(message));
}

void GroupStepper::mark_firing(GroupEntry& entry, const std::string& channel,
                               bool is_implied) const {
  const auto problem = notified_problem_of(entry.alert);
  const auto [known, is_new] = entry.sent.try_emplace(channel);
  auto& sent = known->second;
  const bool continues = !is_new && sent.state != SentAlert::State::kResolved;
  const bool ended_recently =
      !is_new && !sent.is_implied && now_.steady - sent.at.steady < options_.dedup_window;
  if (!continues) sent.bases.clear();
  sent = {.severity = problem.severity,
          .highest = continues ? std::max(problem.severity, sent.highest) : problem.severity,
          .impact = problem.impact,
          .slowness = problem.slowness,
          .at = now_,
          .is_implied = is_implied,
          .returned = continues ? sent.returned : ended_recently,
          .acknowledgement_shown = context_of(entry).acknowledged_by.has_value(),
          .bases = with_basis(std::move(sent.bases), context_of(entry).basis),
          .page = continues ? std::move(sent.page) : SentPage()};
}

// People need no end of a consequence that was only listed beside its cause.
void GroupStepper::record_firing(const ChannelNews& news) {
  const auto filter = options_.filter_of(news.channel);
  const bool needs_each_end = filter.keeps_groups || filter.keeps_incidents;
  for (auto* entry : news.firing) {
    const auto problem = notified_problem_of(entry->alert);
    const auto is_cause = [&](const GroupEntry* other) {
      const auto cause = notified_problem_of(other->alert);
      return other->incident() == entry->incident() && !is_consequence(cause) &&
             accounts_for(cause, problem) && cause.severity >= problem.severity;
    };
    const bool is_implied = is_consequence(problem) && !needs_each_end &&
                            !entry->is_known_to(news.channel) &&
                            std::ranges::any_of(news.firing, is_cause);
    mark_firing(*entry, news.channel, is_implied);
  }
}

void GroupStepper::record_updates(const ChannelNews& news) {
  for (auto* entry : news.updated) {
    step_.changed = true;
    if (!entry->alert.resolved) {
      mark_firing(*entry, news.channel, true);
      continue;
    }
    auto& sent = entry->sent.at(news.channel);
    sent.end_shown = !sent.is_implied;
    if (sent.is_implied) sent.state = SentAlert::State::kResolved;
  }
}

// What seems over, but still fires, is news again if it holds later.
void GroupStepper::record_ends(const ChannelNews& news, const Entries& ended) {
  using State = SentAlert::State;
  const auto filter = options_.filter_of(news.channel);
  for (auto* entry : ended) {
    auto& sent = entry->sent.at(news.channel);
    sent.state = State::kResolved;
    sent.is_implied = sent.is_implied || !has_ended(*entry);
    sent.at = now_;
  }
  // The channel shows the whole group as resolved now. Pagers close each incident by itself.
  if (!news.firing.empty() || filter.keeps_incidents) return;
  for (auto& [id, entry] : group_.entries) {
    const auto sent = entry.sent.find(news.channel);
    if (has_ended(entry) || sent == entry.sent.end() || !sent->second.is_known() ||
        !(filter.keeps_groups || context_of(entry).muted))
      continue;
    sent->second.state = State::kClosed;
    sent->second.at = now_;
  }
}

void GroupStepper::update_entries() {
  bool is_open = false;
  auto& due = group_.acknowledgements_due;
  if (due && *due <= now_.steady) due.reset();
  for (auto& [id, entry] : group_.entries) {
    const auto& context = context_of(entry);
    const bool muted = context.muted;
    // After a restart, the message waits until the rule has found the problem again.
    const bool is_unconfirmed = context.evidence != Evidence::kFound && !context.cleared_at;
    if (!due && !is_unconfirmed && std::exchange(entry.newly_acknowledged, false))
      step_.changed = true;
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

// A resolved alert is kept to recognize that it fires again, and that its consequences fade.
void GroupStepper::remove_resolved() {
  const auto removed = std::erase_if(group_.entries, [this](const auto& item) {
    const GroupEntry& entry = item.second;
    if (!entry.alert.resolved) return false;
    std::optional<SteadyTime> keep_until;
    for (const auto& [channel, sent] : entry.sent) {
      if (sent.state != SentAlert::State::kResolved) return false;
      const auto window_ends = sent.at.steady + std::max<Duration>(options_.dedup_window, kFades);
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

GroupStep step_group(NotificationGroup& group, const Route& route, const RoutingOptions& options,
                     Now now, const Contexts& contexts, const KnownElsewhere& elsewhere) {
  return GroupStepper(group, route, options, now, contexts).run(elsewhere);
}

NextMessages next_messages(NotificationGroup group, const Route& route,
                           const RoutingOptions& options, Now now, const Contexts& contexts) {
  return GroupStepper(group, route, options, now, contexts).next_messages();
}

}  // namespace etcdmon::alert
