#include "backup/histories.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "backup/data_loss.hpp"
#include "base/url.hpp"

namespace etcdmon::backup {

namespace {

// Between the clocks of two monitors.
constexpr std::chrono::seconds kClockSkew{2};

struct Activity {
  WallTime from{};
  WallTime until{};
  std::int64_t revision = 0;   // at `from`, or the first one that is still stored
  bool follows_other = false;  // its monitor had been capturing another history until then
};

// What the files show about one cluster ID.
struct Incarnation {
  ClusterId id{};
  std::vector<Activity> activities{};          // its chains and backups, the oldest first
  std::vector<const BackupRecord*> backups{};  // the oldest first
  std::set<std::string_view> names{};
  std::set<std::string_view> peer_urls{};
  std::set<std::string_view> addresses{};  // for clients
  bool is_running = false;

  WallTime from() const { return activities.front().from; }
  WallTime until() const { return std::ranges::max(activities, {}, &Activity::until).until; }
  bool began_empty() const {
    return !backups.empty() && std::ranges::all_of(backups, &BackupRecord::began_empty);
  }
};
using Lineage = std::vector<const Incarnation*>;

bool intersect(const std::set<std::string_view>& one, const std::set<std::string_view>& other) {
  return std::ranges::any_of(one, [&other](std::string_view each) { return other.contains(each); });
}

void add_chains(const std::vector<StoredSegment>& segments, std::map<ClusterId, Incarnation>& all) {
  std::map<Chain, Activity> chains;
  for (const auto& [name, bytes] : segments) {
    auto& chain = chains.try_emplace(name.chain, Activity{name.chain.began, name.until, name.first})
                      .first->second;
    chain.follows_other = name.chain.cause == ChainCause::kRestored;
    chain.until = std::max(chain.until, name.until);
    chain.revision = std::min(chain.revision, name.first);
  }
  for (const auto& [chain, activity] : chains) {
    auto& activities = all[chain.cluster].activities;
    // The later times of the previous chain were those of a clock that was ahead.
    if (chain.cause == ChainCause::kClock && !activities.empty())
      activities.back().until = std::min(activities.back().until, chain.began);
    activities.push_back(activity);
  }
}

std::vector<Incarnation> incarnations_in(const StoredFiles& files, ClusterId running) {
  std::map<ClusterId, Incarnation> by_id;
  add_chains(files.segments, by_id);
  for (const auto& backup : files.backups) {
    if (!backup.cluster_id) continue;
    auto& own = by_id[*backup.cluster_id];
    own.activities.push_back({backup.order_time(), backup.order_time(), backup.revision});
    own.backups.push_back(&backup);
    for (const auto& member : backup.members) {
      own.names.insert(member.name);
      own.peer_urls.insert(member.peer_urls.begin(), member.peer_urls.end());
      for (const auto& url : member.client_urls) own.addresses.insert(split_url(url).address);
    }
  }
  std::vector<Incarnation> all;
  for (auto& [id, each] : by_id) {
    each.id = id;
    each.is_running = id == running;
    std::ranges::sort(each.activities, {}, &Activity::from);
    std::ranges::sort(each.backups, {}, &BackupRecord::order_time);
    all.push_back(std::move(each));
  }
  std::ranges::sort(all, {}, &Incarnation::from);
  return all;
}

bool overlap(const Incarnation& one, const Incarnation& other) {
  for (const auto& own : one.activities) {
    for (const auto& theirs : other.activities)
      if (own.from + kClockSkew < theirs.until && theirs.from + kClockSkew < own.until) return true;
  }
  return false;
}

bool ran_together(const Incarnation& one, const Incarnation& other) {
  if (overlap(one, other)) return true;
  // Backups and idle clusters only alternate. So does a restore that was rolled back, but that has
  // kept the addresses, and began with a snapshot.
  const auto outlasts = [](const Incarnation& first, const Incarnation& second) {
    return first.is_running || first.until() > second.from();
  };
  if (!outlasts(one, other) || !outlasts(other, one)) return false;
  return (one.from() < other.from() ? other : one).began_empty() ||
         (!one.peer_urls.empty() && !other.peer_urls.empty() &&
          !intersect(one.peer_urls, other.peer_urls));
}

// Whether the endpoints led to `other` for a while, and then to `lineage` again.
bool has_returned(const Lineage& lineage, const Lineage& other) {
  const auto& first = *other.front();
  const auto& last = *other.back();
  return std::ranges::any_of(lineage, [&](const Incarnation* own) {
    const auto continues = [&](const Activity& each) {
      return each.from >= last.until() &&
             (each.follows_other || intersect(own->addresses, last.addresses));
    };
    return own->from() < first.from() && !overlap(*own, first) && !overlap(*own, last) &&
           std::ranges::any_of(own->activities, continues);
  });
}

bool ran_together(const Lineage& one, const Lineage& other) {
  return std::ranges::any_of(one, [&other](const Incarnation* own) {
    return std::ranges::any_of(
        other, [own](const Incarnation* theirs) { return ran_together(*own, *theirs); });
  });
}

// How well `later` continues `earlier`: 2 at the same addresses, 1 elsewhere, 0 not at all.
int evidence_of_restore(const Incarnation& earlier, const Incarnation& later) {
  const auto lowest = std::ranges::min(earlier.activities, {}, &Activity::revision).revision;
  if (later.activities.front().revision < std::max<std::int64_t>(lowest, 2)) return 0;
  if (earlier.backups.empty() || later.backups.empty()) return 1;
  const bool fits = std::ranges::any_of(earlier.backups, [&later](const BackupRecord* backup) {
    return !lacks_data_of(*later.backups.front(), *backup);
  });
  if (fits && intersect(earlier.peer_urls, later.peer_urls)) return 2;
  return fits && intersect(earlier.names, later.names) ? 1 : 0;
}

std::vector<Lineage> lineages_of(const std::vector<Incarnation>& incarnations) {
  std::vector<Lineage> lineages;
  for (const auto& later : incarnations) {
    Lineage* best = nullptr;
    // With equal evidence, it continues the cluster that ran last.
    std::pair strongest(1, WallTime::min());
    for (auto& lineage : lineages) {
      if (ran_together(lineage, Lineage{&later})) continue;
      for (const auto* const earlier : lineage) {
        const std::pair evidence(evidence_of_restore(*earlier, later), earlier->until());
        if (evidence >= strongest) {
          strongest = evidence;
          best = &lineage;
        }
      }
    }
    if (best == nullptr) best = &lineages.emplace_back();
    best->push_back(&later);
  }
  return lineages;
}

// 2: it has the ID; 1: a member had one of the endpoints; 0: neither.
int likeness(const Lineage& lineage, const ClusterIdentity& cluster) {
  int best = 0;
  for (const auto* const each : lineage) {
    if (each->is_running) return 2;
    for (const auto& endpoint : cluster.endpoints)
      if (each->addresses.contains(split_url(endpoint).address)) best = 1;
  }
  return best;
}

History history_of(const Lineage& lineage) {
  History history{.from = lineage.front()->from()};
  for (const auto* const each : lineage) {
    history.ids.push_back(each->id);
    history.until = std::max(history.until, each->until());
    if (!each->backups.empty()) history.newest_backup = each->backups.back()->name;
  }
  return history;
}

}  // namespace

Histories find_histories(const StoredFiles& files, const ClusterIdentity& cluster) {
  const auto incarnations = incarnations_in(files, cluster.id);
  const auto lineages = lineages_of(incarnations);
  Histories found;
  std::vector<int> likenesses;
  for (const auto& lineage : lineages) {
    found.all.push_back(history_of(lineage));
    likenesses.push_back(likeness(lineage, cluster));
  }
  for (std::size_t i = 0; i < lineages.size(); ++i) {
    for (std::size_t j = 0; j < lineages.size(); ++j) {
      if (i == j || likenesses[i] > likenesses[j] || !ran_together(lineages[i], lineages[j]))
        continue;
      const bool is_tie = likenesses[i] == likenesses[j];
      if (is_tie && has_returned(lineages[i], lineages[j])) continue;
      // Of two that are equally unlike a third one, neither is of interest.
      if (likenesses[i] < std::ranges::max(likenesses) || has_returned(lineages[j], lineages[i])) {
        found.all[i].is_foreign = true;
      } else {
        found.is_ambiguous = true;
      }
    }
  }
  return found;
}

}  // namespace etcdmon::backup
