// backup/archive_reader.hpp: fetches, decrypts and checks the files of an archive.
#pragma once

#include <deque>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "async/blocking_pool.hpp"
#include "async/task_scope.hpp"
#include "backup/age_key.hpp"
#include "backup/archive.hpp"
#include "backup/changes/reader.hpp"
#include "snapshot/files/database.hpp"

namespace etcdmon::backup {

/// Works on the expected segments while the caller uses earlier ones: up to 16 at once, with up to
/// 2 MB of stored bytes beyond the first two. Each may need a request and a process of `age`, and
/// other threads decompress them. The secret key is open_age_key(). Decrypted segments are not
/// written to a disk.
///
/// Threads:  that of the job.
/// Lifetime: the archive must outlive it.
/// Errors:   also those of Job::check().
class ArchiveReader final : public HistoryFiles {
 public:
  explicit ArchiveReader(Archive& archive);
  ArchiveReader(const ArchiveReader&) = delete;
  ArchiveReader& operator=(const ArchiveReader&) = delete;
  ~ArchiveReader() override;

  Result<snapshot::Segment> read(const StoredSegment& segment) override;
  void expect(const std::vector<StoredSegment>& segments) override;
  Result<SnapshotBytes> open(const BackupRecord& backup) override;
  /// Its hash is compared on another thread, while this one reads the segments.
  void prepare(const BackupRecord& backup) override;

 private:
  struct Load;

  std::shared_ptr<Load> begin(const StoredSegment& segment);
  void read_ahead();
  Task<> load(std::shared_ptr<Load> started);
  Task<Result<snapshot::Segment>> fetch_and_check(SegmentName name, AgeKey key);
  static Task<Result<snapshot::Segment>> result_of(std::shared_ptr<Load> started);
  Task<> close();

  Archive& archive_;
  std::deque<StoredSegment> expected_;  ///< not begun yet
  std::deque<std::shared_ptr<Load>> ahead_;
  std::size_t window_ = 0;  ///< grows, so that a search that ends early has read little
  std::string prepared_;    ///< the name of the backup in `opened_`
  std::future<Result<SnapshotBytes>> opened_;
  async::BlockingPool pool_{{.name = "segments", .threads = 2}};
  async::TaskScope scope_;
};

/// Fetches, decrypts and unpacks a backup in `scratch`. The mapping keeps the file readable after
/// that directory is deleted, so no decrypted data is left on the disk, however the command ends.
/// Errors: those of HistoryFiles.
Result<snapshot::MappedDatabase> map_backup(Archive& archive, const BackupRecord& backup,
                                            const launcher::ScratchDir& scratch);
/// The same for a `file` that is already local.
Result<snapshot::MappedDatabase> map_backup_file(Job& job, const BackupRecord& backup,
                                                 std::string file,
                                                 const launcher::ScratchDir& scratch);

}  // namespace etcdmon::backup
