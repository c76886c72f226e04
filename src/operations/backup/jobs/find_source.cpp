#include "backup/jobs/find_source.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/archive_reader.hpp"
#include "backup/changes/capture_directory.hpp"
#include "backup/data_loss.hpp"
#include "backup/encryption.hpp"
#include "backup/jobs/extract_file.hpp"
#include "backup/restore/snapshot_search.hpp"
#include "backup/restore_choice.hpp"
#include "backup/restore_plan.hpp"
#include "backup/snapshot_directory.hpp"
#include "base/file_error.hpp"
#include "os/paths.hpp"

namespace etcdmon::backup {

namespace {

namespace fs = std::filesystem;

// The plan for a backup must not wait long for a storage that hangs.
constexpr std::chrono::seconds kOfferTimeout{30};

// Reads the whole file, so that the plan does not begin with a damaged one. `known`: its record.
Result<DatabaseFile> inspect_file(const std::string& path, const BackupRecord* known,
                                  const snapshot::UnpackOptions& options = {}) {
  ETCDMON_TRY(auto found, read_database_file(path, Accept::kAnyDatabase, options));
  if (known == nullptr) return found;
  return merge_with_record(std::move(found), *known, path);
}

Result<RestoreSource> use_file_with(const std::string& path,
                                    const snapshot::UnpackOptions& options = {}) {
  if (const auto plain = require_decrypted(path); !plain) return plain.error();
  auto record = read_record_beside(path);
  if (record) record->encryption.reset();  // this file is the decrypted snapshot
  if (const auto intact = refuse_known_damage(record, path); !intact) return intact.error();
  ETCDMON_TRY(auto found, inspect_file(path, record ? &*record : nullptr, options));
  return RestoreSource{.contents = std::move(found),
                       .file = fs::absolute(path).lexically_normal().string()};
}

Result<RestoreSource> fetch_and_inspect(Archive& archive, const BackupRecord& record,
                                        Inspection inspection, const std::string& directory) {
  if (!archive.is_local())
    archive.job().options().announce(fmt::format("Downloading {} to check it.", record.name));
  archive.job().restart_timeout();
  ETCDMON_TRY(const auto file, archive.fetch(record, directory));
  RestoreSource source{.contents = {.record = record},
                       .file = fs::absolute(file).string(),
                       .is_copy = file.starts_with(directory)};
  if (record.encryption) {
    if (const auto same = check_encrypted_file(record, file); !same) return same.error();
  } else {
    ETCDMON_TRY(source.contents, inspection == Inspection::kChecksum ? read_known_file(file, record)
                                                                     : inspect_file(file, &record));
  }
  return source;
}

Result<RestoreSource> use_stored(Archive& archive, const std::string& name,
                                 const std::string& directory) {
  ETCDMON_TRY(auto fetched, fetch_best(archive, name, Inspection::kContents, directory));
  auto source = std::move(fetched.source);
  const auto& record = source.contents.record;
  const auto delivery = delivery_of(source, directory);
  if (delivery == Delivery::kInPlace) return source;
  const auto copy = copy_path(directory, record.name);
  if (delivery == Delivery::kDownload) {
    source.download = archive.download_command(record, copy);
    if (!archive.is_local()) {
      source.notes.emplace_back(
          "The download requires the bucket's credentials: set AWS_ACCESS_KEY_ID, "
          "AWS_SECRET_ACCESS_KEY and, if they are temporary, AWS_SESSION_TOKEN.");
    }
  } else {
    // The script decrypts the file, so it needs no access to the bucket.
    const auto kept = record.encryption ? copy + record.file_suffix() : copy;
    if (record.encryption) source.download = unpack_command(record, kept, copy);
    std::error_code failure;
    fs::rename(source.file, kept, failure);
    if (failure)
      return Error{ErrorCode::kPermissionDenied, fmt::format("{}: {}", kept, failure.message())};
  }
  source.file = copy;
  return source;
}

// The files of other programs in `backup_directory`.
class OtherBackups {
 public:
  OtherBackups(const std::string& directory, snapshot::UnpackOptions options)
      : listing_(list_backup_directory(directory)),
        search_(directory, listing_.trouble),
        options_(std::move(options)) {}

