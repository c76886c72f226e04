// os/detail/dns_error.hpp: describes the result of getaddrinfo().
#pragma once

#include <string>

namespace etcdmon::os::detail {

std::string lookup_failure(int result);

}  // namespace etcdmon::os::detail
