// api/testing/contract.hpp: compares JSON with the schemas in openapi.json, for tests.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>
// lint: allow(heavy-header): only tests include this header, and they parse JSON themselves.
#include <nlohmann/json.hpp>

#include "api/openapi.hpp"

namespace etcdmon::api::test {

/// The schemas of openapi.json. An object may have only the members that its schema describes.
class Contract {
 public:
  /// One line for each difference, with its path in `value`.
  std::vector<std::string> differences(const nlohmann::json& value, const std::string& schema) {
    differences_.clear();
    compare(value, document_["components"]["schemas"].at(schema), schema);
    return differences_;
  }

 private:
  using Json = nlohmann::json;

  static bool has_type(const Json& value, const Json& type) {
    if (type == "integer") return value.is_number_integer();
    return type == value.type_name();
  }

  void compare(const Json& value, const Json& schema, const std::string& path) {
    if (schema.contains("$ref")) {
      const auto target = schema["$ref"].get<std::string>().substr(1);
      return compare(value, document_.at(Json::json_pointer(target)), path);
    }
    if (schema.contains("oneOf")) {
      // The only alternative in use is null.
      if (!value.is_null()) compare(value, schema["oneOf"][0], path);
      return;
    }
    const auto types = schema.value("type", Json::array());
    const auto allowed = types.is_array() ? types : Json::array({types});
    const bool fits =
        std::ranges::any_of(allowed, [&value](const Json& type) { return has_type(value, type); });
    const auto values = schema.contains("const") ? Json::array({schema["const"]})
                                                 : schema.value("enum", Json::array());
    if ((!allowed.empty() && !fits) ||
        (!values.empty() && std::ranges::find(values, value) == values.end()))
      differences_.push_back(fmt::format("{}: {}", path, value.dump()));
    if (value.is_object()) compare_members(value, schema, path);
    if (!value.is_array()) return;
    for (std::size_t i = 0; i < value.size(); ++i) {
      const auto& items =
          schema.contains("prefixItems") ? schema["prefixItems"].at(i) : schema["items"];
      compare(value[i], items, fmt::format("{}/{}", path, i));
    }
  }

  void compare_members(const Json& value, const Json& schema, const std::string& path) {
    const auto properties = schema.value("properties", Json::object());
    for (const auto& name : schema.value("required", Json::array())) {
      if (!value.contains(name.get<std::string>()))
        differences_.push_back(fmt::format("{}/{}: missing", path, name.get<std::string>()));
    }
    for (const auto& [name, member] : value.items()) {
      const auto here = fmt::format("{}/{}", path, name);
      if (properties.contains(name)) {
        compare(member, properties[name], here);
      } else if (schema.contains("additionalProperties")) {
        compare(member, schema["additionalProperties"], here);
      } else {
        differences_.push_back(here + ": not described");
      }
    }
  }

  Json document_ = Json::parse(openapi_document({}, "1"));
  std::vector<std::string> differences_;
};

}  // namespace etcdmon::api::test
