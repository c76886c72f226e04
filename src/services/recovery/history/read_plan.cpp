#include "recovery/history/read_plan.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "recovery/history/deleted_keys.hpp"

namespace etcdmon::recovery {

namespace {

using ReadSource = Read::Source;
using NextRead = std::optional<Read>;
using ListedBackup = StoredInventory::Backup;

constexpr std::ptrdiff_t kNearestBackups = 2;
// Each round of a search reads the segments of the previous one again, so it grows quickly.
constexpr int kSearchGrowth = 4;
constexpr std::chrono::minutes kFirstSearchSpan{10};
constexpr std::chrono::hours kFirstListedSpan{1};

template <class Size>
Size grown(Size size, std::ptrdiff_t rounds) {
  for (; rounds > 0; --rounds) size *= kSearchGrowth;
  return size;
}

// Orders the backups by how likely they have `revision`, or any deletion for 0. Returns how many of
// them are worth reading even if the first one has a match.
std::size_t order_backups(std::vector<ListedBackup>& backups, std::int64_t revision) {
  if (revision == 0) {
    std::ranges::stable_partition(backups, &ListedBackup::follows_mass_deletion);
    const auto others = std::ranges::stable_partition(backups, &ListedBackup::follows_deletion);
    return backups.size() - others.size() + kNearestBackups;
  }
  std::ranges::sort(backups, {}, &ListedBackup::revision);
  auto later = std::ranges::lower_bound(backups, revision, {}, &ListedBackup::revision);
  // Later backups have no more of that revision than the first one, only the end of a slow
  // deletion.
  const auto after = std::min(kNearestBackups, backups.end() - later);
  backups.erase(later + after, backups.end());
  std::ranges::reverse(backups);
  std::reverse(backups.begin(), backups.begin() + after);
  if (after == kNearestBackups && backups.size() > 2) std::swap(backups[1], backups[2]);
  return static_cast<std::size_t>(after) + 1;
}

NextRead first_backups(std::vector<std::string> names, std::size_t count) {
  if (names.empty()) return std::nullopt;
  const auto end = names.begin() + static_cast<std::ptrdiff_t>(std::min(count, names.size()));
  return Read{.source = ReadSource::kBackups,
              .backups = {names.begin(), end},
              .postponed = {end, names.end()}};
}

/// The steps that several needs share.
class Steps {
 public:
  Steps(const Inventory& inventory, std::span<const Read> done)
      : inventory_(inventory), done_(done) {}

  std::ptrdiff_t count(ReadSource source) const {
    return std::ranges::count(done_, source, &Read::source);
  }
  bool has_read(ReadSource source) const { return count(source) > 0; }
  /// That source, or one that comes after it.
  bool has_reached(ReadSource source) const {
    return std::ranges::any_of(done_, [source](const Read& each) { return each.source >= source; });
  }
  /// Null: there is none.
  const Read* last_of(ReadSource source) const {
    const auto found = std::ranges::find(done_.rbegin(), done_.rend(), source, &Read::source);
    return found == done_.rend() ? nullptr : &*found;
  }
  /// The monitor's files may have more after it has stored its newest changes.
  bool has_read_since_list(ReadSource source) const {
    const auto* const last = last_of(source);
    const auto* const stored = last_of(ReadSource::kStoreNow);
    return last != nullptr && (stored == nullptr || stored < last);
  }

  NextRead once(Read read) const { return has_read(read.source) ? NextRead() : std::move(read); }

  /// The newest part of the history. `of_cluster`: how the cluster is read.
  NextRead present(ReadSource of_cluster = ReadSource::kCluster,
                   RevisionRange revisions = kAllRevisions) const {
    if (!inventory_.parts.empty()) return std::nullopt;
    if (inventory_.origin == Inventory::Origin::kEarlierTimeline)
      return once({ReadSource::kEndOfTimeline});
    if (inventory_.contact == Inventory::Contact::kDown) return once({ReadSource::kNewestBackup});
    return once({of_cluster, revisions});
  }

