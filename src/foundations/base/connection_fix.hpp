// base/connection_fix.hpp: the flag that fixes a failed connection to etcd.
#pragma once

#include <string_view>

#include "base/error.hpp"

namespace etcdmon {

/// The fix if etcd refuses a call that has no login, whatever its message.
inline constexpr std::string_view kLoginRequired =
    "etcd requires a login: set `--user` and `--password-file` (`user` and `password_file` in the "
    "configuration).";

/// For an error about the scheme, a certificate or the login: a sentence that names the
/// flag to correct. Empty: no flag helps, as with a certificate that has expired.
std::string_view connection_fix(ErrorReason reason);

}  // namespace etcdmon
