// alert/routing/route.hpp: the tree of routes, what each channel receives, and which alerts are
// muted while another fires.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "alert/routing/mute_time.hpp"
#include "base/clock.hpp"
#include "model/verdict.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

/// While an alert that matches `source` fires, alerts that match `target` and have the same values
/// of the `equal` labels are muted. The rule never mutes an alert that matches both.
struct InhibitRule {
  std::vector<promql::LabelMatcher> source;
  std::vector<promql::LabelMatcher> target;
  std::vector<std::string> equal;
  bool is_default = false;
};

/// A lost quorum mutes its consequences. A backend that is busy or defragments mutes the slow reads
/// of its member. A monitor with problems of its own mutes its alerts about members. These
/// rules apply only where each alert is sent by itself.
std::vector<InhibitRule> default_inhibit_rules();

/// Keeps the sources that fire by their labels: a lookup does not go through all alerts.
class Inhibitor {
 public:
  enum class Rules : std::uint8_t { kAll, kOfUser };

  explicit Inhibitor(std::vector<InhibitRule> rules)
      : sources_(rules.size()), rules_(std::move(rules)) {}

  /// An alert that fires.
  void add(const std::string& alert_id, const promql::Labels& labels);
  /// True if it was a source.
  bool remove(const std::string& alert_id, const promql::Labels& labels);
  /// The id of an alert that mutes an alert with these labels.
  std::optional<std::string> inhibited_by(const promql::Labels& labels,
                                          Rules rules = Rules::kAll) const;

 private:
  /// For each rule: ids of alerts that fire, by the values of the equal labels.
  std::vector<std::map<std::string, std::set<std::string>>> sources_;
  std::vector<InhibitRule> rules_;
};

/// One node of the tree. An alert goes to the first child that matches, and to later ones only past
/// children with `continue_matching`. If no child matches, the alert belongs to this node.
struct Route {
  std::string name;  ///< "root/db-team": part of the keys of its groups, so it must not change
  std::vector<promql::LabelMatcher> matchers;
  std::vector<std::string> channels;  ///< by configured name
  /// Alerts with the same values of these labels share a message. "..." alone: each alert has its
  /// own.
  std::vector<std::string> group_by{"alertname", "cluster"};
  Duration group_wait{0};                             ///< before the first message of a group
  Duration group_interval{std::chrono::seconds(30)};  ///< between messages with less urgent news
  Duration repeat_interval{std::chrono::hours(4)};
  bool continue_matching = false;
  std::vector<std::string> mute_times;     ///< no message is sent in these
  std::vector<std::string> active_times;   ///< if there are any, messages are sent in these only
  std::optional<Duration> escalate_after;  ///< for critical alerts without an acknowledgement
  std::vector<std::string> escalate_to;    ///< channels that are notified then as well
  std::vector<Route> routes;
  /// It is not in the configuration, and applies only if no route before it has matched.
  bool built_in = false;
};

/// Which alerts a channel receives.
struct ChannelFilter {
  model::Severity min_severity = model::Severity::kInfo;
  bool send_resolved = true;
  bool enabled = true;
  bool takes_updates = false;    ///< also of changes that are no reason to notify a person
  bool keeps_groups = false;     ///< needs the end of each Notification::dedup_key
  bool keeps_incidents = false;  ///< by NotifiedAlert::incident
  bool has_digest = false;       ///< once a day, the less severe alerts
  std::string destination{};     ///< of a pager: as Notification::destination
  bool shares_keys = false;      ///< other destinations deduplicate against its pages

  /// As Alertmanager does, which compares plain sets of alerts.
  bool takes_each_alert() const { return keeps_groups && takes_updates; }
  bool accepts_firing(model::Severity severity) const {
    return enabled && severity >= min_severity;
  }
  /// Of an alert that the channel shows as firing, whatever its severity.
  bool accepts_resolved() const { return enabled && send_resolved; }
};

struct RoutingOptions {
  Route root{.name = "root"};
  std::map<std::string, ChannelFilter> channels;  ///< by name; the default is to accept all
  std::vector<InhibitRule> inhibit = default_inhibit_rules();
  std::vector<MuteTime> mute_times;
  /// An alert that fires again within this time after the last message about it waits until then,
  /// unless applications notice it.
  Duration dedup_window{std::chrono::minutes(5)};
  /// Of the clusters that have some, by name.
  std::map<std::string, promql::Labels> cluster_labels{};

  ChannelFilter filter_of(const std::string& channel) const;
  const promql::Labels& labels_of(const std::string& cluster) const;
  /// Whether the channel is enabled, and has this destination.
  bool leads_to(const std::string& channel, const std::string& destination) const;
  /// The first channel that does. nullopt: none.
  std::optional<std::string> channel_to(const std::string& destination) const;
};

/// The nodes that an alert with these labels belongs to, in the order of the tree. Never empty.
std::vector<const Route*> routes_for(const Route& root, const promql::Labels& labels);

/// Adds the channels to which the configured routes can send or escalate an alert of this cluster.
/// `labels`: further ones whose values are known for its alerts.
void add_channels_of_cluster(const Route& root, const std::string& cluster,
                             std::set<std::string>& channels, promql::Labels labels = {});

/// Names of the mute times of the route that apply at this time, or of all its active times if none
/// of these applies. Empty: the route sends messages.
std::vector<std::string> muting_times(const RoutingOptions& options, const Route& route,
                                      WallTime at);

}  // namespace etcdmon::alert