  /// Without a compaction, the cluster has everything that was saved.
  NextRead saved(ReadSource source, std::int64_t revision = 0) const {
    if (!inventory_.is_live() || inventory_.compact_revision == 0) return std::nullopt;
    return once({source, {revision, kAllRevisions.last}});
  }

  /// The list of the monitor's files, with the changes that it still holds in memory if they are
  /// needed.
  NextRead list(const Need& need, bool is_optional = false) const {
    const auto& stored = inventory_.stored;
    if (inventory_.origin != Inventory::Origin::kCluster) return std::nullopt;
    if (!stored.is_listed) {
      return Read{.source = ReadSource::kList,
                  .is_optional = is_optional || inventory_.compact_revision == 0};
    }
    if (!inventory_.is_live() || !stored.end || stored.was_asked_to_store) return std::nullopt;
    const auto unstored = inventory_.unstored();
    const bool lacks_changes = unstored && unstored->first <= need.revisions.last;
    const bool lacks_times = stored.end->revision < inventory_.revision &&
                             backup::is_after_log(need.exact_times_until, stored.end->time);
    if (!lacks_changes && !lacks_times) return std::nullopt;
    return Read{.source = ReadSource::kStoreNow, .is_optional = is_optional};
  }

  NextRead log(RevisionRange revisions, NeededChanges changes,
               const etcd::KeyRange& keys = etcd::KeyRange::all()) const {
    if (inventory_.stored.segments.empty() || inventory_.compact_revision == 0 ||
        has_read_since_list(ReadSource::kChangeLog))
      return std::nullopt;
    return Read{ReadSource::kChangeLog, revisions, changes, keys};
  }

 private:
  const Inventory& inventory_;
  std::span<const Read> done_;
};

NextRead plan_coverage(const Inventory& inventory, const Need& need, const Steps& steps) {
  if (inventory.contact == Inventory::Contact::kReachable)
    return Read{.source = ReadSource::kSample, .keys = need.keys};
  return steps.list(need, need.is_optional);
}

NextRead plan_search(const Inventory& inventory, const Need& need, const Steps& steps) {
  if (need.revisions.first <= inventory.compact_revision) {
    if (auto saved = steps.saved(ReadSource::kSavedSnapshots)) return saved;
  }
  return steps.list(need);
}

// The monitor's files come before the cluster: they cost etcd nothing, and work while it is down.
NextRead plan_state(const Inventory& inventory, const Need& need, const Steps& steps) {
  const auto revision = need.revisions.last;
  if (revision < inventory.skipped_until) return steps.once({ReadSource::kCluster});
  if (inventory.contains(revision, revision)) return std::nullopt;
  if (auto saved = steps.saved(ReadSource::kSavedSnapshots, revision)) return saved;
  if (auto list = steps.list(need)) return list;
  if (auto log = steps.log({revision, revision}, NeededChanges::kLast)) return log;
  const auto& backups = inventory.stored.backups;
  // Of the backups that reach the revision, the oldest one has the longest history.
  const auto oldest = std::find_if(backups.rbegin(), backups.rend(), [revision](const auto& each) {
    return each.revision >= revision && each.compact_revision <= revision;
  });
  if (oldest != backups.rend() && !steps.has_read_since_list(ReadSource::kBackups))
    return first_backups({oldest->name}, 1);
  if (inventory.origin != Inventory::Origin::kCluster ||
      inventory.contact != Inventory::Contact::kNone)
    return std::nullopt;
  if (auto state = steps.once({ReadSource::kClusterState, {revision, revision}})) return state;
  return steps.once({ReadSource::kCluster});
}

NextRead plan_versions(const Inventory& inventory, Need need, const Steps& steps) {
  const auto& stored = inventory.stored;
  if (inventory.contact == Inventory::Contact::kSampled) {
    if (auto watch = steps.once({ReadSource::kKeyVersions})) return watch;
    if (inventory.compact_revision == 0) return std::nullopt;
  }
  if (inventory.versions_from != 0) need.revisions.last = inventory.versions_from;
  if (inventory.parts.empty() && !steps.has_reached(ReadSource::kSavedFiles)) {
    if (auto saved = steps.saved(ReadSource::kSavedFiles)) return saved;
  }
  // The files were listed before it was known that they are needed.
  if (stored.was_given_up && !steps.has_read(ReadSource::kList)) return Read{ReadSource::kList};
  if (auto list = steps.list(need)) return list;
  const auto first = need.since ? stored.around(*need.since, kContextOfBursts).first : 0;
  const auto end = need.revisions.last;
  if (auto log = steps.log({first, end}, NeededChanges::kAll, need.keys)) return log;
  const auto* const last = steps.last_of(ReadSource::kBackups);
  if (last != nullptr && !last->postponed.empty()) return std::nullopt;
  for (const auto& each : stored.backups) {
    if (each.compact_revision < end && each.revision >= first &&
        !inventory.contains(each.compact_revision, std::min(each.revision, end)))
      return first_backups({each.name}, 1);
  }
  return std::nullopt;
}

NextRead plan_revert_record(const Inventory& inventory, const Need& need, const Steps& steps) {
  if (auto present = steps.present()) return present;
  if (need.revisions.first > inventory.compact_revision) return std::nullopt;
  if (auto saved = steps.saved(ReadSource::kSavedRevert)) return saved;
  if (inventory.has_revert_record) return std::nullopt;
  if (auto list = steps.list(need)) return list;
  return steps.log({need.revisions.first - 1, need.revisions.last}, NeededChanges::kAll);
}

/// Judges the findings of a search for deletions.
class DeletionEvidence {
 public:
  DeletionEvidence(const Inventory& inventory, const DeletionNeed& need)
      : inventory_(inventory), need_(need), found_(need.found) {}

