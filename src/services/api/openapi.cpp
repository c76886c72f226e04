#include "api/openapi.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/ascii_case.hpp"

namespace etcdmon::api {

extern const std::string_view kOpenApiText;

namespace {

using Document = nlohmann::ordered_json;

constexpr std::string_view kPrefix = "/api/v1/";

std::string_view below_prefix(std::string_view path) {
  path.remove_prefix(path.starts_with(kPrefix) ? kPrefix.size() : 1);
  return path;
}

// "deleteSilencesById" for DELETE /api/v1/silences/{id}.
std::string operation_id(const HttpRouter::Route& route) {
  auto id = to_lower(route.method);
  bool capital = true;
  for (const char c : below_prefix(route.pattern)) {
    if (c == '{') id += "By";
    const bool letter = std::isalnum(static_cast<unsigned char>(c)) != 0;
    if (letter) id += capital ? static_cast<char>(std::toupper(c)) : c;
    capital = !letter;
  }
  return id == to_lower(route.method) ? id + "Index" : id;
}

std::string tag_of(const HttpRouter::Route& route) {
  if (route.pattern.starts_with("/api/v2/")) return "alertmanager";
  if (!route.pattern.starts_with(kPrefix)) return "monitor";
  const auto path = below_prefix(route.pattern);
  return std::string(path.substr(0, path.find('/')));
}

Document reference(std::string_view kind, std::string_view name) {
  return {{"$ref", fmt::format("#/components/{}/{}", kind, name)}};
}

void add_parameters(Document& operation, const HttpRouter::Route& route) {
  auto parameters = Document::array();
  for (std::size_t open = route.pattern.find('{'); open != std::string::npos;
       open = route.pattern.find('{', open + 1)) {
    const auto name = route.pattern.substr(open + 1, route.pattern.find('}', open) - open - 1);
    parameters.push_back(
        {{"name", name}, {"in", "path"}, {"required", true}, {"schema", {{"type", "string"}}}});
  }
  if (route.access.scope == Access::Scope::kCluster)
    parameters.push_back(reference("parameters", "Cluster"));
  for (auto& own : operation.value("parameters", Document::array())) parameters.push_back(own);
  if (!parameters.empty()) operation["parameters"] = std::move(parameters);
}

void complete(Document& operation, const HttpRouter::Route& route) {
  operation["operationId"] = operation_id(route);
  operation["summary"] = route.about;
  operation["tags"] = Document::array({tag_of(route)});
  if (route.access.scope == Access::Scope::kPublic) {
    operation["security"] = Document::array();
  } else {
    auto permission = fmt::format("Requires the permission \"{}\".", name_of(route.access.action));
    if (route.access.has_public_part)
      permission +=
          " Unless `api.auth.enabled` is set, clients without a credential get the public part: "
          "other fields are left out, even if the schema requires them.";
    const auto own = operation.value("description", std::string());
    operation["description"] = own.empty() ? permission : fmt::format("{} {}", own, permission);
  }
  add_parameters(operation, route);
  for (const auto* status : {"4XX", "5XX"}) {
    if (!operation["responses"].contains(status))
      operation["responses"][status] = reference("responses", "Problem");
  }
}

void require_all_members(Document& schema) {
  if (!schema.is_structured()) return;
  if (schema.is_object() && schema.contains("properties") && !schema.contains("required")) {
    auto names = Document::array();
    for (const auto& [name, property] : schema["properties"].items()) names.push_back(name);
    schema["required"] = std::move(names);
  }
  for (auto& part : schema) require_all_members(part);
}

}  // namespace

std::string openapi_document(const std::vector<HttpRouter::Route>& routes,
                             std::string_view version) {
  auto document = Document::parse(kOpenApiText);
  document["info"]["version"] = version;
  auto& paths = document["paths"];
  for (const auto& route : routes) {
    const auto method = to_lower(route.method);
    if (paths.contains(route.pattern) && paths[route.pattern].contains(method))
      complete(paths[route.pattern][method], route);
  }
  require_all_members(document["components"]["schemas"]);
  return document.dump() + '\n';
}

}  // namespace etcdmon::api
