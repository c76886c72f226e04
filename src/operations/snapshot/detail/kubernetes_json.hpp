// snapshot/detail/kubernetes_json.hpp: objects that the API server stores as JSON.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::snapshot {

/// The object in one line, in a version that the API server accepts. `stored` must be valid JSON.
std::string served_json(std::string_view stored);

}  // namespace etcdmon::snapshot
