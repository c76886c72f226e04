// cli/cluster/backup/stored_changes.hpp: reads the backups and the change log of a cluster, for
// `extract`, `restore-plan` and `verify`.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/changes/extraction.hpp"
#include "backup/changes/segment_store.hpp"
#include "cli/cluster/backup/backup.hpp"

namespace etcdmon::cli {

/// Errors: also kCancelled, kDeadlineExceeded.
class StoredChanges final : public backup::HistoryFiles {
 public:
  /// For the files of expect(), in stored bytes.
  using Progress = std::function<void(std::uint64_t done, std::uint64_t total)>;

  /// `storage` must outlive it. No file is read after `deadline`.
  StoredChanges(const BackupRequest& request, const std::string& cluster,
                backup::BackupStorage& storage, const std::atomic<bool>& stop, Deadline deadline);

  Result<backup::StoredFiles> list();
  void report_to(Progress progress) { progress_ = std::move(progress); }

  Result<snapshot::Segment> read(const backup::StoredSegment& segment) override;
  Result<backup::SnapshotBytes> open(const backup::BackupRecord& backup) override;
  void expect(const backup::BackupRecord& backup,
              const std::vector<backup::StoredSegment>& segments) override;

 private:
  template <class T>
  Result<T> wait_for(Task<Result<T>> task);
  Result<std::string> fetch(const backup::StoredSegment& segment);
  /// Other threads decompress and check the next segments, which takes longer than applying them.
  void read_ahead();
  Result<backup::SnapshotBytes> map(const backup::BackupRecord& backup);
  /// Its hash is compared on another thread, while this one reads the segments.
  void begin_to_open(const backup::BackupRecord& backup);
  void advance(std::uint64_t bytes);

  const BackupRequest& request_;
  backup::BackupStorage& storage_;
  std::unique_ptr<backup::SegmentStore> segments_;
  const std::atomic<bool>& stop_;
  Deadline deadline_;
  std::vector<backup::StoredSegment> expected_;  ///< the next one last
  std::deque<std::pair<backup::StoredSegment, std::future<Result<snapshot::Segment>>>> ahead_;
  std::string opening_;  ///< the name of the backup in `opened_`
  std::future<Result<backup::SnapshotBytes>> opened_;
  Progress progress_;
  std::uint64_t done_ = 0;
  std::uint64_t total_ = 0;
};

struct ExtractedFile {
  backup::Extraction extraction{};
  std::string path{};
  std::uint64_t bytes = 0;
  std::string sha256{};
  std::vector<backup::BackupRecord> backups{};  ///< all stored ones, the newest first
};

/// Writes the state of `request.point` to `file`; if that is empty, to a file in `directory` that
/// is named like a backup. The file appears only when it is complete.
/// Errors: kAlreadyExists; those of backup::extract().
Result<ExtractedFile> extract_to_file(const BackupRequest& request, const std::string& cluster,
                                      const std::string& directory, const std::string& file,
                                      const std::atomic<bool>& stop);

/// "revision 4,711 of 2026-12-20T03:12:00Z, from NAME and 12 changes".
std::string describe_extraction(const backup::Extraction& extraction);

}  // namespace etcdmon::cli
