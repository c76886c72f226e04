#include "recovery/history/deleted_keys.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "base/key_prefix.hpp"
#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::size_t kListedOverwrites = 10;
// In an idle cluster, consecutive revisions can be days apart.
constexpr std::chrono::minutes kMaxPauseInDeletion{1};
// Deletes that go on for longer in one place, as in a queue, are not part of an accident elsewhere.
constexpr std::chrono::minutes kRoutineAfter{2};

std::string_view shared_prefix(std::string_view a, std::string_view b) {
  if (b.starts_with(a)) return a;
  return a.substr(0, static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin()));
}

// How many revisions may lie between two deletes of a run that has the one at `first`. On a busy
// cluster, the writes of other clients separate them.
std::int64_t reach_of_run(const std::set<std::int64_t>& deletes, std::int64_t first) {
  constexpr std::size_t kFewestSteps = 3;
  constexpr std::size_t kMostSteps = 20;
  constexpr std::int64_t kLongestUsualStep = 100;
  constexpr std::int64_t kLongestToUsual = 8;
  std::vector<std::int64_t> steps;
  for (auto next = deletes.upper_bound(first); next != deletes.end() && steps.size() < kMostSteps;
       ++next)
    steps.push_back(*next - std::exchange(first, *next));
  if (steps.size() < kFewestSteps) return Deletion::kMaxDistance;
  std::ranges::sort(steps);
  const auto usual = steps[steps.size() / 2];
  if (usual > kLongestUsualStep) return Deletion::kMaxDistance;
  return std::max(Deletion::kMaxDistance, kLongestToUsual * usual);
}

/// Assigns deleted keys to deletions. Where times are vague, deletes are rather joined: once the
/// change log has the exact times, the printed command then restores fewer keys, not more.
class DeletionGrouping {
 public:
  DeletionGrouping(const KubernetesRoots& roots, const RevisionTimes& times, ObjectCache& objects,
                   DeletedKeys& found)
      : roots_(roots), times_(times), objects_(objects), found_(found) {}

  /// Call it for all entries of the history, so that the groups do not depend on the target.
  void observe(const snapshot::KeyEntry& entry) {
    if (!entry.is_deletion) return;
    if (entry.revision == last_delete_.revision) {
      auto& prefix = bulk_prefixes_.try_emplace(entry.revision, last_delete_.key).first->second;
      prefix = shared_prefix(prefix, entry.key);
    }
    last_delete_ = entry;
  }

  void add_key(std::span<const KeyGeneration> all, const Cascades& cascades) {
    for (const auto& each : all) {
      const auto* const cascade = cascades.of(each);
      if (cascade == nullptr && each.exists()) continue;
      auto key = cascade == nullptr ? each.last_intact() : each.before(cascade->began);
      key.is_last = &each == &all.back();
      if (key.began == 0) {
        if (key.is_last && !key.has_lease) ++found_.vanished[each.last_seen];
        continue;
      }
      if (!key.is_last) {
        const auto& next = (&each + 1)->versions;
        key.was_recreated = all.back().exists();
        key.was_restored = !next.empty() && next[0].value == key.value;
      }
      if (cascade != nullptr) {
        cascades_.try_emplace(cascade->began, *cascade);
        if (cascade->time) exact_times_.emplace(key.began, *cascade->time);
      } else if (key.began != each.deleted_at) {
        if (const auto time = deletion_time_of(each.first_terminating()->value))
          exact_times_.emplace(key.began, *time);
      }
      found_.keys.push_back(key);
      created_.push_back(each.versions.empty() ? 0 : each.versions.front().create_revision);
    }
    if (all.back().exists()) add_existing(all.back().versions);
  }

