// `backup`: makes, lists and verifies backups of clusters, and plans their restore.
#include "cli/cluster/backup/backup.hpp"

#include <charconv>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/state_directory.hpp"
#include "backup/bucket_storage.hpp"
#include "backup/directory_storage.hpp"
#include "backup/distribution/distribution.hpp"
#include "backup/work_directory.hpp"
#include "cli/alerts/alerts_subcommands.hpp"
#include "cli/cluster/backup/plan.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/target/connection_hint.hpp"
#include "cli/target/target.hpp"
#include "launcher/scratch_dir.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"

namespace etcdmon::cli {

namespace {

struct BackupSubcommand {
  std::string_view name;
  int (*run)(const BackupRequest& request);
  bool takes_backup;  // a name or a path
};
constexpr std::array kBackupSubcommands{
    BackupSubcommand{"list", &list_backups, false}, BackupSubcommand{"now", &make_backups, false},
    BackupSubcommand{"verify", &verify_backups, true},
    BackupSubcommand{"fetch", &fetch_backup, true},
    BackupSubcommand{"restore-plan", &print_restore_plan, true}};

std::string distribution_names() {
  std::vector<std::string_view> names;
  for (const auto& row : backup::distributions()) names.push_back(row.name);
  return fmt::format("{}", fmt::join(names, ", "));
}

const Usage& backup_usage() {
  static const Usage kUsage{
      .line =
          "etcd-monitor backup list|now|verify [BACKUP]|fetch [BACKUP]|restore-plan [BACKUP] "
          "[flags]",
      .about =
          "list: prints the backups, and how much data a restore would lose (RPO)."
          "\nnow: takes a snapshot from a healthy follower, verifies it if possible, and "
          "deletes "
          "expired backups.\nverify: restores a backup into a temporary directory, starts etcd "
          "from it on loopback, and compares\nthe revision, keys and hash.\nfetch: writes an "
          "unpacked backup to standard output, for example to get it out of a pod.\nrestore-plan: "
          "prints the commands to "
          "restore the cluster from a backup, or writes them as scripts. It does not run "
          "them.\n\nBACKUP is a "
          "name from `list`, or the path to a snapshot or a member/snap/db file, which may be "
          "compressed.\nIf it is omitted, `verify` uses the newest backup; `fetch` and "
          "`restore-plan` skip damaged backups, and use one\nthat is still awaiting verification "
          "only if there is no other.\nIf "
          "`backup.directory` is configured, the monitor takes "
          "backups on a schedule.\n\nExit code 0: done; 1: failed; 2: invalid flags, or the result "
          "of `verify` "
          "is "
          "unknown; 130: interrupted.",
      .examples =
          "  etcd-monitor backup now --endpoints=localhost:2379 "
          "--backup-directory=/var/backups/etcd\n"
          "  etcd-monitor backup verify --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor backup list --config=/etc/etcd-monitor/config.yaml -w json\n"
          "  etcd-monitor backup restore-plan --config=/etc/etcd-monitor/config.yaml "
          "--cluster=prod --scripts=restore\n"
          "  etcd-monitor backup fetch --config=/etc/etcd-monitor/config.yaml >prod.db\n",
      .words = {"fetch", "list", "now", "restore-plan", "verify"},
      .settings = {"Connection", "Backup"}};
  return kUsage;
}

std::vector<config::FlagSpec> backup_flags() {
  return {
      {"cluster", "name", "Only this cluster. Default: all configured clusters.", "", "", "Backup"},
      {"no-verify", "",
       "now: leave verification to the monitor or to `verify`. An encrypted backup is still "
       "verified, since that is not possible later.",
       "", "", "Backup"},
      {"reason", "name",
       "now: deletion or mass_deletion. Such a backup is kept as `backup.on_deletion` specifies.",
       "", "", "Backup"},
      {"bump-revision", "number",
       "restore-plan: how much to bump the revision, so that clients with caches read everything "
       "again. Default: for Kubernetes, beyond any revision that a client could have seen; "
       "otherwise 0.",
       "", "", "Backup"},
      {"distribution", "name",
       fmt::format("restore-plan: how etcd is run: {}. Default: the configured one, or detected "
                   "from the members and the backup.",
                   distribution_names()),
       "", "", "Backup"},
      {"initial-cluster", "list",
       "restore-plan: the members of the new cluster, in etcd's format: NAME=PEER_URL,... Default: "
       "the "
       "current members.",
       "", "", "Backup"},
      {"scripts", "directory",
       "restore-plan: write restore.sh, rollback.sh and a script for each host into this new "
       "directory, instead of printing the commands.",
       "", "", "Backup"},
      {"run-with", "command",
       "restore-plan: the command that the scripts use to reach a host. Like ssh, it takes the "
       "host and a command line.",
       "ssh", "", "Backup"},
      {"w", "format", "Output format: simple or json.", "simple", "", "Backup"},
      {"write-out", "format", "Same as -w.", "simple", "", "Backup"}};
}

std::optional<std::uint64_t> parse_bump(const std::string& text) {
  std::uint64_t number = 0;
  const auto* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(number) : std::nullopt;
}

std::vector<config::Issue> check_backup_flags(const config::ParsedFlags& flags) {
  constexpr std::array kOnlySome{SubcommandFlag{"no-verify", "now"},
                                 SubcommandFlag{"reason", "now"},
                                 SubcommandFlag{"bump-revision", "restore-plan"},
                                 SubcommandFlag{"distribution", "restore-plan"},
                                 SubcommandFlag{"initial-cluster", "restore-plan"},
                                 SubcommandFlag{"scripts", "restore-plan"},
                                 SubcommandFlag{"run-with", "restore-plan"}};
  std::vector<config::Issue> issues;
  if (!flags.arguments.empty()) issues = ignored_flags(flags, flags.arguments[0], kOnlySome);
  for (const std::string name : {"scripts", "run-with"}) {
    if (flags.last(name) != nullptr && flags.last(name)->empty())
      issues.push_back({{"--" + name, 0}, {}, "must not be empty"});
  }
  if (flags.last("run-with") != nullptr && flags.last("scripts") == nullptr)
    issues.push_back({{"--run-with", 0}, {}, "has no effect without --scripts"});
  const auto* const reason = flags.last("reason");
  if (reason != nullptr && backup::parse_reason(*reason) == backup::Reason::kNone)
    issues.push_back(
        {{"--reason", 0},
         {},
         fmt::format("unknown reason \"{}\"; use deletion or mass_deletion", *reason)});
  const auto* const bump = flags.last("bump-revision");
  if (bump != nullptr && !parse_bump(*bump))
    issues.push_back(
        {{"--bump-revision", 0}, {}, fmt::format("\"{}\" is not a number of revisions", *bump)});
  const auto* const distribution = flags.last("distribution");
  if (distribution != nullptr && backup::find_distribution(*distribution) == nullptr)
    issues.push_back({{"--distribution", 0},
                      {},
                      fmt::format("unknown distribution \"{}\"; use one of {}", *distribution,
                                  distribution_names())});
  const auto* const members = flags.last("initial-cluster");
  if (members != nullptr && !backup::parse_initial_cluster(*members))
    issues.push_back({{"--initial-cluster", 0},
                      {},
                      fmt::format("\"{}\" is not a list of NAME=PEER_URL", *members)});
  for (const auto* const name : {"w", "write-out"}) {
    const auto* const format = flags.last(name);
    if (format != nullptr && *format != "simple" && *format != "json")
      issues.push_back({{fmt::format("--{}", name), 0},
                        {},
                        fmt::format("unknown format \"{}\"; use simple or json", *format)});
  }
  return issues;
}

// The root file system of a container is often read-only.
std::filesystem::path default_scratch_directory(const app::Settings& settings) {
  std::error_code missing;
  auto temporary = std::filesystem::temp_directory_path(missing);
  if (!missing && !os::check_writable(temporary)) return temporary;
  auto state = state_directory(settings);
  return state && !state->empty() ? std::filesystem::path(*std::move(state)) : temporary;
}

std::string local_work_directory(const BackupRequest& request, const std::string& cluster) {
  const auto& scratch = request.settings.backup.scratch_directory;
  const auto parent = scratch.empty() ? default_scratch_directory(request.settings)
                                      : std::filesystem::path(scratch);
  return (parent / ("etcd-monitor-backup-" + cluster)).string();
}

int wrong_backup_arguments(const std::vector<std::string>& words) {
  return report_subcommand(
      "backup", words,
      {"list", "now", "verify [BACKUP]", "fetch [BACKUP]", "restore-plan [BACKUP]"});
}

}  // namespace

Result<std::unique_ptr<backup::BackupStorage>> open_backup_storage(const BackupRequest& request,
                                                                   const std::string& cluster) {
  const auto& settings = request.settings.backup;
  if (!settings.is_configured()) {
    return Error{ErrorCode::kFailedPrecondition,
                 "no backup location is configured: add --backup-directory=DIR, or set "
                 "`backup.directory` in the configuration for scheduled backups"};
  }
  if (settings.s3.bucket.empty())
    return std::make_unique<backup::DirectoryStorage>(settings.directory, cluster);
  return std::make_unique<backup::BucketStorage>(
      request.loop.get_executor(),
      backup::BucketStorage::Options{.bucket = settings.s3,
                                     .cluster = cluster,
                                     .work_directory = local_work_directory(request, cluster)});
}

std::string receiving_directory(const BackupRequest& request, const std::string& cluster,
                                const backup::BackupStorage& storage) {
  return request.settings.backup.encryption.enabled ? local_work_directory(request, cluster)
                                                    : storage.work_directory();
}

void remove_interrupted(const BackupRequest& request, const std::string& cluster,
                        const backup::BackupStorage& storage) {
  const auto& scratch = request.settings.backup.scratch_directory;
  if (!scratch.empty()) launcher::ScratchDir::remove_orphans(scratch);
  for (const auto& directory : {storage.work_directory(), local_work_directory(request, cluster)}) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory, ignored)) continue;
    launcher::ScratchDir::remove_orphans(directory);
    // Deletes the files, unless a backup is being made.
    (void)backup::WorkDirectory::claim(directory);
  }
}

