// client/errors.hpp: converts errors of etcd and of the transport to those of the public interface.
#pragma once

#include "base/error.hpp"
#include "etcdmon/client/result.hpp"

namespace etcdmon::client {

enum class Effect : std::uint8_t { kRead, kChange };

/// `effect`: of the failed call. Only a change can have an unknown outcome.
Error to_error(const etcdmon::Error& error, Effect effect);

}  // namespace etcdmon::client