  bool is_resolved() const { return found_.arguments == DeletionFindings::Arguments::kResolved; }

  /// Or that no source can have one.
  bool has_match() const {
    if (!is_resolved()) return found_.arguments == DeletionFindings::Arguments::kInvalid;
    if (need_.revision != 0)
      return need_.revision >= inventory_.part_at(need_.revision).compact_revision;
    return !found_.has_obstacle && found_.match;
  }

  /// Null: there is none, or the question is about a revision.
  const DeletionFindings::Match* deletion() const {
    return is_resolved() && need_.revision == 0 && has_match() ? &*found_.match : nullptr;
  }

  /// No later deletion can be hidden in a gap.
  bool has_latest() const {
    return deletion() != nullptr && deletion()->last > inventory_.end_of_gaps;
  }

  /// An older backup cannot have a newer value of a key that is gone.
  bool has_last_value() const {
    return is_resolved() && !need_.is_list() && need_.deletion == 0 && found_.is_one_key &&
           found_.has_vanished_keys;
  }

  /// Whether the changes that were skipped in the cluster cannot add anything to the answer.
  bool is_recent() const {
    return deletion() != nullptr &&
           found_.needed_from - Deletion::kMaxDistance > inventory_.skipped_until;
  }

  bool needs_snapshots() const {
    if (need_.is_list() || !has_match()) return true;
    return deletion() != nullptr && (is_compacted() || may_begin_earlier());
  }

  bool needs_backups() const {
    if (compacted() == 0) return false;
    if (deletion() == nullptr) return !has_match();
    if (may_lack_keys() || found_.is_cut) return true;
    if (need_.deletion != 0)
      return deletion()->first <= part().base_revision && may_begin_earlier();
    if (need_.is_list() || !has_latest()) return true;
    // With the change log, backups would only add older deletions to choose from.
    return need_.purpose == DeletionNeed::Purpose::kChoose && !is_self_contained() &&
           std::ranges::none_of(inventory_.parts, &Inventory::Part::has_logged_changes);
  }

