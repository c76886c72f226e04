// base/shared_list.hpp: an immutable list that its copies share.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <utility>
#include <vector>

#include "base/shared_value.hpp"

namespace etcdmon {

/// Copying allocates nothing, so it suits lists that are copied all the time and rarely change. To
/// change the list, assign another one.
///
/// Threads: several may hold copies.
template <class T>
class SharedList {
 public:
  using value_type = T;
  using const_iterator = typename std::vector<T>::const_iterator;
  using iterator = const_iterator;

  SharedList() = default;
  SharedList(std::vector<T> items) {
    if (!items.empty()) items_ = std::move(items);
  }
  SharedList(std::initializer_list<T> items) : SharedList(std::vector<T>(items)) {}
  template <std::input_iterator Iterator>
  SharedList(Iterator first, Iterator last) : SharedList(std::vector<T>(first, last)) {}

  operator const std::vector<T>&() const { return *items_; }

  const_iterator begin() const { return items_->begin(); }
  const_iterator end() const { return items_->end(); }
  std::size_t size() const { return items_->size(); }
  bool empty() const { return items_->empty(); }
  const T& front() const { return items_->front(); }
  const T& back() const { return items_->back(); }

  /// Copies the list.
  void push_back(T item) {
    auto items = *items_;
    items.push_back(std::move(item));
    items_ = std::move(items);
  }

  bool operator==(const SharedList&) const = default;

 private:
  SharedValue<std::vector<T>> items_;
};

}  // namespace etcdmon
