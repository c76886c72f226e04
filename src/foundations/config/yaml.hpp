// config/yaml.hpp: parses YAML into a tree of nodes with line numbers.
#pragma once

#include <optional>
#include <string_view>

#include "base/result.hpp"
#include "config/node.hpp"

namespace etcdmon::config {

/// Why a text is invalid, and on which line.
struct YamlError {
  int line = 0;
  std::string message;
};

/// Parses one document in UTF-8, or with a byte-order mark. An empty text gives an empty map.
/// Expands aliases and merge keys (`<<`). Errors: invalid YAML, tags other than !!str, keys that
/// are lists or sections, a second document, more than 100,000 values or 100 levels.
tl::expected<Node, YamlError> parse_yaml(std::string_view text);

}  // namespace etcdmon::config
