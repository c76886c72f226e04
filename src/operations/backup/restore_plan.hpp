// backup/restore_plan.hpp: the commands that create a cluster from a backup.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/record.hpp"
#include "backup/restore/rehearsal.hpp"
#include "backup/restore/target.hpp"
#include "net/tls.hpp"

namespace etcdmon::backup {

/// How `etcd-monitor check` reaches the new cluster.
struct CheckAccess {
  /// " --config=FILE" and the flags that complete the file, for a shell. Empty: no file describes
  /// the cluster, and the settings below become flags.
  std::string config_flags{};
  std::string cluster{};                 ///< its name, if the file has several
  std::vector<std::string> endpoints{};  ///< in that file
  net::TlsOptions tls{};
  std::string user{};
  std::string password_file{};
  std::vector<std::string> variables{};  ///< with the secrets, which no command repeats
  bool is_tls_proven = false;            ///< a member has just accepted these settings
};

struct RestorePlanOptions {
  std::string snapshot{};        ///< path of the file on the machine that runs the first commands
  std::string download{};        ///< command that creates this file; empty: it exists
  bool is_copy = false;          ///< the file was made for this plan, which deletes it
  bool has_checksum = true;      ///< false: the file is a member's member/snap/db
  std::string data_dir{};        ///< as configured; the installation is inspected too
  bool is_data_dir_set = false;  ///< false: `data_dir` is only the default
  /// Added to the revision, so that clients with caches notice the restore. nullopt: enough to pass
  /// any earlier revision if the backup has Kubernetes' keys, else 0.
  std::optional<std::uint64_t> bump_revision{};
  std::int64_t last_revision = 0;  ///< the highest one that the cluster is known to have had
  WallTime now{};
  std::vector<model::MemberEntry> members{};  ///< of the new cluster; empty: those of the backup
  /// Of the cluster that is replaced; empty: those of the backup.
  std::vector<model::MemberEntry> old_members{};
  std::string etcd_version{};  ///< of the programs on the hosts; empty: that of the backup
  /// Its name. Empty: the addresses of the members or the keys of the backup show it.
  std::string distribution{};
  CheckAccess check{};
  std::vector<std::string> endpoints{};  ///< at which this machine reaches the cluster
  /// Makes the plan a rehearsal that must stay away from this cluster. `members` are the test
  /// hosts.
  std::optional<RealCluster> rehearsal{};
};

/// A file that goes from the machine with the backup to a host.
struct Upload {
  std::string from{};
  std::string host{};
  std::string to{};
  std::string done_if{};  ///< a condition on the host: it no longer needs the file

  bool operator==(const Upload&) const = default;
};

/// The commands for one host. They may be run again after an interruption.
struct PlanCommands {
  std::string member{};  ///< empty: run them once, on the machine with the backup
  std::string host{};    ///< from the member's URLs
  std::vector<std::string> lines{};
  std::vector<Upload> uploads{};  ///< after the lines
  /// A condition of the shell: the restore is past these commands, so a script skips them.
  std::string done_if{};

  bool operator==(const PlanCommands&) const = default;
};
/// What a person types: the lines, and the commands for the uploads.
std::vector<std::string> typed_lines(const PlanCommands& commands);
/// The lines as one command of a shell, which ends at the first line that fails.
std::vector<std::string> as_one_command(const std::vector<std::string>& lines);

/// In their order. Only kSwitch changes the cluster.
enum class Phase : std::uint8_t { kPrepare, kSwitch, kVerify, kCleanUp };

struct PlanStep {
  Phase phase = Phase::kPrepare;  ///< set if the plan has a rollback
  std::string title{};
  std::string why{};  ///< reason, or what to watch for; may be empty
  std::vector<PlanCommands> commands{};
  bool is_inspection = false;   ///< its commands are a program that a person need not read
  bool deletes_source = false;  ///< it deletes a snapshot that the plan cannot create again
};

/// What a script compares with the cluster before it stops any member.
struct PlanTarget {
  std::string check_flags{};             ///< how `etcd-monitor check` logs in; begins with a space
  std::vector<std::string> endpoints{};  ///< of the members that the plan stops
  std::vector<TargetState> before{};     ///< the cluster that is replaced
  TargetState restored{};
  std::int64_t backup_revision = 0;
  std::string needed_release{};  ///< empty: any, or the inspection of the hosts compares it
};

struct RestorePlan {
  std::string distribution{};           ///< name of the way to run etcd: "kubeadm"
  std::string documentation{};          ///< URL of the procedure that the plan follows
  bool is_rehearsed = false;            ///< a test runs its commands
  std::vector<std::string> notes{};     ///< to read before the first step
  std::vector<std::string> warnings{};  ///< the notes that a script repeats before the switch
  /// How to keep etcd stopped on the hosts that it leaves out. A script shows it only before the
  /// switch: at the end of a rehearsal, it would read as the next thing to do.
  std::string precaution{};
  /// Which clients to restart afterwards, and why. Empty: the real cluster is not replaced.
  std::string clients{};
  bool spares_old_hosts = false;  ///< it uses none of them, so it may be a rehearsal
  /// Set for a rehearsal, whose `rollback` deletes the restored data and which has no `target`.
  std::optional<RealCluster> rehearsal{};
  PlanTarget target{};
  /// Sentences about the settings that the last step needs, but was not given. Empty: there are
  /// none.
  std::string missing_access{};
  /// Commands for this machine that fail if the last step would lack a file or a variable.
  std::vector<std::string> requirements{};
  std::vector<PlanStep> steps{};
  /// Returns to the old data from any point of `steps`. Empty: the distribution's procedure has no
  /// way back and needs a person's judgement, so it cannot run as a script.
  std::vector<PlanStep> rollback{};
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
