// config/testing/option_paths.hpp: all options of a schema, for tests of completeness.
#pragma once

#include <string>
#include <vector>

#include "config/schema.hpp"

namespace etcdmon::config {

/// For entries of a list, "clusters[].name".
inline std::vector<std::string> paths_of(const Schema& schema, const std::string& prefix = "") {
  std::vector<std::string> paths;
  for (const auto& field : schema.fields()) {
    const auto path = prefix + std::string(field.name);
    if (field.nested == nullptr) {
      paths.push_back(path);
      continue;
    }
    const auto inner =
        paths_of(field.nested(), path + (field.shape == Field::Shape::kSections ? "[]." : "."));
    paths.insert(paths.end(), inner.begin(), inner.end());
  }
  return paths;
}

}  // namespace etcdmon::config
