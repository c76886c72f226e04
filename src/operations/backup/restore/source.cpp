#include "backup/restore/source.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "backup/data_loss.hpp"
#include "backup/restore_plan.hpp"
#include "base/printable_text.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::backup {

namespace {

bool may_have_newer_data(const SourceMember& member, const Result<RestoreSource>& backup) {
  // It was started with an empty disk.
  if (member.revision <= 1) return false;
  if (!backup) return true;
  const auto& record = backup->contents.record;
  // A restore since the backup has changed the id, and may have lowered the revision.
  const bool is_same_cluster = record.cluster_id
                                   ? *record.cluster_id == member.cluster_id
                                   : !are_different_clusters(record.members, member.members);
  return is_same_cluster ? member.revision > record.revision : member.revision != record.revision;
}

// `offer`: how to get the survivor's data.
Error needs_decision(const Survivor& survivor, const Result<RestoreSource>& backup,
                     const std::string& offer) {
  auto text = fmt::format("the cluster has no quorum, but {} is still running", survivor.name);
  if (survivor.source) text += fmt::format(" at revision {}", survivor.source->revision);
  text += ". " + offer + "\n";
  if (!backup)
    return {ErrorCode::kFailedPrecondition,
            text + "No backup can be used: " + backup.error().message, Cause::kNone,
            backup.error().reason};
  const auto& record = backup->contents.record;
  if (!backup->extraction.empty()) {
    return {ErrorCode::kFailedPrecondition,
            text + fmt::format("To restore the end of the change log instead, and lose any later "
                               "changes, replace --at=latest with --rev={}",
                               record.revision)};
  }
  // Only the monitor's own backups have names.
  return {ErrorCode::kFailedPrecondition,
          text + fmt::format("To restore the backup with revision {} instead, and lose all later "
                             "changes, run `backup restore-plan {}`",
                             record.revision,
                             shell_word(backup->backups.empty() ? backup->file : record.name))};
}

std::string offer_database(const std::string& why) {
  return fmt::format(
      "It cannot send a snapshot ({}). To restore its data, stop etcd there, copy "
      "member/snap/db from its data directory "
      "to this machine, and pass that file: `backup restore-plan ./db`.",
      why);
}

}  // namespace

bool is_damage(const Error& error) {
  return error.code == ErrorCode::kDataLoss || error.code == ErrorCode::kInvalidArgument;
}

Result<void> refuse_known_damage(const Result<BackupRecord>& record, const std::string& path) {
  if (!record || !record->is_damaged()) return {};
  return Error{ErrorCode::kDataLoss,
               fmt::format("{} is damaged: {}", path, record->verification.why)};
}

Result<DatabaseFile> merge_with_record(DatabaseFile found, const BackupRecord& known,
                                       const std::string& path) {
  if (!known.sha256.empty() && known.sha256 != found.record.sha256)
    return Error{ErrorCode::kDataLoss,
                 path + " has changed since it was written: its SHA-256 differs"};
  auto record = known;
  record.keys = found.record.keys;
  record.has_kubernetes_keys = found.record.has_kubernetes_keys;
  record.distribution = found.record.distribution;
  record.has_namespaces = found.record.has_namespaces;
  record.transient_keys = found.record.transient_keys;
  record.has_encrypted_values = found.record.has_encrypted_values;
  record.newest_entry = found.record.newest_entry;
  found.record = std::move(record);
  return found;
}

bool mark_if_damaged(std::vector<BackupRecord>& backups, const std::string& name,
                     const Error& error) {
  if (!is_damage(error)) return false;
  std::ranges::find(backups, name, &BackupRecord::name)->verification = {
      .state = Verification::State::kFailed, .why = error.message};
  return true;
}

bool are_different_clusters(const std::vector<model::MemberEntry>& one,
                            const std::vector<model::MemberEntry>& other) {
  const auto has_id = [](const model::MemberEntry& member) { return !member.id.none(); };
  const auto is_shared = [&other](const model::MemberEntry& member) {
    return std::ranges::count(other, member.id, &model::MemberEntry::id) > 0;
  };
  return std::ranges::any_of(one, has_id) && std::ranges::any_of(other, has_id) &&
         std::ranges::none_of(one, is_shared);
}

