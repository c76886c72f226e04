#include "backup/changes/extraction.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/changes/latest.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

std::string counted(std::int64_t number) {
  return human_number(static_cast<double>(number));
}

bool have_same_members(const BackupRecord& one, const BackupRecord& other) {
  return std::ranges::is_permutation(one.members, other.members, {}, &model::MemberEntry::id,
                                     &model::MemberEntry::id);
}

// Whether users, roles or members may have changed between `base` and a later revision.
bool may_have_other_access(const Stretch& stretch, const BackupRecord& base,
                           std::int64_t revision) {
  const auto next = std::ranges::find_if(stretch.backups, [&](const BackupRecord& each) {
    return each.revision >= revision && each.taken_at > base.taken_at;
  });
  if (next == stretch.backups.end()) return base.has_authentication;
  if (base.has_authentication != next->has_authentication || !have_same_members(base, *next))
    return true;
  return base.auth_revision && next->auth_revision ? base.auth_revision != next->auth_revision
                                                   : base.has_authentication;
}

// Tries until it succeeds, or until the files that remain do not cover the point.
class Extractor {
 public:
  Extractor(Catalogue catalogue, HistoryFiles& files, const ExtractionOutput& output)
      : catalogue_(std::move(catalogue)), files_(files), output_(output) {}

  Result<Extraction> run(const PointInTime& point, const std::string& backup) {
    const auto& backups = catalogue_.files().backups;
    const auto named = std::ranges::find(backups, backup, &BackupRecord::name);
    // A backup does not need the log for its own revision.
    if (named != backups.end() && named->revision == point.revision && !named->is_damaged())
      return attempt(BackupRecord(*named), point.revision, {});
    if (!backup.empty()) catalogue_.start_from(backup);
    while (true) {
      ETCDMON_TRY(const auto verdict, resolve(catalogue_, files_, point));
      if (!verdict.is_readable()) return verdict.error();
      const auto& stretch = *verdict.stretch;
      const auto base =
          backup.empty() ? *stretch.base_of(verdict.revision, point.time.value_or(WallTime::max()))
                         : stretch.backups[0];
      const auto known_faults = catalogue_.faults().size();
      auto result =
          attempt(base, verdict.revision, parts_of(stretch, base.revision + 1, verdict.revision));
      if (catalogue_.faults().size() > known_faults) continue;
      if (result) add_notes(verdict, point, *result);
      return result;
    }
  }

 private:
  Error discard(const BackupRecord& backup, const Error& error) {
    if (error.code == ErrorCode::kDataLoss) catalogue_.discard(backup, error);
    return error;
  }

  Error discard(const std::vector<SegmentFault>& faults) {
    catalogue_.discard(faults);
    return faults.front().error;
  }

  Result<snapshot::WrittenDatabase> add_base(const BackupRecord& base, const snapshot::KeyLog& log,
                                             const std::vector<SegmentPart>& parts,
                                             snapshot::DatabaseWriter& writer) {
    auto written = writer.finish(log);
    if (written) return written;
    const auto& error = written.error();
    const auto misfit = std::ranges::find_if(parts, [&writer](const SegmentPart& part) {
      return part.first == writer.replay().misfit() && part.first <= part.last;
    });
    if (misfit != parts.end() && error.code == ErrorCode::kDataLoss)
      return discard({{misfit->segment, with_context(error, to_string(misfit->segment.name))}});
    const bool is_about_base =
        error.code == ErrorCode::kDataLoss || error.code == ErrorCode::kUnimplemented;
    return is_about_base ? discard(base, with_context(error, base.name)) : error;
  }

