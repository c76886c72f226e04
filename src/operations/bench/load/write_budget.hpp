// bench/load/write_budget.hpp: how much a run may still add to the database.
#pragma once

#include <atomic>
#include <cstdint>
#include <limits>

namespace etcdmon::bench {

/// The size of the database is read only once a second, and lacks the writes that are under way.
/// With large values, those alone can fill it. So each write is counted before it is sent, with an
/// upper estimate, until a size has been read that includes it.
///
/// Threads: any, except that one thread calls set_room().
class WriteBudget {
 public:
  /// bbolt may leave half of each page empty.
  static constexpr std::uint64_t cost_of(std::uint64_t request_bytes) {
    constexpr std::uint64_t kRevisionAndHeader = 64;
    return 2 * (request_bytes + kRevisionAndHeader);
  }

  /// False: the write must not be sent, and the budget is exhausted.
  bool take(std::uint64_t cost) {
    if (taken_.fetch_add(cost) + cost <= allowed_.load()) {
      ++writes_;
      return true;
    }
    is_exhausted_ = true;
    return false;
  }
  /// etcd has applied or refused a write. One without an answer stays counted.
  void settle(std::uint64_t cost) { settled_ += cost; }

  /// `bytes`: between the size that was just read and the limit. etcd commits in batches, so that
  /// size is known to include only the writes that were settled at the previous call.
  void set_room(std::uint64_t bytes) {
    allowed_ = in_database_ + bytes;
    in_database_ = settled_;
  }

  bool is_exhausted() const { return is_exhausted_; }
  std::uint64_t writes() const { return writes_; }

 private:
  std::atomic<std::uint64_t> taken_{0};
  std::atomic<std::uint64_t> settled_{0};
  std::atomic<std::uint64_t> allowed_{std::numeric_limits<std::uint64_t>::max()};
  std::atomic<std::uint64_t> writes_{0};
  std::atomic<bool> is_exhausted_{false};
  std::uint64_t in_database_ = 0;
};

}  // namespace etcdmon::bench
