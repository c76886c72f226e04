#include "backup/archive.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "backup/changes/capture_directory.hpp"
#include "backup/compression.hpp"
#include "backup/encryption.hpp"
#include "backup/files/directory_files.hpp"
#include "backup/files/local_copies.hpp"
#include "backup/restore_plan.hpp"
#include "backup/stored_databases.hpp"
#include "backup/work_directory.hpp"
#include "base/printable_text.hpp"
#include "os/permissions.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kRecordEnding = ".json";
constexpr std::size_t kRecordsAtOnce = 16;
// No backup takes longer, so what is older was interrupted.
constexpr std::chrono::hours kLongestUpload{48};

std::string record_file_of(const BackupRecord& record) {
  return record.name + std::string(kRecordEnding);
}

// The encrypted file of a plain backup, or the plain file of an encrypted one.
std::string other_file_of(BackupRecord record) {
  record.encryption = record.encryption ? std::nullopt : std::optional(Encryption());
  return record.file_name();
}

std::string file_of(const SegmentName& name) {
  return fmt::format("{}/{}", kChangesFolder, to_string(name));
}

std::string copies_directory(const Job& job) {
  return job.local_work_directory() + "/copies";
}

// See backup_name().
bool is_named_like_record(std::string_view file) {
  return file.ends_with(".db.json") && file.find("Z-r") != std::string_view::npos;
}

std::vector<std::string> record_files_in(const std::vector<StoredFile>& files) {
  std::vector<std::string> names;
  for (const auto& file : files)
    if (file.name.ends_with(kRecordEnding)) names.push_back(file.name);
  return names;
}

// `files`: ordered by name.
const StoredFile* find_listed(const std::vector<StoredFile>& files, const std::string& name) {
  const auto found = std::ranges::lower_bound(files, name, {}, &StoredFile::name);
  return found == files.end() || found->name != name || found->trouble ? nullptr : &*found;
}

Task<Result<BackupRecord>> read_record(FileStore& files, std::string name) {
  const auto text = co_await files.get(name);
  if (!text) co_return text.error();
  auto record = parse_record(*text);
  // Files are later written and deleted by the name in the record.
  if (record && record_file_of(*record) != name)
    co_return Error{ErrorCode::kInvalidArgument, name + " is the record of a different file"};
  co_return record;
}

Task<Result<std::vector<Result<BackupRecord>>>> read_together(FileStore& files,
                                                              std::span<const std::string> names) {
  std::vector<Task<Result<BackupRecord>>> reads;
  for (const auto& name : names) reads.push_back(read_record(files, name));
  auto records = co_await async::when_all(std::move(reads));
  co_return records;
}

// Another program may have changed or replaced the file.
void compare_with_file(BackupRecord& record, const StoredFile& file, bool is_local, WallTime now) {
  auto& verification = record.verification;
  if (file.bytes != record.file_bytes()) {
    verification = {
        .state = Verification::State::kFailed,
        .why = fmt::format("the {} has {} bytes instead of {}", is_local ? "file" : "object",
                           file.bytes, record.file_bytes())};
  }
  // An encrypted one was verified before it was written. A time in the future says nothing: the
  // clock was set back.
  if (record.is_good() && !record.encryption && verification.at && file.changed &&
      *file.changed > *verification.at && *file.changed <= now)
    verification = {};
}

// The record is deleted last, so that remove_leftovers() finds what could not be deleted now.
Task<Result<void>> discard_backup(FileStore& files, BackupRecord record) {
  const auto aborted = co_await files.abort_upload(record.file_name());
  if (!aborted) co_return aborted;
  std::vector<std::string> names{record.file_name(), record_file_of(record)};
  co_return co_await files.remove(std::move(names));
}

}  // namespace

// Without a pipe, since a POSIX shell ignores the failure of its first command. Keeps `file`.
std::string unpack_command(const BackupRecord& record, const std::string& file,
                           const std::string& path) {
  if (!record.compression)
    return record.encryption ? decrypt_command(*record.encryption, file, path) : std::string();
  const auto format = record.compression->format;
  if (!record.encryption)
    return fmt::format("{} -dc {} >{}", name_of(format), shell_word(file), shell_word(path));
  const auto compressed = path + record.compression->suffix();
  return fmt::format("{} && {} {}", decrypt_command(*record.encryption, file, compressed),
                     format == CompressionFormat::kZstd ? "zstd -dfq --rm" : "gzip -df",
                     shell_word(compressed));
}

Result<Archive> Archive::open(Job& job, FileStoreOptions options) {
  if (!job.settings().is_configured()) {
    return Error{ErrorCode::kFailedPrecondition,
                 "no backup location is configured: add --backup-directory=DIR, or set "
                 "`backup.directory` in the configuration for scheduled backups"};
  }
  options.copies_directory = copies_directory(job);
  return Archive(
      job, open_file_store(job.loop().get_executor(), job.settings(), job.cluster(), options));
}

