// rpc/metadata.hpp: additional header fields of a call, such as etcd's "token".
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace etcdmon::rpc {

/// Names are in lower case.
using Metadata = std::vector<std::pair<std::string, std::string>>;

}  // namespace etcdmon::rpc