bool allows_fallback(const Error& stored) {
  return stored.code != ErrorCode::kFailedPrecondition;
}

Result<RestoreSource> as_fallback(Result<RestoreSource> other, const Error& stored) {
  if (!other && other.error().code == ErrorCode::kFailedPrecondition) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{}\n`backup_directory` was searched because {}",
                             other.error().message, stored.message),
                 Cause::kNone, stored.reason};
  }
  if (!other) {
    return Error{stored.code, fmt::format("{}; {}", stored.message, other.error().message),
                 Cause::kNone, other.error().reason};
  }
  other->notes.push_back(
      fmt::format("This snapshot is from `backup_directory`, because {}.", stored.message));
  return other;
}

std::string about_unknown_v2_data(const BackupRecord& backup) {
  if (backup.lacks_v2_data.has_value() || backup.has_kubernetes_keys) return {};
  const auto release = model::parse_release(backup.etcd_version.empty() ? backup.cluster_version
                                                                        : backup.etcd_version);
  // etcd 3.6 removed the v2 API.
  if (release && release->minor >= 6) return {};
  return "It is unknown whether the cluster had keys of the v2 API (--enable-v2). No snapshot "
         "contains them, so they are not restored.";
}

Result<bool> prefers_survivor(const std::optional<Survivor>& survivor,
                              const Result<RestoreSource>& stored, const std::string& name,
                              const std::string& directory) {
  if (!name.empty() || !survivor) return false;
  if (!survivor->source) {
    return needs_decision(*survivor, stored,
                          offer_database("it does not report its status; with authentication "
                                         "enabled, logging in requires a quorum"));
  }
  if (!may_have_newer_data(*survivor->source, stored)) return false;
  if (directory.empty()) {
    return needs_decision(*survivor, stored,
                          "To restore its data, add --scripts=DIR. Or save it with `backup now`, "
                          "and run this command again.");
  }
  return true;
}

Result<RestoreSource> accept_survivor(const Survivor& survivor, Result<RestoreSource> saved,
                                      const Result<RestoreSource>& stored) {
  if (!saved) return needs_decision(survivor, stored, offer_database(saved.error().message));
  if (saved->contents.is_doubtful()) {
    return needs_decision(survivor, stored,
                          "It has a CORRUPT alarm, so its data may be wrong. To restore that data "
                          "anyway, save it with `backup now` and specify that backup.");
  }
  if (!stored) return saved;
  const auto& newer = saved->contents.record;
  if (lacks_data_of(newer, stored->contents.record)) {
    return needs_decision(
        survivor, stored,
        fmt::format("It seems to have lost data: it has {} keys, but the backup has {}. To restore "
                    "its data anyway, save it with `backup now` and specify that backup.",
                    newer.keys, stored->contents.record.keys));
  }
  saved->backups = stored->backups;
  return saved;
}

Delivery delivery_of(const RestoreSource& source, const std::string& directory) {
  if (!source.is_copy)
    return source.contents.record.encryption ? Delivery::kDownload : Delivery::kInPlace;
  return directory.empty() ? Delivery::kDownload : Delivery::kMove;
}

std::string copy_path(const std::string& directory, const std::string& name) {
  return (directory.empty() ? "/var/tmp" : directory) + "/" + name;
}

RestoreSource as_unpacked_copy(RestoreSource source, const std::string& directory) {
  // The plan overwrites and deletes the copy, so its name must differ from the packed file and from
  // what a person would unpack beside it.
  const auto name = std::filesystem::path(source.file).filename().string() + ".unpacked.db";
  const auto copy = copy_path(directory, name);
  if (directory.empty()) {
    source.download =
        fmt::format("etcd-monitor backup fetch {} >{}", shell_word(source.file), shell_word(copy));
  }
  source.notes.push_back(
      printable_line(fmt::format("The plan uses an unpacked copy of {}.", source.file)));
  source.contents.record.name = name;
  source.file = copy;
  source.is_copy = true;
  return source;
}

}  // namespace etcdmon::backup
