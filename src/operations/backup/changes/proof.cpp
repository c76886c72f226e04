#include "backup/changes/proof.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "backup/changes/point_in_time.hpp"
#include "snapshot/replay.hpp"

namespace etcdmon::backup {

namespace {

using ProofState = ChangeProof::State;

bool has_backup(const Stretch& stretch, const BackupRecord& backup) {
  return std::ranges::count(stretch.backups, backup.name, &BackupRecord::name) > 0;
}

const BackupRecord* previous_backup(const Stretch& stretch, const BackupRecord& backup) {
  const auto found =
      std::find_if(stretch.backups.rbegin(), stretch.backups.rend(), [&](const auto& each) {
        return each.order_time() < backup.order_time() && each.revision <= backup.revision;
      });
  return found == stretch.backups.rend() ? nullptr : &*found;
}

// The capture's own test for a cluster that may have been restored since.
bool has_same_revision(const snapshot::KeyLog& log, const snapshot::SegmentRevision& revision) {
  const auto number = revision.stamp.revision;
  if (log.compact_revision() >= number) return false;
  auto rest = revision.records;
  bool is_same = true;
  const auto done = log.visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
    if (entry.revision != number) return;
    const auto change = rest.empty() ? snapshot::KeyEntry() : revision.take_change(rest);
    is_same = is_same && change.key == entry.key && change.value == entry.value;
  });
  return done && is_same && rest.empty();
}

// Errors: kDataLoss: the change log is wrong; others: that is unknown.
Result<void> compare_changes(const Stretch& stretch, HistoryFiles& files, const BackupRecord& base,
                             const snapshot::KeyLog& log, std::int64_t revision,
                             bool is_continued) {
  const auto unknown = [](std::string why) { return Error{ErrorCode::kUnknown, std::move(why)}; };
  auto comparison = snapshot::KeyComparison::with(log, revision);
  if (!comparison)
    return unknown(fmt::format(
        "the snapshot no longer has revision {}, the last one that is stored", revision));
  files.prepare(base);
  snapshot::Replay replay(revision, revision, comparison->sink());
  const auto add = [&](const SegmentPart& part, const snapshot::Segment& segment) -> Result<Next> {
    if (part.last == revision && !is_continued)
      is_continued = has_same_revision(log, *segment.find(revision));
    if (auto added = replay.add(segment, part.first, part.last); !added) return added.error();
    return Next::kContinue;
  };
  ETCDMON_TRY(const auto faults,
              walk_segments(files, parts_of(stretch, base.revision + 1, revision),
                            {.after_fault = Walk::AfterFault::kStop}, add));
  if (!faults.empty()) return faults.front().error;
  const auto file = files.open(base);
  const auto earlier = file ? snapshot::KeyLog::read(file->bytes) : file.error();
  if (!earlier) return unknown(earlier.error().message);
  if (auto done = replay.finish(*earlier); !done)
    return with_context(done.error(), "the change log");
  const auto difference = comparison->difference();
  if (difference.empty()) return {};
  if (!is_continued) return unknown("the cluster seems to have been restored after these changes");
  return Error{ErrorCode::kDataLoss, difference};
}

ChangeProof prove_stretch(const Stretch& stretch, HistoryFiles& files, const BackupRecord& base,
                          const BackupRecord& backup, std::string_view snapshot) {
  if (base.revision == backup.revision) return {};
  ChangeProof proof{.state = ProofState::kNotProven,
                    .first = base.revision + 1,
                    .last = std::min(backup.revision, stretch.last)};
  const auto needed = stretch.segments_of(proof.first, proof.last);
  if (needed.empty()) {
    proof.last = backup.revision;
    proof.why = "they were not stored yet";
    return proof;
  }
  if (snapshot.empty() || base.encryption ||
      std::ranges::any_of(needed, [](const auto& each) { return each.name.is_encrypted; })) {
    proof.why = "the monitor cannot read encrypted files";
    return proof;
  }
  const auto log = snapshot::KeyLog::read(snapshot);
  if (!log) {
    proof.why = log.error().message;
    return proof;
  }
  const auto same =
      compare_changes(stretch, files, base, *log, proof.last, has_backup(stretch, backup));
  if (same) proof.state = ProofState::kProven;
  if (!same) proof.why = same.error().message;
  if (!same && same.error().code == ErrorCode::kDataLoss) proof.state = ProofState::kFailed;
  return proof;
}

}  // namespace

ChangeProof prove_changes(StoredFiles stored, HistoryFiles& files, const BackupRecord& backup,
                          std::string_view snapshot) {
  std::erase_if(stored.backups, [&backup](const auto& each) { return each.name == backup.name; });
  stored.backups.push_back(backup);
  const auto coverage = coverage_of(std::move(stored.segments), stored.backups);
  const auto& stretches = coverage.stretches;
  for (auto stretch = stretches.rbegin(); stretch != stretches.rend(); ++stretch) {
    const bool is_before = stretch->chain.cluster == backup.cluster_id &&
                           stretch->chain.began <= backup.taken_at &&
                           stretch->last < backup.revision;
    if (!is_before && !has_backup(*stretch, backup)) continue;
    if (const auto* const base = previous_backup(*stretch, backup))
      return prove_stretch(*stretch, files, *base, backup, snapshot);
    const auto earlier = std::next(stretch);
    if (earlier == stretches.rend() || earlier->chain != stretch->chain) continue;
    return {.state = ProofState::kFailed,
            .first = earlier->last + 1,
            .last = stretch->first - 1,
            .why = "their files are missing"};
  }
  return {};
}

ChangeProof latest_proof(const ChangeProof& earlier, const ChangeProof& repeated) {
  const auto is_decided = [](const ChangeProof& proof) {
    return proof.state == ProofState::kProven || proof.has_failed();
  };
  return is_decided(earlier) && !is_decided(repeated) ? earlier : repeated;
}

}  // namespace etcdmon::backup
