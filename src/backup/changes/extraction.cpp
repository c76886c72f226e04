#include "backup/changes/extraction.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/restore_plan.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

std::string counted(std::int64_t number) {
  return human_number(static_cast<double>(number));
}

std::string describe_deletion(const MassDeletion& deletion, const FormatTime& format_time) {
  return fmt::format("a mass deletion: {} of {} keys were deleted, beginning at {}",
                     counted(deletion.keys), counted(deletion.keys_before),
                     format_time(deletion.began));
}

// Tries until it succeeds, or until the files that remain do not cover the point.
class Extractor {
 public:
  Extractor(StoredFiles stored, HistoryFiles& files, const OpenOutput& open_output)
      : stored_(std::move(stored)), files_(files), open_output_(open_output) {}

  Result<Extraction> run(const PointInTime& point, const std::string& backup) {
    while (true) {
      auto bases = stored_.backups;
      if (!backup.empty())
        std::erase_if(bases, [&](const auto& each) { return each.name != backup; });
      const auto coverage = coverage_of(stored_.segments, bases);
      const auto stretch = find_stretch(coverage, point);
      if (!stretch) return faults_.empty() ? stretch.error() : unusable_files();
      const auto known_faults = faults_.size();
      auto result = attempt(**stretch, point);
      if (faults_.size() > known_faults) continue;
      if (result) add_notes(coverage, **stretch, point, *result);
      return result;
    }
  }

 private:
  Error unusable_files() const {
    return {ErrorCode::kDataLoss,
            fmt::format("{}\n{}", fmt::join(faults_, "\n"),
                        describe_usable(coverage_of(stored_.segments, stored_.backups))),
            Cause::kLocal};
  }

  Error discard(const StoredSegment& segment, const Error& error) {
    if (error.code != ErrorCode::kDataLoss) return error;
    faults_.push_back(error.message);
    std::erase(stored_.segments, segment);
    return error;
  }

  Error discard(const BackupRecord& backup, const Error& error) {
    if (error.code != ErrorCode::kDataLoss) return error;
    faults_.push_back(error.message);
    std::erase(stored_.backups, backup);
    return error;
  }

  Result<ResolvedTime> resolve(const Stretch& stretch, const PointInTime& point) {
    if (!point.time) return ResolvedTime{point.revision};
    TimeSearch search(stretch, *point.time);
    while (const auto* const next = search.next()) {
      const auto segment = files_.read(*next);
      if (!segment) return discard_with_older(stretch, *next, segment.error());
      search.add(*segment);
    }
    return search.result();
  }

  // Also reads the older segments that the same times need, so that those which are then called
  // usable really are.
  Error discard_with_older(const Stretch& stretch, const StoredSegment& unusable,
                           const Error& error) {
    const auto last = unusable.name.first - 1;
    const auto* const base = stretch.base_of(last);
    if (base != nullptr && error.code == ErrorCode::kDataLoss) {
      for (const auto& older : stretch.segments_of(base->revision + 1, last))
        if (const auto segment = files_.read(older); !segment) discard(older, segment.error());
    }
    return discard(unusable, error);
  }

  // After a fault it still reads the older segments, for the same reason.
  Result<void> add_changes(const std::vector<SegmentPart>& parts, snapshot::DatabaseWriter& writer,
                           KeyBalance& balance, Extraction& result) {
    OverlapCheck overlaps(parts);
    Result<void> outcome;
    for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
      const auto segment = files_.read(part->segment);
      auto usable =
          segment ? overlaps.add(part->segment.name, *segment) : Result<void>(segment.error());
      if (!usable && usable.error().code != ErrorCode::kDataLoss) return usable;
      if (!usable) outcome = discard(part->segment, usable.error());
      // It is unknown which of two different copies is right.
      if (!usable && segment) std::erase_if(stored_.segments, overlaps_with(part->segment.name));
      if (!outcome || part->first > part->last) continue;
      if (part->last == result.revision) result.time = segment->find(part->last)->stamp.time;
      balance.add(*segment, part->first, part->last);
      if (auto added = writer.add(*segment, part->first, part->last); !added) return added;
    }
    return outcome;
  }

  static std::function<bool(const StoredSegment&)> overlaps_with(const SegmentName& name) {
    return [name](const StoredSegment& other) {
      return other.name.chain == name.chain && other.name.first <= name.last &&
             other.name.last >= name.first;
    };
  }

  Result<snapshot::WrittenDatabase> add_base(const BackupRecord& base,
                                             const std::vector<SegmentPart>& parts,
                                             snapshot::DatabaseWriter& writer) {
    const auto file = files_.open(base);
    if (!file) return discard(base, file.error());
    const auto log = snapshot::KeyLog::read(file->bytes);
    if (!log) return discard(base, with_context(log.error(), base.name));
    auto written = writer.finish(*log);
    if (written) return written;
    const auto& error = written.error();
    const auto misfit = std::ranges::find_if(parts, [&writer](const SegmentPart& part) {
      return part.first == writer.replay().misfit() && part.first <= part.last;
    });
    if (misfit != parts.end())
      return discard(misfit->segment, with_context(error, to_string(misfit->segment.name)));
    const bool is_about_base =
        error.code == ErrorCode::kDataLoss || error.code == ErrorCode::kUnimplemented;
    return is_about_base ? discard(base, with_context(error, base.name)) : error;
  }

  Result<Extraction> attempt(const Stretch& stretch, const PointInTime& point) {
    ETCDMON_TRY(auto resolved, resolve(stretch, point));
    const auto& base = *stretch.base_of(resolved.revision);
    const auto parts = parts_of(stretch, base.revision + 1, resolved.revision);
    files_.expect(base, stretch.segments_of(base.revision + 1, resolved.revision));
    Extraction result{.base = base,
                      .revision = resolved.revision,
                      .time = base.taken_at,
                      .segments = parts.size()};
    ETCDMON_TRY(auto append, open_output_());
    snapshot::DatabaseWriter writer(result.revision, std::move(append));
    KeyBalance balance;
    if (const auto added = add_changes(parts, writer, balance, result); !added)
      return added.error();
    ETCDMON_TRY(result.database, add_base(base, parts, writer));
    result.time = point.time.value_or(result.time);
    result.keys = writer.replay().keys();
    result.changes = writer.replay().changes();
    result.deletion = balance.largest_fall(base.keys);
    if (!resolved.doubt.empty()) result.notes.push_back(std::move(resolved.doubt));
    return result;
  }

  void add_notes(const Coverage& coverage, const Stretch& stretch, const PointInTime& point,
                 Extraction& result) const {
    auto& notes = result.notes;
    if (result.deletion) {
      notes.push_back(fmt::format("This state is after {}. For the state before it, use --rev={}.",
                                  describe_deletion(*result.deletion, to_rfc3339),
                                  result.deletion->intact_revision));
    }
    for (const auto& fault : faults_)
      notes.push_back(fmt::format("Other files replaced an unusable one: {}.", fault));
    const auto next = std::ranges::upper_bound(stretch.backups, result.base.revision, {},
                                               &BackupRecord::revision);
    if (result.changes > 0 && next != stretch.backups.end() &&
        next->verification.changes.has_failed()) {
      notes.push_back(fmt::format(
          "The data may be wrong. The changes after {} do not match the next backup, {}: {}.",
          result.base.name, next->name, next->verification.changes.why));
    }
    for (const auto& other : coverage.stretches) {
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
    notes.push_back(fmt::format(
        "Users, roles and members are those of the backup from {}, since the change log has only "
        "keys and their leases.",
        to_rfc3339(result.base.taken_at)));
  }

  StoredFiles stored_;  ///< without those that have a fault
  HistoryFiles& files_;
  const OpenOutput& open_output_;
  std::vector<std::string> faults_;
};

