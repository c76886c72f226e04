// archiver/backup_command.hpp: `etcd-monitor backup` as a child process, so that neither a large
// snapshot nor a faulty disk can disturb the monitor.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/subprocess.hpp"
#include "async/task.hpp"
#include "backup/page.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::archiver {

/// How BackupsPage::last_error begins if `backup list` has failed.
inline constexpr std::string_view kListingFailed = "reading the backups: ";

/// The child waits for its configuration. `arguments`: "verify" and the name of a backup.
/// Errors: see async::Subprocess::start().
Result<std::shared_ptr<async::Subprocess>> start_backup_command(Executor executor,
                                                                std::vector<std::string> arguments);

/// After this time, the monitor ends a child that runs `subcommand`.
Duration time_limit_of(std::string_view subcommand, const backup::BackupSettings& settings);

/// "etcd-monitor backup: prod: the disk is full" becomes "the disk is full".
std::string without_prefixes(std::string line, const std::string& cluster);

/// What the child has to know.
struct BackupInput {
  std::string cluster{};
  std::string configuration{};  ///< see child_configuration()
};
struct BackupOutput {
  std::string json{};
  std::vector<std::string> warnings{};  ///< the lines of its standard error
};
/// Passes the configuration, with the secrets, on standard input, and returns the output.
/// Errors: kDeadlineExceeded, after the child was ended; kUnavailable with the child's reason.
Task<Result<BackupOutput>> finish_backup_command(std::shared_ptr<async::Subprocess> child,
                                                 BackupInput input, Deadline deadline);

/// `page`: the output of `backup list`. Errors: kInternal; those of backup::parse_record().
Result<std::vector<backup::BackupRecord>> records_in(const std::string& page);
/// Sets the location, the disk and the change log. Requires a text that records_in() accepts.
void read_storage_facts(const std::string& text, backup::BackupsPage& page);
/// The same text, of which the API has a copy.
backup::RetentionValues recorded_retention_in(const std::string& text);

}  // namespace etcdmon::archiver
