// recovery/detail/json_fields.hpp: parses a few fields of a large JSON value.
#pragma once

#include <span>
#include <string_view>

#include <nlohmann/json.hpp>

namespace etcdmon::recovery {

/// At every depth, keeps only the members whose name is in `names`, which must be sorted. The rest
/// is validated without being stored. Null: `text` is not valid JSON.
nlohmann::json parse_json_fields(std::string_view text, std::span<const std::string_view> names);

}  // namespace etcdmon::recovery
