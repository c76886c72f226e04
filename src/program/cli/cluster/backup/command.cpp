// `backup`: makes, lists and verifies backups of clusters, and plans their restore.
#include <algorithm>

#include "backup/distribution/distribution.hpp"
#include "backup/recent_backup.hpp"
#include "base/moment.hpp"
#include "base/time_text.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/cluster/backup/encrypt.hpp"
#include "cli/cluster/backup/monitor_page.hpp"
#include "cli/cluster/backup/stored_clusters.hpp"
#include "cli/commands.hpp"
#include "cli/target/target.hpp"
#include "config/list.hpp"
#include "os/paths.hpp"

namespace etcdmon::cli {

namespace {

Words distribution_names() {
  Words names;
  for (const auto& row : backup::distributions()) names.emplace_back(row.name);
  return names;
}

Result<std::string> restorable_distribution(const std::string& name) {
  if (backup::find_distribution(name) != nullptr) return name;
  return usage_error("unknown distribution \"{}\"; use {}", name,
                     alternatives(distribution_names()));
}

Result<backup::Reason> known_reason(const std::string& name) {
  if (const auto reason = backup::parse_reason(name); reason != backup::Reason::kNone)
    return reason;
  return usage_error("unknown reason \"{}\"; use deletion, mass_deletion or change_log", name);
}

Result<backup::BacklogBasis> backlog_basis(const std::string& text) {
  if (const auto basis = backup::parse_backlog_basis(text)) return *basis;
  return usage_error("\"{}\" is not a `basis` from the output of this command", text);
}

Result<std::vector<model::MemberEntry>> list_of_members(const std::string& text) {
  if (auto members = backup::parse_initial_cluster(text)) return members;
  return usage_error("\"{}\" is not a list of NAME=PEER_URL", text);
}

Result<Words> list_of_test_hosts(const std::string& text) {
  if (auto names = config::split_list(text); !names.empty()) return names;
  return usage_error("needs the test hosts, for example --rehearse=test1,test2,test3");
}

// As if the user had given --cluster-name, which printed commands then repeat.
void name_only_cluster(app::Loaded& loaded, const std::string& name) {
  loaded.settings.clusters.front().name = name;
  loaded.flags.values.push_back({"cluster-name", name});
}

struct BackupOptions : PrintOptions {
  SettingsFlags connection{*this, {"Connection", "Backup"}};
  ClusterFlag cluster{*this};

  bool is_cluster_stored = false;  ///< only the backup location can tell which cluster is meant

  virtual void add_to(BackupRequest&) const {}

  void check(Issues& issues) override {
    const bool only_reads = command != "now" && command != "create" && command != "capture";
    is_cluster_stored = issues.empty() && only_reads && lacks_cluster_name(start.loaded);
    if (is_cluster_stored && cluster) name_only_cluster(start.loaded, *cluster);
  }
};

// With --server, the command's variant runs, in which --cacert, --cert and --key are for the
// monitor.
struct BackupListOptions : BackupOptions {
  TextFlag server{*this,
                  {"server", "URL",
                   "Ask the monitor at this URL instead of reading the backup location. The "
                   "command then takes --token and the TLS flags of `status`."}};
};

FlagText max_age_flag() {
  return {"max-age", "duration", "Fail if the newest verified backup is older than this.",
          fmt::format("{}h", backup::kRecentBackup.count())};
}

struct BackupCheckOptions : BackupListOptions {
  Flag<Duration> max_age{*this, max_age_flag(), positive_duration};

  void add_to(BackupRequest& request) const override { request.max_age = *max_age; }
};

struct BackupServerCheckOptions : BackupServerOptions {
  Flag<Duration> max_age{*this, max_age_flag(), positive_duration};
};

Result<Exit> check_through_server(const MonitorClient& monitor,
                                  const BackupServerCheckOptions& options) {
  return check_backups_of_monitor(monitor, options, *options.max_age);
}

// A value of --output that is not a format is most likely a path.
void point_to_file_flag(Issues& issues) {
  for (auto& issue : issues)
    if (issue.origin.source == "--w") issue.message += "; to write a file, use --file";
}

struct FetchOptions : BackupOptions {
  TextFlag file{*this,
                {"file", "path",
                 "The file to create, instead of writing to standard output. Use it in "
                 "PowerShell, whose redirection can damage the snapshot."},
                nonempty_text};

