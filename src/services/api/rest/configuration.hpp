// api/rest/configuration.hpp: GET /api/v1/config: the configuration that is in effect.
#pragma once

#include <functional>
#include <string>

#include "api/http/http_router.hpp"

namespace etcdmon::api {

struct EffectiveConfiguration {
  std::string file;              ///< empty: none was read
  std::string text;              ///< YAML, without secrets
  std::string non_default_text;  ///< the same without the options that have their default value
};

/// Needs the permission `admin`. `read` and what it uses outlive the router.
void add_configuration(HttpRouter& router, std::function<EffectiveConfiguration()> read);

}  // namespace etcdmon::api
