// prefixes/detail/saved_size.hpp: the size of a database in the saved counts.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "prefixes/database_size.hpp"

namespace etcdmon::prefixes {

nlohmann::json encode_size(const DatabaseSize& size);
/// Of the member "database" of a saved record. Records of release 0.5.0 do not have it.
/// Errors: throws if it is damaged.
DatabaseSize decode_size(const nlohmann::json& record);

}  // namespace etcdmon::prefixes
