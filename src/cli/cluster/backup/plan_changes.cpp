// What the change log adds to `backup restore-plan`.
#include <chrono>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/time_text.hpp"
#include "cli/cluster/backup/plan.hpp"
#include "cli/cluster/backup/stored_changes.hpp"

namespace etcdmon::cli {

namespace {

// The plan for the backup itself must not wait long for a storage that hangs.
constexpr std::chrono::seconds kOfferTimeout{30};

// The same file again: the backup and the revision decide each byte, and the plan checks its hash.
std::string extract_command(const BackupRequest& request, const std::string& cluster,
                            const backup::Extraction& extraction, const std::string& file) {
  const auto settings = invocations_like(*request.start_up).backup;
  const bool is_only = request.settings.clusters.size() == 1;
  return fmt::format("{0}rm -f {1} && etcd-monitor backup extract {2} --rev={3} --file={1}{4}{5}",
                     settings.setup, backup::shell_word(file),
                     backup::shell_word(extraction.base.name), extraction.revision, settings.flags,
                     is_only ? "" : " --cluster=" + backup::shell_word(cluster));
}

// What only the stored record knows about the cluster.
void add_known_facts(const backup::Extraction& extraction, backup::BackupRecord& record) {
  const auto& base = extraction.base;
  record.cluster = base.cluster;
  record.taken_at = extraction.time;
  record.member = base.member;
  record.etcd_version = base.etcd_version;
  record.cluster_id = base.cluster_id;
  record.members = base.members;
  record.lacks_v2_data = base.lacks_v2_data;
  record.verification = {.state = backup::Verification::State::kNotVerified,
                         .why = "extracted from the change log"};
}

}  // namespace

Result<backup::RestoreSource> extract_restore_source(const BackupRequest& request,
                                                     const std::string& cluster,
                                                     const std::string& directory,
                                                     const std::atomic<bool>& stop) {
  std::optional<launcher::ScratchDir> scratch;
  if (directory.empty()) {
    ETCDMON_TRY(scratch, make_local_scratch(request.settings));
  }
  ETCDMON_TRY(auto file, extract_to_file(request, cluster,
                                         scratch ? scratch->path().string() : directory, {}, stop));
  const auto& extraction = file.extraction;
  ETCDMON_TRY(auto contents, backup::read_database_file(file.path, backup::Accept::kSnapshot));
  add_known_facts(extraction, contents.record);
  const auto path = backup::copy_path(directory, contents.record.name);
  backup::RestoreSource source{.contents = std::move(contents),
                               .file = path,
                               .is_copy = true,
                               .notes = extraction.notes,
                               .backups = std::move(file.backups),
                               .extraction = describe_extraction(extraction)};
  if (!directory.empty()) return source;
  source.download = extract_command(request, cluster, extraction, path);
  auto variables = invocations_like(*request.start_up).backup.secrets;
  if (extraction.base.encryption) variables.emplace_back("AGE_KEY_FILE");
  if (!variables.empty()) {
    source.notes.push_back(fmt::format("The command `backup extract` in the plan requires {}.",
                                       fmt::join(variables, " and ")));
  }
  return source;
}

std::string plan_time(WallTime time) {
  return exact_time(std::chrono::floor<std::chrono::milliseconds>(time), TimeZone::local());
}

std::vector<std::string> offer_less_loss(const BackupRequest& request, const std::string& cluster,
                                         const backup::RestoreSource& source,
                                         const std::string& command,
                                         const std::atomic<bool>& stop) {
  if (request.point || source.is_survivor || source.backups.empty()) return {};
  const auto storage = open_backup_storage(request, cluster);
  if (!storage) return {};
  StoredChanges changes(request, cluster, **storage, stop,
                        std::chrono::steady_clock::now() + kOfferTimeout);
  const auto stored = changes.list();
  if (!stored) {
    return {fmt::format("The change log may have later changes, but it cannot be listed: {}.",
                        stored.error().message)};
  }
  return backup::offer_later_state(*stored, changes, source.contents.record, command, plan_time);
}

}  // namespace etcdmon::cli
