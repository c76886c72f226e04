// From events to groups, and from groups to the messages that are due.
#include "alert/routing/notification_router.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "alert/data_loss.hpp"
#include "alert/engine_state.hpp"
#include "alert/headline/headline.hpp"
#include "alert/headline/problem.hpp"
#include "alert/routing/route_filter.hpp"
#include "alert/rule.hpp"
#include "alert/rules/ended.hpp"
#include "base/assert.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

// After a restart, a reminder waits until it is known whether its problem continues.
constexpr std::chrono::minutes kEvaluated{1};
// A cluster that was removed from the configuration is not judged again.
constexpr std::chrono::minutes kJudgementCounts{10};
// As routes name it in the configuration.
constexpr const char* kNoChannel = "none";

using model::AlertEvent;
using model::AlertState;
using model::Evidence;
using model::Severity;

// "root/dba{alertname="NoLeader",cluster="prod"}"
std::string group_key(const Route& route, const std::map<std::string, std::string>& labels,
                      const std::string& alert_id) {
  std::string key = route.name + "{";
  const char* separator = "";
  for (const auto& [name, value] : labels) {
    key += fmt::format("{}{}=\"{}\"", separator, name, value);
    separator = ",";
  }
  return key + (alert_id.empty() ? "}" : "}#" + alert_id);
}

// The first key of the alert's page. An emergency does not share a page with lesser problems, so
// that its page is resolved when it ends.
std::string page_of(const model::NotifiedAlert& alert, const IncidentRecord& incident) {
  // Users who acknowledged that a certificate would expire must learn that it has.
  const auto is_emergency = [](std::string_view rule, std::string_view subject) {
    return impact_of(rule, subject) >= model::Impact::kWritesFail ||
           kind_of(rule, subject) == HeadlineKind::kCertificateExpired;
  };
  const auto label = [&incident](const char* name) {
    const auto found = incident.opened_by.find(name);
    return found == incident.opened_by.end() ? std::string() : found->second;
  };
  const bool is_same =
      is_emergency(alert.rule, alert.subject) == is_emergency(label("alertname"), label("subject"));
  return is_same ? std::string() : incident.incident.key + "-2";
}

// An alert knows only its own outage. Empty unless the incident had others.
std::string describe_total(const model::Alert& ended, const model::Incident& incident, Now now) {
  const auto& outages = incident.outages;
  if (ref_of(ended.rule, ended.subject).kind != ProblemKind::kNoQuorum || !outages ||
      outages->ongoing_since)
    return {};
  const auto own = ended.cleared_at.value_or(now.wall) - ended.pending_since - ended.paused;
  const auto total = outages->total(now.wall);
  if (outages->ended.size() < 2 || human_duration(total) == human_duration(own)) return {};
  return fmt::format(" The outages of this incident total {}{}.",
                     incident.is_end_unobserved ? "at least " : "", human_duration(total));
}

// A problem of the cluster ends with the last of its members' alerts. A channel may know only an
// earlier one, whose resolved notification has waited and must state the whole duration.
bool extend_earlier_ends(const model::Alert& last, NotificationGroup& group) {
  if (!last.cleared_at || scope_of(last.rule) != Scope::kCluster ||
      !last.labels->contains("member_id"))
    return false;
  bool changed = false;
  for (auto& [id, entry] : group.entries) {
    auto& alert = entry.alert;
    if (!alert.resolved || alert.rule != last.rule || alert.cluster != last.cluster ||
        alert.ends_at >= last.cleared_at)
      continue;
    alert.summary = with_duration(alert.summary, alert.rule, *last.cleared_at - alert.starts_at);
    changed = true;
  }
  return changed;
}

// Empty unless `labels` only adds some to those with which the alert was first sent.
promql::Labels first_labels_of(const GroupEntry& entry, const promql::Labels& labels) {
  const auto& first = entry.first_labels.empty() ? entry.alert.labels : entry.first_labels;
  return first != labels && std::ranges::includes(labels, first) ? first : promql::Labels();
}

void index(const Route& route, std::map<std::string, const Route*>& routes) {
  routes.emplace(route.name, &route);
  for (const auto& child : route.routes) index(child, routes);
}

}  // namespace

