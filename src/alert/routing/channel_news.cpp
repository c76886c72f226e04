#include "alert/routing/channel_news.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/incident/consequences.hpp"
#include "alert/routing/remaining_problems.hpp"
#include "alert/rule.hpp"
#include "alert/rules/ended.hpp"

namespace etcdmon::alert {

using model::Impact;
using model::Severity;

namespace {

// How long requests must work again if they failed before within a short time.
constexpr std::chrono::minutes kEmergencyIsOver{1};
// How soon it is known whether a problem that has just ended returns.
constexpr std::chrono::seconds kRecheckReturning{10};

// Its text names all members that do not work.
constexpr std::string_view kNamesLostMembers = "QuorumAtRisk";

bool has_sign(const model::NotifiedAlert& alert, Sign sign) {
  const auto* const rule = find_rule(alert.rule);
  return rule != nullptr && rule->relations.sign == sign;
}

// What a channel knows about an incident.
struct KnownIncident {
  bool fires = false;                         ///< at least one alert that the channel may show
  std::set<std::string_view> firing_rules;    ///< of these
  std::set<std::string_view> notified_rules;  ///< of alerts that were in a title
  bool holds = false;                   ///< the problem of at least one of them was found just now
  bool is_open = false;                 ///< on this channel
  Severity severity = Severity::kInfo;  ///< the highest in the last messages
  bool is_critical = false;             ///< as far as the channel knows
  std::set<std::string_view> lost_members;      ///< that do not work, as far as the channel knows
  WallTime losses_listed_at = WallTime::min();  ///< by a message about kNamesLostMembers
  Impact impact = Impact::kNone;        ///< the worst in the last messages, while it is open
  std::optional<SteadyTime> closed_at;  ///< the newest resolved message
  /// Alerts that have ended and of whose end the channel was not notified.
  std::vector<const GroupEntry*> ended;
  /// Of a problem that returned before: its end is sent when it lasts.
  std::optional<WallTime> ended_again_at;
  Impact ended_impact = Impact::kNone;     ///< the worst of `ended`
  bool has_notified_alert = false;         ///< that still fires, and was not only listed
  bool has_muted_alert = false;            ///< as before, but it is muted now
  bool has_critical_alert = false;         ///< that still fires, and that a message has shown
  std::set<std::string_view> muted_rules;  ///< of alerts that the channel knows
};

class NewsFinder {
 public:
  NewsFinder(NotificationGroup& group, const ChannelView& view,
             const std::map<std::string, AlertContext>& contexts)
      : group_(group), view_(view), contexts_(contexts), news_{.channel = view.channel} {
    for (const auto& [id, entry] : group.entries) {
      const auto* const sent = sent_about(entry);
      if (entry.alert.resolved && sent != nullptr && sent->needs_resolved_message())
        note_end(entry, *sent);
    }
    for (const auto& [id, entry] : group.entries) note(entry);
  }

  ChannelNews run() {
    for (auto& [id, entry] : group_.entries) {
      if (entry.alert.resolved)
        add_resolved(entry);
      else if (is_shown(entry))
        add_firing(entry);
    }
    for (auto* const entry : lost_members_) add_lost_member(*entry);
    return std::move(news_);
  }

 private:
  // Without an incident, each alert is one by itself.
  const std::string& incident_of(const GroupEntry& entry) const {
    const auto& alert = entry.alert;
    return group_.single_alert || alert.incident.empty() ? alert.id : alert.incident;
  }
  const SentAlert* sent_about(const GroupEntry& entry) const {
    const auto found = entry.sent.find(view_.channel);
    return found == entry.sent.end() ? nullptr : &found->second;
  }

  void note_end(const GroupEntry& entry, const SentAlert& sent) {
    auto& incident = incidents_[incident_of(entry)];
    incident.ended.push_back(&entry);
    incident.ended_impact = std::max(incident.ended_impact, sent.impact);
    const auto& alert = entry.alert;
    if (!sent.returned || !alert.ends_at) return;
    if (*alert.ends_at - alert.starts_at > 2 * view_.dedup_window) return;
    auto& at = incident.ended_again_at;
    at = std::max(at.value_or(WallTime::min()), *entry.alert.ends_at);
  }

