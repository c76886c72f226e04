#include "backup/rivals.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

namespace etcdmon::backup {

namespace {

// The cluster had reached `revision` at about that time.
struct Sighting {
  WallTime at{};
  std::int64_t revision = 0;
  std::string_view mark{};  // empty: unknown
  bool is_late = false;     // it reached that revision at another time
};

struct Timeline {
  std::vector<Sighting> sightings{};
  WallTime until{};
  std::int64_t last = 0;
};
using Timelines = std::map<Chain, Timeline>;
using ChainTimeline = Timelines::value_type;

Timelines timelines_of(const StoredFiles& files) {
  Timelines all;
  for (const auto& [name, bytes] : files.segments) {
    auto& own = all[name.chain];
    own.sightings.push_back({name.until, name.last, name.mark, name.is_late()});
    own.until = std::max(own.until, name.until);
    own.last = std::max(own.last, name.last);
  }
  // An idle cluster adds no segments, so only its backups show that it still runs. Its first
  // segment, which its first backup replaces, may be deleted already.
  for (auto backup = files.backups.rbegin(); backup != files.backups.rend(); ++backup) {
    if (!backup->chain) continue;
    auto& own = all.try_emplace(*backup->chain, Timeline{.last = backup->revision}).first->second;
    if (backup->revision != own.last) continue;
    own.sightings.push_back({backup->taken_at, backup->revision});
    own.until = std::max(own.until, backup->taken_at);
  }
  return all;
}

// Whether `slow`, which was running already, had a lower revision well after `fast` had a higher.
bool falls_behind(const ChainTimeline& slow, const ChainTimeline& fast) {
  std::map<std::int64_t, WallTime> reached;
  for (const auto& each : fast.second.sightings)
    if (!each.is_late && each.at >= slow.first.began) reached.emplace(each.revision, each.at);
  return std::ranges::any_of(slow.second.sightings, [&reached](const Sighting& each) {
    const auto higher = reached.upper_bound(each.revision);
    return higher != reached.end() && higher->second + kShortestRivalry < each.at;
  });
}

bool have_different_marks(const Timeline& one, const Timeline& other) {
  std::map<std::int64_t, std::string_view> marks;
  for (const auto& each : one.sightings) marks.emplace(each.revision, each.mark);
  return std::ranges::any_of(other.sightings, [&marks](const Sighting& each) {
    const auto same = marks.find(each.revision);
    return same != marks.end() && !same->second.starts_with(each.mark) &&
           !each.mark.starts_with(same->second);
  });
}

bool are_rivals(const ChainTimeline& earlier, const ChainTimeline& later) {
  const auto both_run = std::max(earlier.first.began, later.first.began) + kShortestRivalry;
  if (earlier.first.cluster != later.first.cluster || earlier.second.until <= both_run)
    return false;
  return denies(later.first, earlier.first) || falls_behind(earlier, later) ||
         falls_behind(later, earlier) || have_different_marks(earlier.second, later.second);
}

// The chains of one ID that have a rival, by ID.
std::map<ClusterId, std::set<Chain>> find_rival_chains(const Timelines& all) {
  std::map<ClusterId, std::set<Chain>> found;
  for (auto earlier = all.begin(); earlier != all.end(); ++earlier) {
    // After the clock was set back, the same times occur again.
    for (auto later = std::next(earlier);
         later != all.end() && later->first.cause != ChainCause::kClock; ++later) {
      if (are_rivals(*earlier, *later))
        found[later->first.cluster].insert({earlier->first, later->first});
    }
  }
  return found;
}

// Decides about the files of one shared ID. Those from before the first rival began belong to the
// chain that it met.
class Ownership {
 public:
  Ownership(const Timelines& all, const std::set<Chain>& rivals, const ClusterIdentity& cluster,
            const BackupRecord* named)
      : first_(*rivals.begin()),
        shared_since_(std::next(rivals.begin())->began),
        chains_(cluster.chains.begin(), cluster.chains.end()),
        named_(cluster.backup) {
    std::set<Chain> older{first_};
    for (const auto& [chain, timeline] : all)
      if (chain < first_ && timeline.until <= first_.began) older.insert(chain);
    if (named != nullptr && !(named->chain && chains_.contains(*named->chain))) {
      chains_.clear();
      if (named->chain) chains_.insert(*named->chain);
      if (is_older(*named) || (named->chain && older.contains(*named->chain)))
        chains_.insert(first_);
    }
    if (chains_.contains(first_)) chains_.merge(older);
  }

