#include "api/openapi.hpp"

#include <set>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace etcdmon::api {
namespace {

using nlohmann::json;

const std::vector<HttpRouter::Route> kRoutes = {
    {"GET", "/", Access::open(), "list of all routes"},
    {"GET", "/api/v1/cluster/status", Access::cluster(auth::Action::kRead), "health of a cluster"},
    {"DELETE", "/api/v1/silences/{id}", Access::any_cluster(auth::Action::kAlert), "end a silence"},
    {"GET", "/api/v1/nowhere", Access::open(), "not in openapi.json"}};

TEST(OpenApiDocument, DescribesTheRoutes) {
  const auto document = json::parse(openapi_document(kRoutes, "1.2.3"));
  EXPECT_EQ(document["info"]["version"], "1.2.3");
  const auto& index = document["paths"]["/"]["get"];
  EXPECT_EQ(index["operationId"], "getIndex");
  EXPECT_EQ(index["summary"], "list of all routes");
  EXPECT_EQ(index["security"], json::array());
  const auto& status = document["paths"]["/api/v1/cluster/status"]["get"];
  EXPECT_EQ(status["parameters"][0]["$ref"], "#/components/parameters/Cluster");
  EXPECT_EQ(status["description"], "Requires the permission \"read\".");
  const auto& silence = document["paths"]["/api/v1/silences/{id}"]["delete"];
  EXPECT_EQ(silence["operationId"], "deleteSilencesById");
  EXPECT_EQ(silence["tags"], json::array({"silences"}));
  EXPECT_EQ(silence["parameters"][0]["name"], "id");
  EXPECT_EQ(silence["responses"]["4XX"]["$ref"], "#/components/responses/Problem");
  EXPECT_FALSE(document["paths"].contains("/api/v1/nowhere"));
}

TEST(OpenApiDocument, RequiresAllFieldsUnlessTheSchemaHasAList) {
  const auto document = json::parse(openapi_document(kRoutes, "1"));
  const auto& schemas = document["components"]["schemas"];
  EXPECT_EQ(schemas["ClusterHealth"]["required"], json::array({"name", "ready", "state"}));
  EXPECT_EQ(schemas["NewSilence"]["required"], json::array({"matchers"}));
}

void collect_references(const json& part, std::set<std::string>& names) {
  if (part.is_object() && part.contains("$ref")) names.insert(part["$ref"].get<std::string>());
  if (!part.is_structured()) return;
  for (const auto& each : part) collect_references(each, names);
}

TEST(OpenApiDocument, HasAllReferencedParts) {
  const auto document = json::parse(openapi_document({}, "1"));
  std::set<std::string> names;
  collect_references(document, names);
  EXPECT_GT(names.size(), 50U);
  for (const auto& name : names)
    EXPECT_TRUE(document.contains(json::json_pointer(name.substr(1)))) << name;
}

}  // namespace
}  // namespace etcdmon::api