  void finish() {
    auto& keys = found_.keys;
    std::vector<std::uint32_t> order(keys.size());
    std::iota(order.begin(), order.end(), 0U);
    std::stable_sort(order.begin(), order.end(),
                     [&keys](auto a, auto b) { return keys[a].began < keys[b].began; });
    for (auto next = order.begin(); next != order.end();) {
      const auto end = std::find_if(next, order.end(),
                                    [&](auto i) { return keys[i].began != keys[*next].began; });
      assign({next, end});
      next = end;
    }
    const auto joined = join_accidents();
    for (auto& key : keys) {
      if (key.deletion == Candidate::kNoDeletion) continue;
      const auto index = joined[static_cast<std::size_t>(key.deletion)];
      key.deletion = static_cast<std::int32_t>(index);
      count(key, found_.deletions[index]);
    }
  }

  /// Call it after finish(). Finds the deletions that compacted revisions may have continued.
  void mark_cuts(const KeyHistory& history) {
    std::vector<std::int64_t> oldest_keys(found_.deletions.size(), kAllRevisions.last);
    std::set<std::int64_t> requests;
    for (std::size_t i = 0; i < found_.keys.size(); ++i) {
      const auto& key = found_.keys[i];
      if (key.deletion == Candidate::kNoDeletion) continue;
      auto& oldest = oldest_keys[static_cast<std::size_t>(key.deletion)];
      oldest = std::min(oldest, created_[i]);
      requests.insert(key.began);
    }
    for (std::size_t i = 0; i < found_.deletions.size(); ++i) {
      auto& each = found_.deletions[i];
      // A cascade is known from its beginning, and one request for a range is not a run.
      if (each.cascade || (each.first == each.last && bulk_prefixes_.contains(each.first)))
        continue;
      const auto reach = reach_of_run(requests, each.first);
      const auto unknown = history.unknown_before(each.first);
      // A run that began earlier would not have only keys that were created since.
      if (unknown > 0 && oldest_keys[i] <= unknown && may_be_one_run(unknown, each.first, reach))
        each.cut_at = unknown;
      const auto gap = found_.vanished.lower_bound(each.last);
      if (gap != found_.vanished.end() && may_be_one_run(each.last, gap->first + 1, reach))
        each.cut_at = gap->first + 1;
    }
  }

 private:
  // Whether one request deleted several keys, and their folder or namespace.
  using Place = std::pair<bool, std::string_view>;
  struct Run {
    std::size_t deletion = 0;
    std::int64_t last = 0;
  };
  // Of a deletion.
  struct Extent {
    std::int64_t last_began = 0;
    std::int64_t repeats = 0;  ///< when one of its keys was last deleted before; 0: never
  };

  // Joins the deletions in different places. Returns the new index of each.
  std::vector<std::size_t> join_accidents() {
    std::vector<std::size_t> indexes;
    std::vector<Deletion> joined;
    std::optional<Run> open;
    for (std::size_t i = 0; i < found_.deletions.size(); ++i) {
      auto& each = found_.deletions[i];
      const auto& extent = extents_[i];
      const bool can_join =
          !each.cascade && may_follow_within(each.time, time_of(extent.last_began), kRoutineAfter);
      if (can_join && open && extent.repeats < joined[open->deletion].first &&
          may_follow_within(time_of(open->last), each.time, kMaxPauseInAccident)) {
        open->last = std::max(open->last, extent.last_began);
        auto& last = joined[open->deletion].last;
        last = std::max(last, each.last);
        indexes.push_back(open->deletion);
        continue;
      }
      if (can_join) open = Run{joined.size(), extent.last_began};
      indexes.push_back(joined.size());
      joined.push_back(std::move(each));
    }
    found_.deletions = std::move(joined);
    return indexes;
  }

  void add_existing(const std::vector<snapshot::KeyEntry>& versions) {
    found_.has_existing_keys = true;
    if (versions.size() < 2) return;
    const auto& old = versions[versions.size() - 2];
    auto& listed = found_.overwritten;
    listed.emplace(versions.back().revision, KeyVersion{old.key, old.value, old.revision});
    if (listed.size() > kListedOverwrites) listed.erase(listed.begin());
  }