std::string unpack_directory(const app::Settings& settings) {
  const auto& scratch = settings.backup.scratch_directory;
  // After a failure, that disk may be read-only.
  if (!scratch.empty() && backup::make_private_directory(scratch) && !os::check_writable(scratch))
    return scratch;
  std::error_code missing;
  const auto other = default_scratch_directory(settings);
  return other == std::filesystem::temp_directory_path(missing) ? std::string() : other.string();
}

Result<void> require_decrypted(const std::string& path) {
  if (!path.ends_with(".age")) return {};
  const auto copy = backup::shell_word("/var/tmp/" + std::filesystem::path(path).stem().string());
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} is encrypted. Decrypt it first: (umask 077 && age --decrypt "
                           "--identity KEY_FILE --output {} {})",
                           path, copy, backup::shell_word(path)),
               Cause::kLocal};
}

Error backup_timed_out(const backup::BackupStorage& storage) {
  const auto trouble = storage.trouble();
  return {ErrorCode::kDeadlineExceeded, fmt::format("took longer than `backup.timeout`{}{}",
                                                    trouble.empty() ? "" : ": ", trouble)};
}

int backup_failed(const std::string& cluster, const Error& error) {
  // The flags for etcd do not fix the connection to a bucket.
  const bool is_from_etcd = error.message.find("can send a snapshot") != std::string::npos ||
                            error.message.find("etcdserver: ") != std::string::npos ||
                            error.message.starts_with("auth: ");
  fmt::print(stderr, "etcd-monitor backup: {}: {}\n", cluster,
             is_from_etcd ? with_connection_hint(error.message) : error.message);
  return kUnhealthy;
}

