// ctl/files/key_pages.hpp: reads a range of keys in pages, from a cluster or from a file.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "async/task.hpp"
#include "etcd/range_pages.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::wire {
class KeyValue;
}  // namespace etcdmon::wire

namespace etcdmon::recovery {
struct DatabaseFile;
}

namespace etcdmon::ctl {

/// The keys of a file that a request selects.
struct FileKeys {
  std::vector<snapshot::KeyLog::Position> positions{};  ///< in the requested order
  std::int64_t count = 0;                               ///< of the range, without limit and filters
  bool more = false;                                    ///< the limit has left some out
};
/// Threads: any. Errors: those of KeyLog.
Result<FileKeys> find_file_keys(const recovery::DatabaseFile& file,
                                const etcd::GetOptions& options);

/// A file answers as a member with the same data would, with all options of a request.
///
/// Lifetime: the connection or the file must outlive it.
/// Errors:   those of RangePages and KeyLog.
class KeyPages {
 public:
  KeyPages(etcd::ClusterConnection& connection, etcd::GetOptions options,
           std::size_t page_bytes = etcd::RangePages::kPageBytes);
  KeyPages(const recovery::DatabaseFile& file, etcd::GetOptions options);

  /// Call it until done(). There is at least one page.
  Task<Result<wire::RangeResponse>> next(Deadline deadline);
  bool done() const {
    return cluster_ ? cluster_->done() : keys_ && returned_ == keys_->positions.size();
  }
  /// As RangePages::requests(); 0 for a file.
  std::int64_t requests() const { return cluster_ ? cluster_->requests() : 0; }

 private:
  Result<wire::RangeResponse> next_in_file();

  std::optional<etcd::RangePages> cluster_;
  const recovery::DatabaseFile* file_ = nullptr;
  etcd::GetOptions options_;
  std::optional<FileKeys> keys_;
  std::size_t returned_ = 0;
};

/// Copies key and value.
wire::KeyValue to_key_value(const snapshot::KeyEntry& entry);

}  // namespace etcdmon::ctl
