#include "archiver/new_backup_text.hpp"

#include <string_view>

#include <fmt/format.h>

#include "backup/restore_needs.hpp"
#include "base/units.hpp"

namespace etcdmon::archiver {

namespace {

std::string_view occasion_of(const backup::BackupRecord& made) {
  if (made.is_extra()) return " for the change log";
  return made.follows_deletion() ? " after a deletion" : "";
}

// A sentence about the gap in the change log that this backup ends; empty: there is none.
std::string gap_before(const backup::BackupRecord& made, const backup::ChangeLogStatus& log) {
  const auto* gap = log.open_gap ? &*log.open_gap : nullptr;
  if (gap == nullptr && !log.gaps.empty() && log.gaps.back().until == made.taken_at)
    gap = &log.gaps.back();
  if (gap == nullptr) return {};
  return fmt::format(" The change log has a gap from {} to this backup: {}.", to_rfc3339(gap->from),
                     gap->why);
}

}  // namespace

std::string describe_new_backup(const backup::BackupRecord& made,
                                const backup::ChangeLogStatus& log) {
  auto text = fmt::format("Backup {} was created{}: {}, revision {}.", made.name, occasion_of(made),
                          human_bytes(made.bytes), made.revision);
  if (made.is_doubtful()) text += fmt::format(" It is {}.", to_string(made.verification));
  if (made.lacks_v2_data.value_or(false)) text += fmt::format(" {}", backup::kLacksV2Data);
  for (const auto& need : restore_needs(made)) text += " " + need;
  return text + gap_before(made, log);
}

}  // namespace etcdmon::archiver