Result<std::vector<std::string>> Archive::list_clusters(Job& job) {
  Archive root(job,
               open_file_store(job.loop().get_executor(), job.settings(), {}, {.attempts = 3}));
  ETCDMON_TRY(const auto folders, root.wait(root.files_->list_folders()));
  std::vector<std::string> clusters;
  for (const auto& folder : folders) {
    // DirectoryFiles escapes a name that begins with a dot.
    const auto name = root.is_local() && folder.starts_with("_.") ? folder.substr(1) : folder;
    const auto files = root.wait(root.files_->list(fmt::format("{}/{}-", folder, name)));
    // The folder may belong to another program.
    if (!files && files.error().code == ErrorCode::kPermissionDenied) continue;
    if (!files) return files.error();
    if (std::ranges::any_of(*files, is_named_like_record, &StoredFile::name))
      clusters.push_back(name);
  }
  return clusters;
}

void Archive::remove_copies(const Job& job) {
  LocalCopies(copies_directory(job)).clear();
}

std::string Archive::work_directory() const {
  return is_local() ? (std::filesystem::path(location()) / kUnfinishedFolder).string()
                    : job_->local_work_directory();
}

std::optional<DiskSpace> Archive::disk_space() const {
  const auto is_in_use = [directory = work_directory()] {
    return has_snapshot_file(directory) || !launcher::ScratchDir::list(directory).empty();
  };
  const bool was_in_use = is_in_use();
  const auto disk = read_disk_space(work_directory());
  return was_in_use || is_in_use() ? std::nullopt : disk;
}

std::optional<Volume> Archive::volume(std::uint64_t database_bytes) const {
  const auto disk = disk_space();
  if (!disk) return std::nullopt;
  const auto& settings = job_->settings();
  // Two disks of the same size only make the estimate more cautious.
  const auto scratch = read_disk_space(job_->local_work_directory()).value_or(DiskSpace());
  return Volume{
      .directory = is_local() ? location() : work_directory(),
      .disk = *disk,
      .largest_database = largest_stored_database(settings.directory),
      .receives_snapshots = !settings.encryption.enabled || scratch.capacity == disk->capacity,
      .database_bytes = database_bytes};
}

void Archive::explain_timeout(Error& error) const {
  const auto trouble = files_->state().trouble;
  if (error.code != ErrorCode::kDeadlineExceeded || trouble.empty()) return;
  // lint: allow(message-search): only avoids saying it twice
  if (!error.message.ends_with(trouble)) error.message += ": " + trouble;
}

Result<std::vector<Result<BackupRecord>>> Archive::read_records(
    std::span<const std::string> files) {
  std::vector<Result<BackupRecord>> records;
  while (!files.empty()) {
    const auto batch = files.first(std::min(files.size(), kRecordsAtOnce));
    files = files.subspan(batch.size());
    ETCDMON_TRY(auto read, wait(read_together(*files_, batch)));
    for (auto& record : read) {
      using enum ErrorCode;
      const auto code = record ? kInvalidArgument : record.error().code;
      const bool is_about_file =
          is_local() || code == kNotFound || code == kInvalidArgument || code == kPermissionDenied;
      if (!is_about_file) return record.error();
      records.push_back(std::move(record));
    }
  }
  return records;
}

Result<std::vector<BackupRecord>> Archive::list_backups() {
  ETCDMON_TRY(const auto files, wait(files_->list({})));
  const auto names = record_files_in(files);
  ETCDMON_TRY(auto read, read_records(names));
  const auto now = SystemClock{}.now().wall;
  std::vector<BackupRecord> records;
  std::optional<Error> refusal;
  unreadable_.clear();
  for (std::size_t i = 0; i < names.size(); ++i) {
    auto& record = read[i];
    if (!record) {
      const auto code = record.error().code;
      if (code == ErrorCode::kPermissionDenied) refusal = record.error();
      if (code != ErrorCode::kNotFound && is_named_like_record(names[i]))
        unreadable_.push_back(names[i]);
    } else if (const auto* const file = find_listed(files, record->file_name())) {
      compare_with_file(*record, *file, is_local(), now);
      records.push_back(*std::move(record));
    }
  }
  if (records.empty() && refusal && !is_local()) return *refusal;
  // A monitor that can write here continues to make backups.
  if (records.empty() && refusal && os::check_writable(location())) {
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("this user cannot read the backup records in {}: run the "
                             "command as their owner, or as root",
                             location()),
                 Cause::kLocal};
  }
  sort_by_age(records, now);
  return records;
}

std::string Archive::describe_unreadable_records() const {
  if (unreadable_.empty()) return {};
  const auto others =
      unreadable_.size() == 1 ? "" : fmt::format(" and {} more", unreadable_.size() - 1);
  return fmt::format("cannot read the record {}{} in {}", unreadable_.back(), others, location());
}