  Result<Extraction> attempt(const BackupRecord& base, std::int64_t revision,
                             const std::vector<SegmentPart>& parts) {
    files_.prepare(base);
    Extraction result{
        .base = base, .revision = revision, .time = base.taken_at, .segments = parts.size()};
    ETCDMON_TRY(auto append, output_.open());
    snapshot::DatabaseWriter writer(revision, std::move(append));
    KeyBalance balance;
    const auto add = [&](const SegmentPart& part, const snapshot::Segment& read) -> Result<Next> {
      if (part.last == revision) result.time = read.find(revision)->stamp.time;
      balance.add(read, part.first, part.last);
      if (auto added = writer.add(read, part.first, part.last); !added) return added.error();
      return Next::kContinue;
    };
    ETCDMON_TRY(const auto faults,
                walk_segments(files_, parts, {.on_progress = output_.on_progress}, add));
    if (!faults.empty()) return discard(faults);
    const auto file = files_.open(base);
    if (!file) return discard(base, file.error());
    const auto log = snapshot::KeyLog::read(file->bytes);
    if (!log) return discard(base, with_context(log.error(), base.name));
    ETCDMON_TRY(result.database, add_base(base, *log, parts, writer));
    if (result.database.has_alarm) {
      result.notes.emplace_back(
          "The backup has an alarm (NOSPACE or CORRUPT), so a restored etcd refuses writes until "
          "you run `etcdctl alarm disarm`.");
    }
    result.keys = writer.replay().keys();
    result.changes = writer.replay().changes();
    result.deletion = balance.estimate(base.keys - base.transient_keys);
    if (result.deletion) result.deletion = balance.find(*log).value_or(result.deletion);
    return result;
  }

  void add_notes(const Recoverability& verdict, const PointInTime& point,
                 Extraction& result) const {
    const auto& stretch = *verdict.stretch;
    auto& notes = result.notes;
    result.time = point.time.value_or(result.time);
    result.verdict = verdict.kind;
    result.doubt = verdict.text;
    if (!verdict.text.empty()) notes.push_back(verdict.text);
    if (verdict.latest_revision > verdict.revision)
      notes.push_back(fmt::format("For the last of these revisions, use {}.",
                                  revision_arguments(stretch, verdict.latest_revision)));
    const bool begins_after_deletion = result.base.reason == Reason::kMassDeletion;
    if (!result.deletion && begins_after_deletion)
      result.deletion = find_deletion_before(catalogue_.coverage(), stretch, files_, result.base);
    if (result.deletion && result.deletion->is_undone() &&
        result.deletion->undone_at <= result.revision) {
      result.deletion.reset();
    } else if (result.deletion) {
      notes.push_back(fmt::format("This state is after {}. For the state before it, use {}.",
                                  describe(*result.deletion, to_rfc3339),
                                  revision_arguments(stretch, result.deletion->intact_revision)));
    } else if (begins_after_deletion) {
      notes.push_back(fmt::format("This state is after a mass deletion, for which {} was taken.",
                                  result.base.name));
    }
    for (const auto& fault : catalogue_.faults())
      notes.push_back(fmt::format("Other files replaced an unusable one: {}.", fault));
    for (const auto& other : catalogue_.coverage().stretches) {
      const auto* const base = other.base_of(result.revision);
      if (point.time || &other == &stretch || base == nullptr || other.last < result.revision)
        continue;
      notes.push_back(fmt::format(
          "The cluster also had revision {} before it was restored. For that state, use --at, or "
          "specify the backup {}.",
          result.revision, base->name));
    }
    if (const auto leases = result.database.guessed_leases; leases > 0) {
      notes.push_back(fmt::format("The TTL of {} lease{} was not recorded, so it is set to {} s.",
                                  counted(leases), leases == 1 ? "" : "s",
                                  snapshot::kUnknownLeaseSeconds));
    }
    const bool is_later = result.changes > 0 || (point.time && *point.time > result.base.taken_at);
    if (!is_later || !may_have_other_access(stretch, result.base, result.revision)) return;
    notes.push_back(fmt::format(
        "Users, roles and members are those of the backup from {}, since the change log has only "
        "keys and their leases.",
        to_rfc3339(result.base.taken_at)));
  }

  Catalogue catalogue_;
  HistoryFiles& files_;
  const ExtractionOutput& output_;
};

}  // namespace

Result<Extraction> extract(Catalogue catalogue, HistoryFiles& files, const PointInTime& point,
                           const std::string& backup, const ExtractionOutput& output) {
  const auto& backups = catalogue.files().backups;
  if (!backup.empty() && std::ranges::count(backups, backup, &BackupRecord::name) == 0)
    return Error{ErrorCode::kNotFound, fmt::format("there is no backup {}", backup), Cause::kLocal};
  return Extractor(std::move(catalogue), files, output).run(point, backup);
}

}  // namespace etcdmon::backup