NotificationRouter::NotificationRouter(RoutingOptions options)
    : options_(std::move(options)), inhibitor_(options_.inhibit) {
  index(options_.root, routes_);
}

void NotificationRouter::handle(const AlertEvent& event, Now now) {
  const auto& alert = event.alert;
  if (alert.state == AlertState::kPending) {
    pending_.insert(alert.id);
    return;
  }
  pending_.erase(alert.id);
  if (alert.state == AlertState::kResolved) {
    const auto found = firing_.find(alert.id);
    if (found == firing_.end()) return;
    found->second.alert = alert;
    add_cluster_labels(found->second.alert, options_.labels_of(alert.cluster));
    resolve(alert.id, now);
    return;
  }
  auto [entry, is_new] = firing_.try_emplace(alert.id);
  auto& firing = entry->second;
  const auto labels_before = firing.alert.labels;
  // Whoever has acknowledged the earlier loss does not know about this one.
  if (reports_another_loss(firing.alert, alert)) acknowledgements_.remove(alert.id);
  firing.alert = alert;
  // New routes apply before the engine has the new labels of its cluster.
  add_cluster_labels(firing.alert, options_.labels_of(alert.cluster));
  if (!is_new && firing.alert.labels != labels_before) inhibitor_.remove(alert.id, *labels_before);
  inhibitor_.add(alert.id, *firing.alert.labels);
  // Routes match labels, and the severity is one of them.
  rejoin_groups(firing, now);
}

// The alert has another route now. Channels that are notified there too are not notified again; the
// others still receive its end.
void NotificationRouter::leave_group(FiringAlert& firing, const std::set<std::string>& joined,
                                     const std::string& key, Now now) {
  const auto& id = firing.alert.id;
  auto& left = groups_.at(key).entries.at(id);
  if (const auto* const incident = incidents_.find_record(firing.alert.incident))
    pages_.note_incident(groups_.at(key), left, incident->incident.key, options_);
  left.handed_to.clear();
  for (const auto& new_key : joined) {
    const auto& route = route_named(groups_.at(new_key).route);
    auto& entry = groups_.at(new_key).entries.at(id);
    for (const auto& channel : route.channels) {
      if (!filter_on(route, channel, options_).accepts_firing(firing.alert.severity)) continue;
      left.handed_to.push_back(channel);
      const auto sent = left.sent.find(channel);
      if (sent == left.sent.end() || !sent->second.is_known() ||
          options_.filter_of(channel).keeps_groups)
        continue;
      auto [known, is_new] = entry.sent.try_emplace(channel, sent->second);
      if (!is_new && !known->second.is_known()) known->second = sent->second;
      sent->second.state = SentAlert::State::kResolved;
    }
  }
  if (left.handed_to.empty()) left.handed_to.emplace_back(kNoChannel);
  auto before = std::exchange(left.alert, to_notified(firing.alert));
  left.alert.incident = std::move(before.incident);
  left.alert.page = std::move(before.page);
  left.alert.incident_id = std::move(before.incident_id);
  firing.groups.insert(key);
  changed_groups_.insert(key);
  schedule(key, now.steady);
}

void NotificationRouter::update(const model::Alert& alert, Now now) {
  const auto found = firing_.find(alert.id);
  if (found == firing_.end()) return;
  auto& firing = found->second;
  // A consequence of a problem that has ended may belong to the incident of another one now.
  if (!alert.incident.empty() && alert.incident != firing.alert.incident) {
    firing.alert.incident = alert.incident;
    rejoin_groups(firing, now);
  }
  firing.alert.paused = alert.paused;
  firing.alert.returned_at = alert.returned_at;
  firing.alert.member_state = alert.member_state;
  firing.alert.is_end_unobserved = alert.is_end_unobserved;
  const bool has_same_end =
      std::exchange(firing.alert.cleared_at, alert.cleared_at) == alert.cleared_at;
  const bool turned = std::exchange(firing.alert.evidence, alert.evidence) != alert.evidence;
  if (turned || (!has_same_end && stops_writes(alert.rule))) schedule_cluster(alert.cluster, now);
  const auto shows_same = [&alert](const auto& shown) {
    return alert.value == shown.value && alert.summary == shown.summary &&
           alert.detail == shown.detail;
  };
  const bool has_same_cause = std::exchange(firing.alert.cause, alert.cause) == alert.cause;
  if (!turned && has_same_end && has_same_cause && shows_same(firing.alert) &&
      *alert.next == *firing.alert.next)
    return;
  const auto copy_texts = [&alert](auto& shown) {
    shown.summary = alert.summary;
    shown.detail = alert.detail;
    shown.value = alert.value;
    shown.threshold = alert.threshold;
  };
  copy_texts(firing.alert);
  firing.alert.next = alert.next;
  for (const auto& key : firing.groups) {
    if (!has_same_end && extend_earlier_ends(alert, groups_.at(key))) changed_groups_.insert(key);
    auto& shown = groups_.at(key).entries.at(alert.id).alert;
    const double slowness_before = notified_problem_of(shown).slowness;
    copy_texts(shown);
    shown.next = *alert.next;
    const double slowness = notified_problem_of(shown).slowness;
    if (turned || (slowness > slowness_before && slowness >= kSlowdownAsNews))
      schedule(key, now.steady);
  }
}

