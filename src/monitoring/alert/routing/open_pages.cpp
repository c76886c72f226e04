#include "alert/routing/open_pages.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <tuple>

#include <fmt/format.h>

namespace etcdmon::alert {

using model::Notification;
using model::NotifiedAlert;

namespace {

// Long enough to close forgotten pages by hand. Afterwards, keys agree again with those of other
// monitors.
constexpr std::chrono::days kAvoidForgottenKeys{7};
// The key with "-2" is the NotifiedAlert::page of an emergency.
constexpr int kFirstFurtherPage = 3;

NotifiedAlert as_resolved(NotifiedAlert alert, const std::string& page, WallTime at) {
  if (!page.empty()) alert.page = page;
  alert.resolved = true;
  alert.ends_at = alert.ends_at.value_or(at);
  return alert;
}

/// An alert that the pager shows.
struct Holder {
  NotificationGroup* group = nullptr;
  GroupEntry* entry = nullptr;
  SentAlert* sent = nullptr;

  NotifiedProblem problem() const { return known_problem(*entry, *sent); }
};

/// The pages of one message.
class PageAssigner {
 public:
  PageAssigner(Notification& message, const std::vector<NotificationGroup*>& related,
               std::string key_suffix)
      : message_(message), key_suffix_(std::move(key_suffix)) {
    for (auto* group : related) {
      for (auto& [id, entry] : group->entries) {
        if (!entry.is_known_to(message.channel)) continue;
        const Holder holder{group, &entry, &entry.sent.at(message.channel)};
        by_incident_[entry.incident()].push_back(holder);
        if (group->key == message.group_key) own_.emplace(id, holder);
        ++open_[holder.sent->page.key];
      }
    }
    // A page that this message resolves cannot ring in it.
    for (const auto& alert : message.alerts) {
      if (alert.resolved) open_.try_emplace(model::page_key(alert), 0);
    }
  }

  OpenPages::GroupKeys run(const RingingAlerts& ringing) {
    for (const auto& alert : message_.alerts) {
      const auto reason = ringing.find(alert.id);
      const auto* const holder = holder_of(alert);
      if (holder == nullptr || reason == ringing.end()) continue;
      const bool is_return = reason->second == Ringing::kOutageReturned;
      if (is_return || !has_rung_elsewhere(*holder)) ring(*holder, is_return);
    }
    for (auto& alert : message_.alerts) {
      const auto* const holder = holder_of(alert);
      if (holder == nullptr) continue;
      if (holder->sent->page.key.empty()) join(*holder);
      alert.page = holder->sent->page.key;
    }
    for (auto& [key, alert] : left_) {
      if (open_.at(key) == 0)
        message_.alerts.push_back(as_resolved(std::move(alert), key, message_.created_at));
    }
    for (auto& alert : message_.alerts)
      alert.fires_elsewhere = alert.resolved && open_[model::page_key(alert)] > 0;
    return std::move(changed_);
  }

 private:
  const Holder* holder_of(const NotifiedAlert& alert) const {
    const auto found = own_.find(alert.id);
    return alert.resolved || found == own_.end() ? nullptr : &found->second;
  }

  const std::vector<Holder>& holders_beside(const Holder& holder) const {
    return by_incident_.at(holder.entry->incident());
  }

  // An alert may have several routes to one pager, and a route may send each alert of a problem
  // by itself.
  bool has_rung_elsewhere(const Holder& holder) const {
    NotifiedProblems known;
    for (const auto& other : holders_beside(holder)) {
      const auto& page = other.sent->page;
      if (other.group == holder.group || page.key.empty() || page.outage_ended ||
          other.entry->alert.resolved)
        continue;
      if (holder.group->single_alert || other.entry->alert.id == holder.entry->alert.id)
        known.push_back(other.problem());
    }
    return !needs_new_page(reason_to_send(notified_problem_of(holder.entry->alert), known));
  }

