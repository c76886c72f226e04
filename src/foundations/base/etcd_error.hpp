// base/etcd_error.hpp: the reasons of etcd's errors, most of which differ only in their message.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"

namespace etcdmon {

/// An error that etcd, or the gRPC library in it, has sent: `message` is the server's own text.
Error etcd_error(ErrorCode code, std::string message);

/// kNone if `text` contains no error of etcd. Only for text that arrives without an Error, such as
/// that of another process: code that has an Error reads Error::reason.
ErrorReason etcd_reason_in(std::string_view text);

}  // namespace etcdmon