  bool has(const Chain& chain) const { return chain.cluster != first_.cluster || owns(chain); }
  bool has(const BackupRecord& backup) const {
    return backup.cluster_id != first_.cluster || backup.name == named_ ||
           (backup.chain && owns(*backup.chain)) || (is_older(backup) && owns(first_));
  }

 private:
  bool owns(const Chain& chain) const { return chains_.contains(chain); }
  bool is_older(const BackupRecord& backup) const {
    return backup.taken_at < (backup.chain ? first_.began : shared_since_);
  }

  Chain first_;
  WallTime shared_since_;
  std::set<Chain> chains_;
  std::string_view named_;
};

History history_of_chain(const ChainTimeline& chain, const std::vector<BackupRecord>& backups) {
  const auto newest = std::ranges::find(backups, std::optional(chain.first), &BackupRecord::chain);
  return {.ids = {chain.first.cluster},
          .from = chain.first.began,
          .until = chain.second.until,
          .newest_backup = newest == backups.end() ? "" : newest->name};
}

History move_foreign(ClusterId id, const Ownership& own, StoredFiles& files, StoredFiles& foreign) {
  History history{.ids = {id}, .from = WallTime::max(), .is_foreign = true};
  const auto add_time = [&history](WallTime time) {
    history.from = std::min(history.from, time);
    history.until = std::max(history.until, time);
  };
  for (auto& backup : std::exchange(files.backups, {})) {
    const bool is_own = own.has(backup);
    if (!is_own) add_time(backup.taken_at);
    if (!is_own && history.newest_backup.empty()) history.newest_backup = backup.name;
    (is_own ? files : foreign).backups.push_back(std::move(backup));
  }
  for (auto& segment : std::exchange(files.segments, {})) {
    const bool is_own = own.has(segment.name.chain);
    if (!is_own) add_time(segment.name.until);
    (is_own ? files : foreign).segments.push_back(std::move(segment));
  }
  return history;
}

}  // namespace

bool denies(const Chain& later, const Chain& earlier) {
  // Two monitors of one cluster each begin a chain after its restore.
  const bool follow_same_restore = earlier.cause == ChainCause::kRestored &&
                                   later.began - earlier.began < std::chrono::minutes(10);
  return later.cluster == earlier.cluster && later.cause == ChainCause::kRestored &&
         later.number > earlier.number && !follow_same_restore;
}

Rivals separate_rivals(StoredFiles& files, StoredFiles& foreign, const ClusterIdentity& cluster) {
  const auto all = timelines_of(files);
  const auto shared = find_rival_chains(all);
  const auto found = std::ranges::find(files.backups, cluster.backup, &BackupRecord::name);
  const auto* const named = found == files.backups.end() ? nullptr : &*found;
  const auto is_stored = [&all](const Chain& chain) { return all.contains(chain); };
  Rivals rivals;
  if (named == nullptr && std::ranges::none_of(cluster.chains, is_stored)) {
    rivals.is_ambiguous = !shared.empty();
    for (const auto& [id, chains] : shared) {
      for (const auto& chain : chains)
        rivals.histories.push_back(history_of_chain(*all.find(chain), files.backups));
    }
    return rivals;
  }
  // Moving the files invalidates `named`.
  std::map<ClusterId, Ownership> owners;
  for (const auto& [id, chains] : shared) owners.try_emplace(id, all, chains, cluster, named);
  for (const auto& [id, own] : owners) {
    auto history = move_foreign(id, own, files, foreign);
    // One monitor has written both chains, with a clock that jumped.
    if (history.from <= history.until) rivals.histories.push_back(std::move(history));
  }
  return rivals;
}

}  // namespace etcdmon::backup
