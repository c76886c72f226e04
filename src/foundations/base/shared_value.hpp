// base/shared_value.hpp: an immutable value that its copies share.
#pragma once

#include <memory>
#include <utility>

namespace etcdmon {

/// Copying only increments a reference count. To change the value, assign a new one. Never null:
/// without a value it holds a default-constructed T.
///
/// Threads: several may hold copies.
template <class T>
class SharedValue {
 public:
  SharedValue() = default;
  SharedValue(T value) : value_(std::make_shared<const T>(std::move(value))) {}

  const T& operator*() const {
    static const T kDefault{};
    return value_ ? *value_ : kDefault;
  }
  const T* operator->() const { return &**this; }

  bool operator==(const SharedValue& other) const {
    return value_ == other.value_ || **this == *other;
  }

 private:
  std::shared_ptr<const T> value_;
};

}  // namespace etcdmon
