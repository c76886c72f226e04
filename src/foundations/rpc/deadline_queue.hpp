// rpc/deadline_queue.hpp: finds the earliest deadline of all calls, so that they share one timer.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

#include "rpc/exchange.hpp"

namespace etcdmon::rpc {

/// Calls with the same timeout share a FIFO, where adding and removing is O(1), because programs
/// use few different timeouts. Other calls go to a heap. Does not allocate memory for each call.
class DeadlineQueue {
 public:
  /// `exchange.deadline` must be in the future. Ignores max().
  void add(Exchange& exchange, SteadyTime now);
  /// No effect if the queue does not contain it.
  void remove(Exchange& exchange);
  /// The earliest deadline; max() if empty.
  SteadyTime next() const;
  /// Removes and returns a call whose deadline is `now` or earlier; nullptr if there is none.
  Exchange* pop_expired(SteadyTime now);

 private:
  struct Fifo {
    std::chrono::milliseconds timeout{0};
    IntrusiveList<Exchange, DeadlineTag> waiting;
  };

  void sift_up(std::size_t index);
  void sift_down(std::size_t index);
  void place(std::size_t index, Exchange* exchange);

  std::array<Fifo, 4> fifos_;
  std::vector<Exchange*> heap_;
};

}  // namespace etcdmon::rpc