void NotificationRouter::set_basis(const model::Alert& alert, const Basis& basis, Now now) {
  const auto found = firing_.find(alert.id);
  if (found == firing_.end() || found->second.basis == basis) return;
  auto& firing = found->second;
  firing.basis = basis;
  firing.basis_since = now.steady;
  for (const auto& key : firing.groups) schedule(key, now.steady);
}

void NotificationRouter::rejoin_groups(FiringAlert& firing, Now now) {
  const auto groups_before = std::exchange(firing.groups, {});
  const auto first_labels =
      groups_before.empty()
          ? promql::Labels()
          : first_labels_of(groups_.at(*groups_before.begin()).entries.at(firing.alert.id),
                            *firing.alert.labels);
  const auto* const incident = incidents_.find_record(firing.alert.incident);
  ETCDMON_ASSERT(incident != nullptr);
  for (const auto* route : routes_for(options_.root, *firing.alert.labels))
    join_group(*route, *incident, firing, now);
  const auto joined = firing.groups;
  for (const auto& key : groups_before) {
    if (!joined.contains(key)) leave_group(firing, joined, key, now);
  }
  for (const auto& key : firing.groups)
    groups_.at(key).entries.at(firing.alert.id).first_labels = first_labels;
}

// All alerts of an incident are in the group of the one that opened it.
void NotificationRouter::join_group(const Route& route, const IncidentRecord& incident,
                                    FiringAlert& firing, Now now) {
  const auto& alert = firing.alert;
  const bool single = route.group_by.size() == 1 && route.group_by.front() == "...";
  std::map<std::string, std::string> labels;
  for (const auto& name : route.group_by) {
    if (single) break;
    const auto found = incident.opened_by.find(name);
    labels[name] = found == incident.opened_by.end() ? std::string() : found->second;
  }
  const auto key = group_key(route, labels, single ? alert.id : std::string());
  auto [item, is_new] = groups_.try_emplace(key);
  auto& group = item->second;
  if (is_new) {
    group.key = key;
    group.route = route.name;
    group.labels = labels;
    group.single_alert = single;
    group.created_at = now;
  }
  auto& entry = group.entries[alert.id];
  if (!is_new) pages_.note_incident(group, entry, incident.incident.key, options_);
  if (find_rule(alert.rule) != nullptr) groups_by_cluster_[alert.cluster].keys.insert(key);
  for (auto& [channel, sent] : entry.sent) sent.end_shown = false;
  auto shown = to_notified(alert);
  shown.incident = incident.incident.key;
  shown.page = page_of(shown, incident);
  shown.incident_id = incident.incident.id;
  // After a restart, all alerts join their groups again: most of these are saved as they are.
  if (is_new || shown != entry.alert || !entry.handed_to.empty()) changed_groups_.insert(key);
  entry.alert = std::move(shown);
  entry.handed_to.clear();
  firing.groups.insert(key);
  schedule(key, now.steady);
}

