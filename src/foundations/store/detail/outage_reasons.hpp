// store/detail/outage_reasons.hpp: which errors of an outage are logged.
#pragma once

#include <cstddef>
#include <set>
#include <string>

namespace etcdmon::store::detail {

/// Each reason once in an outage. The first one is often only the closed connection, and the cause
/// comes later, for example a changed password.
class OutageReasons {
 public:
  /// True: `why` is to be logged.
  bool add(const std::string& why) {
    constexpr std::size_t kMost = 20;
    return seen_.size() < kMost && seen_.insert(why).second;
  }
  void clear() { seen_.clear(); }

 private:
  std::set<std::string> seen_;
};

}  // namespace etcdmon::store::detail
