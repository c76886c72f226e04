#include "recovery/history/bursts.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

using BurstChange = BurstFinder::Change;
using ChangeKind = BurstChange::Kind;
using ChangeRun = std::span<BurstChange* const>;  // by revision

constexpr std::chrono::seconds kLongestShortBurst{10};
// Without times, how many revisions apart two changes of a burst may be.
constexpr std::int64_t kMaxDistanceInBurst = 10;
constexpr std::size_t kChangesOfSteadyTraffic = 10;
constexpr std::size_t kMaxFoldersOfBurst = 30;
constexpr std::size_t kKeysNamedInBurst = 3;

// Controllers write these in response to other objects, or as heartbeats.
constexpr auto kMaintainedResources = std::to_array<std::string_view>(
    {"controllerrevisions", "endpoints", "endpointslices", "events", "ipaddresses", "leases",
     "masterleases", "peerserverleases", "pods", "ranges", "replicasets"});

bool have_exact_times(const BurstChange& a, const BurstChange& b) {
  return a.time && b.time && a.time->is_exact() && b.time->is_exact();
}

// Changes that arrived late, or that only the monitor's coarse history has seen.
bool is_vague(const BurstChange& change) {
  return change.time && change.time->latest - change.time->earliest > kLongestShortBurst;
}

bool is_pause(const BurstChange& before, const BurstChange& after) {
  const auto is_exact = [](const BurstChange& change) {
    return change.time && change.time->is_exact();
  };
  if ((is_exact(before) && is_vague(after)) || (is_vague(before) && is_exact(after))) return true;
  if (may_follow_within(before.time, after.time, kMaxPauseInAccident)) return false;
  if (before.time && after.time && after.time->earliest - before.time->latest > kMaxPauseInAccident)
    return true;
  return after.revision - before.revision > kMaxDistanceInBurst;
}

// `changes`: of one key.
bool changes_all_the_time(ChangeRun changes) {
  std::size_t occasions = 0;
  const BurstChange* counted = nullptr;
  for (const auto* const each : changes) {
    if (counted != nullptr && have_exact_times(*counted, *each) && !is_pause(*counted, *each))
      continue;
    counted = each;
    ++occasions;
  }
  return occasions >= kChangesOfSteadyTraffic;
}

// Calls `visit` for each part. `ends_before` sees every change but the first, with the part so far.
template <class EndsBefore, class Visit>
// NOLINTNEXTLINE(misc-no-recursion): see BurstGrouping::group()
void for_each_part(ChangeRun run, const EndsBefore& ends_before, const Visit& visit) {
  std::size_t begin = 0;
  for (std::size_t i = 1; i <= run.size(); ++i) {
    const auto part = run.subspan(begin, i - begin);
    if (i < run.size() && !ends_before(part, *run[i])) continue;
    visit(part);
    begin = i;
  }
}

std::string_view common_folder(ChangeRun run) {
  std::string_view common = run.front()->key;
  for (const auto* const each : run) {
    const auto end = std::ranges::mismatch(common, each->key).in1;
    common = common.substr(0, static_cast<std::size_t>(end - common.begin()));
  }
  return common.substr(0, common.rfind('/') + 1);
}

bool is_steady(ChangeRun part, ChangeRun whole) {
  if (part.size() < kChangesOfSteadyTraffic) return false;
  const auto& first = *part.front();
  const auto& last = *part.back();
  if (first.time && last.time && last.time->earliest - first.time->latest > kLongestShortBurst)
    return true;
  const auto tenth = whole.size() / 10;
  return first.revision < last.revision && first.revision <= whole[tenth]->revision &&
         last.revision >= whole[whole.size() - 1 - tenth]->revision;
}

class BurstGrouping {
 public:
  BurstGrouping(const KeyTarget& target, std::int64_t since, std::set<std::int64_t> cuts = {})
      : target_(target), since_(since), cuts_(std::move(cuts)) {}

  // NOLINTNEXTLINE(misc-no-recursion): each level has fewer changes, and kMaxDepth limits it
  void group(ChangeRun changes, int depth = 0) {
    constexpr int kMaxDepth = 16;
    const auto pauses = [this](ChangeRun part, const BurstChange& next) {
      const auto cut = cuts_.lower_bound(part.back()->revision);
      return (cut != cuts_.end() && *cut < next.revision) || is_pause(*part.back(), next);
    };
    // NOLINTNEXTLINE(misc-no-recursion): as above
    for_each_part(changes, pauses, [&](ChangeRun run) {
      const auto folders = depth < kMaxDepth ? folders_to_separate(run) : Folders();
      for (const auto& each : folders) group(each.second, depth + 1);
      if (folders.empty()) cut_at_period(run);
    });
  }

  void keep_whole(ChangeRun changes) { add_burst(changes); }

  std::vector<Burst> take() && { return std::move(bursts_); }

 private:
  using Folders = std::map<std::string_view, std::vector<BurstChange*>>;

