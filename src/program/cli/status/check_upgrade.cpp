#include <algorithm>
#include <atomic>
#include <cctype>
#include <cstdio>
#include <filesystem>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "async/run_on.hpp"
#include "async/when_all.hpp"
#include "backup/jobs/test_restore.hpp"
#include "backup/snapshot_directory.hpp"
#include "base/printable_text.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/command/command.hpp"
#include "cli/status/check.hpp"
#include "cli/target/authentication.hpp"
#include "cli/target/inspection.hpp"
#include "etcd/errors.hpp"
#include "membership/member_settings.hpp"
#include "snapshot/files/database.hpp"
#include "snapshot/snapshot_contents.hpp"

namespace etcdmon::cli {

namespace {

using membership::UpgradeIssue;
using nlohmann::json;

Task<> read_one(net::Resolver& resolver, membership::MemberAddress member, Deadline deadline,
                membership::MemberSettings& out) {
  out = co_await membership::read_member_settings(resolver, std::move(member), deadline);
}

Task<std::vector<membership::MemberSettings>> read_all(
    net::Resolver& resolver, std::vector<membership::MemberAddress> members, Deadline deadline) {
  std::vector<membership::MemberSettings> settings(members.size());
  std::vector<Task<>> running;
  for (std::size_t i = 0; i < members.size(); ++i)
    running.push_back(read_one(resolver, members[i], deadline, settings[i]));
  co_await async::when_all(std::move(running));
  co_return settings;
}

Result<std::vector<membership::MemberSettings>> read_settings(const app::ClusterSettings& cluster,
                                                              const model::ClusterView& view,
                                                              std::chrono::nanoseconds timeout) {
  ETCDMON_TRY(const auto tls, net::TlsContext::client(cluster.tls));
  std::vector<membership::MemberAddress> members;
  for (std::size_t i = 0; i < view.observation.members.size(); ++i) {
    const auto& facts = view.observation.members[i];
    if (facts.status) members.push_back({view.assessment.members[i].name, facts.endpoint, tls});
  }
  Loop loop{1};
  net::Resolver resolver(loop.get_executor());
  return run_on(loop,
                read_all(resolver, std::move(members), std::chrono::steady_clock::now() + timeout));
}

struct UpgradeOptions : CheckOptions {
  TextFlag to{*this, {"to", "release", "The release to upgrade to, such as 3.6 or 3.6.14."}};
  TextFlag snapshot{*this,
                    {"snapshot", "file",
                     "A snapshot of the cluster, which is searched for removed members. Default: "
                     "the newest backup."}};
};

struct KnownSnapshot {
  std::optional<WallTime> taken{};
  std::optional<std::vector<model::MemberEntry>> members{};
};

Result<KnownSnapshot> read_snapshot_file(const std::string& path, std::optional<WallTime> taken) {
  ETCDMON_TRY(const auto file, snapshot::map_database(path));
  ETCDMON_TRY(auto contents, snapshot::read_snapshot(file.mapping.bytes()));
  return KnownSnapshot{.taken = taken, .members = std::move(contents.members)};
}

// The newest backup that this program has made.
KnownSnapshot find_own_backup(const app::Settings& settings, const std::string& cluster) {
  backup::Job job({.settings = settings.backup, .cluster = cluster});
  auto archive = backup::Archive::open(job);
  if (!archive) return {};
  const auto backups = archive->list_backups();
  if (!backups) return {};
  const auto newest = std::ranges::find(*backups, false, &backup::BackupRecord::is_bad);
  if (newest == backups->end()) return {};
  return {.taken = newest->taken_at, .members = newest->members};
}

// The given file, or the newest backup.
Result<KnownSnapshot> find_snapshot(const app::Settings& settings,
                                    const app::ClusterSettings& cluster, const std::string& given) {
  const auto now = SystemClock{}.now().wall;
  if (!given.empty()) {
    std::error_code unreadable;
    const auto written = std::filesystem::last_write_time(given, unreadable);
    // A file without a checksum shows the members, but does not count as a backup.
    const auto kind = snapshot::check_database_file(given);
    if (unreadable || !kind || *kind != snapshot::DatabaseKind::kSnapshot)
      return read_snapshot_file(given, std::nullopt);
    return read_snapshot_file(given, std::chrono::file_clock::to_sys(written));
  }
  auto newest = find_own_backup(settings, cluster.name);
  if (cluster.backup_directory.empty()) return newest;
  const auto found = backup::SnapshotDirectory(cluster.backup_directory).scan(now);
  if (!found.last || (newest.taken && *newest.taken > *found.last)) return newest;
  return read_snapshot_file(found.source, found.last);
}

std::optional<bool> can_verify_backups(const backup::BackupSettings& settings,
                                       model::Release target) {
  constexpr std::chrono::seconds kSearchTimeout{10};
  if (!settings.is_configured() || !settings.verify.enabled) return std::nullopt;
  Loop loop{1};
  return run_on(loop, backup::has_restore_tools(settings.verify.etcd_dir, model::to_string(target),
                                                std::chrono::steady_clock::now() + kSearchTimeout));
}

struct UpgradeReport {
  std::string cluster;
  std::set<std::string> running;  // releases
  std::string target;
  std::vector<UpgradeIssue> issues;