  // Slow requests after a lost quorum, for example, do not keep its incident open. A slow disk
  // keeps the incident of slow requests open.
  bool is_aftereffect(const GroupEntry& entry, const KnownIncident& incident) const {
    // Programs need the end of each alert.
    if (incident.ended.empty() || view_.filter.keeps_groups) return false;
    // The requests to a member that is down are not known to succeed again.
    const bool is_assumed = contexts_.at(entry.alert.id).assumed;
    const bool fades = fades_after_cause(entry.alert.rule);
    const auto* const sent = sent_about(entry);
    if (is_assumed && (sent == nullptr || sent->joined)) {
      // While a member with a slow disk is down, its reads are not known to be fast again.
      return std::ranges::none_of(incident.ended, [&](const GroupEntry* ended) {
        return ended->alert.subject == entry.alert.subject && !sent_about(*ended)->joined &&
               explains(entry.alert.rule, ended->alert.rule);
      });
    }
    return std::ranges::any_of(incident.ended, [&](const GroupEntry* cause) {
      if (is_assumed && cause->alert.rule == entry.alert.rule) return true;
      return fades && entry.alert.impact < sent_about(*cause)->impact &&
             explains(cause->alert.rule, entry.alert.rule);
    });
  }

  bool is_shown(const GroupEntry& entry) const {
    return view_.in_route && view_.filter.accepts_firing(entry.alert.severity) &&
           !contexts_.at(entry.alert.id).muted;
  }

  void note(const GroupEntry& entry) {
    const auto* const sent = sent_about(entry);
    auto& incident = incidents_[incident_of(entry)];
    const bool is_followed = sent != nullptr && sent->is_firing();
    const auto& context = contexts_.at(entry.alert.id);
    const bool is_known = !context.hidden && !context.assumed && !context.ending;
    const bool may_show = is_shown(entry) && (is_followed || (entry.handed_to.empty() && is_known));
    if (!entry.alert.resolved && may_show && !is_aftereffect(entry, incident)) {
      const bool holds = !context.ending;
      incident.fires = true;
      incident.holds = incident.holds || holds;
      incident.firing_rules.insert(entry.alert.rule);
      if (holds && is_followed && !sent->joined) incident.has_notified_alert = true;
      if (holds && is_followed && sent->shown_critical) incident.has_critical_alert = true;
    }
    if (sent == nullptr) return;
    if (entry.alert.resolved && context.returns && sent->is_firing())
      incident.fires = incident.holds = true;
    if (!entry.alert.resolved && is_followed && context.muted) {
      incident.muted_rules.insert(entry.alert.rule);
      if (!sent->joined) incident.has_muted_alert = true;
    }
    incident.severity = std::max(incident.severity, sent->severity);
    if (sent->is_firing()) {
      // What only joined another incident, which has ended, opens none.
      incident.is_open = incident.is_open || !sent->joined;
      incident.is_critical = incident.is_critical || sent->shown_critical;
      if (has_sign(entry.alert, Sign::kMissing)) incident.lost_members.insert(entry.alert.subject);
      if (!sent->joined) {
        if (entry.alert.rule == kNamesLostMembers)
          incident.losses_listed_at = std::max(incident.losses_listed_at, sent->at.wall);
        incident.impact = std::max(incident.impact, sent->impact);
        incident.notified_rules.insert(entry.alert.rule);
      }
    } else {
      incident.closed_at = std::max(incident.closed_at.value_or(sent->at.steady), sent->at.steady);
    }
  }

  // Whether an alert makes its incident worse than the channel knows. For rules of users, the
  // severity decides, since their effect on applications is not known.
  static bool raises(const GroupEntry& entry, const KnownIncident& incident) {
    return entry.alert.impact > incident.impact ||
           (entry.alert.severity > incident.severity && find_rule(entry.alert.rule) == nullptr);
  }

