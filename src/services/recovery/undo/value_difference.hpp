// recovery/undo/value_difference.hpp: shows how a value is going to change. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::recovery {

/// A few short, printable lines, however large the values are: the fields of JSON objects, the
/// lines of texts, or the place where other values differ. nullopt: the key does not exist.
std::vector<std::string> describe_value_change(std::optional<std::string_view> from,
                                               std::optional<std::string_view> to);

}  // namespace etcdmon::recovery