void NotificationRouter::resolve(const std::string& alert_id, Now now) {
  const auto found = firing_.find(alert_id);
  const auto firing = std::move(found->second);
  firing_.erase(found);
  pass_on_acknowledgement(firing.alert, now);
  for (const auto& key : firing.groups) {
    auto& entry = groups_.at(key).entries.at(alert_id);
    auto& shown = entry.alert;
    const bool has_text = firing.alert.state == AlertState::kResolved;
    shown.summary = has_text ? firing.alert.summary : forgotten_text(shown.rule, shown.cluster);
    if (const auto* const incident = incidents_.find(firing.alert.incident))
      shown.summary += describe_total(firing.alert, *incident, now);
    shown.detail = has_text ? firing.alert.detail : std::string();
    shown.next = {};
    shown.resolved = true;
    shown.ends_at = now.wall;
    entry.end_refuted_at.reset();
    if (const auto cluster = groups_by_cluster_.find(shown.cluster);
        cluster != groups_by_cluster_.end())
      cluster->second.may_have_ends = true;
    changed_groups_.insert(key);
    schedule(key, now.steady);
  }
  if (find_rule(firing.alert.rule) != nullptr) schedule_cluster(firing.alert.cluster, now);
  // Alerts that this one inhibited may be due.
  if (inhibitor_.remove(alert_id, *firing.alert.labels)) schedule_all(now);
}

void NotificationRouter::note_judgement(const std::string& cluster,
                                        const model::Assessment& assessment) {
  const auto of_cluster = groups_by_cluster_.find(cluster);
  if (of_cluster == groups_by_cluster_.end()) return;
  for (auto at = previous_messages_.lower_bound({cluster, {}});
       at != previous_messages_.end() && at->first.first == cluster; ++at)
    at->second.note_members(assessment);
  if (!std::exchange(of_cluster->second.may_have_ends, false)) return;
  for (const auto& key : of_cluster->second.keys) {
    for (auto& [id, entry] : groups_.at(key).entries) {
      if (!entry.alert.resolved || entry.alert.cluster != cluster) continue;
      of_cluster->second.may_have_ends = true;
      const bool is_refuted = refutes_end(assessment, entry.alert);
      entry.end_refuted_at = is_refuted ? std::optional(assessment.at.steady) : std::nullopt;
    }
  }
}

void NotificationRouter::note_removed_member(const std::string& cluster, MemberId member) {
  const auto concerns_it = [&](const model::NotifiedAlert& alert) {
    const auto id = alert.labels.find("member_id");
    return alert.cluster == cluster && id != alert.labels.end() && id->second == to_hex(member) &&
           scope_of(alert.rule) == Scope::kSubject;
  };
  for (auto& [key, group] : groups_) {
    for (auto& [id, entry] : group.entries) {
      auto& alert = entry.alert;
      if (!alert.resolved || !alert.ends_at || !concerns_it(alert)) continue;
      alert.summary =
          left_text(alert.rule, alert.subject, cluster, {*alert.ends_at - alert.starts_at});
      changed_groups_.insert(key);
    }
  }
}

void NotificationRouter::schedule(const std::string& group_key, SteadyTime at) {
  due_.add(group_key, at);
}

void NotificationRouter::schedule_cluster(const std::string& cluster, Now now) {
  const auto of_cluster = groups_by_cluster_.find(cluster);
  if (of_cluster == groups_by_cluster_.end()) return;
  for (const auto& key : of_cluster->second.keys) schedule(key, now.steady);
}

void NotificationRouter::schedule_all(Now now) {
  for (const auto& [key, group] : groups_) schedule(key, now.steady);
}

std::optional<SteadyTime> NotificationRouter::next_due() const {
  return due_.next();
}

NotificationRouter::Step NotificationRouter::step(Now now) {
  Step step;
  while (const auto key = due_.take(now.steady)) step_group(*key, now, step);
  for (auto& message : step.notifications) {
    if (options_.filter_of(message.channel).keeps_incidents) continue;
    // A resolved message would close the incident that another group keeps open under this key.
    std::erase_if(message.alerts, [&](const model::NotifiedAlert& alert) {
      return alert.resolved && is_open_under(message, alert.id);
    });
    for (auto& alert : message.alerts)
      alert.fires_elsewhere = alert.resolved && fires_elsewhere(alert, message.channel);
  }
  for (auto& message : pages_.take_left(groups_, now)) {
    address(message, {});
    step.notifications.push_back(std::move(message));
  }
  std::ranges::move(pages_.take_retired(), std::back_inserter(step.notifications));
  // A message of one group may have changed the pages of others.
  for (const auto& key : std::exchange(changed_groups_, {})) {
    if (const auto group = groups_.find(key); group != groups_.end())
      step.changed[key] = group->second;
  }
  step.incidents = incidents_.take_changes();
  step.acknowledgements = acknowledgements_.take_changes();
  std::erase_if(step.notifications, [](const auto& message) { return message.alerts.empty(); });
  silences_.remove_old(now.wall);
  return step;
}