  std::int64_t compacted() const { return inventory_.parts.back().compact_revision; }

  // The rest requires a deletion().

  bool is_compacted() const { return deletion()->first <= compacted(); }

  /// A single key or a cascade is known from its beginning.
  bool is_self_contained() const {
    return found_.is_one_key || (deletion()->is_of_target && !may_lack_keys());
  }

  bool may_begin_earlier() const {
    if (found_.is_cut) return true;
    return !deletion()->is_cascade &&
           deletion()->first - Deletion::kMaxDistance <= part().compact_revision;
  }

 private:
  const Inventory::Part& part() const { return inventory_.part_at(deletion()->first); }

  // An earlier command may have saved only a part of it.
  bool may_lack_keys() const { return !found_.is_one_key && is_compacted() && part().is_partial; }

  const Inventory& inventory_;
  const DeletionNeed& need_;
  const DeletionFindings& found_;
};

/// Widens the part of the change log that is searched for deletions, round by round.
class LogRounds {
 public:
  LogRounds(const Inventory& inventory, const DeletionNeed& need, const Steps& steps)
      : inventory_(inventory),
        need_(need),
        evidence_(inventory, need),
        rounds_(steps.count(ReadSource::kTimes) + steps.count(ReadSource::kChangeLog)),
        last_(steps.last_of(ReadSource::kChangeLog)) {}

  NextRead next() const {
    if (inventory_.stored.segments.empty()) return std::nullopt;
    if (need_.revision != 0) {
      if (rounds_ > 0) return std::nullopt;
      return changes({need_.revision, need_.revision}, NeededChanges::kLast);
    }
    if (need_.deletion != 0) return around_deletion();
    return need_.is_list() ? for_list() : for_latest();
  }

 private:
  Read changes(RevisionRange revisions, NeededChanges needed = NeededChanges::kDeletions) const {
    return {ReadSource::kChangeLog, revisions, needed, need_.found.keys};
  }

  RevisionRange near_deletion(Duration span) const {
    return inventory_.stored.around({.revision = need_.deletion}, span);
  }

  NextRead around_deletion() const {
    const auto* const deletion = evidence_.deletion();
    if (rounds_ > 0) {
      const auto searched = grown<Duration>(kFirstSearchSpan, rounds_ - 1);
      if (near_deletion(searched) == kAllRevisions || !evidence_.is_resolved()) return std::nullopt;
      const auto inner = near_deletion(searched / 2);
      const bool is_settled =
          deletion == nullptr ? !need_.found.has_obstacle
                              : deletion->first >= inner.first && deletion->ended_by <= inner.last;
      if (is_settled) return std::nullopt;
    }
    const auto revisions = near_deletion(grown<Duration>(kFirstSearchSpan, rounds_));
    const bool is_known = deletion != nullptr && deletion->is_cascade &&
                          deletion->first > inventory_.end_of_gaps && !evidence_.is_compacted();
    return is_known ? Read{ReadSource::kTimes, revisions} : changes(revisions);
  }

  NextRead for_latest() const {
    if (rounds_ == 0 && evidence_.has_latest() && evidence_.is_self_contained())
      return Read{ReadSource::kTimes};
    if (rounds_ > 0 && (last_ == nullptr || last_->revisions.first == 0 ||
                        (evidence_.has_latest() && !evidence_.may_begin_earlier())))
      return std::nullopt;
    auto bases = inventory_.stored.bases;
    std::erase_if(bases,
                  [this](const auto& each) { return each.revision >= evidence_.compacted(); });
    const auto count = grown<std::size_t>(1, rounds_);
    return changes({count >= bases.size() ? 0 : bases[count - 1].revision, kAllRevisions.last});
  }

