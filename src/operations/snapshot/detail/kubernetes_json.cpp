#include "snapshot/detail/kubernetes_json.hpp"

#include <utility>

#include <nlohmann/json.hpp>

namespace etcdmon::snapshot {

namespace {

using Json = nlohmann::ordered_json;

// Deeper objects are returned as they are: copying and printing them is recursive.
constexpr int kMaxDepth = 200;

// Null: `object` has no such field.
Json take(Json& object, const char* name) {
  if (!object.is_object() || !object.contains(name)) return nullptr;
  auto value = std::move(object[name]);
  object.erase(name);
  return value;
}

void set_if_any(Json& object, const char* name, Json value) {
  if (!value.is_null() && (object.is_object() || object.is_null())) object[name] = std::move(value);
}

// v1beta1 keeps in the spec what all versions of the resource have in common.
void convert_spec(Json& spec) {
  spec.erase("version");
  if (spec.value("preserveUnknownFields", Json()) == false) spec.erase("preserveUnknownFields");
  const auto schema = take(spec, "validation");
  const auto subresources = take(spec, "subresources");
  const auto columns = take(spec, "additionalPrinterColumns");
  const auto selectable = take(spec, "selectableFields");
  for (auto& version : spec["versions"]) {
    set_if_any(version, "schema", schema);
    set_if_any(version, "subresources", subresources);
    set_if_any(version, "additionalPrinterColumns", columns);
    set_if_any(version, "selectableFields", selectable);
    if (!version.contains("additionalPrinterColumns")) continue;
    for (auto& column : version["additionalPrinterColumns"])
      set_if_any(column, "jsonPath", take(column, "JSONPath"));
  }
  if (!spec.contains("conversion")) return;
  auto& conversion = spec["conversion"];
  Json webhook;
  set_if_any(webhook, "clientConfig", take(conversion, "webhookClientConfig"));
  set_if_any(webhook, "conversionReviewVersions", take(conversion, "conversionReviewVersions"));
  set_if_any(conversion, "webhook", std::move(webhook));
}

// Definitions are still stored as v1beta1, which Kubernetes has not served since 1.22.
bool convert_definition(Json& object) {
  if (object.value("apiVersion", Json()) != "apiextensions.k8s.io/v1beta1" ||
      object.value("kind", Json()) != "CustomResourceDefinition" || !object["spec"].is_object())
    return false;
  object["apiVersion"] = "apiextensions.k8s.io/v1";
  convert_spec(object["spec"]);
  return true;
}

}  // namespace

std::string served_json(std::string_view stored) {
  if (stored.find("apiextensions.k8s.io/v1beta1") != std::string_view::npos) {
    bool is_too_deep = false;
    auto object = Json::parse(stored, [&is_too_deep](int depth, Json::parse_event_t, const Json&) {
      is_too_deep = is_too_deep || depth > kMaxDepth;
      return !is_too_deep;
    });
    if (!is_too_deep && convert_definition(object)) return object.dump();
  }
  // Valid JSON has line breaks only between its tokens.
  std::string line(stored);
  std::erase_if(line, [](char c) { return c == '\n' || c == '\r'; });
  return line;
}

}  // namespace etcdmon::snapshot