int run_backup(const std::vector<std::string>& arguments) {
  auto [start, exit] =
      start_up(arguments, backup_usage(), backup_flags(), true, &check_backup_flags);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto& words = flags.arguments;
  if (words.empty()) return wrong_backup_arguments(words);
  const auto* const subcommand =
      std::ranges::find(kBackupSubcommands, words[0], &BackupSubcommand::name);
  if (subcommand == kBackupSubcommands.end() || words.size() > (subcommand->takes_backup ? 2U : 1U))
    return wrong_backup_arguments(words);

  const auto& settings = start->loaded.settings;
  Loop loop{1};
  BackupRequest request{.loop = loop,
                        .settings = settings,
                        .backup = words.size() > 1 ? words[1] : std::string(),
                        .json = wants_json(flags),
                        .verifies = !flags.is_on("no-verify"),
                        .start_up = &*start};
  if (const auto* const bump = flags.last("bump-revision"))
    request.bump_revision = parse_bump(*bump);
  if (const auto* const reason = flags.last("reason"))
    request.reason = backup::parse_reason(*reason);
  const auto* const name = flags.last("cluster");
  for (const auto& cluster : settings.clusters) {
    if (name == nullptr || cluster.name == *name) request.clusters.push_back(&cluster);
  }
  const bool needs_one =
      !request.backup.empty() || words[0] == "fetch" || flags.last("scripts") != nullptr;
  const bool only_unpacks = words[0] == "fetch" && os::has_directory(request.backup);
  if ((needs_one && !only_unpacks) || request.clusters.empty()) {
    if (const auto one = select_cluster(settings, name); !one) return report_failure(one.error());
  }
  return subcommand->run(request);
}

}  // namespace etcdmon::cli
