// config/describe.hpp: prints declared options: values, differences, documentation and JSON Schema.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "config/node.hpp"
#include "config/schema.hpp"

namespace etcdmon::config {

enum class Secrets : std::uint8_t { kHidden, kShown };

/// All options with their values. Secrets become "<secret>", or "" if they are not set. kShown
/// keeps them in clear text: only for another process of etcd-monitor, never for output.
Node dump(const Schema& schema, const void* options, Secrets secrets = Secrets::kHidden);
template <class T>
Node dump(const T& options, Secrets secrets = Secrets::kHidden) {
  return dump(schema_of<T>(), &options, secrets);
}

/// As dump(), without the options that have their default value. Secrets are always hidden.
Node dump_non_default(const Schema& schema, const void* options);
template <class T>
Node dump_non_default(const T& options) {
  return dump_non_default(schema_of<T>(), &options);
}

/// An option with two different values.
struct Difference {
  std::string path;  ///< "clusters[prod].dial_timeout"; an entry is named by its identity_key where
                     ///< it has one
  std::string before;  ///< as text, redacted; empty for a new entry of a list
  std::string after;
  bool live = false;  ///< a reload applies the change; otherwise it needs a restart

  bool operator==(const Difference&) const = default;
};

/// In the order of the schema. An added or removed entry of a list is one difference.
std::vector<Difference> diff(const Schema& schema, const void* before, const void* after);
template <class T>
std::vector<Difference> diff(const T& before, const T& after) {
  return diff(schema_of<T>(), &before, &after);
}

/// Documentation in Markdown: one table for each section.
std::string markdown(const Schema& schema);

/// JSON Schema (2020-12), for editors. No newline at the end.
std::string json_schema(const Schema& schema, std::string_view title);

}  // namespace etcdmon::config
