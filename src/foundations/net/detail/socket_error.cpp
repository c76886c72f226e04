#include "net/detail/socket_error.hpp"

#include <cctype>
#include <string>
#include <system_error>

#include <fmt/format.h>

#include "os/error.hpp"

namespace etcdmon::net::detail {

namespace {

Cause cause_of(std::error_code error) {
  using std::errc;
  if (error == errc::connection_refused) return Cause::kRefused;
  if (os::is_unreachable(error)) return Cause::kUnreachable;
  // A firewall or a routing rule forbids this address. Other addresses may work.
  if (error == errc::permission_denied || error == errc::operation_not_permitted)
    return Cause::kUnreachable;
  if (error == errc::timed_out) return Cause::kTimeout;
  if (error == errc::connection_reset || error == errc::connection_aborted ||
      error == errc::broken_pipe || error == errc::not_connected)
    return Cause::kReset;
  return Cause::kLocal;
}

}  // namespace

Error socket_error(std::string_view doing, int error_number) {
  const auto error = os::native_error(error_number);
  std::string text = error.message();
  if (!text.empty()) text[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(text[0])));
  return Error{ErrorCode::kUnavailable, fmt::format("{}: {}", doing, text), cause_of(error)};
}

Error timeout_error(std::string_view doing, std::string_view what) {
  return Error{ErrorCode::kDeadlineExceeded, fmt::format("{}: {}", doing, what), Cause::kTimeout};
}

}  // namespace etcdmon::net::detail