  bool deletes_parent(const BurstChange& change) const {
    return change.kind == ChangeKind::kDeleted && target_.roots.path_of(change.key).is_parent();
  }

  // The largest folder below `above` that a command can name without leaving the target; else the
  // key.
  std::string_view folder_below(std::string_view above, std::string_view key) const {
    for (auto end = key.find('/', above.size()); end != std::string_view::npos;
         end = key.find('/', end + 1)) {
      if (target_.has_folder(key.substr(0, end + 1))) return key.substr(0, end + 1);
    }
    return key;
  }

  // Empty: the run stays whole.
  Folders folders_to_separate(ChangeRun run) const {
    const auto& began = run.front()->time;
    const auto& ended = run.back()->time;
    if (began && ended && ended->latest - began->earliest <= kLongestShortBurst) return {};
    const auto above = common_folder(run);
    Folders folders;
    for (auto* const each : run) {
      folders[folder_below(above, each->key)].push_back(each);
      if (folders.size() > kMaxFoldersOfBurst) return {};
    }
    // The deletion of a large namespace is steady too.
    const bool separates = folders.size() > 1 && !deletes_parent(*run.front()) &&
                           std::ranges::any_of(folders, [run](const auto& each) {
                             return is_steady(each.second, run);
                           });
    return separates ? folders : Folders();
  }

  void cut_at_period(ChangeRun run) {
    const auto differs = [](ChangeRun part, const BurstChange& next) {
      return part.back()->placement != next.placement;
    };
    const auto known = bursts_.size();
    for_each_part(run, differs, [this](ChangeRun part) { cut_after_good_writes(part); });
    const bool is_cut = std::ranges::count(run, Placement::kOutside, &BurstChange::placement) > 0;
    for (auto& each : std::span(bursts_).subspan(known)) each.is_cut_by_period = is_cut;
  }

  void cut_after_good_writes(ChangeRun run) {
    std::unordered_map<std::string_view, const BurstChange*> previous;
    const auto is_other_work = [&previous](ChangeRun part, const BurstChange& next) {
      const auto& last = *part.back();
      previous[last.key] = &last;
      if (last.revision == next.revision) return false;
      const auto found = previous.find(next.key);
      const bool repeats =
          found != previous.end() && found->second->revision >= part.front()->revision;
      if (repeats && found->second->kind == ChangeKind::kCreated) return true;
      if (have_exact_times(last, next)) return false;
      // A key may be replaced, and Kubernetes deletes an object in several steps.
      if (repeats) return found->second->kind != ChangeKind::kDeleted;
      return (last.kind == ChangeKind::kCreated) != (next.kind == ChangeKind::kCreated);
    };
    for_each_part(run, is_other_work, [this](ChangeRun part) { add_burst(part); });
  }

  KeyTarget scope_of(ChangeRun run, bool is_one_key) const {
    if (is_one_key) return {.word = run.front()->key, .match = KeyTarget::Match::kKey};
    const auto folder = common_folder(run);
    if (!folder.empty() && target_.has_folder(folder)) return {.word = std::string(folder)};
    return {.word = target_.word, .match = target_.match};
  }

  void count_key(const BurstChange& first, const BurstChange& last, Burst& burst) const {
    const bool is_new = first.kind == ChangeKind::kCreated;
    const bool is_gone = last.kind == ChangeKind::kDeleted;
    ++(is_gone ? burst.deleted : is_new ? burst.created : burst.overwritten);
    if (burst.first_keys.size() < kKeysNamedInBurst) burst.first_keys.push_back(last.key);
    if (last.is_object) ++burst.resources[target_.roots.path_of(last.key).resource()];
    if (is_gone && last.is_object) {
      if (burst.object_deletion == 0 || last.revision < burst.object_deletion)
        burst.object_deletion = last.revision;
    } else if (!is_new) {
      burst.has_revertible_keys = true;
    } else if (!is_gone && !last.is_object) {
      burst.has_revertible_keys = burst.has_new_plain_keys = true;
    }
  }

  void add_burst(ChangeRun run) {
    if (run.back()->revision < since_) return;
    std::map<std::string_view, std::pair<const BurstChange*, const BurstChange*>> ends;
    for (auto* const each : run) {
      each->is_taken = true;
      ends.try_emplace(each->key, each, each).first->second.second = each;
    }
    Burst burst{.first = run.front()->revision,
                .last = run.back()->revision,
                .began = run.front()->time,
                .ended = run.back()->time,
                .scope = scope_of(run, ends.size() == 1),
                .placement = run.front()->placement};
    for (const auto& each : ends) count_key(*each.second.first, *each.second.second, burst);
    bursts_.push_back(std::move(burst));
  }

  const KeyTarget& target_;
  std::int64_t since_;
  std::set<std::int64_t> cuts_;
  std::vector<Burst> bursts_;
};

}  // namespace