  // All alerts of the problem move to the new page, so that its former one is resolved.
  void ring(const Holder& holder, bool is_return) {
    auto& page = page_opened_for(*holder.entry);
    page.is_return = page.is_return || is_return;
    const auto problem = holder.problem();
    for (const auto& other : holders_beside(holder)) {
      if (is_same_problem(problem, other.problem()) && !other.sent->page.key.empty())
        move(other, page);
    }
    move(holder, page);
  }

  // An alert that is no news belongs to the page that explains it best.
  void join(const Holder& holder) {
    const auto& alert = holder.entry->alert;
    const auto problem = holder.problem();
    const auto fit = [&](const Holder& other) {
      return std::tuple(other.entry->alert.id == alert.id,
                        is_same_problem(problem, other.problem()), !other.entry->alert.resolved,
                        accounts_for(other.problem(), problem), other.sent->page.opened_at);
    };
    const Holder* best = nullptr;
    for (const auto& other : holders_beside(holder)) {
      if (other.sent->page.key.empty() || other.entry->alert.page != alert.page) continue;
      if (best == nullptr || fit(other) > fit(*best)) best = &other;
    }
    move(holder, best == nullptr ? page_opened_for(*holder.entry) : best->sent->page);
  }

  // Problems that begin together ring once.
  SentPage& page_opened_for(const GroupEntry& entry) {
    const auto& first_key = model::page_key(entry.alert);
    const auto [opened, is_new] = opened_.try_emplace(first_key);
    if (!is_new) return opened->second;
    auto key = first_key + key_suffix_;
    for (int number = kFirstFurtherPage; open_.contains(key); ++number)
      key = fmt::format("{}-{}{}", entry.incident(), number, key_suffix_);
    open_.emplace(key, 0);
    opened->second = {.key = std::move(key),
                      .destination = message_.destination,
                      .opened_at = message_.created_at};
    return opened->second;
  }

  void move(const Holder& holder, const SentPage& to) {
    auto& page = holder.sent->page;
    if (page.key == to.key) return;
    if (!page.key.empty()) {
      --open_.at(page.key);
      left_.try_emplace(page.key, holder.entry->alert);
    }
    ++open_.at(to.key);
    page = to;
    changed_.insert(holder.group->key);
  }

