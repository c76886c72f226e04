// ctl/analysis/paced_pages.hpp: reads a range in pages, two at a time while the member is idle.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <string>

#include "ctl/analysis/throttled_read.hpp"
#include "etcd/kv.hpp"

namespace etcdmon::ctl {

/// Only the previous page tells where the next one begins, unless the caller knows the keys.
///
/// Threads:  the loop only.
/// Lifetime: the context and the connection must outlive it.
/// Errors:   those of RangePages.
class PacedPages {
 public:
  /// Between two keys of split_at(). A page has room for some more.
  static constexpr std::size_t kKeysOfPart = 3'500;

  PacedPages(CommandContext& context, etcd::ClusterConnection& connection,
             etcd::GetOptions options);

  /// Call it until done(). There is at least one page, and a page may be empty.
  Task<Result<wire::RangeResponse>> next(ReadThrottle& throttle);
  bool done() const { return parts_.empty(); }
  /// Lets pages begin at these sorted keys of the range, which need not exist. Call it at most
  /// once, after the first page.
  void split_at(std::span<const std::string> keys);

 private:
  struct Part;

  void add_part(etcd::KeyRange range);
  void request(const std::shared_ptr<Part>& part);
  static Task<> receive(std::shared_ptr<Part> part, Deadline deadline);

  CommandContext& context_;
  PacedSource source_;
  etcd::GetOptions rest_;  ///< what follows the last page, at its revision
  std::deque<std::shared_ptr<Part>> parts_;
  std::int64_t earlier_requests_ = 0;  ///< of the parts that were removed
};

}  // namespace etcdmon::ctl
