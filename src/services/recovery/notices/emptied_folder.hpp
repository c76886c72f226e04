// recovery/notices/emptied_folder.hpp: the folder of a mass deletion, and whether its keys are
// back. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::recovery {

/// "/shop/" for "/shop/orders/" and "/shop/carts/"; empty: they share at most "/".
std::string common_folder(std::string_view a, std::string_view b);

/// Takes 8 bytes for each name, by keeping only its hash.
class KeyNames {
 public:
  void add(std::string_view key);
  void remove(KeyNames others);
  std::int64_t size() const { return std::ssize(hashes_); }

 private:
  std::vector<std::size_t> hashes_;
};

/// Follows the deleted keys until each of them exists again. Other keys in their place do not
/// count.
///
/// Reading the names in a folder makes etcd work, while the number of all keys costs nothing. So
/// they are read only after the cluster has gained half as many keys as are missing.
class MissingKeys {
 public:
  /// The monitor does not follow a deletion in a larger folder.
  static constexpr std::int64_t kMaxKeys = 50'000;

  /// Takes each number of all keys. True: read the names now.
  bool is_due(std::int64_t keys);
  /// Whether it has the names from before the deletion.
  bool has_names() const { return names_.has_value(); }
  void set_names_before(KeyNames names);
  /// They cannot be read any more, so the deletion is never called restored.
  void give_up();
  void remove_existing(KeyNames names);
  bool are_back() const { return names_ && names_->size() == 0; }

 private:
  std::optional<KeyNames> names_{};
  std::optional<std::int64_t> fewest_{};  ///< keys of the cluster since the last read
  int reads_ = 0;
};

}  // namespace etcdmon::recovery
