// bench/http2/call_table.hpp: the open calls of a connection by their stream id.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "bench/http2/transport.hpp"

namespace etcdmon::bench {

/// A hash table with Robin Hood hashing. Consecutive ids occupy consecutive slots, so a lookup
/// usually needs one comparison, and erase() does not scan the other calls. Allocates only to grow.
class CallTable {
 public:
  CallTable() : slots_(kMinSlots) {}

  std::size_t size() const { return size_; }

  Call* find(std::int32_t id) const {
    for (auto at = home_slot(id);; at = next(at)) {
      if (slots_[at].id == id) return slots_[at].call;
      if (slots_[at].call == nullptr) return nullptr;
    }
  }

  /// `id` must not be in the table.
  void insert(std::int32_t id, Call& call) {
    if ((size_ + 1) * 2 > slots_.size()) grow();
    put(Slot{id, &call});
    ++size_;
  }

  void erase(std::int32_t id) {
    auto hole = home_slot(id);
    while (slots_[hole].id != id) {
      if (slots_[hole].call == nullptr) return;
      hole = next(hole);
    }
    // Moves displaced entries back, so that erased slots need no marker.
    for (auto at = next(hole); slots_[at].call != nullptr && displacement(slots_[at], at) > 0;
         at = next(at)) {
      slots_[hole] = slots_[at];
      hole = at;
    }
    slots_[hole] = Slot{};
    --size_;
  }

  /// Any call; nullptr if the table is empty.
  Call* any() const {
    for (const auto& slot : slots_) {
      if (slot.call != nullptr) return slot.call;
    }
    return nullptr;
  }

  template <class F>
  void for_each(F f) const {
    for (const auto& slot : slots_) {
      if (slot.call != nullptr) f(*slot.call);
    }
  }

 private:
  static constexpr std::size_t kMinSlots = 16;
  struct Slot {
    std::int32_t id = 0;
    Call* call = nullptr;
  };

  // The ids of a client's streams are odd.
  std::size_t home_slot(std::int32_t id) const {
    return static_cast<std::size_t>(id >> 1) & (slots_.size() - 1);
  }
  std::size_t next(std::size_t at) const { return (at + 1) & (slots_.size() - 1); }
  std::size_t displacement(const Slot& entry, std::size_t at) const {
    return (at - home_slot(entry.id)) & (slots_.size() - 1);
  }

  // Keeps the entries in the order of their home slots, which erase() relies on.
  void put(Slot entry) {
    auto at = home_slot(entry.id);
    for (; slots_[at].call != nullptr; at = next(at)) {
      if (displacement(slots_[at], at) < displacement(entry, at)) std::swap(slots_[at], entry);
    }
    slots_[at] = entry;
  }

  void grow() {
    std::vector<Slot> old(slots_.size() * 2);
    old.swap(slots_);
    for (const auto& slot : old) {
      if (slot.call != nullptr) put(slot);
    }
  }

  std::vector<Slot> slots_;
  std::size_t size_ = 0;
};

}  // namespace etcdmon::bench
