// alert/routing/cluster_alerts.hpp: what follows from all built-in alerts of one cluster, whichever
// groups they are in. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/group.hpp"

namespace etcdmon::alert {

/// Rates cover one minute, and their rules are evaluated a little later.
inline constexpr std::chrono::minutes kFades{2};

struct ClusterAlert {
  const NotificationGroup* group = nullptr;
  const GroupEntry* entry = nullptr;  ///< it fires, or has ended recently
  model::Evidence evidence = model::Evidence::kFound;

  bool is_found() const { return !entry->alert.resolved && evidence == model::Evidence::kFound; }
};
/// An alert that has several routes occurs once for each.
using ClusterAlerts = std::vector<ClusterAlert>;

/// What the channel was sent in other groups about alerts that still fire.
NotifiedProblems known_outside(const ClusterAlerts& alerts, const NotificationGroup& group,
                               const std::string& channel);

/// Until when an alert may end by itself, since its cause has ended:
/// measurements still cover the requests that failed without a quorum, for example. nullopt: it is
/// a problem now.
std::optional<WallTime> fades_until(const ClusterAlerts& alerts, const model::NotifiedAlert& alert,
                                    WallTime now);

/// What held when a channel received its previous message about the cluster. Readers take "still"
/// and "Not resolved" to refer to that message, so only what has continued since may be called so.
class PreviousMessage {
 public:
  PreviousMessage(const ClusterAlerts& alerts, WallTime at);

  /// Call it with each later judgement of the cluster.
  void note_members(const model::Assessment& assessment);
  /// Whether the problem that the alert states now existed then.
  bool had(const model::NotifiedAlert& alert) const;
  bool had_outage() const { return had_outage_; }

 private:
  WallTime at_;
  bool had_outage_ = false;
  std::set<std::string> interrupted_;  ///< ids of alerts that fired, but whose problem was absent
  std::optional<std::vector<std::string>> missing_;  ///< members, at the last judgement
  bool members_changed_ = false;
};

/// Begins the text of a problem that is new to the reader.
inline constexpr std::string_view kNowFiring = "Now firing: ";
/// Begins the text of a problem that can bring back the one that has ended, at any moment.
inline constexpr std::string_view kStillFiring = "Still firing: ";
/// Whether a text of describe_remaining() comes before the good news in the title of a message.
bool leads_title(std::string_view remaining);

/// "Not resolved: s3 of shop is down." for the worst of these alerts, without those that others
/// account for; at most three texts. Those that lead the title come first. `end`: the alert whose
/// end the message reports.
std::vector<std::string> describe_remaining(std::vector<const model::NotifiedAlert*> alerts,
                                            const PreviousMessage* previous = nullptr,
                                            const model::NotifiedAlert* end = nullptr);

/// For a message that is sent before the resolved notification of an outage: the cluster does not
/// "still" work, but "again".
void mention_recovery(model::NotifiedAlert& alert);

}  // namespace etcdmon::alert