void Archive::warn_about_unreadable_records() const {
  if (unreadable_.empty()) return;
  job_->warn(printable_line(describe_unreadable_records()) +
             ". A backup without a readable record is left out: to restore it, pass the path of "
             "its snapshot to `backup restore-plan`");
}

Result<std::vector<StoredSegment>> Archive::list_segments() {
  const auto folder = fmt::format("{}/", kChangesFolder);
  ETCDMON_TRY(const auto files, wait(files_->list(folder)));
  std::vector<StoredSegment> segments;
  for (const auto& file : files) {
    auto name = parse_segment_name(std::string_view(file.name).substr(folder.size()));
    if (!name) continue;
    // Retention would take an incomplete list for the whole log.
    if (file.trouble) return *file.trouble;
    segments.push_back({.name = *std::move(name), .bytes = file.bytes});
  }
  std::ranges::sort(segments);
  return segments;
}

Result<Catalogue> Archive::read_catalogue(const std::string& backup) {
  StoredFiles files;
  ETCDMON_TRY(files.segments, list_segments());
  ETCDMON_TRY(files.backups, list_backups());
  return catalogue_of(std::move(files), backup);
}

Result<Catalogue> Archive::read_catalogue_for(const PointInTime& point, const std::string& backup) {
  if (point.is_latest) CaptureDirectory::ask_to_store(*job_);
  auto catalogue = read_catalogue(backup);
  const auto* const newest = catalogue ? catalogue->coverage().newest() : nullptr;
  const bool is_beyond = newest != nullptr && !point.is_latest &&
                         (point.time ? *point.time > newest->until : point.revision > newest->last);
  if (is_beyond && CaptureDirectory::ask_to_store(*job_)) catalogue = read_catalogue(backup);
  if (!catalogue) return catalogue;
  warn_about_unreadable_records();
  warn_about_writer(*catalogue);
  return catalogue;
}

Result<std::vector<BackupRecord>> Archive::list_own_backups(const std::string& backup) {
  StoredFiles files;
  ETCDMON_TRY(files.backups, list_backups());
  warn_about_unreadable_records();
  const auto& all = files.backups;
  const auto is_first = [&all](const auto& each) { return each.cluster_id == all[0].cluster_id; };
  if (all.empty() || (!backup.empty() && std::ranges::all_of(all, is_first))) return all;
  // They only help to tell the clusters apart.
  files.segments = list_segments().value_or(files.segments);
  const auto catalogue = catalogue_of(std::move(files), backup);
  if (const auto one = catalogue.require_one_cluster(); !one) return one.error();
  warn_about_writer(catalogue);
  return catalogue.files().backups;
}

void Archive::warn_about_writer(const Catalogue& catalogue) const {
  if (const auto& doubt = catalogue.doubt_about_writer(); !doubt.empty()) job_->warn(doubt);
}

Catalogue Archive::catalogue_of(StoredFiles files, const std::string& backup) {
  const auto named = std::ranges::find(files.backups, backup, &BackupRecord::name);
  if (named != files.backups.end()) job_->identify(*named);
  return Catalogue(std::move(files), job_->options().identity);
}

Result<std::optional<StoredFile>> Archive::find(const std::string& name) {
  ETCDMON_TRY(const auto files, wait(files_->list(name)));
  const auto* const file = find_listed(files, name);
  return file == nullptr ? std::optional<StoredFile>() : std::optional(*file);
}

// The record comes first: a snapshot without one would never be deleted.
Result<void> Archive::add(const BackupRecord& record, const std::string& file) {
  using namespace std::chrono_literals;
  auto stored = wait(files_->put(record_file_of(record), to_json_text(record)));
  if (stored) stored = add_file(record, file);
  if (stored) return stored;
  // The monitor kills a child that does not end within 1.5 s.
  const std::atomic<bool> never = false;
  run_interruptible(job_->loop(), discard_backup(*files_, record), never,
                    std::chrono::steady_clock::now() + (job_->check() ? 5s : 1s));
  return stored;
}

Result<void> Archive::add_file(const BackupRecord& record, const std::string& file) {
  return wait(files_->put_file({.name = record.file_name(), .bytes = record.file_bytes()}, file));
}

Result<void> Archive::update(const BackupRecord& record) {
  ETCDMON_TRY(const auto file, find(record.file_name()));
  if (!file) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("{}/{} was deleted", location(), record.file_name()), Cause::kLocal};
  }
  return wait(files_->put(record_file_of(record), to_json_text(record)));
}

