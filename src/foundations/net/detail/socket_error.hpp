// net/detail/socket_error.hpp: converts the numbers of asio::error to Error.
#pragma once

#include <string_view>

#include "base/error.hpp"

namespace etcdmon::net::detail {

/// `doing` describes the operation: "connect 127.0.0.1:2379".
Error socket_error(std::string_view doing, int error_number);

/// For the caller's deadline, not the kernel's: kDeadlineExceeded with Cause::kTimeout.
Error timeout_error(std::string_view doing, std::string_view what);

}  // namespace etcdmon::net::detail
