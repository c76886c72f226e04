#include "archiver/encryption_progress.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/command/step.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::archiver {

namespace {

using backup::PlainFiles;

// An attempt may download a whole backup.
constexpr std::chrono::hours kEncryptionRetry{1};

std::string describe_plain(const PlainFiles& files) {
  std::vector<std::string> parts;
  if (const auto count = files.backups.size(); count > 0)
    parts.push_back(fmt::format("{} backup{}", count, count == 1 ? "" : "s"));
  if (files.segments > 0) {
    parts.push_back(
        fmt::format("{} file{} of the change log", files.segments, files.segments == 1 ? "" : "s"));
  }
  return fmt::to_string(fmt::join(parts, " and "));
}

model::Advice step_to_test_key(const backup::BackupsPage& page,
                               const backup::EncryptionSettings& encryption,
                               const alert::EtcdAccess& access) {
  const auto subject = std::ranges::find_if(page.backups, [&encryption](const auto& each) {
    return backup::can_test_key(each, encryption);
  });
  std::vector<model::Command> commands{{model::Verb::kBackupVerify}};
  const bool needs_backup = subject == page.backups.end();
  if (needs_backup) {
    commands.insert(commands.begin(), model::Command{model::Verb::kBackupNow});
  } else if (subject != page.backups.begin()) {
    commands.front().arguments = {subject->name};
  }
  return alert::to_advice(
      {.instruction =
           "Test the secret key: export AGE_KEY_FILE with the path of its file, and run this "
           "command. The monitor then encrypts the earlier files.",
       .commands = std::move(commands),
       .touches = "nothing in the cluster; afterwards, all its backups need that key"},
      access);
}

}  // namespace

bool EncryptionProgress::is_due(const std::vector<backup::BackupRecord>& backups,
                                SteadyTime now) const {
  return backups_ != backups || is(PlainFiles::State::kInProgress) ||
         (retry_at_ && now >= *retry_at_);
}

std::optional<Duration> EncryptionProgress::listing_interval(bool is_local) const {
  if (left_.empty()) return std::nullopt;
  if (left_.state == PlainFiles::State::kInProgress) return std::chrono::seconds(1);
  // Only a listing shows that the user has tested the key. Each request to a bucket is billed.
  return std::chrono::minutes(is_local ? 1 : 10);
}

void EncryptionProgress::note_run(Result<PlainFiles> result,
                                  std::vector<backup::BackupRecord> backups, SteadyTime now) {
  if (result) {
    left_ = *std::move(result);
  } else {
    left_.backups.clear();
    for (const auto& backup : backups)
      if (backup.has_plain_file()) left_.backups.push_back(backup.name);
    left_.state = PlainFiles::State::kFailed;
    left_.why = result.error().message;
  }
  backups_ = std::move(backups);
  retry_at_.reset();
  if (left_.state == PlainFiles::State::kFailed) retry_at_ = now + kEncryptionRetry;
}

std::vector<alert::Finding> EncryptionProgress::findings(
    const backup::BackupsPage& page, const backup::EncryptionSettings& encryption,
    const alert::EtcdAccess& access) const {
  if (left_.empty()) return {};
  alert::Finding finding;
  finding.summary =
      printable_line(fmt::format("Encryption is on, but {} still has unencrypted files: {} in {}.",
                                 page.cluster, describe_plain(left_), page.location));
  if (left_.state == PlainFiles::State::kFailed) {
    finding.detail = fmt::format("The monitor could not encrypt them: {}.", left_.why);
  } else if (left_.state == PlainFiles::State::kInProgress) {
    finding.detail = "The monitor is encrypting them.";
    finding.stays_pending = true;
    finding.next = model::Advice{.text = "Wait until the monitor has encrypted them."};
  } else {
    finding.detail = "They stay readable until the secret key has been tested.";
    finding.next = step_to_test_key(page, encryption, access);
  }
  if (!left_.backups.empty())
    finding.detail += fmt::format(" The newest unencrypted backup is {}.", left_.backups.front());
  finding.detail = printable_line(finding.detail);
  return {finding};
}

}  // namespace etcdmon::archiver