  void check(Issues& issues) override {
    BackupOptions::check(issues);
    point_to_file_flag(issues);
  }

  void add_to(BackupRequest& request) const override {
    if (file.text() != "-") request.file = file.text();
  }
};

struct CaptureOptions : BackupOptions {
  Flag<backup::BacklogBasis> basis{
      *this,
      {"basis", "value",
       "The last `basis` that an earlier capture has printed. It is used to estimate the size of "
       "the changes that were missed."},
      backlog_basis};
  Switch skip_backlog{*this, "skip-backlog",
                      "Leave a gap instead of requesting the changes that were missed."};

  void add_to(BackupRequest& request) const override {
    if (basis) request.capture.basis = *basis;
    request.capture.skips_backlog = static_cast<bool>(skip_backlog);
  }
};

struct BackupNowOptions : BackupOptions {
  Switch no_verify{*this, "no-verify",
                   "Leave verification to the monitor or to `verify`. An encrypted backup is still "
                   "verified, since that is not possible later."};
  Flag<backup::Reason> reason{*this,
                              {"reason", "name",
                               "deletion or mass_deletion: the backup is kept as "
                               "`backup.on_deletion` specifies. change_log: "
                               "it is kept while the change log needs it."},
                              known_reason};

  void add_to(BackupRequest& request) const override {
    request.verifies = !no_verify;
    request.reason = reason.value_or(backup::Reason::kNone);
  }
};

struct BackupDeleteOptions : BackupOptions {
  Switch yes{*this, "yes", "Do not ask for confirmation."};

  void add_to(BackupRequest& request) const override {
    request.is_confirmed = static_cast<bool>(yes);
  }
};

Result<backup::PointInTime> time_or_latest(const std::string& text) {
  if (text == "latest") return backup::PointInTime{.is_latest = true};
  const auto now = std::chrono::floor<std::chrono::milliseconds>(SystemClock{}.now().wall);
  ETCDMON_TRY(const auto time, parse_moment(text, now));
  return backup::PointInTime{.time = time};
}

struct PointOptions : BackupOptions {
  Flag<backup::PointInTime> at{
      *this,
      {"at", "time",
       fmt::format("Use the change log to get the state at this time, such as {}. `latest`: the "
                   "newest state that is stored.",
                   kTimeExamples)},
      time_or_latest};
  Flag<std::int64_t> revision{
      *this,
      {"rev", "revision", "Use the change log to get the state at this revision."},
      number_in<std::int64_t>(1)};

  bool has_point() const { return at.is_given() || revision.is_given(); }

  void check(Issues& issues) override {
    BackupOptions::check(issues);
    if (at.is_given() && revision.is_given())
      issues.push_back(revision.issue("cannot be used with --at"));
  }

  void add_to(BackupRequest& request) const override {
    if (at) request.point = backup::PointInTime(*at);
    if (revision) request.point = {.revision = *revision};
  }
};

struct ExtractOptions : PointOptions {
  TextFlag file{*this,
                {"file", "path",
                 "The snapshot to create. Default: CLUSTER-TIME-rREVISION.db in the current "
                 "directory."},
                nonempty_text};

  void check(Issues& issues) override {
    PointOptions::check(issues);
    point_to_file_flag(issues);
    if (file.text() == "-") issues.push_back(file.issue("needs the path of a file"));
    if (!has_point())
      issues.push_back(
          at.issue("specify the state to extract with --at=TIME, --at=latest or --rev=REVISION"));
  }