  Result<RestoreSource> choose(const CurrentMembers& current) {
    if (const auto done = read_files(); !done) return done.error();
    return choose_from_read(current);
  }

  Result<RestoreSource> choose_from_read(const CurrentMembers& current) {
    const auto continues = [this](const RestoreSource& later, const RestoreSource& earlier) {
      return continues_history(later.file, earlier.file, options_);
    };
    ETCDMON_TRY(auto chosen, search_.choose(current, continues));
    if (!packed_.contains(chosen.file)) return chosen;
    ETCDMON_TRY(const auto database, snapshot::map_database(chosen.file, options_));
    chosen.contents.unpacked = database.unpacked;
    return chosen;
  }

  /// Names the files that may have newer data than the monitor's own backup.
  std::vector<std::string> compare_with(const BackupRecord& stored) {
    std::erase_if(listing_.files, [&stored](const DirectoryFile& file) {
      return file.changed <= stored.taken_at || read_record_beside(file.path);
    });
    const auto done = read_files();
    auto notes = search_.notes_for(stored);
    if (!done) notes.push_back("A newer file cannot be read: " + done.error().message);
    return notes;
  }

  /// After compare_with(). nullopt: no snapshot of the same cluster has newer data.
  std::optional<RestoreSource> newer_than(const BackupRecord& stored,
                                          const CurrentMembers& current) {
    auto best = choose_from_read(current);
    if (!best) return std::nullopt;
    const auto& record = best->contents.record;
    if (record.revision <= stored.revision || lacks_data_of(record, stored) ||
        are_different_clusters(record.members, stored.members))
      return std::nullopt;
    return *std::move(best);
  }

 private:
  Result<void> read_files() {
    auto unread = listing_.files.size();
    for (const auto& file : listing_.files) {
      if (*options_.stop) return Error{ErrorCode::kCancelled, "interrupted"};
      if (search_.has_read_enough()) break;
      --unread;
      auto source = use_file_with(file.path, options_);
      bool is_valid = true;
      // This check needs no room for a copy, so it tells a fault of the file from one of the disk.
      if (!source) {
        const auto kind = snapshot::check_database_file(file.path, options_);
        is_valid = kind.has_value();
        if (!kind) source = kind.error();
      }
      // The unpacked copies of all files together could fill the disk.
      if (source && std::exchange(source->contents.unpacked, nullptr)) packed_.insert(source->file);
      if (auto added = search_.add(file, is_valid, std::move(source)); !added) return added;
    }
    search_.set_unread(unread);
    return {};
  }

