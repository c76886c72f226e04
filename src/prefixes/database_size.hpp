// prefixes/database_size.hpp: what etcd reports about its size without a count of the keys.
#pragma once

#include <cstdint>
#include <optional>

#include <nlohmann/json_fwd.hpp>

namespace etcdmon::prefixes {

struct DatabaseSize {
  std::optional<std::int64_t> keys{};
  std::optional<std::int64_t> bytes{};  ///< in use, which includes old revisions
  bool is_full = false;

  bool operator==(const DatabaseSize&) const = default;
};

nlohmann::json encode_size(const DatabaseSize& size);
/// Of the member "database" of a saved record. Records of release 0.5.0 do not have it.
/// Errors: throws if it is damaged.
DatabaseSize decode_size(const nlohmann::json& record);

}  // namespace etcdmon::prefixes
