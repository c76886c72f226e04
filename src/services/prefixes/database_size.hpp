// prefixes/database_size.hpp: what etcd reports about its size without a count of the keys.
#pragma once

#include <cstdint>
#include <optional>

namespace etcdmon::prefixes {

struct DatabaseSize {
  std::optional<std::int64_t> keys{};
  std::optional<std::int64_t> bytes{};  ///< in use, which includes old revisions
  bool is_full = false;

  bool operator==(const DatabaseSize&) const = default;
};

}  // namespace etcdmon::prefixes
