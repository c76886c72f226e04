// ctl/output/object_text.hpp: a decoded Kubernetes object for people.
#pragma once

#include <optional>
#include <string>

namespace etcdmon::ctl {

/// Indenting is recursive, and its output grows with the square of the depth.
inline constexpr int kMaxObjectDepth = 200;

/// `json`: valid. As indented JSON or as YAML, without the last newline. nullopt: it is too deep.
std::optional<std::string> indented_object(const std::string& json, bool as_yaml);

}  // namespace etcdmon::ctl
