// api/http/time_slice.hpp: how long a request may render before other tasks of the loop run.
#pragma once

#include <chrono>

namespace etcdmon::api {

/// `if (slice.is_over()) { co_await async::yield(); slice = {}; }`. On a busy loop each yield takes
/// long, so that a fixed number of rows would delay the answer more than needed.
class TimeSlice {
 public:
  bool is_over() const { return std::chrono::steady_clock::now() >= end_; }

 private:
  std::chrono::steady_clock::time_point end_ =
      std::chrono::steady_clock::now() + std::chrono::milliseconds(2);
};

}  // namespace etcdmon::api