Result<void> Archive::require_unchanged(const BackupRecord& record) {
  ETCDMON_TRY(const auto file, find(record.file_name()));
  if (file && file->bytes != record.file_bytes()) {
    return Error{
        ErrorCode::kFailedPrecondition,
        fmt::format("{}/{} was changed by another program, so it is kept", location(), file->name),
        Cause::kLocal};
  }
  return {};
}

Result<void> Archive::remove(const BackupRecord& record) {
  if (auto same = require_unchanged(record); !same) return same;
  if (record.is_being_encrypted) {
    if (auto removed = wait(files_->remove({other_file_of(record)})); !removed) return removed;
  }
  return wait(files_->remove({record.file_name(), record_file_of(record)}));
}

Result<BackupRecord> Archive::begin_encryption(BackupRecord plain) {
  if (const auto same = require_unchanged(plain); !same) return same.error();
  const auto target = other_file_of(plain);
  if (std::exchange(plain.is_being_encrypted, true)) {
    // Not every service can list uploads, and one that is left only takes room.
    static_cast<void>(wait(files_->abort_upload(target)));
    return plain;
  }
  ETCDMON_TRY(const auto existing, find(target));
  if (existing) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{}/{} exists already, and was written by another program; move it "
                             "elsewhere",
                             location(), target),
                 Cause::kLocal};
  }
  if (const auto saved = update(plain); !saved) return saved.error();
  return plain;
}

Result<void> Archive::finish_encryption(BackupRecord encrypted) {
  auto done = update(encrypted);
  if (done) done = wait(files_->remove({other_file_of(encrypted)}));
  encrypted.is_being_encrypted = false;
  return done ? update(encrypted) : done;
}

Result<void> Archive::remove_leftovers(WallTime now) {
  if (is_local()) return {};
  ETCDMON_TRY(const auto files, wait(files_->list({})));
  const auto names = record_files_in(files);
  // Usually each record has its snapshot, and none must be read.
  if (2 * names.size() == files.size()) return {};
  ETCDMON_TRY(const auto records, read_records(names));
  for (const auto& record : records) {
    if (!record || find_listed(files, record->file_name()) != nullptr ||
        now - record->taken_at < kLongestUpload)
      continue;
    if (auto discarded = wait(discard_backup(*files_, *record)); !discarded) return discarded;
  }
  return {};
}

Result<std::string> Archive::fetch_stored(const BackupRecord& record,
                                          const std::string& directory) {
  if (!is_local()) {
    if (const auto granted = job_->grant_space(directory, record.file_bytes(), record.bytes);
        !granted)
      return granted.error();
  }
  return wait(
      files_->get_file({.name = record.file_name(), .bytes = record.file_bytes()}, directory));
}

Result<std::string> Archive::fetch(const BackupRecord& record, const std::string& directory) {
  if (record.compression && !record.encryption) {
    const auto written = (is_local() ? 0 : record.file_bytes()) + record.bytes;
    if (const auto granted = job_->grant_space(directory, written, record.bytes); !granted)
      return granted.error();
  }
  ETCDMON_TRY(auto file, fetch_stored(record, directory));
  if (!record.compression || record.encryption) return file;
  auto path = (std::filesystem::path(directory) / record.name).string();
  const auto unpacked = wait(decompress_file(record, file, path));
  std::error_code ignored;
  if (!is_local()) std::filesystem::remove(file, ignored);
  if (!unpacked) return unpacked.error();
  return path;
}

// After a failure, the disk of the backups may be read-only.
Result<launcher::ScratchDir> Archive::make_fetch_scratch(std::string parent) const {
  using launcher::ScratchDir;
  if (parent.empty()) parent = job_->settings().scratch_directory;
  if (parent.empty()) parent = work_directory();
  if (make_private_directory(parent)) {
    if (auto made = ScratchDir::make(parent, ScratchDir::Fate::kRemove)) return made;
  }
  return ScratchDir::make({}, ScratchDir::Fate::kRemove);
}

std::string Archive::download_command(const BackupRecord& record, const std::string& path) const {
  const auto copy = path + record.file_suffix();
  auto download = files_->download_command(record.file_name(), copy);
  if (download.empty()) {
    return unpack_command(record, (std::filesystem::path(location()) / record.file_name()).string(),
                          path);
  }
  if (copy == path) return download;
  return fmt::format("{} && {} && rm -f {}", download, unpack_command(record, copy, path),
                     shell_word(copy));
}

Result<void> Archive::add(const SegmentName& name, std::string bytes) {
  return wait(files_->put(file_of(name), std::move(bytes)));
}

Result<void> Archive::remove(std::span<const StoredSegment> segments) {
  std::vector<std::string> names;
  for (const auto& segment : segments) names.push_back(file_of(segment.name));
  return wait(files_->remove(std::move(names)));
}

Task<Result<std::string>> Archive::get(const SegmentName& name) {
  return files_->get(file_of(name));
}

}  // namespace etcdmon::backup
