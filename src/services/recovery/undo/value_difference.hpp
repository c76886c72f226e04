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

/// The names of the fields in which two versions of a Kubernetes object differ, without those that
/// only record the write. Empty also if a version cannot be decoded.
std::vector<std::string> changed_fields(std::string_view from, std::string_view to);

}  // namespace etcdmon::recovery
