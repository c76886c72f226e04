// archiver/encryption_progress.hpp: when the monitor runs `backup encrypt`, and what the result
// means for alerts. Pure.
#pragma once

#include <optional>
#include <vector>

#include "alert/cause/facts.hpp"
#include "alert/rules/rule_input.hpp"
#include "alert/words/command/access.hpp"
#include "backup/page.hpp"
#include "backup/plain_files.hpp"

namespace etcdmon::archiver {

/// Of the files that one cluster had before encryption was turned on.
class EncryptionProgress {
 public:
  /// Each run lists the change log, so it needs a reason: other backups than last time, unfinished
  /// work, or a retry.
  bool is_due(const std::vector<backup::BackupRecord>& backups, SteadyTime now) const;
  /// After an error, the files of the previous result are assumed to remain.
  void note_run(Result<backup::PlainFiles> result, std::vector<backup::BackupRecord> backups,
                SteadyTime now);
  /// How soon the backups should be listed again; nullopt: no file is waiting.
  std::optional<Duration> listing_interval(bool is_local) const;
  /// The settings may have changed.
  void check_again() { backups_.reset(); }

  const backup::PlainFiles& left() const { return left_; }
  bool is(backup::PlainFiles::State state) const { return !left_.empty() && left_.state == state; }

  /// For the rule BackupsUnencrypted.
  std::vector<alert::Finding> findings(const backup::BackupsPage& page,
                                       const backup::EncryptionSettings& encryption,
                                       const alert::EtcdAccess& access) const;

 private:
  backup::PlainFiles left_;
  std::optional<std::vector<backup::BackupRecord>> backups_;  ///< before the last run
  std::optional<SteadyTime> retry_at_;
};

}  // namespace etcdmon::archiver
