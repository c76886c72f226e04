// collect/scrape/own_requests.hpp: the monitor's requests to a member, which etcd counts together
// with those of its clients.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "base/result.hpp"
#include "collect/scrape/digest.hpp"
#include "collect/scrape/rejection_counter.hpp"

namespace etcdmon::collect {

/// Counts them, and removes them from each page before it is stored. So rules, anomalies, causes
/// and outputs all see only the clients, however often the monitor probes.
///
/// A request that is open during a scrape may or may not be on the page. It is removed if the
/// counter has grown enough, so the monitor never appears as a client; a later page corrects this.
///
/// Threads: one owner.
class OwnRequests {
 public:
  /// `path`: "/etcdserverpb.KV/Range"
  void on_started(std::string_view path);
  void on_ended(std::string_view path, bool sent, std::optional<ErrorCode> error);

  /// A watch of a moment, such as a sample of the writes.
  void on_watch_started();
  void on_watch_response(std::size_t events, std::size_t bytes);
  void on_watch_ended();

  /// To be called before a page is requested.
  void on_scrape_start();
  /// Subtracts from the counters of requests, ranges and watches in `row`, which still never
  /// decrease, and from the gauges of watchers.
  /// `is_new_process`: the page is the first one since the monitor or the member started.
  void remove_from(const Digest& digest, std::span<double> row, bool is_new_process);
  /// It is told which requests of the monitor were rejected, and subtracts them itself.
  RejectionCounter& rejections() { return rejections_; }

 private:
  /// What is counted. It begins with the groups of kMethodGroups.
  enum Kind : std::uint8_t { kSucceeded = kMethodGroups.size(), kRanges, kFailed, kKinds };
  /// They may wrap around, since only differences are used.
  using Counts = std::array<std::uint32_t, kKinds>;

  /// One counter of etcd.
  struct Counter {
    double on_page = 0;
    double own = 0;

    /// Sets `value` to the clients' part, and returns how many of `most` new requests are own.
    /// A negative `most` returns requests to the clients.
    double split(double& value, double most);
  };

  /// A counter of etcd that the monitor's watches add to.
  struct WatchCounter {
    Counter counter{};
    double waiting = 0;  ///< added by the monitor, and not removed yet
    double overdue = 0;  ///< the part of `waiting` that the last page lacked too

    void remove_from(double& value);
  };
  struct Watches {
    WatchCounter started{}, ended{}, events{}, sent_bytes{};
    int open = 0;
    bool overlaps_scrape = false;
    double last_events = 0;          ///< of the last watch
    std::array<double, 4> gauges{};  ///< of the last page
  };

  void remove_watches(const Digest& digest, std::span<double> row, bool is_new_process);
  static void count_open(Counts& counts, std::string_view path, std::uint32_t change);
  double not_removed(std::size_t kind) const;
  void note_removed(std::size_t kind, double count);
  void remove_failures(const Digest& digest, std::span<double> row);

  Counts ended_{};
  Counts open_{};  ///< each counts for every outcome
  Counts ended_before_scrape_{};
  Counts ended_before_last_page_{};
  Counts removed_{};
  std::array<Counter, kFailed> counters_{};
  std::array<Counter, kErrorGroups.size()> failures_{};
  std::size_t last_failure_ = 0;  ///< in kErrorGroups: the code that the monitor got last
  std::size_t last_removed_ = 0;  ///< in kErrorGroups
  bool has_page_ = false;
  Watches watches_{};
  RejectionCounter rejections_;
};

}  // namespace etcdmon::collect
