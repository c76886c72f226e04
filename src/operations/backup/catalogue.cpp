#include "backup/catalogue.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/data_loss.hpp"
#include "backup/histories.hpp"
#include "backup/rivals.hpp"
#include "base/time_text.hpp"

namespace etcdmon::backup {

namespace {

void add_doubt(Recoverability& verdict, Recoverability::Kind kind, const std::string& sentence) {
  verdict.kind = std::max(verdict.kind, kind);
  verdict.text += (verdict.text.empty() ? "" : " ") + sentence;
}

void add_lateness(Recoverability& verdict, std::int64_t earliest, std::int64_t latest,
                  const std::string& why) {
  verdict.revision = earliest;
  verdict.latest_revision = latest;
  add_doubt(verdict, Recoverability::Kind::kLate,
            fmt::format("{} The state at that time is one of the revisions {} to {}.", why,
                        earliest, latest));
}

template <class File, class Matches>
void move_files_if(std::vector<File>& from, std::vector<File>& to, const Matches& matches) {
  std::ranges::copy_if(from, std::back_inserter(to), matches);
  std::erase_if(from, matches);
}

std::string doubt_about_last_writer(const Coverage& coverage, const ClusterIdentity& cluster) {
  if (cluster.chains.empty() || !cluster.backup.empty()) return {};
  const auto& own = cluster.chains.back();
  const auto other = std::ranges::find_if(coverage.stretches, [&](const Stretch& each) {
    // The chains that this monitor wrote to an earlier folder may have higher numbers.
    return denies(each.chain, own) && std::ranges::count(cluster.chains, each.chain) == 0;
  });
  if (other == coverage.stretches.end()) return {};
  return fmt::format(
      "the files since {} were written by another monitor, for a cluster with the same ID but "
      "other data. Unless this cluster was restored then, specify an earlier backup",
      to_rfc3339(other->chain.began));
}

// A capture takes each new ID for a restore. These chains only follow one of a foreign cluster, and
// their own cluster has not gone back since its previous chain.
std::vector<Chain> find_returns(const Coverage& own, const std::vector<StoredSegment>& foreign) {
  std::vector<Chain> returns;
  for (std::size_t i = 1; i < own.stretches.size(); ++i) {
    const auto& before = own.stretches[i - 1];
    const auto& after = own.stretches[i];
    const auto is_between = [&](const StoredSegment& each) {
      const auto& chain = each.name.chain;
      return chain.cluster != after.chain.cluster && before.chain < chain && chain < after.chain;
    };
    if (after.chain.cluster == before.chain.cluster && after.first >= before.last &&
        std::ranges::any_of(foreign, is_between))
      returns.push_back(after.chain);
  }
  return returns;
}

}  // namespace

bool Catalogue::begins_with_restore(const Chain& chain) const {
  return chain.cause == ChainCause::kRestored && std::ranges::count(returns_, chain) == 0;
}

// Only the revision shows a restore if the capture has blamed a compaction.
bool Catalogue::is_restored_between(const Stretch& before, const Stretch& after) const {
  return after.chain != before.chain &&
         (begins_with_restore(after.chain) || after.chain.cluster != before.chain.cluster ||
          (after.first < before.last && after.chain.began > before.until));
}

bool Timeline::has(const Stretch& stretch) const {
  return std::ranges::count(chains, stretch.chain) > 0;
}

bool Timeline::has(WallTime time) const {
  return from <= time && !is_after_log(time, until);
}

Error Recoverability::error() const {
  const auto code = kind == Kind::kMissing   ? ErrorCode::kOutOfRange
                    : kind == Kind::kDamaged ? ErrorCode::kDataLoss
                                             : ErrorCode::kFailedPrecondition;
  return {code, text, Cause::kLocal};
}

std::string_view name_of(Recoverability::Kind kind) {
  constexpr std::array<std::string_view, 6> kNames{"covered", "late",    "unproven",
                                                   "foreign", "missing", "damaged"};
  return kNames.at(static_cast<std::size_t>(kind));
}

Catalogue::Catalogue(StoredFiles files, const ClusterIdentity& cluster) : files_(std::move(files)) {
  auto found = find_histories(files_, cluster);
  histories_ = std::move(found.all);
  is_ambiguous_ = found.is_ambiguous;
  std::vector<ClusterId> foreign;
  if (!cluster.id.none()) present_ = {cluster.id};
  WallTime newest = WallTime::min();
  for (const auto& history : histories_) {
    if (history.is_foreign) {
      foreign.insert(foreign.end(), history.ids.begin(), history.ids.end());
    } else if (cluster.id.none() ? history.until >= newest
                                 : std::ranges::count(history.ids, cluster.id) > 0) {
      present_ = history.ids;
      newest = history.until;
    }
  }
  move_files_if(files_.backups, foreign_.backups, [&foreign](const BackupRecord& backup) {
    return backup.cluster_id && std::ranges::count(foreign, *backup.cluster_id) > 0;
  });
  move_files_if(files_.segments, foreign_.segments, [&foreign](const StoredSegment& segment) {
    return std::ranges::count(foreign, segment.name.chain.cluster) > 0;
  });
  separate_same_id(cluster);
  forget_losses_to(foreign_.backups, files_.backups);
  update_coverage();
  returns_ = find_returns(coverage_, foreign_.segments);
  doubt_about_writer_ = doubt_about_last_writer(coverage_, cluster);
}

void Catalogue::separate_same_id(const ClusterIdentity& cluster) {
  const auto rivals = separate_rivals(files_, foreign_, cluster);
  if (rivals.is_ambiguous) {
    is_ambiguous_ = true;
    // Such a history mixes the two clusters.
    std::erase_if(histories_, [&rivals](const History& history) {
      return std::ranges::any_of(rivals.histories, [&history](const History& rival) {
        return rival.ids.back() == history.ids.back();
      });
    });
  }
  histories_.insert(histories_.end(), rivals.histories.begin(), rivals.histories.end());
  std::ranges::stable_sort(histories_, {}, &History::from);
}

void Catalogue::update_coverage() {
  coverage_ = coverage_of(files_.segments, files_.backups);
  if (start_.empty()) return;
  for (auto& stretch : coverage_.stretches) {
    auto& backups = stretch.backups;
    backups.erase(backups.begin(), std::ranges::find(backups, start_, &BackupRecord::name));
  }
}

Result<void> Catalogue::require_one_cluster() const {
  if (!is_ambiguous_) return {};
  std::string text =
      "the backups are of different clusters that ran at the same time, and it is unknown which "
      "one is meant. Specify a backup of the right one:";
  for (const auto& history : histories_) {
    if (history.is_foreign || history.newest_backup.empty()) continue;
    text +=
        fmt::format("\n  {} (cluster ID {})", history.newest_backup, to_hex(history.ids.back()));
  }
  return Error{ErrorCode::kFailedPrecondition, std::move(text), Cause::kLocal};
}

bool Catalogue::precedes_restore(const Stretch& stretch) const {
  return std::ranges::any_of(coverage_.stretches,
                             [&](const Stretch& each) {
                               return each.chain.number > stretch.chain.number &&
                                      begins_with_restore(each.chain);
                             }) ||
         std::ranges::any_of(files_.backups, [&stretch](const BackupRecord& each) {
           // Its member may have lagged behind the one that was watched.
           const bool has_fallen = each.taken_at > stretch.until + std::chrono::minutes(1) &&
                                   each.revision < stretch.last;
           return has_fallen || (each.taken_at > stretch.until && each.cluster_id &&
                                 *each.cluster_id != stretch.chain.cluster);
         });
}

std::vector<Timeline> Catalogue::earlier_timelines() const {
  std::vector<Timeline> timelines;
  const Stretch* before = nullptr;  // of the timeline that is being collected
  for (const auto& stretch : coverage_.stretches) {
    const bool is_earlier = precedes_restore(stretch);
    if (before != nullptr && (!is_earlier || is_restored_between(*before, stretch))) {
      timelines.back().next_revision = stretch.first;
      before = nullptr;
    }
    if (!is_earlier) continue;
    if (before == nullptr)
      timelines.push_back({.is_related = std::ranges::count(present_, stretch.chain.cluster) > 0});
    before = &stretch;
    auto& timeline = timelines.back();
    timeline.chains.push_back(stretch.chain);
    if (!stretch.is_restorable()) continue;
    if (timeline.last_backup.empty()) timeline.from = stretch.from();
    timeline.until = stretch.until;
    timeline.last_revision = stretch.last;
    timeline.last_backup = stretch.backups.back().name;
  }
  std::erase_if(timelines, [](const Timeline& each) { return each.last_backup.empty(); });
  std::ranges::reverse(timelines);
  return timelines;
}

Recoverability Catalogue::judge_uncovered(const PointInTime& point, const Error& error) const {
  if (!faults_.empty()) {
    return {.kind = Recoverability::Kind::kDamaged,
            .text = fmt::format("{}\n{}", fmt::join(faults_, "\n"),
                                describe_usable(coverage_of(files_.segments, files_.backups)))};
  }
  const auto others = coverage_of(foreign_.segments, foreign_.backups);
  const auto other = point.is_latest ? Result<const Stretch*>(error) : find_stretch(others, point);
  if (!other) return {.kind = Recoverability::Kind::kMissing, .text = error.message};
  return {.kind = Recoverability::Kind::kForeign,
          .text = fmt::format("{} Only the files of another cluster, with the ID {}, cover it.",
                              error.message, to_hex((*other)->chain.cluster))};
}

void Catalogue::add_doubts(Recoverability& verdict, std::int64_t base,
                           std::int64_t revision) const {
  const auto& stretch = *verdict.stretch;
  verdict.is_before_restore = precedes_restore(stretch);
  for (const auto& backup : stretch.backups) {
    const auto& proof = backup.verification.changes;
    if (!proof.has_failed() || revision <= base || proof.first > revision || proof.last <= base)
      continue;
    add_doubt(verdict, Recoverability::Kind::kUnproven,
              fmt::format("The data may be wrong. The revisions {} to {} of the change log do not "
                          "match the next backup, {}: {}.",
                          proof.first, proof.last, backup.name, proof.why));
  }
  if (std::ranges::count(present_, stretch.chain.cluster) > 0) return;
  add_doubt(verdict, Recoverability::Kind::kForeign,
            fmt::format("This state is from the cluster with the ID {}. The cluster now has the ID "
                        "{}, and nothing shows that it was restored from that one.",
                        to_hex(stretch.chain.cluster), to_hex(present_.back())));
}

Recoverability Catalogue::judge(const PointInTime& point) const {
  if (const auto one = require_one_cluster(); !one)
    return {.kind = Recoverability::Kind::kForeign, .text = one.error().message};
  const auto found = find_stretch(coverage_, point);
  if (!found) return judge_uncovered(point, found.error());
  const auto& stretch = **found;
  if (!point.time)
    return judge(stretch,
                 ResolvedTime{.revision = point.is_latest ? stretch.last : point.revision});
  Recoverability verdict{.kind = Recoverability::Kind::kCovered, .stretch = &stretch};
  for (const auto& late : stretch.late) {
    if (*point.time <= late.from || *point.time >= late.until) continue;
    add_lateness(verdict, late.after_revision, late.last_revision,
                 fmt::format("The changes after revision {} were captured late, at {}, so their "
                             "exact times are unknown.",
                             late.after_revision, exact_time(late.until)));
  }
  // Without the segments, any revision between the two backups around the time may be meant.
  const auto next = std::ranges::find_if(
      stretch.backups, [&point](const auto& each) { return each.taken_at > *point.time; });
  const auto& base = next == stretch.backups.begin() || !start_.empty() ? stretch.backups.front()
                                                                        : *std::prev(next);
  add_doubts(verdict, base.revision, next == stretch.backups.end() ? stretch.last : next->revision);
  return verdict;
}

Recoverability Catalogue::judge(const Stretch& stretch, const ResolvedTime& time) const {
  Recoverability verdict{.kind = Recoverability::Kind::kCovered,
                         .stretch = &stretch,
                         .revision = time.revision,
                         .latest_revision = time.revision};
  if (!time.doubt.empty()) add_lateness(verdict, time.revision, time.latest_revision, time.doubt);
  const auto* const base = start_.empty() || !stretch.is_restorable()
                               ? stretch.base_of(time.revision)
                               : &stretch.backups.front();
  add_doubts(verdict, base == nullptr ? stretch.first - 1 : base->revision, time.revision);
  return verdict;
}

Recoverability Catalogue::judge_changes(const Stretch& stretch, std::int64_t first,
                                        std::int64_t last) const {
  Recoverability verdict{.kind = Recoverability::Kind::kCovered, .stretch = &stretch};
  add_doubts(verdict, first - 1, last);
  return verdict;
}

void Catalogue::start_from(const std::string& backup) {
  start_ = backup;
  update_coverage();
}

void Catalogue::discard(const std::vector<SegmentFault>& faults) {
  for (const auto& fault : faults) {
    faults_.push_back(fault.error.message);
    const auto& name = fault.segment.name;
    std::erase_if(files_.segments, [&](const StoredSegment& other) {
      return other.name == name || (fault.is_conflict && other.name.chain == name.chain &&
                                    other.name.first <= name.last && other.name.last >= name.first);
    });
  }
  if (!faults.empty()) update_coverage();
}

void Catalogue::discard(const BackupRecord& backup, const Error& error) {
  faults_.push_back(error.message);
  // `backup` may be one of those that are deleted.
  std::erase_if(files_.backups,
                [name = backup.name](const BackupRecord& each) { return each.name == name; });
  update_coverage();
}

}  // namespace etcdmon::backup