  static bool is_new_loss(const model::NotifiedAlert& alert, const KnownIncident& incident) {
    return has_sign(alert, Sign::kMissing) && !incident.lost_members.contains(alert.subject) &&
           alert.starts_at >= incident.losses_listed_at;
  }

  // A rise to critical is news for every channel. At a pager, each severity may decide who is
  // woken.
  bool raises_severity(Severity severity, const KnownIncident& incident) const {
    if (severity == Severity::kCritical) return !incident.is_critical;
    return view_.filter.keeps_incidents && severity > incident.severity;
  }

  // Whether the end of an alert is news although others of its incident fire: applications can do
  // more again, or the channel was notified of both.
  bool is_recovery(const GroupEntry& entry, const KnownIncident& incident) const {
    const auto& sent = *sent_about(entry);
    const auto& rule = entry.alert.rule;
    const bool continues = ends_for_cluster(rule) && incident.firing_rules.contains(rule);
    if (continues) return false;
    const auto& context = contexts_.at(entry.alert.id);
    if (!incident.holds || context.is_missing) return false;
    const bool works_again = sent.impact > Impact::kNone && context.incident_impact < sent.impact;
    // "Requests to s2 succeed again" after "requests to s1 fail", if s1 is down now.
    const bool is_known = !sent.joined || (works_again && incident.notified_rules.contains(rule));
    if (works_again || !is_known) return is_known;
    if (incident.has_critical_alert && has_sign(entry.alert, Sign::kMissing)) return true;
    // "The database has space again" is no news while it is full.
    const bool is_explained =
        ends_for_cluster(rule) && std::ranges::any_of(incident.firing_rules, [&](auto cause) {
          return explains(cause, rule);
        });
    return incident.has_notified_alert && !is_explained;
  }

  void add_resolved(GroupEntry& entry) {
    const auto* const sent = sent_about(entry);
    if (sent == nullptr || !sent->needs_resolved_message()) return;
    const auto& incident = incidents_.at(incident_of(entry));
    if (sent->joined && !incident.is_open && !view_.filter.keeps_groups) {
      news_.unnoticed.push_back(&entry);
      return;
    }
    // "s1 is fast again" is not known while it is down.
    const auto& context = contexts_.at(entry.alert.id);
    const bool is_doubtful = context.is_missing && has_sign(entry.alert, Sign::kUnsteady);
    if (context.returns || is_doubtful) {
      delay(view_.now.steady + kRecheckReturning);
      return;
    }
    // The end of a consequence says nothing about an incident of which the cause is muted.
    const bool is_muted = incident.muted_rules.contains(entry.alert.rule);
    const bool is_silent = (sent->joined && incident.has_muted_alert) ||
                           (is_muted && ends_for_cluster(entry.alert.rule));
    if (is_silent || (incident.fires && !is_recovery(entry, incident))) {
      news_.ended.push_back(&entry);
      return;
    }
    if (incident.ended_again_at) {
      const auto lasts = incident.ended_impact > Impact::kSlow
                             ? std::min<Duration>(kEmergencyIsOver, view_.dedup_window)
                             : view_.dedup_window;
      const auto left = *incident.ended_again_at + lasts - view_.now.wall;
      if (left > Duration(0)) {
        delay(view_.now.steady + left);
        return;
      }
    }
    news_.resolved.push_back(&entry);
  }

