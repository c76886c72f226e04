#include "model/wrong_port.hpp"

#include <fmt/format.h>

namespace etcdmon::model {

std::string_view WrongPort::name() const {
  return kind == Kind::kMetrics ? "etcd's metrics port" : "etcd's peer port";
}

std::string WrongPort::describe_client_port() const {
  if (client_url.empty()) return "its client port is 2379 by default";
  return "its client URL is " + client_url;
}

Error WrongPort::as_error() const {
  return {ErrorCode::kUnavailable, fmt::format("this is {}; {}", name(), describe_client_port()),
          Cause::kProtocol,
          kind == Kind::kMetrics ? ErrorReason::kMetricsPort : ErrorReason::kPeerPort};
}

std::optional<WrongPort> wrong_port_of(ErrorReason reason) {
  if (reason == ErrorReason::kMetricsPort) return WrongPort{WrongPort::Kind::kMetrics};
  if (reason == ErrorReason::kPeerPort) return WrongPort{WrongPort::Kind::kPeer};
  return std::nullopt;
}

}  // namespace etcdmon::model