  bool is_ready() const {
    return std::ranges::all_of(issues, [](const UpgradeIssue& issue) {
      return issue.effect == UpgradeIssue::Consequence::kNote;
    });
  }
};

Result<UpgradeReport> inspect_upgrade(const app::Settings& settings,
                                      const app::ClusterSettings& cluster,
                                      const UpgradeOptions& options, model::Release target) {
  const std::atomic<bool> stop = false;
  std::vector<std::string> warnings;
  ETCDMON_TRY(const auto view, inspect_cluster(settings, cluster, stop, warnings));
  UpgradeReport report{.cluster = cluster.name, .target = model::to_string(target)};
  for (const auto& member : view->observation.members) {
    if (member.pulse && member.pulse->error && etcd::is_not_authorised(*member.pulse->error)) {
      auto error = with_context(*member.pulse->error, "reading the version of " + member.endpoint);
      error.message += ". `etcd-monitor check permissions` shows how to allow the call Status";
      return error;
    }
    if (!member.status) continue;
    report.running.insert(member.status->version);
    const auto release = model::parse_release(member.status->version);
    if (release && release->minor > target.minor) {
      return Error{
          ErrorCode::kInvalidArgument,
          fmt::format("the cluster is already running {}. To downgrade to 3.{}: {} See \"{}\".",
                      member.status->version, release->minor - 1,
                      membership::downgrade_steps(release->minor),
                      membership::downgrade_guide(release->minor))};
    }
  }
  if (report.running.empty())
    return Error{ErrorCode::kUnavailable,
                 "no member responded, so the cluster's version is unknown"};
  ETCDMON_TRY(auto members, read_settings(cluster, *view, *options.timeout));
  ETCDMON_TRY(auto snapshot, find_snapshot(settings, cluster, options.snapshot.text()));
  report.issues = membership::check_upgrade(
      {.view = *view,
       .target = target,
       .settings = std::move(members),
       .uses_authentication = is_authentication_enabled(cluster, *view, *options.timeout),
       .last_backup = snapshot.taken,
       .stored_members = std::move(snapshot.members),
       .can_verify_backups = can_verify_backups(settings.backup, target)});
  return report;
}

std::string word_of(UpgradeIssue::Consequence effect) {
  std::string word(membership::name_of(effect));
  if (effect != UpgradeIssue::Consequence::kBlocks) return word;
  std::ranges::transform(word, word.begin(),
                         [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return word;
}

void print_report(const UpgradeReport& report) {
  fmt::print("{}: from etcd {} to {}: {}\n", report.cluster, fmt::join(report.running, " and "),
             report.target, report.is_ready() ? "ready" : "NOT READY");
  for (const auto& issue : report.issues) {
    fmt::print("\n  {:<10} {}\n  {:<10} {}\n", word_of(issue.effect), printable_line(issue.text),
               "fix:", printable_line(issue.fix));
    if (!issue.source.empty()) fmt::print("  {:<10} {}\n", "source:", issue.source);
  }
}

json to_json(const UpgradeReport& report) {
  json issues = json::array();
  for (const auto& issue : report.issues) {
    issues.push_back({{"effect", membership::name_of(issue.effect)},
                      {"text", issue.text},
                      {"fix", issue.fix},
                      {"source", issue.source.empty() ? json() : json(issue.source)}});
  }
  return {{"cluster", report.cluster},
          {"running", report.running},
          {"target", report.target},
          {"ready", report.is_ready()},
          {"findings", issues}};
}

Result<Exit> check_upgrade(const UpgradeOptions& options) {
  const auto settings = options.checked_settings();
  const auto target = model::parse_release(options.to.text());
  if (!target || target->major != 3) {
    return usage_error(
        "--to: {}; specify an etcd release, such as --to=3.6 or "
        "--to=3.6.14",
        options.to.text().empty() ? "is missing"
                                  : fmt::format("unknown release \"{}\"", options.to.text()));
  }
  auto code = Exit::kOk;
  json all = json::array();
  for (const auto& cluster : settings.clusters) {
    const auto report = inspect_upgrade(settings, cluster, options, *target);
    if (!report) {
      print_warning("{}: {}", cluster.name, printable_line(report.error().message));
      code = Exit::kUnknown;
      continue;
    }
    code = std::max(code, report->is_ready() ? Exit::kOk : Exit::kFailed);
    if (options.output.is_json()) {
      all.push_back(to_json(*report));
    } else {
      print_report(*report);
    }
  }
  if (options.output.is_json() && !all.empty())
    fmt::print("{}\n", (all.size() == 1 ? all[0] : all).dump(2));
  return options.with_unchecked_limits(code);
}

}  // namespace

Command check_upgrade_command() {
  return {
      .name = "upgrade",
      .summary = "print anything that blocks an etcd upgrade or puts it at risk, and how to fix it",
      .action = check_upgrade,
      .notes = "Exit code 0: the cluster is ready; 1: it is not; 2: unknown."};
}

}  // namespace etcdmon::cli
