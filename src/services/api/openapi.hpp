// api/openapi.hpp: the OpenAPI document of the API.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "api/http/http_router.hpp"

namespace etcdmon::api {

/// openapi.json has the parameters and schemas. This adds what follows from the routes: summary,
/// operation id, permission, parameters in the path, `?cluster=` and error responses. Fields of an
/// object are `required`, unless its schema has its own list. Routes that are missing in
/// openapi.json are left out; tests/e2e/contract_test.py finds them.
std::string openapi_document(const std::vector<HttpRouter::Route>& routes,
                             std::string_view version);

}  // namespace etcdmon::api
