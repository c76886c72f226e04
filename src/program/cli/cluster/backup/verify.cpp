// `backup verify` and `backup list`.
#include "backup/jobs/verify.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "backup/data_loss.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/jobs/upkeep.hpp"
#include "backup/restore_needs.hpp"
#include "backup/summary.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/cluster/backup/monitor_page.hpp"
#include "cli/cluster/backup/stored_clusters.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "os/paths.hpp"
#include "os/platform.hpp"

namespace etcdmon::cli {

namespace {

using backup::BackupRecord;
using backup::Verification;
using nlohmann::json;
using State = Verification::State;

Exit exit_code_of(const Verification& verification) {
  if (verification.changes.has_failed()) return Exit::kFailed;
  if (verification.state == State::kRestored) return Exit::kOk;
  const bool is_known =
      verification.state == State::kFailed || verification.state == State::kDoubtful;
  return is_known ? Exit::kFailed : Exit::kUnknown;
}

void print_verification(const std::string& cluster, const backup::VerifiedBackup& verified) {
  const auto& record = verified.record;
  const auto& result = verified.result;
  if (verified.is_checksum_only && result.state == State::kRestored) {
    fmt::print(
        "{}: {}: checksum matches\n"
        "  Only the checksum was compared. The backup passed a test restore before it was "
        "encrypted.\n"
        "  To decrypt and restore it now, set AGE_KEY_FILE to the file with the secret key.\n",
        cluster, record.name);
    return;
  }
  fmt::print("{}: {}: {}\n", cluster, record.name, to_string(result));
  if (result.restore_time)
    fmt::print("  restored in {}: revision {}, {} keys and their hash are as expected\n",
               human_duration(*result.restore_time),
               human_number(static_cast<double>(record.revision)),
               human_number(static_cast<double>(record.keys)));
  const bool has_peers =
      std::ranges::count(record.members, false, &model::MemberEntry::learner) > 1;
  // Only the monitor's own backups have a member.
  if (result.state == State::kRestored && !record.member.empty() && has_peers &&
      !record.is_hash_confirmed)
    fmt::print("  Its hash was not compared with that of the other members.\n");
  if (const auto proof = to_string(result.changes); !proof.empty()) fmt::print("  {}\n", proof);
  if (verified.is_checksum_only && result.state != State::kFailed)
    fmt::print("  For a test restore, set AGE_KEY_FILE to the file with the secret key.\n");
}

// The last backup with data that the cluster has lost since, and not got back. Null: there is none.
const BackupRecord* last_before_loss(const backup::BackupsPage& page) {
  for (const auto& loss : backup::find_losses(page.backups)) {
    const auto& before = *std::ranges::find(page.backups, loss.backup, &BackupRecord::name);
    if (loss.is_lasting && backup::lacks_data_of(page.backups.front(), before)) return &before;
  }
  return nullptr;
}

// A verification does not copy data or restart members, so its time is not an RTO.
std::string objectives_text(const backup::BackupsPage& page, WallTime now) {
  const auto point = backup::recovery_point(page, now);
  if (!point) return "no backup has been verified yet: run `etcd-monitor backup verify`";
  const auto time = backup::summarize(page.backups, {}).restore_time;
  std::string text = "a restore";
  if (const auto* const before = last_before_loss(page)) {
    text = fmt::format(
        "the newest backup lacks data that the cluster had before: {} restores it up to revision "
        "{}\n  a restore of the present data",
        before->name, last_revision_from(*before, page.changes));
  }
  text += fmt::format(" would lose the last {} of changes (RPO)", human_duration(*point));
  if (time) {
    text += fmt::format("; a test restore of one member took {}, excluding copying and restarts",
                        human_duration(*time));
  }
  return text;
}

std::string keys_of(const BackupRecord& backup) {
  if (!backup.encryption) return "not encrypted";
  std::vector<std::string> names;
  for (const auto& recipient : backup.encryption->recipients)
    names.push_back(backup::short_name_of(recipient));
  return fmt::format("{}", fmt::join(names, ", "));
}

void print_backups(const backup::BackupsPage& page, WallTime now) {
  fmt::print("{}: {} {}backup{} in {}\n", page.cluster, page.backups.size(),
             page.unread.empty() ? "" : "readable ", page.backups.size() == 1 ? "" : "s",
             page.location);
  if (page.backups.empty()) return;
  fmt::print("  {}\n", objectives_text(page, now));
  if (!page.recorded_retention.empty()) {
    fmt::print("  the retention recorded in this folder applies: {}\n",
               backup::describe_retention(page.recorded_retention));
  }
  fmt::print("\n");
  std::vector<std::vector<std::string>> rows{
      {"NAME", "AGE", "SIZE", "REVISION", "KEYS", "VERIFICATION"}};
  const bool has_encrypted = std::ranges::any_of(
      page.backups, [](const BackupRecord& backup) { return backup.encryption.has_value(); });
  if (has_encrypted) rows[0].emplace_back("ENCRYPTED FOR");
  const bool has_reason = std::ranges::any_of(page.backups, [](const BackupRecord& backup) {
    return backup.reason != backup::Reason::kNone;
  });
  if (has_reason) rows[0].emplace_back("REASON");
  for (const auto& backup : page.backups) {
    rows.push_back({backup.name, human_duration(now - backup.taken_at), human_bytes(backup.bytes),
                    fmt::to_string(backup.revision), fmt::to_string(backup.keys),
                    to_string(backup.verification)});
    if (has_encrypted) rows.back().push_back(keys_of(backup));
    if (has_reason)
      rows.back().emplace_back(backup.reason == backup::Reason::kNone ? "-"
                                                                      : name_of(backup.reason));
  }
  fmt::print("{}", columns(std::move(rows)));
  if (page.backups.front().lacks_v2_data.value_or(false))
    fmt::print("\n{}\n", backup::kLacksV2Data);
  for (const auto& need : restore_needs(page.backups.front()))
    fmt::print("\nNot in these backups: {}\n", need);
  for (const auto& loss : backup::find_losses(page.backups))
    fmt::print("\n{} is exempt from retention: after it, {}.\n", loss.backup,
               loss.is_lasting ? "the cluster lost data or was restored" : loss.what);
}

void print_watched(const std::string& cluster, const backup::WatchedBackups& watched,
                   WallTime now) {
  const auto& newest = watched.newest;
  fmt::print("{}: snapshots of another program in {}\n", cluster, watched.directory);
  if (!watched.is_scanned) fmt::print("  not scanned yet\n");
  if (newest.last) {
    fmt::print("  the newest data is {} old, in {}\n", human_duration(now - *newest.last),
               newest.source);
  }
  if (!newest.trouble.empty()) fmt::print("  {}\n", newest.trouble);
}

Result<Exit> list_one(const BackupRequest& request, backup::Job& job, const app::ClusterSettings&,
                      json& all) {
  ETCDMON_TRY(auto archive, backup::Archive::open(job));
  ETCDMON_TRY(auto page, backup::read_page(archive));
  if (job.stop()) return job.check().error();
  const auto live = ask_about_log(request, job.cluster());
  page.changes.lag = live.lag;
  if (live.stall) {
    page.changes.state = backup::CaptureState::kStalled;
    page.changes.why = live.stall->why;
  }
  const auto now = SystemClock{}.now().wall;
  all.push_back(json::parse(to_json_text(page, now)));
  if (request.json) return Exit::kOk;
  print_backups(page, now);
  if (page.backups.empty()) name_stored_clusters(job);
  if (const auto log = to_text(page.changes); !log.empty()) fmt::print("\n{}", log);
  // Not with JSON, which the monitor asks for all day: the search reads every folder.
  warn_about_former_names(archive, page.backups, request.settings, false);
  return Exit::kOk;
}

Result<backup::VerifiedBackup> verify_named(backup::Job& job, const std::string& name) {
  if (os::has_directory(name)) return backup::verify_file(job, name);
  ETCDMON_TRY(auto archive, backup::Archive::open(job));
  return backup::verify_stored(archive, name);
}

Result<Exit> verify_one(const BackupRequest& request, backup::Job& job,
                        const app::ClusterSettings& cluster, json& all) {
  ETCDMON_TRY(const auto verified, verify_named(job, request.backup));
  if (!verified.has_checksum) fmt::print(stderr, "{}\n", backup::kAboutMemberDatabase);
  all.push_back(json::parse(to_json_text(verified.record)));
  all.back()["checksum_only"] = verified.is_checksum_only;
  if (!request.json) print_verification(cluster.name, verified);
  if (!verified.saved) return verified.saved.error();
  return exit_code_of(verified.result);
}

}  // namespace

Result<Exit> list_backups(const BackupRequest& request) {
  return for_each_cluster(request, std::bind_front(list_one, std::cref(request)));
}

Result<Exit> list_backups_of_monitor(const MonitorClient& monitor,
                                     const BackupServerOptions& options) {
  ETCDMON_TRY(const auto clusters, options.clusters(monitor));
  auto code = Exit::kOk;
  auto all = json::array();
  for (const auto& cluster : clusters) {
    const auto known = ask_for_backups(monitor, cluster);
    if (!known) {
      code = backup_failed(cluster, known.error());
      continue;
    }
    all.push_back(known->document);
    if (options.output.is_json()) continue;
    const auto& page = known->page;
    const auto now = SystemClock{}.now().wall;
    if (page.watched) print_watched(cluster, *page.watched, now);
    if (page.location.empty()) {
      if (!page.watched) fmt::print("{}: the monitor does not take backups\n", cluster);
      continue;
    }
    print_backups(page, now);
    if (const auto log = to_text(page.changes); !log.empty()) fmt::print("\n{}", log);
  }
  if (options.output.is_json() && !all.empty()) print_as_json(clusters.size() == 1 ? all[0] : all);
  return code;
}

Result<Exit> verify_backups(const BackupRequest& request) {
  if (!os::supports(os::kRestoreTest)) return usage_error("{}", os::refusal(os::kRestoreTest));
  return for_each_cluster(request, std::bind_front(verify_one, std::cref(request)));
}

}  // namespace etcdmon::cli
