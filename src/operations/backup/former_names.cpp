#include "backup/former_names.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "backup/restore_plan.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::backup {

namespace {

bool has_id_of_any(const BackupRecord& backup, std::span<const BackupRecord> own) {
  return backup.cluster_id &&
         std::ranges::count(own, backup.cluster_id, &BackupRecord::cluster_id) > 0;
}

// Names are ordered by time.
std::optional<BackupRecord> read_newest_record(Job& job, FileStore& files,
                                               const std::string& cluster) {
  const auto listed = job.wait(files.list(cluster + "-"));
  if (!listed) return std::nullopt;
  const auto newest = std::find_if(listed->rbegin(), listed->rend(), [](const StoredFile& file) {
    return file.name.ends_with(".db.json");
  });
  if (newest == listed->rend()) return std::nullopt;
  auto record = parse_record(job.wait(files.get(newest->name)).value_or(""));
  return record ? std::optional(*std::move(record)) : std::nullopt;
}

}  // namespace

bool is_same_cluster_earlier(std::span<const BackupRecord> other,
                             std::span<const BackupRecord> own) {
  if (other.empty() || !has_id_of_any(other.front(), own)) return false;
  const auto from = other.back().order_time();
  const auto until = other.front().order_time();
  return until < own.front().order_time() && std::ranges::none_of(
                                                 own,
                                                 [&](const BackupRecord& backup) {
                                                   return from < backup.order_time() &&
                                                          backup.order_time() < until;
                                                 });
}

std::vector<FormerName> find_former_names(const Archive& archive, std::span<const BackupRecord> own,
                                          std::span<const std::string> configured) {
  std::vector<FormerName> found;
  if (own.empty()) return found;
  auto& job = archive.job();
  const auto open = [&job](const std::string& cluster) {
    return open_file_store(job.loop().get_executor(), job.settings(), cluster, {.attempts = 1});
  };
  const auto root = open({});
  const auto folders = job.wait(root->list_folders());
  if (!folders) return found;
  for (const auto& folder : *folders) {
    // DirectoryFiles escapes a name that begins with a dot.
    const auto name = archive.is_local() && folder.starts_with("_.") ? folder.substr(1) : folder;
    if (name == job.cluster() || std::ranges::count(configured, name) > 0) continue;
    auto files = open(name);
    const auto newest = read_newest_record(job, *files, name);
    if (!newest || !has_id_of_any(*newest, own)) continue;
    Archive other(job, std::move(files));
    const auto backups = other.list_backups();
    if (backups && is_same_cluster_earlier(*backups, own))
      found.push_back({name, other.location(), backups->size(), *newest->cluster_id});
  }
  return found;
}

// The change log stays behind: its chains are numbered within their folder.
std::string describe_former_name(const FormerName& former, const Archive& archive,
                                 bool as_one_line) {
  const auto step =
      archive.is_local()
          ? fmt::format("mv -n {}/*.db* {}/", shell_word(former.location),
                        shell_word(archive.location()))
          : fmt::format("move the objects *.db* from there to {}", archive.location());
  return fmt::format(
      "{} has {} earlier backup{} with this cluster's ID ({}), which restores and retention "
      "ignore.{}If the cluster was renamed from {}, take {} over once you no longer need the old "
      "change log. Retention may then delete the oldest backups:{}{}",
      printable_line(former.location), former.backups, former.backups == 1 ? "" : "s",
      to_hex(former.id), as_one_line ? " " : "\n", printable_line(former.name),
      former.backups == 1 ? "it" : "them", as_one_line ? " " : "\n  ", printable_line(step));
}

}  // namespace etcdmon::backup
