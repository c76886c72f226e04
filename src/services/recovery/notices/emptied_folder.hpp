// recovery/notices/emptied_folder.hpp: the folder of a mass deletion, and when to look whether its
// keys are back. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace etcdmon::recovery {

/// "/shop/" for "/shop/orders/" and "/shop/carts/"; empty: they share at most "/".
std::string common_folder(std::string_view a, std::string_view b);

/// Counting a folder makes etcd walk its index, while the number of all keys costs nothing. So a
/// folder is counted only after the cluster has gained half as many keys as it lacks.
class RefillWatch {
 public:
  explicit RefillWatch(std::int64_t missing) : missing_(missing) {}

  /// Takes each number of all keys. True: count the folder now.
  bool is_due(std::int64_t keys);
  void set_missing(std::int64_t missing) { missing_ = missing; }

 private:
  std::int64_t missing_;
  std::optional<std::int64_t> fewest_{};  ///< keys of the cluster since the last count
  int counts_ = 0;
};

}  // namespace etcdmon::recovery