// A user who names such a resource wants to see it.
bool BurstFinder::is_maintained(const ObjectPath& path) {
  const auto known = maintained_.find(path.prefix);
  if (known != maintained_.end()) return known->second;
  const bool is_routine =
      !target_.word.starts_with(path.prefix) &&
      std::ranges::find(kMaintainedResources, path.resource()) != kMaintainedResources.end();
  maintained_.emplace(path.prefix, is_routine);
  return is_routine;
}

void BurstFinder::add(const snapshot::KeyEntry& entry, const std::optional<ChangeTime>& time,
                      Placement placement) {
  const auto path = target_.roots.path_of(entry.key);
  const bool is_object = !path.prefix.empty() && path.has_api_server;
  if (is_object && is_maintained(path)) {
    ++routine_.of_kubernetes;
    return;
  }
  const auto outline = is_object ? outline_of(entry.value) : ObjectOutline();
  auto kind = entry.version == 1 ? ChangeKind::kCreated : ChangeKind::kOverwritten;
  if (entry.is_deletion || outline.is_terminating) kind = ChangeKind::kDeleted;
  changes_.push_back({std::string(entry.key), entry.revision, time, outline.fingerprint, kind,
                      is_object, placement});
}

// By revision. Counts the routine changes since `revision`.
std::vector<BurstChange*> BurstFinder::without_routine(std::int64_t revision) {
  std::vector<BurstChange*> by_key;
  for (auto& each : changes_) by_key.push_back(&each);
  std::ranges::sort(by_key, {},
                    [](const BurstChange* each) { return std::tie(each->key, each->revision); });
  std::vector<BurstChange*> kept;
  const auto is_other_key = [](ChangeRun part, const BurstChange& next) {
    return part.front()->key != next.key;
  };
  for_each_part(by_key, is_other_key, [&](ChangeRun all) {
    const auto begin = kept.size();
    std::size_t previous = 0;
    for (auto* const each : all) {
      const bool is_status = each->fingerprint != 0 && each->fingerprint == previous;
      previous = each->fingerprint;
      if (!is_status) kept.push_back(each);
      if (is_status && each->revision >= revision) ++routine_.of_kubernetes;
    }
    if (!changes_all_the_time(ChangeRun(kept).subspan(begin))) return;
    for (; kept.size() > begin; kept.pop_back())
      if (kept.back()->revision >= revision) ++routine_.of_busy_keys;
    routine_.busy_key = all.front()->key;
    if (all.back()->kind == ChangeKind::kDeleted) kept.push_back(all.back());
  });
  std::ranges::stable_sort(kept, {}, &BurstChange::revision);
  return kept;
}

std::vector<Burst> BurstFinder::take_since(std::int64_t revision) {
  BurstGrouping grouping(target_, revision, cuts_);
  grouping.group(without_routine(revision));
  std::erase_if(changes_, [revision](const BurstChange& each) {
    return each.is_taken || each.revision >= revision;
  });
  auto bursts = std::move(grouping).take();
  std::ranges::stable_sort(bursts, std::greater(), &Burst::first);
  return bursts;
}

Result<std::optional<Burst>> BurstFinder::between(const JoinedLog& before, const JoinedLog& after,
                                                  const KeyTarget& target) {
  const auto keys = target.keys();
  ETCDMON_TRY(const auto old_keys, before.keys_at(keys.range, 0));
  ETCDMON_TRY(const auto new_keys, after.keys_at(keys.range, 0));
  std::unordered_map<std::string_view, JoinedLog::Position> missing;
  for (const auto position : old_keys)
    if (const auto key = before.at(position).key; keys.has(key)) missing.emplace(key, position);
  BurstFinder finder(target);
  for (const auto position : new_keys) {
    auto entry = after.at(position);
    const auto old = missing.extract(entry.key);
    if (!keys.has(entry.key) || entry.revision <= before.revision()) continue;
    if (old && before.at(old.mapped()).value == entry.value) continue;
    // The old version shows whether only the status has changed.
    if (old) finder.add(before.at(old.mapped()), std::nullopt);
    entry.version = old ? 2 : 1;
    finder.add(entry, std::nullopt);
  }
  for (const auto& [key, position] : missing) {
    // Such a key goes with its client.
    if (before.at(position).lease != 0) continue;
    snapshot::KeyEntry deletion{.key = key, .revision = after.revision()};
    deletion.is_deletion = true;
    finder.add(deletion, std::nullopt);
  }
  const auto first = before.revision() + 1;
  auto changes = finder.without_routine(first);
  std::erase_if(changes, [first](const BurstChange* each) { return each->revision < first; });
  if (changes.empty()) return std::nullopt;
  BurstGrouping grouping(target, first);
  grouping.keep_whole(changes);
  auto burst = std::move(grouping).take().front();
  burst.first = first;
  burst.last = after.revision();
  burst.is_gap = true;
  return burst;
}

}  // namespace etcdmon::recovery