// How far the changes after a backup can be used.
struct LaterState {
  std::int64_t revision = 0;
  WallTime time{};
  std::optional<MassDeletion> deletion{};
  std::optional<Error> trouble{};
};

LaterState read_later_state(const Stretch& stretch, HistoryFiles& files,
                            const BackupRecord& backup) {
  LaterState later{.revision = stretch.last, .time = stretch.until};
  KeyBalance balance;
  auto intact_until = backup.taken_at;
  for (const auto& part : parts_of(stretch, backup.revision + 1, stretch.last)) {
    if (part.first > part.last) continue;
    const auto segment = files.read(part.segment);
    if (!segment) {
      later.trouble = segment.error();
      if (later.trouble->code != ErrorCode::kDataLoss) break;
      later.revision = part.first - 1;
      later.time = intact_until;
      break;
    }
    balance.add(*segment, part.first, part.last);
    intact_until = part.segment.name.until;
  }
  later.deletion = balance.largest_fall(backup.keys);
  return later;
}

}  // namespace

Result<Extraction> extract(StoredFiles stored, HistoryFiles& files, const PointInTime& point,
                           const std::string& backup, const OpenOutput& open_output) {
  if (!backup.empty() && std::ranges::count(stored.backups, backup, &BackupRecord::name) == 0)
    return Error{ErrorCode::kNotFound, fmt::format("there is no backup {}", backup), Cause::kLocal};
  return Extractor(std::move(stored), files, open_output).run(point, backup);
}

std::vector<std::string> offer_later_state(const StoredFiles& stored, HistoryFiles& files,
                                           const BackupRecord& backup, const std::string& command,
                                           const FormatTime& format_time) {
  const auto coverage = coverage_of(stored.segments, stored.backups);
  const auto stretch = std::ranges::find_if(coverage.stretches, [&backup](const Stretch& each) {
    return std::ranges::count(each.backups, backup.name, &BackupRecord::name) > 0;
  });
  if (stretch == coverage.stretches.end()) return {};
  const auto later = read_later_state(*stretch, files, backup);
  const auto command_for = [&](std::int64_t revision) {
    const auto found = find_stretch(coverage, {.revision = revision});
    const bool is_ambiguous = !found || *found != &*stretch;
    return fmt::format("  {}{} --rev={}", command,
                       is_ambiguous ? " " + shell_word(backup.name) : "", revision);
  };
  std::vector<std::string> lines;
  const bool is_damaged = later.trouble && later.trouble->code == ErrorCode::kDataLoss;
  if (is_damaged) {
    lines.push_back(fmt::format("The change log cannot be used after revision {}: {}.",
                                later.revision, later.trouble->message));
  }
  if (later.revision <= backup.revision) return lines;
  lines.push_back(fmt::format("The change log has {} more revisions, up to {}.",
                              counted(later.revision - backup.revision), format_time(later.time)));
  if (later.deletion) {
    lines.back() +=
        fmt::format(" They include {}.", describe_deletion(*later.deletion, format_time));
    if (later.deletion->intact_revision > backup.revision) {
      lines.emplace_back("To restore the state just before that deletion:");
      lines.push_back(command_for(later.deletion->intact_revision));
    }
    lines.emplace_back("To restore the latest state, without the deleted keys:");
  } else if (later.trouble && !is_damaged) {
    lines.back() += fmt::format(" It is unknown whether they include a mass deletion: {}.",
                                later.trouble->message);
    lines.emplace_back("To restore them too (that plan reports any mass deletion):");
  } else {
    lines.back() += " To restore them too:";
  }
  lines.push_back(command_for(later.revision));
  return lines;
}

}  // namespace etcdmon::backup
