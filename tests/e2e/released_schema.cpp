#include "e2e/released_schema.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace etcdmon::released {

namespace {

using nlohmann::json;
using Names = std::set<std::string>;

const json kNothing = json::object();

const json& member(const json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() ? kNothing : *found;
}

// A schema without references and alternatives: the only alternative in use is null.
struct Resolved {
  const json* schema;
  bool nullable = false;
};

Resolved resolved(const json& document, const json& schema) {
  Resolved found{&schema};
  while (true) {
    if (const auto& reference = member(*found.schema, "$ref"); reference.is_string()) {
      found.schema = &document.at(json::json_pointer(reference.get<std::string>().substr(1)));
      continue;
    }
    const auto& alternatives = member(*found.schema, "oneOf");
    if (!alternatives.is_array()) return found;
    for (const auto& alternative : alternatives) {
      if (member(alternative, "type") == "null") {
        found.nullable = true;
      } else {
        found.schema = &alternative;
      }
    }
  }
}

std::string type_of(const json& value) {
  return value.is_number_integer() ? "integer" : value.type_name();
}

// Empty: any type.
Names types_of(const Resolved& part) {
  Names types;
  const auto& type = member(*part.schema, "type");
  if (type.is_string()) types.insert(type.get<std::string>());
  if (type.is_array()) types = type.get<Names>();
  if (types.empty()) {
    for (const auto& value : member(*part.schema, "enum")) types.insert(type_of(value));
    if (part.schema->contains("const")) types.insert(type_of(part.schema->at("const")));
  }
  if (part.nullable && !types.empty()) types.insert("null");
  return types;
}

bool includes(const Names& all, const Names& some) {
  return std::ranges::all_of(some, [&](const std::string& type) {
    return all.contains(type) || (type == "integer" && all.contains("number"));
  });
}

json by_name(const json& document, const json& operation) {
  auto parameters = json::object();
  for (const auto& parameter : member(operation, "parameters")) {
    const auto& one = *resolved(document, parameter).schema;
    parameters[one.at("name").get<std::string>()] = one;
  }
  return parameters;
}

}  // namespace

void SchemaComparison::compare(const json& recorded, const json& today, Direction direction,
                               const std::string& path) {
  const auto before = resolved(recorded_, recorded);
  const auto now = resolved(today_, today);
  const auto old_types = types_of(before);
  const auto new_types = types_of(now);
  const bool kept =
      direction == Direction::kAccepted
          ? new_types.empty() || includes(new_types, old_types)
          : old_types.empty() || (!new_types.empty() && includes(old_types, new_types));
  if (!kept)
    differences_.push_back(fmt::format("{}: type {} instead of {}", path, new_types, old_types));
  compare_values(*before.schema, *now.schema, direction, path);
  compare_required(*before.schema, *now.schema, direction, path);
  for (const auto& [name, schema] : member(*before.schema, "properties").items()) {
    const auto& properties = member(*now.schema, "properties");
    if (properties.contains(name)) {
      compare(schema, properties[name], direction, fmt::format("{}/{}", path, name));
    } else {
      differences_.push_back(fmt::format("{}/{}: missing", path, name));
    }
  }
  for (const auto* inner : {"items", "additionalProperties"}) {
    const auto& schema = member(*before.schema, inner);
    if (schema.is_object() && !schema.empty())
      compare(schema, member(*now.schema, inner), direction, path + "[]");
  }
}

void SchemaComparison::compare_values(const json& recorded, const json& today, Direction direction,
                                      const std::string& path) {
  const auto& choices = member(today, "enum");
  for (const auto& choice : member(recorded, "enum")) {
    if (!choices.empty() && std::ranges::find(choices, choice) == choices.end())
      differences_.push_back(fmt::format("{}: the value {} is missing", path, choice.dump()));
  }
  if (direction == Direction::kAnswered) return;
  const auto name = path.substr(path.rfind('/') + 1);
  if (recorded.contains("default") && !new_defaults_.contains(name) &&
      !new_defaults_.contains(path) && recorded["default"] != member(today, "default"))
    differences_.push_back(fmt::format("{}: default {} instead of {}", path,
                                       member(today, "default").dump(),
                                       recorded["default"].dump()));
  const auto number = [](const json& schema, const char* limit, double unset) {
    return schema.value(limit, unset);
  };
  constexpr double kMost = std::numeric_limits<double>::infinity();
  if (number(today, "maximum", kMost) < number(recorded, "maximum", kMost) ||
      number(today, "minimum", -kMost) > number(recorded, "minimum", -kMost))
    differences_.push_back(fmt::format("{}: narrower bounds", path));
}

// Clients count on members that every answer has, and do not send members that are new.
void SchemaComparison::compare_required(const json& recorded, const json& today,
                                        Direction direction, const std::string& path) {
  const bool answered = direction == Direction::kAnswered;
  const auto& needed = member(answered ? recorded : today, "required");
  const auto& known = member(answered ? today : recorded, "required");
  for (const auto& name : needed) {
    if (std::ranges::find(known, name) == known.end())
      differences_.push_back(fmt::format("{}/{}: {}", path, name.get<std::string>(),
                                         answered ? "no longer in every answer" : "now required"));
  }
}

void SchemaComparison::compare_operations() {
  for (const auto& [path, operations] : recorded_.at("paths").items()) {
    const auto& today = member(today_.at("paths"), path.c_str());
    for (const auto& [method, operation] : operations.items()) {
      const auto name = fmt::format("{} {}", method, path);
      if (today.contains(method)) {
        compare_operation(operation, today[method], name);
      } else {
        differences_.push_back(name + ": missing");
      }
    }
  }
}

void SchemaComparison::compare_operation(const json& recorded, const json& today,
                                         const std::string& path) {
  compare_parameters(by_name(recorded_, recorded), by_name(today_, today), path);
  compare_content(member(recorded, "requestBody"), member(today, "requestBody"),
                  Direction::kAccepted, path + " body");
  for (const auto& [status, answer] : recorded.at("responses").items()) {
    const auto& now = member(today.at("responses"), status.c_str());
    compare_content(*resolved(recorded_, answer).schema, *resolved(today_, now).schema,
                    Direction::kAnswered, fmt::format("{} {}", path, status));
  }
}

void SchemaComparison::compare_parameters(const json& recorded, const json& today,
                                          const std::string& path) {
  for (const auto& [name, parameter] : recorded.items()) {
    const auto here = fmt::format("{} ?{}", path, name);
    if (today.contains(name)) {
      compare(parameter.at("schema"), today[name].at("schema"), Direction::kAccepted, here);
    } else {
      differences_.push_back(here + ": missing");
    }
  }
  for (const auto& [name, parameter] : today.items()) {
    if (parameter.value("required", false) &&
        !member(recorded, name.c_str()).value("required", false))
      differences_.push_back(fmt::format("{} ?{}: now required", path, name));
  }
}

void SchemaComparison::compare_content(const json& recorded, const json& today, Direction direction,
                                       const std::string& path) {
  for (const auto& [type, content] : member(recorded, "content").items()) {
    const auto here = fmt::format("{} {}", path, type);
    const auto& types = member(today, "content");
    if (types.contains(type)) {
      compare(member(content, "schema"), member(types[type], "schema"), direction, here);
    } else {
      differences_.push_back(here + ": missing");
    }
  }
}

}  // namespace etcdmon::released
