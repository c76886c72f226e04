// api/http/json_writer.hpp: the JSON writer of the endpoints.
#pragma once

#include "base/json_writer.hpp"

namespace etcdmon::api {

using etcdmon::JsonWriter;

}  // namespace etcdmon::api