  // Begins at the backup before `point`, since a deletion needs the values that it has removed.
  Read changes_since(const backup::PointInTime& point) const {
    const auto& bases = inventory_.stored.bases;
    const auto first =
        std::min(inventory_.stored.around(point, Duration()).first, evidence_.compacted());
    const auto base =
        std::ranges::lower_bound(bases, first, std::greater(), &StoredInventory::Base::revision);
    if (bases.end() - base <= 1) return changes(kAllRevisions);
    auto read = changes({base->revision, kAllRevisions.last});
    read.since = base->taken_at;
    return read;
  }

  NextRead for_list() const {
    if (need_.since || need_.purpose == DeletionNeed::Purpose::kList) {
      if (last_ != nullptr) return std::nullopt;
      return need_.since ? changes_since(*need_.since) : changes(kAllRevisions);
    }
    if (last_ != nullptr && (!last_->since || evidence_.has_match())) return std::nullopt;
    const auto end = inventory_.stored.segments.back().until;
    for (Duration span = kFirstListedSpan;; span *= kSearchGrowth) {
      auto read = changes_since({.time = end - span});
      if (last_ == nullptr || read.revisions.first < last_->revisions.first || !read.since)
        return read;
    }
  }

  const Inventory& inventory_;
  const DeletionNeed& need_;
  DeletionEvidence evidence_;
  std::ptrdiff_t rounds_;
  const Read* last_;  ///< of the change log; null: there is none
};

// Each round reads as many backups as all earlier ones.
NextRead backups_for_deletions(const Inventory& inventory, const DeletionNeed& need,
                               const Steps& steps, std::span<const Read> done) {
  const DeletionEvidence evidence(inventory, need);
  if (const auto* const last = steps.last_of(ReadSource::kBackups)) {
    if (!inventory.stored.can_read_backups || evidence.has_match() || evidence.has_last_value())
      return std::nullopt;
    std::size_t count = 0;
    for (const auto& each : done) count += each.backups.size();
    return first_backups(last->postponed, count);
  }
  const auto* const log = steps.last_of(ReadSource::kChangeLog);
  if ((log != nullptr && log->since) || !evidence.needs_backups()) return std::nullopt;
  auto backups = inventory.stored.backups;
  const auto count = order_backups(backups, std::max(need.revision, need.deletion));
  std::vector<std::string> names;
  std::ranges::transform(backups, std::back_inserter(names), &ListedBackup::name);
  return first_backups(std::move(names), count);
}

NextRead plan_deletions(const Inventory& inventory, const Need& whole, const Steps& steps,
                        std::span<const Read> done) {
  const auto& need = whole.deletions;
  const bool is_about_revision = need.revision != 0;
  if (inventory.parts.empty()) {
    const bool needs_all = need.is_list() || is_about_revision;
    return steps.present(needs_all ? ReadSource::kCluster : ReadSource::kRecentCluster);
  }
  const DeletionEvidence evidence(inventory, need);
  if (inventory.skipped_until != 0 && !steps.has_reached(ReadSource::kCluster) &&
      !evidence.is_recent())
    return Read{ReadSource::kCluster};
  if (is_about_revision && steps.has_read(ReadSource::kSavedValues)) return std::nullopt;
  NextRead next;
  if (!is_about_revision) next = steps.saved(ReadSource::kSavedValues);
  if (!next && !steps.has_reached(ReadSource::kSavedSnapshots) && evidence.needs_snapshots())
    next = steps.saved(ReadSource::kSavedSnapshots, need.revision);
  if (next || (evidence.has_match() && evidence.deletion() == nullptr)) return next;
  // With a match, the monitor's files can only add times and choices.
  next = steps.list(whole, !need.is_list() && evidence.has_match());
  if (!next && !steps.has_read(ReadSource::kBackups))
    next = LogRounds(inventory, need, steps).next();
  if (!next) next = backups_for_deletions(inventory, need, steps, done);
  // These have only some of the keys that existed at a revision, so they are the last resort.
  if (!next && is_about_revision) next = steps.saved(ReadSource::kSavedValues, need.revision);
  return next;
}

// The newest of the wanted revisions that the change log has.
std::optional<SearchStep> step_in_log(const Inventory& inventory, RevisionRange wanted) {
  const auto& stretches = inventory.stored.stretches;
  for (auto i = stretches.size(); i-- > 0;) {
    const auto [first, last] = stretches[i].revisions;
    if (first > wanted.last) continue;
    return SearchStep{
        SearchStep::Source::kChangeLog, {wanted.first, std::min(last, wanted.last)}, i};
  }
  return std::nullopt;
}

// The same for the snapshots. One has the changes after its compaction.
std::optional<SearchStep> step_in_snapshot(const Inventory& inventory, RevisionRange wanted) {
  for (auto i = inventory.parts.size(); i-- > 0;) {
    const auto& part = inventory.parts[i];
    const auto last = std::min(part.base_revision, wanted.last);
    if (part.is_partial || part.compact_revision >= last) continue;
    return SearchStep{SearchStep::Source::kSnapshot,
                      {std::max(wanted.first, part.compact_revision + 1), last},
                      i};
  }
  return std::nullopt;
}

}  // namespace

// The change log comes first, because it has the exact times.
std::optional<SearchStep> plan_search_step(const Inventory& inventory, RevisionRange wanted,
                                           std::int64_t reached) {
  if (reached != 0) wanted.last = reached - 1;
  // The log may have grown since the cluster was read.
  if (inventory.contact == Inventory::Contact::kRead)
    wanted.last = std::min(wanted.last, inventory.revision);
  const auto logged = step_in_log(inventory, wanted);
  auto step = step_in_snapshot(inventory, wanted);
  if (logged && (!step || step->revisions.last <= logged->revisions.last)) {
    step = logged;
  } else if (logged) {
    step->revisions.first = std::max(step->revisions.first, logged->revisions.last + 1);
  }
  // Revision 1 has no changes.
  if (!step || step->revisions.last < std::max<std::int64_t>(2, wanted.first)) return std::nullopt;
  if (reached == 0 || step->revisions.last == wanted.last) return step;
  SearchStep gap{SearchStep::Source::kGap, {step->revisions.last + 1, wanted.last}};
  if (step->source == SearchStep::Source::kChangeLog)
    gap.gap_began = inventory.stored.stretches[step->index].until;
  return gap;
}

std::optional<Read> plan_read(const Inventory& inventory, const Need& need,
                              std::span<const Read> done) {
  if (inventory.origin == Inventory::Origin::kFile) return std::nullopt;
  if (inventory.origin == Inventory::Origin::kEarlierTimeline && !inventory.stored.is_listed)
    return Read{ReadSource::kTimeline};
  const Steps steps(inventory, done);
  switch (need.kind) {
    case Need::Kind::kLiveNames:
      return steps.present(ReadSource::kProbe);
    case Need::Kind::kPresent:
      return steps.present(ReadSource::kCluster, need.revisions);
    case Need::Kind::kPastNames:
      return inventory.parts.empty() ? steps.present() : steps.saved(ReadSource::kSavedFiles);
    case Need::Kind::kCoverage:
      return plan_coverage(inventory, need, steps);
    case Need::Kind::kSearch:
      return plan_search(inventory, need, steps);
    case Need::Kind::kState:
      return plan_state(inventory, need, steps);
    case Need::Kind::kVersions:
      return plan_versions(inventory, need, steps);
    case Need::Kind::kRevert:
      return plan_revert_record(inventory, need, steps);
    case Need::Kind::kDeletions:
      return plan_deletions(inventory, need, steps, done);
  }
  return std::nullopt;
}

bool has_skipped_backups(const Inventory& inventory, const DeletionNeed& need, const Read& last) {
  const DeletionEvidence evidence(inventory, need);
  const bool names_revision = need.revision != 0 || need.deletion != 0;
  return !last.postponed.empty() && !evidence.has_last_value() &&
         !(names_revision && evidence.has_match());
}

}  // namespace etcdmon::recovery
