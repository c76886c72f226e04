// collect/scrape/own_requests.hpp: the monitor's requests to a member, which etcd counts together
// with those of its clients.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::collect {

/// They may wrap around, since only differences are used.
struct RequestCounts {
  std::uint32_t reads = 0;
  std::uint32_t writes = 0;
  std::uint32_t all = 0;
  std::uint32_t failed = 0;

  RequestCounts operator-(const RequestCounts& earlier) const {
    return {reads - earlier.reads, writes - earlier.writes, all - earlier.all,
            failed - earlier.failed};
  }
  bool operator==(const RequestCounts&) const = default;
};

/// A request that is open during a scrape may or may not be on the page. So between two pages, the
/// monitor caused no more than at_most() after the second, minus at_least() before the first.
class OwnRequests {
 public:
  /// `path`: "/etcdserverpb.KV/Range"
  void on_started(std::string_view path);
  void on_ended(std::string_view path, bool sent, std::optional<ErrorCode> error);

  const RequestCounts& at_least() const { return at_least_; }
  const RequestCounts& at_most() const { return at_most_; }

 private:
  RequestCounts at_least_;
  RequestCounts at_most_;
};

}  // namespace etcdmon::collect
