#include "backup/summary.hpp"

#include <fmt/format.h>

namespace etcdmon::backup {

model::BackupFacts summarize(const std::vector<BackupRecord>& backups,
                             const std::string& location) {
  model::BackupFacts facts;
  for (const auto& backup : restore_candidates(backups)) {
    const auto& verification = backup.verification;
    if (!facts.last && backup.is_bad() && facts.trouble.empty()) {
      facts.trouble = fmt::format("{} {}: {}", backup.name,
                                  backup.is_doubtful() ? "is doubtful" : "cannot be restored",
                                  verification.why);
    }
    if (!facts.last && verification.changes.has_failed() && facts.trouble.empty())
      facts.trouble = verification.failure();
    if (!facts.last && backup.is_usable()) {
      facts.last = backup.taken_at;
      facts.source = location + "/" + backup.file_name();
      facts.verification = to_string(verification);
    }
    if (!facts.restore_time && backup.is_good()) facts.restore_time = verification.restore_time;
  }
  if (!facts.last && !backups.empty()) facts.none_since = backups.back().taken_at;
  return facts;
}

}  // namespace etcdmon::backup
