// etcdlog/slow_requests.hpp: groups the slow requests in a log by client, operation and key.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::etcdlog {

struct RequestGroup {
  std::string client;     ///< its address without the port; empty: etcd did not log it
  std::string operation;  ///< "Range", "Put", …
  std::string key;        ///< "/app/*" stands for keys with this prefix; empty: none
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;  ///< of all requests and responses
  Duration slowest{};
};

/// etcd logs a request with its client ("request stats") from 300 ms on, and without it ("took too
/// long") from 100 ms on. Of the latter, only reads count, since every member logs a write.
class SlowRequests {
 public:
  /// With more groups, the half with the fewest bytes is dropped.
  static constexpr std::size_t kMostGroups = 2000;

  /// Ignores lines that describe no request.
  void add(std::string_view line);
  /// The most bytes first.
  std::vector<RequestGroup> groups() const;
  /// The number of requests in dropped groups.
  std::uint64_t dropped() const { return dropped_; }

 private:
  void count(RequestGroup request);

  /// By operation, key and client.
  std::map<std::tuple<std::string, std::string, std::string>, RequestGroup> groups_;
  std::uint64_t dropped_ = 0;
};

/// A sentence that names the group with the most bytes, or says that all requests were small.
std::string summary_of(const std::vector<RequestGroup>& groups);

}  // namespace etcdmon::etcdlog
