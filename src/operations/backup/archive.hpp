// backup/archive.hpp: the backups and the change log of one cluster, in its folder.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "backup/catalogue.hpp"
#include "backup/files/file_store.hpp"
#include "backup/job.hpp"
#include "backup/volume.hpp"

namespace etcdmon::backup {

inline constexpr std::string_view kKeepsDeleted =
    "the bucket has versioning, so it keeps deleted backups until a lifecycle rule expires their "
    "noncurrent versions";

/// A shell command that decrypts and decompresses the stored `file` to `path`; empty: it is plain.
std::string unpack_command(const BackupRecord& record, const std::string& file,
                           const std::string& path);

/// Knows what the files of a FileStore mean. A backup is NAME.db with BackupRecord::file_suffix(),
/// and its record NAME.db.json. Segments are in the folder `changes`, and never change. Other files
/// are neither listed nor deleted.
///
/// Threads:  that of the job; the calls block.
/// Lifetime: the job must outlive it.
/// Errors:   those of FileStore and Job::wait().
class Archive {
 public:
  /// Creates nothing. Errors: kFailedPrecondition: no place for backups is configured.
  static Result<Archive> open(Job& job, FileStoreOptions options = {});
  Archive(Job& job, std::unique_ptr<FileStore> files) : job_(&job), files_(std::move(files)) {}

  /// The clusters that have a backup in the job's directory or bucket, which must be configured.
  static Result<std::vector<std::string>> list_clusters(Job& job);

  Job& job() const { return *job_; }
  /// For the files that are neither backups nor segments.
  FileStore& files() { return *files_; }
  std::string location() const { return files_->location(); }
  bool is_local() const { return job_->settings().s3.bucket.empty(); }
  /// A local directory from which add() takes files. It need not exist.
  std::string work_directory() const;
  /// The disk of work_directory(). nullopt: unknown, also while a backup is being taken or
  /// verified.
  std::optional<DiskSpace> disk_space() const;
  /// The same with what else decides about the space, for a database of that size.
  std::optional<Volume> volume(std::uint64_t database_bytes) const;
  /// Deletes the LocalCopies, which may hold Secrets.
  static void remove_copies(const Job& job);
  void limit_copies(const CopyLimits& limits) { files_->limit_copies(limits); }
  bool keeps_deleted() const { return files_->state().keeps_deleted; }

  /// Of every cluster in the folder, in the order of sort_by_age(). A backup whose file has changed
  /// is bad.
  Result<std::vector<BackupRecord>> list_backups();
  /// A clause about the files that the last list_backups() has left out although they are named
  /// like records: they are damaged, refused, or of a later format. Empty: there are none.
  std::string describe_unreadable_records() const;
  /// For commands that choose a backup: one that was left out may be the newest.
  void warn_about_unreadable_records() const;
  /// Of every cluster in the folder, ordered by chain and first revision.
  Result<std::vector<StoredSegment>> list_segments();
  /// Both lists, for the cluster of the job.
  /// If `backup` is the name of a stored one, the job is from now on about its cluster.
  Result<Catalogue> read_catalogue(const std::string& backup = {});

  /// The same for a command that wants `point`. If a capture on this machine may still hold that
  /// point in memory, it is first asked to store its changes.
  Result<Catalogue> read_catalogue_for(const PointInTime& point, const std::string& backup);
  /// Those of the job's cluster, or of the cluster of `backup`. Also warns about unreadable
  /// records. Errors: also those of Catalogue::require_one_cluster().
  Result<std::vector<BackupRecord>> list_own_backups(const std::string& backup);

  /// Moves or copies `file` from work_directory(). After an error, nothing is stored.
  Result<void> add(const BackupRecord& record, const std::string& file);
  /// Replaces the record of a backup.
  Result<void> update(const BackupRecord& record);
  /// Errors: also kFailedPrecondition: another program has replaced the file.
  Result<void> remove(const BackupRecord& record);
  /// Records that a plain backup is about to get an encrypted file, and returns that record.
  /// Errors: also kFailedPrecondition: another program has written one of the two files.
  Result<BackupRecord> begin_encryption(BackupRecord plain);
  /// Stores `file` like add(), but leaves the stored record as it is.
  Result<void> add_file(const BackupRecord& record, const std::string& file);
  /// Switches the stored record to the encrypted file, and then deletes the plain one.
  Result<void> finish_encryption(BackupRecord encrypted);
  /// Deletes what killed processes have uploaded. What may still be in use stays.
  Result<void> remove_leftovers(WallTime now);
  /// The path of the snapshot, in `directory` if it must be downloaded or decompressed. An
  /// encrypted backup is returned as it is stored. Errors: also kDataLoss; those of grant_space().
  Result<std::string> fetch(const BackupRecord& record, const std::string& directory);
  /// The same, but a compressed backup is returned as it is stored too.
  Result<std::string> fetch_stored(const BackupRecord& record, const std::string& directory);
  /// For fetch(). `parent` empty: the usual place.
  Result<launcher::ScratchDir> make_fetch_scratch(std::string parent = {}) const;
  /// A shell command that downloads, decrypts and decompresses the snapshot to `path`; empty: it is
  /// a local file that can be used as it is.
  std::string download_command(const BackupRecord& record, const std::string& path) const;

  Result<void> add(const SegmentName& name, std::string bytes);
  Result<void> remove(std::span<const StoredSegment> segments);
  /// The stored bytes, which may be encrypted. It does not block, so several can run at once.
  Task<Result<std::string>> get(const SegmentName& name);

  /// Job::wait(), whose timeout also says why the service did not answer.
  template <class T>
  Result<T> wait(Task<Result<T>> task) {
    auto result = job_->wait(std::move(task));
    if (!result) explain_timeout(result.error());
    return result;
  }

 private:
  /// Errors: kFailedPrecondition: another program has replaced the file of `record`.
  Result<void> require_unchanged(const BackupRecord& record);
  Catalogue catalogue_of(StoredFiles files, const std::string& backup);
  void warn_about_writer(const Catalogue& catalogue) const;
  void explain_timeout(Error& error) const;
  /// Of the record files among `files`, in their order.
  Result<std::vector<Result<BackupRecord>>> read_records(std::span<const std::string> files);
  /// nullopt: it does not exist.
  Result<std::optional<StoredFile>> find(const std::string& name);

  Job* job_;
  std::unique_ptr<FileStore> files_;
  std::vector<std::string> unreadable_;
};

}  // namespace etcdmon::backup