bool NotificationRouter::is_open_under(const model::Notification& message,
                                       const std::string& alert_id) const {
  const auto firing = firing_.find(alert_id);
  return firing != firing_.end() &&
         std::ranges::any_of(firing->second.groups, [&](const std::string& key) {
           const auto& group = groups_.at(key);
           return group.entries.at(alert_id).is_known_to(message.channel) &&
                  dedup_key_of(group) == message.dedup_key;
         });
}

// Whether another group keeps the alert open.
bool NotificationRouter::fires_elsewhere(const model::NotifiedAlert& alert,
                                         const std::string& channel) const {
  const auto firing = firing_.find(alert.id);
  return firing != firing_.end() &&
         std::ranges::any_of(firing->second.groups, [&](const std::string& key) {
           return groups_.at(key).entries.at(alert.id).is_known_to(channel);
         });
}

ClusterAlerts NotificationRouter::alerts_of(const std::string& cluster) const {
  ClusterAlerts alerts;
  const auto of_cluster = groups_by_cluster_.find(cluster);
  if (of_cluster == groups_by_cluster_.end()) return alerts;
  for (const auto& key : of_cluster->second.keys) {
    const auto& group = groups_.at(key);
    for (const auto& [id, entry] : group.entries) {
      if (entry.alert.cluster != cluster || find_rule(entry.alert.rule) == nullptr) continue;
      const auto* const firing = find_firing(id);
      alerts.push_back({&group, &entry, firing == nullptr ? Evidence::kFound : firing->evidence});
    }
  }
  return alerts;
}

Contexts NotificationRouter::contexts_of(const NotificationGroup& group, Now now) const {
  const bool muted = !muted_by_route(route_named(group.route), now.wall).empty();
  Contexts contexts;
  std::map<std::string_view, ClusterAlerts> clusters;
  for (const auto& [id, entry] : group.entries) {
    const auto& alert = entry.alert;
    auto& context = contexts[id];
    context.muted = muted || is_muted_by_user(alert.labels, now.wall);
    context.is_consequence = inhibitor_.inhibited_by(alert.labels).has_value();
    const auto* const incident = incidents_.find(alert.incident_id);
    context.is_cause = incident != nullptr && incident->cause == id;
    // It may fire again in another group.
    context.is_end_refuted = alert.resolved && entry.end_refuted_at &&
                             now.steady - *entry.end_refuted_at < kJudgementCounts;
    if (const auto firing = firing_.find(id); firing == firing_.end()) {
      context.is_end_in_doubt = pending_.contains(id);
    } else {
      context.evidence = firing->second.alert.evidence;
      const auto& current = firing->second.alert;
      context.found_since = current.returned_at.value_or(current.pending_since);
      context.cleared_at = current.cleared_at;
      context.basis = firing->second.basis;
      context.basis_since = firing->second.basis_since;
      if (ref_of(alert.rule, {}).kind == ProblemKind::kOther) continue;
      const auto [others, is_new] = clusters.try_emplace(alert.cluster);
      if (is_new) others->second = alerts_of(alert.cluster);
      context.fades_until = fades_until(others->second, alert, now.wall);
    }
  }
  add_acknowledgements(group, now, contexts);
  return contexts;
}

