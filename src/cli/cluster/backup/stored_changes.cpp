#include "cli/cluster/backup/stored_changes.hpp"

#include <utility>

#include <fmt/format.h>

#include "backup/encryption.hpp"
#include "base/digest.hpp"
#include "cli/command/interruptible.hpp"
#include "snapshot/files/database.hpp"

namespace etcdmon::cli {

namespace {

Result<backup::SnapshotBytes> with_recorded_hash(Result<backup::SnapshotBytes> file,
                                                 const backup::BackupRecord& record) {
  if (!file || sha256_hex(file->bytes) == record.sha256) return file;
  return Error{ErrorCode::kDataLoss,
               record.file_name() + " has changed since it was written: its SHA-256 differs",
               Cause::kLocal};
}

}  // namespace

StoredChanges::StoredChanges(const BackupRequest& request, const std::string& cluster,
                             backup::BackupStorage& storage, const std::atomic<bool>& stop,
                             Deadline deadline)
    : request_(request),
      storage_(storage),
      segments_(backup::open_segment_store(request.loop.get_executor(), request.settings.backup,
                                           cluster)),
      stop_(stop),
      deadline_(deadline) {}

template <class T>
Result<T> StoredChanges::wait_for(Task<Result<T>> task) {
  if (!stop_ && std::chrono::steady_clock::now() < deadline_) {
    if (auto result = run_interruptible(request_.loop, std::move(task), stop_, deadline_))
      return *std::move(result);
  }
  if (stop_) return Error{ErrorCode::kCancelled, "interrupted"};
  const auto trouble = segments_->trouble().empty() ? storage_.trouble() : segments_->trouble();
  return Error{ErrorCode::kDeadlineExceeded,
               fmt::format("reading {} timed out{}{}", storage_.location(),
                           trouble.empty() ? "" : ": ", trouble)};
}

Result<backup::StoredFiles> StoredChanges::list() {
  ETCDMON_TRY(auto segments, wait_for(segments_->list()));
  ETCDMON_TRY(auto backups, wait_for(storage_.list()));
  return backup::StoredFiles{std::move(backups), std::move(segments)};
}

Result<std::string> StoredChanges::fetch(const backup::StoredSegment& segment) {
  const auto key_file = backup::age_key_file();
  if (segment.name.is_encrypted && key_file.empty()) {
    return Error{ErrorCode::kFailedPrecondition,
                 "the change log is encrypted, and AGE_KEY_FILE does not name the file with the "
                 "secret key",
                 Cause::kLocal};
  }
  return wait_for(backup::fetch_decrypted(*segments_, segment, key_file));
}

void StoredChanges::read_ahead() {
  constexpr std::size_t kThreads = 2;
  for (; ahead_.size() < kThreads && !expected_.empty(); expected_.pop_back()) {
    const auto& next = expected_.back();
    ahead_.emplace_back(next, std::async(std::launch::async, backup::check_segment,
                                         segments_->location(), next.name, fetch(next)));
  }
}

Result<snapshot::Segment> StoredChanges::read(const backup::StoredSegment& segment) {
  read_ahead();
  if (ahead_.empty() || ahead_.front().first != segment)
    return backup::check_segment(segments_->location(), segment.name, fetch(segment));
  auto checked = ahead_.front().second.get();
  ahead_.pop_front();
  advance(segment.bytes);
  return checked;
}

// The mapping keeps the file readable after `scratch` is deleted, so no decrypted data is left on
// the disk, however the command ends.
Result<backup::SnapshotBytes> StoredChanges::map(const backup::BackupRecord& backup) {
  ETCDMON_TRY(const auto scratch, backup.encryption ? make_local_scratch(request_.settings)
                                                    : make_fetch_scratch(request_, storage_, {}));
  const auto directory = scratch.path().string();
  ETCDMON_TRY(auto file, wait_for(storage_.fetch(backup, directory)));
  if (backup.encryption) {
    if (const auto same = backup::check_encrypted_file(backup, file); !same) return same.error();
    const auto encrypted = std::exchange(file, directory + "/decrypted");
    if (const auto done = wait_for(backup::decrypt_backup(backup, encrypted, file)); !done)
      return with_context(done.error(), backup.file_name());
  }
  auto database = snapshot::map_database(
      file, {.directory = directory, .stop = &stop_, .max_bytes = backup.bytes});
  if (!database && database.error().code == ErrorCode::kInvalidArgument)
    database.error().code = ErrorCode::kDataLoss;
  if (!database) return database.error();
  auto owner = std::make_shared<snapshot::MappedDatabase>(*std::move(database));
  return backup::SnapshotBytes{owner->mapping.bytes(), owner};
}

void StoredChanges::begin_to_open(const backup::BackupRecord& backup) {
  opening_ = backup.name;
  opened_ = std::async(std::launch::async, with_recorded_hash, map(backup), backup);
}

Result<backup::SnapshotBytes> StoredChanges::open(const backup::BackupRecord& backup) {
  if (opening_ != backup.name) begin_to_open(backup);
  opening_.clear();
  return opened_.get();
}

void StoredChanges::expect(const backup::BackupRecord& backup,
                           const std::vector<backup::StoredSegment>& segments) {
  expected_ = segments;
  ahead_.clear();
  done_ = 0;
  total_ = backup.file_bytes();
  for (const auto& segment : segments) total_ += segment.bytes;
  advance(0);
  begin_to_open(backup);
  advance(backup.file_bytes());
}

void StoredChanges::advance(std::uint64_t bytes) {
  done_ += bytes;
  if (progress_) progress_(done_, total_);
}

}  // namespace etcdmon::cli
