// bench/http2/byte_queue.hpp: a contiguous queue of bytes that wait for a socket.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <memory>
#include <span>

namespace etcdmon::bench {

/// Keeps its memory: it allocates only when it holds more bytes than ever before.
class ByteQueue {
 public:
  /// Appends `size` bytes for the caller to fill. Valid until the next call.
  std::byte* grow(std::size_t size) {
    if (capacity_ - end_ < size) make_room(size);
    auto* start = bytes_.get() + end_;
    end_ += size;
    return start;
  }
  void append(std::span<const std::byte> bytes) {
    if (!bytes.empty()) std::memcpy(grow(bytes.size()), bytes.data(), bytes.size());
  }

  std::span<const std::byte> view() const { return {bytes_.get() + begin_, end_ - begin_}; }
  std::size_t size() const { return end_ - begin_; }
  bool empty() const { return begin_ == end_; }
  void consume(std::size_t size) {
    begin_ += size;
    if (begin_ == end_) begin_ = end_ = 0;
  }
  void clear() { begin_ = end_ = 0; }

 private:
  void make_room(std::size_t size) {
    const auto used = end_ - begin_;
    if (capacity_ - used >= size && begin_ >= used) {
      std::memcpy(bytes_.get(), bytes_.get() + begin_, used);
    } else {
      const auto capacity = std::max(capacity_ * 2, used + size + kMinCapacity);
      std::unique_ptr<std::byte[]> larger(new std::byte[capacity]);
      if (used > 0) std::memcpy(larger.get(), bytes_.get() + begin_, used);
      bytes_ = std::move(larger);
      capacity_ = capacity;
    }
    begin_ = 0;
    end_ = used;
  }

  static constexpr std::size_t kMinCapacity = 512;
  std::unique_ptr<std::byte[]> bytes_;
  std::size_t capacity_ = 0;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace etcdmon::bench
