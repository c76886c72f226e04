// client/errors.hpp: converts errors of etcd and of the transport to those of the public interface.
#pragma once

#include "base/error.hpp"
#include "etcdmon/client/result.hpp"

namespace etcdmon::client {

enum class CallKind : std::uint8_t { kRead, kChange };

/// `kind`: of the failed call. Only a change can have an unknown outcome.
Error to_error(const etcdmon::Error& error, CallKind kind);

}  // namespace etcdmon::client
