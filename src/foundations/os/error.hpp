// os/error.hpp: errors of the operating system.
#pragma once

#include <system_error>

#include <tl/expected.hpp>

namespace etcdmon::os {

/// On every platform, errors of this module can be compared with std::errc.
template <class T>
using Expected = tl::expected<T, std::error_code>;

/// For numbers from Asio and libcurl: errno, or a code of Windows or Winsock.
std::error_code native_error(int number);

/// The disk or the user's quota is full, or the file has reached its size limit.
bool is_out_of_space(std::error_code error);
/// The network or the host is down, or there is no route to it.
bool is_unreachable(std::error_code error);

}  // namespace etcdmon::os