  void add_to(BackupRequest& request) const override {
    PointOptions::add_to(request);
    request.file = file.text();
    request.plan.given = given.values;
  }
};

struct PlanOptions : PointOptions {
  Flag<std::uint64_t> bump_revision{
      *this,
      {"bump-revision", "number",
       "How much to bump the revision, so that clients with caches read everything again. Default: "
       "for Kubernetes, beyond any revision that a client could have seen; otherwise 0."},
      number_in<std::uint64_t>(0)};
  TextFlag run_by{*this,
                  {"distribution", "name",
                   fmt::format("How etcd is run: {}. Default: the configured one, or detected from "
                               "the members and the backup.",
                               alternatives(distribution_names()))},
                  restorable_distribution};
  Flag<std::vector<model::MemberEntry>> members{
      *this,
      {"initial-cluster", "list",
       "The members of the new cluster, in etcd's format: NAME=PEER_URL,... Default: the current "
       "members."},
      list_of_members};
  Flag<Words> test_hosts{
      *this,
      {"rehearse", "hosts",
       "Rehearse the restore on these test hosts, without contacting the real cluster: HOST,... or "
       "https://HOST:PORT,... It writes rehearse.sh and clean-up.sh into `rehearsal`, or into the "
       "directory of --scripts."},
      list_of_test_hosts};
  TextFlag scripts{*this,
                   {"scripts", "directory",
                    "Write restore.sh, rollback.sh and a script for each host into this new "
                    "directory, instead of printing the commands."},
                   nonempty_text};
  TextFlag run_with{
      *this,
      {"run-with", "command",
       "The command that the scripts use to reach a host. Like ssh, it takes the "
       "host and a command line. If it is not given, this machine is reached without ssh.",
       "ssh"},
      nonempty_text};

  void check(Issues& issues) override {
    PointOptions::check(issues);
    if (run_with.is_given() && !scripts.is_given() && !test_hosts.is_given())
      issues.push_back(run_with.issue("has no effect without --scripts"));
    if (test_hosts.is_given() && run_by.is_given() && run_by.text() != "systemd")
      issues.push_back(run_by.issue("a rehearsal needs test hosts with a systemd service"));
  }