void NotificationRouter::step_group(const std::string& key, Now now, Step& step) {
  const auto found = groups_.find(key);
  if (found == groups_.end()) return;
  auto& group = found->second;
  const auto& route = route_named(group.route);
  const auto contexts = contexts_of(group, now);
  for (const auto& [id, context] : contexts) {
    if (const auto& ends = context.acknowledgement_ends)
      schedule(key, now.steady + (*ends - now.wall));
  }
  std::set<std::string> clusters;
  for (const auto& [id, entry] : group.entries) clusters.insert(entry.alert.cluster);
  auto result = alert::step_group(group, route, options_, now, contexts,
                                  [&](const std::string& cluster, const std::string& channel) {
                                    return known_outside(alerts_of(cluster), group, channel);
                                  });
  if (result.next_due) schedule(key, *result.next_due);
  for (auto& message : result.messages) {
    relate_to_previous(message);
    address(message, result.ringing[message.channel]);
  }
  const bool changed = changed_groups_.erase(key) > 0 || result.changed;
  std::ranges::move(result.messages, std::back_inserter(step.notifications));
  for (const auto& [id, entry] : group.entries) clusters.erase(entry.alert.cluster);
  for (const auto& cluster : clusters) {
    const auto of_cluster = groups_by_cluster_.find(cluster);
    if (of_cluster == groups_by_cluster_.end()) continue;
    of_cluster->second.keys.erase(key);
    if (of_cluster->second.keys.empty()) groups_by_cluster_.erase(of_cluster);
  }
  const bool is_finished = group.entries.empty();
  if (changed) step.changed[key] = is_finished ? std::nullopt : std::optional(group);
  if (is_finished) groups_.erase(found);
}

bool NotificationRouter::is_muted_by_user(const promql::Labels& labels, WallTime at) const {
  return !silences_.matching(labels, at).empty() ||
         inhibitor_.inhibited_by(labels, Inhibitor::Rules::kOfUser);
}

std::string NotificationRouter::muted_by_route(const Route& route, WallTime at) const {
  const auto times = muting_times(options_, route, at);
  if (times.empty()) return {};
  if (std::ranges::find(route.mute_times, times.front()) != route.mute_times.end())
    return "mute time " + times.front();
  return "outside the active times of " + route.name;
}

const Route& NotificationRouter::route_named(const std::string& name) const {
  const auto found = routes_.find(name);
  return found == routes_.end() ? options_.root : *found->second;
}

void NotificationRouter::restore(Saved saved, Now now) {
  if (saved.state_lost_at) pages_.set_state_lost(*saved.state_lost_at);
  incidents_.restore(std::move(saved.incidents));
  for (auto& group : saved.groups) {
    const auto key = group.key;
    for (const auto& [id, entry] : group.entries) {
      if (find_rule(entry.alert.rule) != nullptr)
        groups_by_cluster_[entry.alert.cluster].keys.insert(key);
      if (entry.alert.resolved) continue;
      auto& firing = firing_[id];
      firing.groups.insert(key);
      firing.alert.id = id;
      firing.alert.labels = entry.alert.labels;
      firing.alert.severity = entry.alert.severity;
    }
    const auto due = now.steady + kEvaluated - route_named(group.route).repeat_interval;
    for (auto& [channel, last] : group.last_sent) last.steady = std::max(last.steady, due);
    groups_.insert_or_assign(key, std::move(group));
    schedule(key, now.steady);
  }
  follow_destinations(now);
  for (auto& silence : saved.silences) silences_.put(std::move(silence));
  for (const auto& ack : saved.acknowledgements) acknowledgements_.restore(ack);
}

void NotificationRouter::follow_destinations(Now now) {
  changed_groups_.merge(pages_.follow_destinations(groups_, options_, now));
}

std::vector<std::string> NotificationRouter::firing_ids() const {
  std::vector<std::string> ids;
  ids.reserve(firing_.size());
  for (const auto& [id, firing] : firing_) ids.push_back(id);
  std::ranges::sort(ids);
  return ids;
}

void NotificationRouter::resolve_missing(const std::set<std::string>& active, Now now) {
  for (const auto& id : firing_ids()) {
    if (!active.contains(id)) resolve(id, now);
  }
}

void NotificationRouter::reload(RoutingOptions options, Now now) {
  options_ = std::move(options);
  routes_.clear();
  index(options_.root, routes_);
  inhibitor_ = Inhibitor(options_.inhibit);
  follow_destinations(now);
  for (const auto& id : firing_ids())
    handle({AlertEvent::What::kFiring, firing_.at(id).alert, now.wall}, now);
  schedule_all(now);
}

}  // namespace etcdmon::alert
