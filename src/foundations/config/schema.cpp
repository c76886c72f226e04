#include "config/schema.hpp"

#include <algorithm>

namespace etcdmon::config {

const Schema& Schema::variant_named(std::string_view type) const {
  const auto found = std::ranges::find(variants_, type, &Schema::title_);
  return found == variants_.end() ? *this : *found;
}

const Schema& Schema::variant_of(const void* options) const {
  if (variants_.empty()) return *this;
  return variant_named(std::ranges::find(fields_, kTypeKey, &Field::name)->to_node(options).text);
}

}  // namespace etcdmon::config
