// model/wrong_port.hpp: the error of an address at which etcd listens, but not for clients.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace etcdmon::model {

struct WrongPort {
  enum class Kind : std::uint8_t { kMetrics, kPeer };

  Kind kind = Kind::kMetrics;
  std::string client_url{};  ///< that the server advertises; empty: unknown

  /// "etcd's peer port"
  std::string_view name() const;
  /// "its client URL is http://10.0.0.1:2379"
  std::string describe_client_port() const;
  /// Takes the place of the error of the connection, so that all outputs show it.
  Error as_error() const;
  bool operator==(const WrongPort&) const = default;
};

/// The port of an error that as_error() has made, without its client URL; nullopt: another error.
std::optional<WrongPort> wrong_port_of(ErrorReason reason);

}  // namespace etcdmon::model