  Notification& message_;
  std::string key_suffix_;
  std::map<std::string_view, std::vector<Holder>> by_incident_;
  std::map<std::string_view, Holder> own_;     ///< those of the message's group, by alert id
  std::map<std::string, int> open_;            ///< the number of holders, by key
  std::map<std::string, SentPage> opened_;     ///< in this message, by model::page_key()
  std::map<std::string, NotifiedAlert> left_;  ///< an alert that has left the page, by key
  OpenPages::GroupKeys changed_;
};

// Releases up to 0.9.0 derived the key from the alert, and did not record the destination.
bool adopt_released_pages(GroupEntry& entry, const RoutingOptions& options) {
  bool changed = false;
  for (auto& [channel, sent] : entry.sent) {
    if (!sent.needs_resolved_message() || sent.page != SentPage{}) continue;
    const auto filter = options.filter_of(channel);
    if (!filter.keeps_incidents || !filter.enabled) continue;
    sent.page = {.key = model::page_key(entry.alert), .destination = filter.destination};
    changed = true;
  }
  return changed;
}

// Removes what was sent to destinations that their channels no longer have.
std::map<std::string, SentAlert> take_misplaced(GroupEntry& entry, const RoutingOptions& options) {
  std::map<std::string, SentAlert> misplaced;
  std::erase_if(entry.sent, [&](const auto& item) {
    const auto& [channel, sent] = item;
    const auto& destination = sent.page.destination;
    if (destination.empty() || options.leads_to(channel, destination)) return false;
    misplaced.insert(item);
    return true;
  });
  return misplaced;
}

Notification resolving(const NotifiedAlert& alert, const std::string& channel, const SentPage& page,
                       WallTime at) {
  Notification message;
  message.channel = channel;
  message.destination = page.destination;
  // Not that of the group: the new destination must not wait for this message.
  message.dedup_key = fmt::format("{}-{}", page.key, page.destination);
  message.group_key = message.dedup_key;
  message.status = model::NotificationStatus::kResolved;
  message.kind = model::NotificationKind::kResolved;
  message.alerts = {as_resolved(alert, page.key, at)};
  message.created_at = at;
  return message;
}

}  // namespace

OpenPages::GroupKeys OpenPages::follow_destinations(Groups& groups, const RoutingOptions& options,
                                                    Now now) {
  GroupKeys changed;
  std::set<std::pair<std::string, std::string>> resolved;  // destinations and keys
  for (auto& [key, group] : groups) {
    for (auto& [id, entry] : group.entries) {
      if (adopt_released_pages(entry, options)) changed.insert(key);
      for (auto& [channel, sent] : take_misplaced(entry, options)) {
        changed.insert(key);
        group.last_sent.erase(channel);
        const auto& page = sent.page;
        if (const auto renamed = options.channel_to(page.destination)) {
          group.last_sent.try_emplace(*renamed, sent.at);
          if (!entry.is_known_to(*renamed)) entry.sent.insert_or_assign(*renamed, std::move(sent));
        } else if (sent.needs_resolved_message() && !page.key.empty() &&
                   resolved.emplace(page.destination, page.key).second) {
          retired_.push_back(resolving(entry.alert, channel, page, now.wall));
        }
      }
    }
  }
  return changed;
}

void OpenPages::note_incident(const NotificationGroup& group, GroupEntry& entry,
                              const std::string& incident, const RoutingOptions& options) {
  if (entry.alert.resolved || entry.incident() == incident) return;
  for (auto& [channel, sent] : entry.sent) {
    if (!sent.is_known() || !options.filter_of(channel).keeps_incidents) continue;
    auto& left = left_[{group.key, channel}];
    left.dedup_key = dedup_key_of(group);
    auto& alert = left.alerts.emplace_back(entry.alert);
    if (!sent.page.key.empty()) alert.page = std::exchange(sent.page.key, {});
  }
}

std::vector<Notification> OpenPages::take_left(const Groups& groups, Now now) {
  std::vector<Notification> messages;
  for (auto& [where, left] : std::exchange(left_, {})) {
    const auto& [group_key, channel] = where;
    auto& message = messages.emplace_back();
    message.channel = channel;
    message.group_key = group_key;
    message.dedup_key = left.dedup_key;
    message.kind = model::NotificationKind::kUpdated;
    message.created_at = now.wall;
    // It may replace a message that still waits, so it has everything that fires.
    if (const auto group = groups.find(group_key); group != groups.end()) {
      for (const auto& [id, entry] : group->second.entries) {
        if (!entry.alert.resolved && entry.is_known_to(channel))
          message.alerts.push_back(entry.alert);
      }
    }
    if (message.alerts.empty()) message.status = model::NotificationStatus::kResolved;
    for (auto& alert : left.alerts)
      message.alerts.push_back(as_resolved(std::move(alert), {}, now.wall));
  }
  return messages;
}

OpenPages::GroupKeys OpenPages::assign(Notification& message, const RingingAlerts& ringing,
                                       const std::vector<NotificationGroup*>& related,
                                       const ChannelFilter& pager) const {
  message.destination = pager.destination;
  auto suffix = pager.shares_keys ? "-" + pager.destination : std::string();
  if (state_lost_at_ && message.created_at < *state_lost_at_ + kAvoidForgottenKeys) {
    const auto since = std::chrono::floor<std::chrono::seconds>(*state_lost_at_);
    suffix += fmt::format("-{}", since.time_since_epoch().count());
  }
  return PageAssigner(message, related, std::move(suffix)).run(ringing);
}

}  // namespace etcdmon::alert
