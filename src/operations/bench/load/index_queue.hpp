// bench/load/index_queue.hpp: a first-in, first-out queue of indexes with a fixed capacity.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace etcdmon::bench {

/// Allocates only in reserve().
class IndexQueue {
 public:
  void reserve(std::size_t capacity) {
    slots_.resize(capacity + 1);
    clear();
  }
  void clear() { begin_ = end_ = 0; }
  bool empty() const { return begin_ == end_; }
  void push(std::uint32_t index) {
    slots_[end_] = index;
    end_ = next(end_);
  }
  std::uint32_t pop() {
    const auto index = slots_[begin_];
    begin_ = next(begin_);
    return index;
  }

 private:
  std::size_t next(std::size_t at) const { return at + 1 == slots_.size() ? 0 : at + 1; }

  std::vector<std::uint32_t> slots_{0};
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace etcdmon::bench