  std::optional<ChangeTime> time_of(std::int64_t revision) const {
    const auto exact = exact_times_.find(revision);
    const auto logged = times_.of(revision);
    if (exact == exact_times_.end() || (logged && logged->earliest == logged->latest))
      return logged;
    return ChangeTime{exact->second, exact->second};
  }

  Place place_of(const Candidate& key) const {
    if (const auto bulk = bulk_prefixes_.find(key.began); bulk != bulk_prefixes_.end())
      return {true, bulk->second.substr(0, bulk->second.rfind('/') + 1)};
    const auto path = roots_.path_of(key.key);
    return {false, path.name_space.empty() ? path_prefix(key.key, "", 1) : path.name_space};
  }

  // For deletes at these revisions. `reach`: how many revisions apart they may be.
  bool may_be_one_run(std::int64_t earlier, std::int64_t later,
                      std::int64_t reach = Deletion::kMaxDistance) const {
    const auto before = time_of(earlier);
    const auto after = time_of(later);
    if (may_follow_within(before, after, kMaxPauseInAccident)) return true;
    if (later - earlier > reach) return false;
    return !before || !after || after->earliest - before->latest <= kMaxPauseInDeletion;
  }

  // A deletion has each key only once.
  bool repeats_a_key(std::span<const std::uint32_t> batch, std::size_t deletion) const {
    const auto& keys = found_.keys;
    return std::ranges::any_of(batch, [&](std::uint32_t i) {
      return i > 0 && keys[i - 1].key == keys[i].key &&
             keys[i - 1].began >= found_.deletions[deletion].first;
    });
  }

  std::size_t begin_deletion(std::int64_t revision) {
    found_.deletions.push_back({.first = revision, .last = revision, .time = time_of(revision)});
    extents_.emplace_back();
    return found_.deletions.size() - 1;
  }

  std::size_t deletion_for(std::span<const std::uint32_t> batch, const Candidate& key,
                           const std::optional<StoredObject>& object) {
    if (const auto found = cascades_.find(key.began); found != cascades_.end()) {
      const auto& cascade = found->second;
      const auto index = begin_deletion(key.began);
      found_.deletions[index].cascade = cascade;
      // Controllers remove the rest, such as Endpoints, after Helm has finished.
      if (cascade.is_release)
        runs_[{false, roots_.path_of(cascade.key).name_space}] = {index, cascade.ended_by};
      return index;
    }
    if (object && batch.size() == 1) {
      for (const auto& uid : object->owners) {
        const auto owner = by_uid_.find(uid);
        if (owner != by_uid_.end() && key.revision <= found_.deletions[owner->second].last)
          return owner->second;
      }
    }
    auto& run = runs_[place_of(key)];
    if (run.last == 0 || !may_be_one_run(run.last, key.began) || repeats_a_key(batch, run.deletion))
      run.deletion = begin_deletion(key.began);
    run.last = key.began;
    return run.deletion;
  }

  // `batch`: the keys whose deletion began at the same revision.
  void assign(std::span<const std::uint32_t> batch) {
    std::optional<std::size_t> index;
    for (const auto i : batch) {
      auto& key = found_.keys[i];
      if (key.has_lease || key.revision == 0) continue;
      const auto& object = objects_.of(key.value, key.revision);
      if (object && (object->is_terminating || object->is_owned_pod() || object->is_ip_address()))
        continue;
      if (!index) index = deletion_for(batch, key, object);
      if (object) by_uid_[object->uid] = *index;
      key.deletion = static_cast<std::int32_t>(*index);
      auto& last = found_.deletions[*index].last;
      last = std::max(last, key.deleted_at);
      auto& extent = extents_[*index];
      extent.last_began = key.began;
      if (i > 0 && found_.keys[i - 1].key == key.key)
        extent.repeats = std::max(extent.repeats, found_.keys[i - 1].began);
    }
  }