  void add_firing(GroupEntry& entry) {
    const auto severity = entry.alert.severity;
    const auto* const sent = sent_about(entry);
    const auto& incident = incidents_.at(incident_of(entry));
    if (!incident.fires && is_aftereffect(entry, incident)) {
      news_.aftereffects.push_back(&entry);
      return;
    }
    const auto& context = contexts_.at(entry.alert.id);
    const bool is_present = !context.hidden && !context.ending && !context.assumed;
    const bool gets_worse = is_present && entry.handed_to.empty() && raises(entry, incident);
    // Requests that are slow or fail after a worse problem are news only if they last.
    const auto fades = fades_until(group_, entry.alert, view_.now.wall, view_.dedup_window);
    const auto delay_fading = [&] { delay(view_.now.steady + (*fades - view_.now.wall)); };
    const bool is_more_severe =
        is_present && !gets_worse && entry.handed_to.empty() && raises_severity(severity, incident);
    const bool gets_louder = is_more_severe && !fades;
    if (is_more_severe && fades) delay_fading();
    if (sent != nullptr && sent->is_firing()) {
      news_.known.push_back(&entry);
      if (gets_louder) news_.louder.push_back(&entry);
      if (gets_worse && fades)
        delay_fading();
      else if (gets_worse)
        news_.worse.push_back(&entry);
      else if (severity > sent->severity)
        news_.changed.push_back(&entry);
      if (entry.newly_acknowledged && !sent->acknowledgement_shown && is_present)
        news_.acknowledged.push_back(&entry);
      return;
    }
    if (!entry.handed_to.empty() || !is_present) return;
    if (incident.is_open && !gets_worse) {
      if (gets_louder) news_.louder.push_back(&entry);
      (is_new_loss(entry.alert, incident) ? lost_members_ : news_.joined).push_back(&entry);
      return;
    }
    // So is the same problem again, unless applications notice it.
    const auto window_ends =
        incident.closed_at ? std::optional(*incident.closed_at + view_.dedup_window) : std::nullopt;
    const bool returns = sent != nullptr && entry.alert.impact <= Impact::kSlow &&
                         severity <= incident.severity && !incident.is_open && window_ends &&
                         view_.now.steady < *window_ends;
    if (returns) return delay(*window_ends);
    if (fades) return delay_fading();
    news_.fresh.push_back(&entry);
    if (incident.is_open) news_.raises = true;
  }

  // A member that stops working is news, whatever its incident is. A message about a recovery
  // already lists the members that are still down.
  void add_lost_member(GroupEntry& entry) {
    const bool is_listed = std::ranges::any_of(news_.resolved, [&](const GroupEntry* resolved) {
      return incident_of(*resolved) == incident_of(entry);
    });
    (is_listed ? news_.joined : news_.fresh).push_back(&entry);
    news_.raises = news_.raises || !is_listed;
  }

  void delay(SteadyTime until) {
    news_.delayed_until = std::min(news_.delayed_until.value_or(until), until);
  }

  NotificationGroup& group_;
  const ChannelView& view_;
  const std::map<std::string, AlertContext>& contexts_;
  ChannelNews news_;
  ChannelNews::Entries lost_members_;  ///< new to the channel, in incidents that it knows
  std::map<std::string, KnownIncident> incidents_;  ///< by their keys
};

}  // namespace

bool ChannelNews::has_updates() const {
  const auto not_shown = [this](const GroupEntry* entry) {
    return !entry->sent.at(channel).end_shown;
  };
  return !joined.empty() || !changed.empty() || !unnoticed.empty() ||
         std::ranges::any_of(ended, not_shown);
}

bool ChannelNews::is_urgent() const {
  auto highest = Severity::kInfo;
  for (const auto* entry : known) highest = std::max(highest, entry->sent.at(channel).severity);
  return got_worse() || std::ranges::any_of(fresh, [&](const GroupEntry* entry) {
           return !known.empty() && entry->alert.severity > highest;
         });
}

bool ChannelNews::got_worse() const {
  return !worse.empty() || !louder.empty() || raises;
}

bool ChannelNews::opens_incident() const {
  return !fresh.empty() && !got_worse();
}

std::string ChannelNews::acknowledged_by(
    const std::map<std::string, AlertContext>& contexts) const {
  std::set<std::string> names;
  for (const auto* entry : acknowledged) {
    if (const auto& by = contexts.at(entry->alert.id).acknowledged_by) names.insert(*by);
  }
  return fmt::format("{}", fmt::join(names, " and "));
}

ChannelNews find_news(NotificationGroup& group, const ChannelView& view,
                      const std::map<std::string, AlertContext>& contexts) {
  return NewsFinder(group, view, contexts).run();
}

}  // namespace etcdmon::alert