  DirectoryListing listing_;
  SnapshotSearch search_;
  snapshot::UnpackOptions options_;
  std::set<std::string> packed_;
};

Result<RestoreSource> with_unpacked_copy(RestoreSource source, const std::string& directory) {
  const auto unpacked = std::exchange(source.contents.unpacked, nullptr);
  if (!unpacked) return source;
  auto copy = as_unpacked_copy(std::move(source), directory);
  if (std::error_code failure; !directory.empty() && !fs::copy_file(*unpacked, copy.file, failure))
    return Error{ErrorCode::kUnavailable, fmt::format("{}: {}", copy.file, failure.message())};
  return copy;
}

// What only the stored record knows about the cluster.
void add_known_facts(const Extraction& extraction, BackupRecord& record) {
  const auto& base = extraction.base;
  record.cluster = base.cluster;
  record.taken_at = extraction.time;
  record.member = base.member;
  record.etcd_version = base.etcd_version;
  record.cluster_id = base.cluster_id;
  record.members = base.members;
  record.lacks_v2_data = base.lacks_v2_data;
  record.verification = {.state = Verification::State::kNotVerified,
                         .why = "extracted from the change log"};
}

// A plan may never be run, so it keeps the state as well protected as the backup that it is from.
// The user's key has just decrypted that backup, and is the script's default.
Result<void> encrypt_until_restore(Job& job, const BackupRecord& base, RestoreSource& source) {
  const auto encrypted = source.file + ".age";
  const auto bytes = source.contents.record.bytes;
  const auto directory = fs::path(source.file).parent_path().string();
  if (auto granted = job.grant_space(directory, bytes, bytes); !granted) return granted;
  ETCDMON_TRY(const auto encryption,
              job.wait(encrypt_file(base.encryption->recipients, source.file, encrypted)));
  std::error_code failure;
  fs::remove(source.file, failure);
  if (failure) return file_error("deleting", source.file, failure);
  source.download = fmt::format(R"({{ [ -n "$AGE_KEY_FILE" ] || AGE_KEY_FILE={}; }} && {})",
                                shell_word(fs::absolute(age_key_file()).string()),
                                decrypt_command(encryption, encrypted, source.file));
  return {};
}

// The state is extracted even without a directory, since the plan needs its hash and its keys.
Result<RestoreSource> use_extraction(Archive& archive, const Catalogue& catalogue,
                                     const SourceOrder& order, ExtractOrder extract_order) {
  std::optional<launcher::ScratchDir> scratch;
  if (order.directory.empty()) {
    ETCDMON_TRY(scratch, archive.job().make_local_scratch());
  }
  extract_order.directory = scratch ? scratch->path().string() : order.directory;
  ETCDMON_TRY(const auto file, extract_to_file(archive, catalogue, extract_order));
  const auto& extraction = file.extraction;
  ETCDMON_TRY(auto contents, read_database_file(file.path, Accept::kSnapshot));
  add_known_facts(extraction, contents.record);
  const auto path = copy_path(order.directory, contents.record.name);
  RestoreSource source{.contents = std::move(contents),
                       .file = path,
                       .is_copy = true,
                       .notes = extraction.notes,
                       .backups = catalogue.files().backups,
                       .extraction = describe_extraction(extraction),
                       .doubt = extraction.doubt};
  if (!order.directory.empty()) {
    if (!extraction.base.encryption) return source;
    if (const auto done = encrypt_until_restore(archive.job(), extraction.base, source); !done)
      return done.error();
    return source;
  }
  source.download = order.extract_command(extraction, path);
  auto variables = order.secrets;
  if (extraction.base.encryption) variables.emplace_back("AGE_KEY_FILE");
  if (!variables.empty()) {
    source.notes.push_back(fmt::format("The command `backup extract` in the plan requires {}.",
                                       fmt::join(variables, " and ")));
  }
  return source;
}

// A restore replaces all data, so it does not guess.
Result<void> require_known_state(Archive& archive, Catalogue& catalogue, const SourceOrder& order) {
  if (!order.point->time) return {};
  const auto& backups = catalogue.files().backups;
  if (std::ranges::count(backups, order.backup, &BackupRecord::name) > 0)
    catalogue.start_from(order.backup);
  ArchiveReader reader(archive);
  ETCDMON_TRY(const auto verdict, resolve(catalogue, reader, *order.point));
  const bool is_late = verdict.latest_revision > verdict.revision;
  if (!is_late && verdict.kind != Recoverability::Kind::kUnproven) return {};
  const auto line_for = [&](std::int64_t revision) {
    return fmt::format("\n  {} {}", order.wording.command,
                       revision_arguments(*verdict.stretch, revision));
  };
  auto text = fmt::format("the state at that time is in doubt. {} {}:{}", verdict.text,
                          is_late ? "Choose a revision" : "To restore it anyway",
                          line_for(verdict.revision));
  if (is_late) text += line_for(verdict.latest_revision);
  return Error{ErrorCode::kFailedPrecondition, std::move(text)};
}

void add_rolled_back_changes(const Catalogue& catalogue, const Wording& wording,
                             RestoreSource& source) {
  const auto earlier =
      find_rolled_back_changes(catalogue, source.contents.record.taken_at, wording);
  source.offer.insert(source.offer.end(), earlier.offer.begin(), earlier.offer.end());
  if (source.left_out.empty()) source.left_out = earlier.left_out;
}

Result<RestoreSource> use_point(Archive& archive, const SourceOrder& order) {
  ETCDMON_TRY(auto catalogue, archive.read_catalogue_for(*order.point, order.backup));
  ExtractOrder extract_order{*order.point, order.backup};
  LatestState latest;
  if (order.point->is_latest) {
    ETCDMON_TRY(latest, resolve_latest(archive, catalogue, order.wording, extract_order));
  }
  if (const auto known = require_known_state(archive, catalogue, order); !known)
    return known.error();
  auto source = latest.is_backup ? use_stored(archive, latest.backup, order.directory)
                                 : use_extraction(archive, catalogue, order, extract_order);
  if (!source) return source;
  source->notes.insert(source->notes.end(), latest.notes.begin(), latest.notes.end());
  if (order.point->is_latest && order.backup.empty())
    add_rolled_back_changes(catalogue, order.wording, *source);
  return source;
}

void remove_copy(const Result<RestoreSource>& unused, const RestoreSource& chosen) {
  std::error_code ignored;
  if (unused && unused->is_copy && unused->download.empty() && unused->file != chosen.file)
    fs::remove(unused->file, ignored);
}

Result<RestoreSource> find_backup(Job& job, Result<Archive>& archive, const SourceOrder& order) {
  if (os::has_directory(order.backup)) return use_file(job, order.backup);
  Result<RestoreSource> stored =
      Error{ErrorCode::kNotFound, archive ? "" : archive.error().message};
  if (archive && order.point) stored = use_point(*archive, order);
  if (archive && !order.point) stored = use_stored(*archive, order.backup, order.directory);
  if (job.stop() || !order.backup.empty() || order.other_backups.empty()) return stored;
  OtherBackups others(order.other_backups, {job.unpack_directory(), &job.stop()});
  if (!stored) {
    const bool has_choice = order.point && stored.error().code == ErrorCode::kDataLoss;
    if (has_choice || !allows_fallback(stored.error())) return stored;
    return as_fallback(others.choose(order.current), stored.error());
  }
  const auto notes = others.compare_with(stored->contents.record);
  auto newer =
      order.point ? others.newer_than(stored->contents.record, order.current) : std::nullopt;
  if (newer) {
    remove_copy(stored, *newer);
    return *std::move(newer);
  }
  stored->notes.insert(stored->notes.end(), notes.begin(), notes.end());
  return stored;
}

Result<RestoreSource> save_survivor(Job& job, const SourceOrder& order) {
  const auto& member = *order.current.survivor->source;
  const auto now = SystemClock{}.now().wall;
  const auto path = order.directory + "/" + backup_name(job.cluster(), now, member.revision);
  job.restart_timeout();
  if (const auto saved = receive_snapshot(job, order.access, member, path, true); !saved)
    return saved.error();
  ETCDMON_TRY(auto source, use_file_with(path));
  auto& record = source.contents.record;
  record.taken_at = now;
  record.member = member.name;
  record.etcd_version = member.version;
  source.is_copy = true;
  source.is_survivor = true;
  return source;
}

// A survivor with newer data replaces what is `stored`.
Result<RestoreSource> or_survivor(Job& job, const SourceOrder& order,
                                  Result<RestoreSource> stored) {
  const auto& survivor = order.current.survivor;
  ETCDMON_TRY(const bool uses_survivor,
              prefers_survivor(survivor, stored, order.backup, order.directory));
  if (!uses_survivor) return stored;
  ETCDMON_TRY(auto source, accept_survivor(*survivor, save_survivor(job, order), stored));
  remove_copy(stored, source);
  return source;
}

void add_later_changes(Archive& archive, const SourceOrder& order, RestoreSource& source) {
  // Whoever passes a file may do so because the storage is down.
  archive.job().restart_timeout(source.backups.empty() ? kOfferTimeout / 6 : kOfferTimeout);
  const auto catalogue = archive.read_catalogue(order.backup);
  if (!catalogue) {
    source.offer = {
        fmt::format("The change log may have later changes, but it cannot be listed: {}.",
                    catalogue.error().message)};
    return;
  }
  ArchiveReader reader(archive);
  auto later = find_later_changes(*catalogue, reader, source.contents.record, order.wording);
  source.offer = std::move(later.offer);
  source.left_out = std::move(later.left_out);
  if (order.backup.empty()) add_rolled_back_changes(*catalogue, order.wording, source);
}

Result<RestoreSource> choose_source(Job& job, const SourceOrder& order) {
  auto archive = Archive::open(job);
  if (order.point && !order.point->is_latest)
    return archive ? use_point(*archive, order) : archive.error();
  auto stored = find_backup(job, archive, order);
  // A survivor has the same deletion, and may lack what the unreadable changes have.
  if (order.point && !stored && stored.error().code == ErrorCode::kFailedPrecondition)
    return stored;
  const auto trouble = order.point && !stored && stored.error().code != ErrorCode::kNotFound
                           ? stored.error().message
                           : std::string();
  ETCDMON_TRY(auto source, or_survivor(job, order, std::move(stored)));
  if (!trouble.empty())
    source.notes.push_back("The backups and the change log were not compared: " + trouble);
  if (archive && !order.point) add_later_changes(*archive, order, source);
  return with_unpacked_copy(std::move(source), order.directory);
}

}  // namespace

Result<RestoreSource> use_file(const Job& job, const std::string& path) {
  return use_file_with(path, {job.unpack_directory(), &job.stop()});
}

Result<FetchedBackup> fetch_best(Archive& archive, const std::string& name, Inspection inspection,
                                 const std::string& parent) {
  ETCDMON_TRY(auto backups, archive.list_own_backups(name));
  while (true) {
    auto choice = choose_for_restore(backups, name);
    if (!choice) return with_context(std::move(choice).error(), archive.location());
    ETCDMON_TRY(auto scratch, archive.make_fetch_scratch(parent));
    auto source = fetch_and_inspect(archive, choice->backup, inspection, scratch.path().string());
    if (source && name.empty() && source->contents.is_doubtful()) {
      std::ranges::find(backups, choice->backup.name, &BackupRecord::name)->verification =
          doubtful();
      continue;
    }
    if (source) {
      source->notes = std::move(choice->notes);
      source->backups = std::move(backups);
      return FetchedBackup{*std::move(source), std::move(scratch)};
    }
    if (!mark_if_damaged(backups, choice->backup.name, source.error())) return source.error();
  }
}

Result<RestoreSource> find_restore_source(Job& job, const SourceOrder& order) {
  auto source = choose_source(job, order);
  if (source && source->is_copy && source->download.empty()) {
    source->notes.emplace_back(
        "The plan's directory has an unencrypted copy of the data. If you do not restore, delete "
        "the directory.");
  }
  // Only now, since the capture was asked to store its changes.
  auto stall = CaptureDirectory(job.options()).read_unstored();
  if (!stall || (!stall->unstored_revision && order.stall)) stall = order.stall;
  if (!stall || job.stop()) return source;
  if (!source) {
    // The error may offer the end of the log as the latest state.
    for (const auto& line : find_unstored_changes(*stall, 0, 0).offer)
      source.error().message += "\n" + line;
    return source;
  }
  if (order.point && !order.point->is_latest) return source;
  const auto unstored =
      find_unstored_changes(*stall, source->contents.record.revision, order.current.revision);
  source->offer.insert(source->offer.begin(), unstored.offer.begin(), unstored.offer.end());
  if (!unstored.left_out.empty())
    source->left_out += (source->left_out.empty() ? "" : " ") + unstored.left_out;
  return source;
}

}  // namespace etcdmon::backup