  void count(const Candidate& key, Deletion& deletion) const {
    const auto path = roots_.path_of(key.key);
    if (deletion.keys++ == 0) {
      deletion.prefix = key.key;
      deletion.name_space = path.name_space;
    }
    deletion.prefix = shared_prefix(deletion.prefix, key.key);
    if (deletion.name_space != path.name_space) deletion.name_space = {};
    if (key.is_last) ++deletion.missing;
    if (key.was_restored) ++deletion.restored;
    if (!path.prefix.empty()) ++deletion.resources[path.resource()];
  }

  const KubernetesRoots& roots_;
  const RevisionTimes& times_;
  ObjectCache& objects_;
  DeletedKeys& found_;
  snapshot::KeyEntry last_delete_;
  // These three are by revision.
  std::map<std::int64_t, std::string_view> bulk_prefixes_;
  std::map<std::int64_t, Cascade> cascades_;
  std::map<std::int64_t, WallTime> exact_times_;
  std::map<Place, Run> runs_;
  std::vector<Extent> extents_;
  std::vector<std::int64_t> created_;  ///< the revision of each of the found keys; 0: unknown
  std::map<std::string, std::size_t> by_uid_;
};

}  // namespace

Result<DeletedKeys> DeletedKeys::find(const KeyHistory& history, const KeyTarget& target,
                                      const RevisionTimes& times) {
  ETCDMON_TRY(const auto cascades, Cascades::find(history, target));
  DeletedKeys found{.obstacle = cascades.obstacle()};
  DeletionGrouping grouping(target.roots, times, history.objects, found);
  std::size_t deletes = 0;
  auto done = history.visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
    grouping.observe(entry);
    if (entry.is_deletion) ++deletes;
  });
  if (!done) return done.error();
  found.keys.reserve(deletes);
  done = trace_keys(history, target.keys(), 0,
                    [&](std::span<const KeyGeneration> all) { grouping.add_key(all, cascades); });
  if (!done) return done.error();
  grouping.finish();
  for (const auto& part : history.parts)
    if (part.is_excerpt) found.vanished.erase(part.file->log.revision());
  if (target.match != KeyTarget::Match::kKey) grouping.mark_cuts(history);
  return found;
}

const Deletion* DeletedKeys::of(const Candidate& key) const {
  if (key.deletion == Candidate::kNoDeletion) return nullptr;
  return &deletions[static_cast<std::size_t>(key.deletion)];
}

std::vector<const Deletion*> DeletedKeys::at(std::int64_t revision) const {
  std::vector<const Deletion*> found;
  for (const auto& each : deletions) {
    if (each.first == revision) return {&each};
    const auto last = std::max(each.last, each.cascade ? each.cascade->ended_by : 0);
    if (each.first < revision && revision <= last) found.push_back(&each);
  }
  for (const auto& key : keys)
    if ((key.began == revision || key.deleted_at == revision) && of(key) != nullptr)
      return {of(key)};
  return found;
}

std::vector<const Deletion*> DeletedKeys::around(const Deletion& deletion) const {
  std::vector<const Deletion*> found;
  for (const auto& each : deletions) {
    if (&each != &deletion && each.missing > 0 &&
        may_follow_within(deletion.time, each.time, kMaxUncertainty) &&
        may_follow_within(each.time, deletion.time, kMaxUncertainty))
      found.push_back(&each);
  }
  return found;
}

const Deletion* DeletedKeys::last_of(std::string_view parent) const {
  for (auto each = deletions.rbegin(); each != deletions.rend(); ++each)
    if (each->is_of(parent)) return &*each;
  return nullptr;
}

std::vector<const Deletion*> DeletedKeys::choices(std::string_view parent) const {
  const auto* const own = last_of(parent);
  std::vector<const Deletion*> found;
  for (const auto& each : deletions) {
    if (each.missing > 0 && (own == nullptr || each.is_of(parent) || each.first > own->first))
      found.push_back(&each);
  }
  return found;
}

}  // namespace etcdmon::recovery
