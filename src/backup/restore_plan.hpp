// backup/restore_plan.hpp: the commands that create a cluster from a backup.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/record.hpp"
#include "net/tls.hpp"

namespace etcdmon::backup {

/// How `etcd-monitor check` reaches the new cluster.
struct CheckAccess {
  std::string config_file{};  ///< empty: the flags below are used
  std::string cluster{};      ///< its name, if the file has several
  net::TlsOptions tls{};
  std::string user{};
  std::string password_file{};
};

struct RestorePlanOptions {
  std::string snapshot{};  ///< path of the file on the machine that runs the first commands
  std::string download{};  ///< command that creates this file; empty: it exists
  std::string data_dir{};  ///< of all members
  /// Added to the revision, so that clients with caches notice the restore. nullopt: enough to pass
  /// any earlier revision if the backup has Kubernetes' keys, else 0.
  std::optional<std::uint64_t> bump_revision{};
  std::int64_t last_revision = 0;  ///< the highest one that the cluster is known to have had
  WallTime now{};
  std::vector<model::MemberEntry> members{};  ///< of the new cluster; empty: those of the backup
  std::string etcd_version{};  ///< of the programs on the hosts; empty: that of the backup
  /// Its name. Empty: the addresses of the members or the keys of the backup show it.
  std::string distribution{};
  CheckAccess check{};
};

/// The commands for one host.
struct PlanCommands {
  std::string member{};  ///< empty: run them once, on the machine with the backup
  std::string host{};    ///< from the member's URLs
  std::vector<std::string> lines{};

  bool operator==(const PlanCommands&) const = default;
};
/// The lines as one command of a shell, which ends at the first line that fails.
std::vector<std::string> as_one_command(const std::vector<std::string>& lines);

struct PlanStep {
  std::string title{};
  std::string why{};  ///< reason, or what to watch for; may be empty
  std::vector<PlanCommands> commands{};
};

struct RestorePlan {
  std::string distribution{};        ///< name of the way to run etcd: "kubeadm"
  std::string documentation{};       ///< URL of the procedure that the plan follows
  bool is_rehearsed = false;         ///< a test runs its commands
  std::vector<std::string> notes{};  ///< to read before the first step
  std::vector<PlanStep> steps{};
};

/// Restores all members from the same file: members that were restored from different files, or
/// one restored member among old ones, would have different data.
/// Errors: kInvalidArgument: no voting member with a name and a peer URL, or an unknown
/// distribution; kFailedPrecondition: the plan might replace the wrong data, with what it needs to
/// know.
Result<RestorePlan> restore_plan(const BackupRecord& backup, const RestorePlanOptions& options);

/// The value of etcd's --initial-cluster: "m1=http://10.0.0.1:2380,m2=...". Errors:
/// kInvalidArgument.
Result<std::vector<model::MemberEntry>> parse_initial_cluster(std::string_view text);

/// The text as a single word of a POSIX shell.
std::string shell_word(std::string_view text);

}  // namespace etcdmon::backup