  void add_to(BackupRequest& request) const override {
    PointOptions::add_to(request);
    request.plan = {.distribution = run_by.text(),
                    .scripts = scripts.text(),
                    .run_with = run_with.is_given() ? *run_with : std::string(),
                    .given = given.values};
    if (bump_revision) request.plan.bump_revision.emplace(*bump_revision);
    if (members) request.plan.members = *members;
    if (test_hosts) request.plan.test_hosts = *test_hosts;
  }
};

// Replaces the default cluster by those that the location has.
Result<void> use_stored_clusters(const BackupOptions& options, app::Loaded& loaded) {
  const auto backup = options.arguments.empty() ? std::string() : options.arguments[0];
  if (!options.is_cluster_stored || os::has_directory(backup)) return {};
  ETCDMON_TRY(auto stored, list_stored_clusters(loaded.settings));
  if (options.cluster) {
    if (stored.empty() || *options.cluster == app::ClusterSettings{}.name) return {};
    const auto known = select_cluster(stored, options.chosen_cluster(), "--cluster");
    return known ? Result<void>() : known.error();
  }
  const bool has_default = std::ranges::count(stored, app::ClusterSettings{}.name) > 0;
  if ((options.command == "list" || options.command == "check") && stored.size() > 1 &&
      !has_default) {
    auto& clusters = loaded.settings.clusters;
    clusters.resize(stored.size(), app::ClusterSettings(clusters.front()));
    for (std::size_t i = 0; i < stored.size(); ++i) clusters[i].name = stored[i];
    return {};
  }
  ETCDMON_TRY(const auto name, choose_stored_cluster(stored, "--cluster"));
  if (name != app::ClusterSettings{}.name) name_only_cluster(loaded, name);
  return {};
}

template <auto Work, class Own = BackupOptions>
Result<Exit> on_backups(const Own& options) {
  auto start = options.start;
  if (const auto found = use_stored_clusters(options, start.loaded); !found) {
    if (found.error().code == ErrorCode::kInvalidArgument) return found.error();
    const auto code = backup_failed("listing the clusters", found.error());
    return options.command == "check" ? Exit::kUnknown : code;
  }
  const auto& settings = start.loaded.settings;
  BackupRequest request{.settings = settings,
                        .backup = options.arguments.empty() ? std::string() : options.arguments[0],
                        .json = options.output.is_json(),
                        .start_up = &start};
  request.command = options.command == "restore" ? "restore-plan" : options.command;
  options.add_to(request);
  for (const auto& cluster : settings.clusters)
    if (!options.cluster || cluster.name == *options.cluster) request.clusters.push_back(&cluster);
  if (request.point && os::has_directory(request.backup)) {
    return usage_error("{} is a path, but --at and --rev need the name of a stored backup",
                       request.backup);
  }
  if (options.command == "delete" && os::has_directory(request.backup))
    return usage_error("`delete` needs the name of a stored backup, as `list` prints it");
  // With a path, `fetch` only unpacks that file.
  const bool needs_one = options.command == "fetch"
                             ? !os::has_directory(request.backup)
                             : !request.backup.empty() || !request.plan.scripts.empty() ||
                                   !request.plan.test_hosts.empty() || request.point ||
                                   options.command == "capture";
  if (const auto one = select_cluster(settings, options.chosen_cluster()); needs_one && !one)
    return one.error();
  if (request.point && request.point->time) {
    fmt::print(stderr, "--at is {}.\n",
               explain_time(*request.point->time, SystemClock{}.now().wall, TimeZone::local()));
  }
  return Work(request);
}

Command backup_list_command() {
  return {.name = "list",
          .summary = "print the backups, and how much data a restore would lose (RPO)",
          .action = on_backups<list_backups, BackupListOptions>,
          .variant = [](const config::ParsedFlags& given) -> std::optional<Command> {
            if (given.last("server") == nullptr) return std::nullopt;
            auto command = backup_list_command();
            command.action = on_monitor(list_backups_of_monitor);
            return command;
          }};
}

Command backup_check_command() {
  return {.name = "check",
          .summary = "exit with 0 only if a recent backup has passed a test restore",
          .action = on_backups<check_backups, BackupCheckOptions>,
          .notes =
              "For scripts and CI. It reads the recorded results of the monitor's own backups. "
              "A snapshot of another program in `clusters[].backup_directory` is restored in a "
              "test, which is not possible with --server.\n\n"
              "Exit code 0: every cluster has such a backup; 1: a cluster has none; 2: the "
              "result is unknown, or invalid flags; 130: interrupted.",
          .variant = [](const config::ParsedFlags& given) -> std::optional<Command> {
            if (given.last("server") == nullptr) return std::nullopt;
            auto command = backup_check_command();
            command.action = on_monitor(check_through_server);
            return command;
          },
          .on_error = Exit::kUnknown};
}

Command backup_delete_command() {
  return {.name = "delete",
          .arguments = "NAME",
          .summary = "delete one backup, after showing what can no longer be restored",
          .action = on_backups<delete_backup, BackupDeleteOptions>,
          .notes =
              "NAME is a name from `list`. The last verified backup cannot be deleted, nor can "
              "one that the change log since then needs.\n\n"
              "Exit code 0: deleted; 1: refused or failed; 2: invalid flags or not confirmed; "
              "130: interrupted."};
}

}  // namespace

Command backup_command() {
  return {
      .name = "backup",
      .summary = "take, verify and list backups; plan a restore",
      .notes =
          "BACKUP is a name from `list`, or the path to a snapshot or a member/snap/db file, "
          "which may be compressed.\nIf it is omitted, `verify` uses the newest backup; "
          "`fetch` and `restore-plan` skip damaged backups, and use one\nthat is still "
          "awaiting verification only if there is no other.\nIf `backup.directory` is "
          "configured, the monitor takes backups on a schedule.\nWith --at or --rev, `extract` "
          "and `restore-plan` add the change log to the newest "
          "backup before that point, or to\nBACKUP. For encrypted backups, set AGE_KEY_FILE to "
          "the file with the secret key.\n\nExit code 0: done; 1: "
          "failed; 2: invalid flags, or the result of `verify` is unknown; 130: interrupted.",
      .examples =
          "  etcd-monitor backup now --endpoints=localhost:2379 "
          "--backup-directory=/var/backups/etcd\n"
          "  etcd-monitor backup verify --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor backup check --server=https://monitor.example.com:8080 --max-age=7h\n"
          "  etcd-monitor backup list --config=/etc/etcd-monitor/config.yaml -o json\n"
          "  etcd-monitor backup restore-plan --config=/etc/etcd-monitor/config.yaml "
          "--cluster=prod --at=latest --scripts=restore\n"
          "  etcd-monitor backup restore-plan --config=/etc/etcd-monitor/config.yaml --at=10m\n"
          "  etcd-monitor backup restore-plan --config=/etc/etcd-monitor/config.yaml --at=latest "
          "--rehearse=test1,test2,test3\n"
          "  etcd-monitor backup extract --config=/etc/etcd-monitor/config.yaml "
          "--at=2026-12-20T03:12:00Z --file=prod.db\n"
          "  etcd-monitor backup extract --backup-directory=/var/backups/etcd --cluster=prod "
          "--rev=48211\n"
          "  etcd-monitor backup fetch --config=/etc/etcd-monitor/config.yaml --file=prod.db\n",
      .subcommands = {
          backup_list_command(),
          backup_check_command(),
          {"now",
           "",
           "take a snapshot from a healthy follower, verify it if possible, and delete expired "
           "backups",
           on_backups<make_backups, BackupNowOptions>,
           {"create"}},
          {.name = "capture",
           .summary = "store all changes beside the backups; the monitor runs this command",
           .action = on_backups<capture_changes, CaptureOptions>,
           .about = "Stores all changes of a cluster beside its backups, and prints its state "
                    "as lines of JSON.\nThe monitor runs this command. SIGHUP stores the "
                    "received changes now; SIGTERM stores them and exits.",
           .is_for_programs = true},
          {.name = "encrypt",
           .summary = "encrypt the files from before encryption was on; the monitor runs this",
           .action = on_backups<encrypt_backups>,
           .about = "Encrypts earlier backups and changes for about a minute, and prints those "
                    "that remain as JSON.\nThe monitor runs this command. It does not change "
                    "anything until `verify` has decrypted a backup with a configured key.",
           .is_for_programs = true},
          {"verify", "[BACKUP]",
           "start a temporary etcd from a backup, and compare the revision, keys and hash",
           on_backups<verify_backups>},
          backup_delete_command(),
          {"fetch", "[BACKUP]",
           "write an unpacked backup to a file or to standard output, for example to get it out of "
           "a pod",
           on_backups<fetch_backup, FetchOptions>},
          {.name = "extract",
           .arguments = "[BACKUP]",
           .summary =
               "write the snapshot of a past time or revision, from a backup and the change log",
           .action = on_backups<extract_backup, ExtractOptions>,
           .notes = "It adds the changes to the newest backup before that point, or to BACKUP, a "
                    "name from `list`.\n"
                    "Users, roles and members are those of that backup. `list` shows the covered "
                    "times.\n"
                    "For encrypted backups, set AGE_KEY_FILE to the file with the secret key. The "
                    "result is not encrypted.\n\n"
                    "Exit code 0: done; 1: the point is not covered, a file is unusable, or the "
                    "snapshot cannot be written; "
                    "2: invalid flags;\n130: interrupted. Only a complete snapshot is written."},
          {.name = "restore-plan",
           .arguments = "[BACKUP]",
           .summary =
               "print the commands for a restore, or write them as scripts; does not run them",
           .action = on_backups<print_restore_plan, PlanOptions>,
           .aliases = {"restore"},
           .notes = "BACKUP is a name from `list`, or the path to a snapshot or a member/snap/db "
                    "file, which may be compressed. For encrypted backups, set AGE_KEY_FILE to the "
                    "file with the secret key.\n\n"
                    "Exit code 0: done; 1: failed; 2: invalid flags; 130: interrupted.",
           .details =
               "If BACKUP is omitted, the plan skips damaged backups, and uses one that is still "
               "awaiting verification only if there is no other. With --at or --rev, it adds the "
               "change log to the newest backup before that point, or to BACKUP."}}};
}

}  // namespace etcdmon::cli
