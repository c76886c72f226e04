// `backup now`.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "backup/jobs/make_backup.hpp"
#include "backup/restore_needs.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/cluster/backup/stored_clusters.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspection.hpp"
#include "cli/target/v2_store.hpp"
#include "collect/membership.hpp"

namespace etcdmon::cli {

namespace {

// nullopt: unknown.
std::optional<bool> serves_v2_data(app::ClusterSettings cluster,
                                   const backup::SourceMember& source) {
  cluster.endpoints = {source.endpoint};
  const auto store = ask_v2_store(cluster);
  if (store == membership::V2Store::kUnknown) return std::nullopt;
  return store == membership::V2Store::kHasData;
}

Result<std::vector<backup::SourceMember>> find_snapshot_sources(
    backup::Job& job, const app::Settings& settings, const app::ClusterSettings& cluster) {
  std::vector<std::string> warnings;
  ETCDMON_TRY(const auto view, inspect_cluster(settings, as_root(cluster), job.stop(), warnings,
                                               &backup::has_good_source));
  std::vector<MemberId> majority;
  if (backup::has_corrupt_alarm(view->observation)) {
    ETCDMON_TRY(majority, backup::ask_for_majority(job, member_access(cluster), *view));
  }
  ETCDMON_TRY(auto sources, backup::choose_sources(*view, majority));
  for (const auto& warning : warnings) print_warning("{}", warning);
  if (collect::has_other_cluster(view->observation)) {
    job.warn(fmt::format(
        "the endpoints lead to different clusters, and this backup is of the one with {}, which "
        "may not have your data. `etcd-monitor check` shows the keys of each",
        sources.front().name));
  }
  return sources;
}

void print_backup(const backup::MadeBackup& made, const std::string& location) {
  const auto& record = made.record;
  fmt::print("{}: saved {}/{}\n  {} from {} in {}, revision {}, {} key{}\n", record.cluster,
             location, record.file_name(), human_bytes(record.bytes), record.member,
             human_duration(record.took), human_number(static_cast<double>(record.revision)),
             human_number(static_cast<double>(record.keys)), record.keys == 1 ? "" : "s");
  fmt::print("  {}{}", record.is_good() ? "verified: " : "", to_string(record.verification));
  if (record.compression) fmt::print("; compressed to {}", human_bytes(record.compression->bytes));
  if (record.encryption)
    fmt::print("; encrypted for {}", fmt::join(record.encryption->recipients, ", "));
  fmt::print("\n");
  if (record.has_majority)
    fmt::print("  The CORRUPT alarm is active. {} has the same data as the majority.\n",
               record.member);
  if (const auto proof = to_string(record.verification.changes); !proof.empty())
    fmt::print("  {}\n", proof);
  for (const auto& need : restore_needs(record)) fmt::print("  Not in this backup: {}\n", need);
  for (const auto& name : made.deletion.names) fmt::print("  deleted {}\n", name);
  if (!made.deletion.recorded_retention.empty())
    fmt::print("  used the retention recorded in this folder: {}\n",
               made.deletion.recorded_retention);
  if (!made.deletion.notice.empty()) fmt::print("  {}\n", made.deletion.notice);
}

Result<Exit> back_up(const BackupRequest& request, backup::Job& job,
                     const app::ClusterSettings& cluster, nlohmann::json& all) {
  ETCDMON_TRY(auto archive, backup::Archive::open(job));
  const backup::BackupOrder order{
      .reason = request.reason,
      .verifies = request.verifies,
      .access = member_access(cluster),
      .find_sources = [&] { return find_snapshot_sources(job, request.settings, cluster); },
      .has_v2_data = std::bind_front(serves_v2_data, cluster)};
  ETCDMON_TRY(const auto made, backup::make_backup(archive, order));
  const auto& [record, deletion, is_first] = made;
  if (is_first) warn_about_former_names(archive, {&record, 1}, request.settings, request.json);
  if (!deletion.warning.empty()) job.warn(deletion.warning);
  if (record.lacks_v2_data.value_or(false)) job.warn(std::string(backup::kLacksV2Data));
  if (archive.keeps_deleted()) job.warn(std::string(backup::kKeepsDeleted));
  if (request.json) {
    if (!deletion.notice.empty()) job.warn(deletion.notice);
    all.push_back(nlohmann::json::parse(to_json_text(record)));
    all.back()["restore_needs"] = restore_needs(record);
    if (archive.keeps_deleted()) all.back()["warning"] = backup::kKeepsDeleted;
  } else {
    print_backup(made, archive.location());
  }
  // The monitor reads the result of a verification from the record.
  const auto& verification = record.verification;
  if (!request.verifies || (!record.is_bad() && !verification.changes.has_failed()))
    return Exit::kOk;
  if (record.is_doubtful())
    return Error{ErrorCode::kDataLoss, "the backup is doubtful, so a restore uses it only by name"};
  return Error{ErrorCode::kDataLoss,
               (record.is_bad() ? "the backup cannot be restored: " : "") + verification.failure()};
}

}  // namespace

Result<Exit> make_backups(const BackupRequest& request) {
  return for_each_cluster(request, std::bind_front(back_up, std::cref(request)));
}

}  // namespace etcdmon::cli
