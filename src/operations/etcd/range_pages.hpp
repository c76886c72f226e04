// etcd/range_pages.hpp: reads a large range of keys in pages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "etcd/kv.hpp"
#include "etcd/page_bound.hpp"

namespace etcdmon::etcd {

/// Reads a range in key order, with all pages at the same revision. The first page is read with the
/// consistency of `options`, the others serializably: the member already has that revision. If a
/// page breaks off, reading continues after the last received key, if necessary at another
/// endpoint; if it is too large for one response, smaller pages are requested.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
/// Errors:   those of Kv::get; kOutOfRange: the revision was compacted meanwhile.
class RangePages {
 public:
  /// Target size of a page. The number of keys to request follows from the size of earlier keys.
  static constexpr std::size_t kPageBytes = 8U << 20U;

  RangePages(ClusterConnection& connection, GetOptions options,
             std::size_t page_bytes = kPageBytes);

  /// Whether a request can be split into pages: only ranges in ascending key order without
  /// revision filters.
  static bool can_page(const GetOptions& options);

  /// Requests everything in one page, which takes a member less work. Call it before next(), and
  /// only if the member has memory for the whole response. Falls back to pages if the response does
  /// not arrive in time.
  void fetch_in_one_page();

  /// The next page; nullopt after the last one. The `count` of the last page is that of the range.
  Task<Result<std::optional<wire::RangeResponse>>> next(Deadline deadline);
  /// Like next(), but returns keys as they arrive: about 100 KB of them, or one larger key. Pass
  /// the same `part` again to reuse its memory. Flow control holds back the rest of the page until
  /// the deadline under which the page was requested; then smaller pages are requested.
  Task<Result<void>> next_part(wire::RangeResponse* part, Deadline deadline);
  /// Whether the last key was returned.
  bool done() const { return done_; }
  /// How many pages were requested, including empty ones.
  std::int64_t requests() const { return page_.number; }

 private:
  struct Page {
    std::int64_t number = 0;  ///< from 1
    std::int64_t keys = 0;
    std::size_t bytes = 0;
    std::int64_t count = 0;  ///< of the range that was requested
    bool more = false;
    std::string first_key{};
  };

  Task<Result<void>> begin_page(Deadline deadline);
  bool reduce_page_size();
  Task<Result<void>> receive(Deadline deadline);
  Task<Result<void>> take_received(wire::RangeResponse* into, Deadline deadline);
  void continue_after(const wire::RangeResponse& part, int first_new);
  void bound_next_page();
  void finish_page(wire::RangeResponse& last);

  ClusterConnection* connection_;
  GetOptions options_;  ///< of the next page
  std::string end_;     ///< of the whole range
  PageBound bound_;
  std::size_t page_bytes_;
  std::int64_t remaining_keys_;  ///< up to the caller's limit; max: no limit
  std::int64_t page_keys_;       ///< number of keys to request next
  std::int64_t returned_keys_ = 0;
  std::int64_t count_ = 0;
  Page page_;                                   ///< the current one
  std::unique_ptr<rpc::MessageStream> stream_;  ///< of the current page; nullptr: no open page
  std::string received_;                        ///< not returned to the caller yet
  std::size_t complete_ = 0;                    ///< how many bytes of `received_` can be parsed
  bool last_part_was_large_ = false;
  bool done_ = false;
};

}  // namespace etcdmon::etcd
