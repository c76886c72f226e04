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
  Extractor(Catalogue catalogue, HistoryFiles& files, const ExtractionOutput& output)
      : catalogue_(std::move(catalogue)), files_(files), output_(output) {}

  Result<Extraction> run(const PointInTime& point, const std::string& backup) {
    if (!backup.empty()) catalogue_.start_from(backup);
    while (true) {
      ETCDMON_TRY(const auto verdict, resolve(catalogue_, files_, point));
      if (!verdict.is_readable()) return verdict.error();
      const auto& stretch = *verdict.stretch;
      const auto base = backup.empty() ? *stretch.base_of(verdict.revision) : stretch.backups[0];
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
    ETCDMON_TRY(result.database, add_base(base, parts, writer));
    result.keys = writer.replay().keys();
    result.changes = writer.replay().changes();
    result.deletion = balance.largest_fall(base.keys);
    return result;
  }

  void add_notes(const Verdict& verdict, const PointInTime& point, Extraction& result) const {
    const auto& stretch = *verdict.stretch;
    auto& notes = result.notes;
    result.time = point.time.value_or(result.time);
    result.verdict = verdict.kind;
    if (!verdict.text.empty()) notes.push_back(verdict.text);
    if (result.deletion) {
      notes.push_back(fmt::format("This state is after {}. For the state before it, use --rev={}.",
                                  describe_deletion(*result.deletion, to_rfc3339),
                                  result.deletion->intact_revision));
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
    notes.push_back(fmt::format(
        "Users, roles and members are those of the backup from {}, since the change log has only "
        "keys and their leases.",
        to_rfc3339(result.base.taken_at)));
  }

  Catalogue catalogue_;
  HistoryFiles& files_;
  const ExtractionOutput& output_;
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
  LaterState intact{.revision = backup.revision, .time = backup.taken_at};
  const auto add = [&](const SegmentPart& part, const snapshot::Segment& segment) -> Result<Next> {
    balance.add(segment, part.first, part.last);
    intact = {.revision = part.last, .time = part.segment.name.until};
    return Next::kContinue;
  };
  const auto faults = walk_segments(
      files, parts_of(stretch, backup.revision + 1, stretch.last),
      {.order = Walk::Order::kOldestFirst, .after_fault = Walk::AfterFault::kStop}, add);
  if (!faults) later.trouble = faults.error();
  if (faults && !faults->empty()) {
    later = intact;
    later.trouble = faults->front().error;
  }
  later.deletion = balance.largest_fall(backup.keys);
  return later;
}

}  // namespace

Result<Extraction> extract(Catalogue catalogue, HistoryFiles& files, const PointInTime& point,
                           const std::string& backup, const ExtractionOutput& output) {
  const auto& backups = catalogue.files().backups;
  if (!backup.empty() && std::ranges::count(backups, backup, &BackupRecord::name) == 0)
    return Error{ErrorCode::kNotFound, fmt::format("there is no backup {}", backup), Cause::kLocal};
  return Extractor(std::move(catalogue), files, output).run(point, backup);
}

std::vector<std::string> offer_later_state(const Catalogue& catalogue, HistoryFiles& files,
                                           const BackupRecord& backup, const std::string& command,
                                           const FormatTime& format_time) {
  const auto& coverage = catalogue.coverage();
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
  const bool is_damaged = later.trouble && is_fault_of_file(*later.trouble);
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
