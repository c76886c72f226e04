#include "model/wrong_port.hpp"

#include <fmt/format.h>

namespace etcdmon::model {

namespace {

constexpr std::string_view kBeforeClientUrl = "its client URL is ";

}  // namespace

std::string_view WrongPort::name() const {
  return kind == Kind::kMetrics ? "etcd's metrics port" : "etcd's peer port";
}

std::string WrongPort::describe_client_port() const {
  if (client_url.empty()) return "its client port is 2379 by default";
  return std::string(kBeforeClientUrl) + client_url;
}

Error WrongPort::as_error() const {
  return {ErrorCode::kUnavailable, fmt::format("this is {}; {}", name(), describe_client_port()),
          Cause::kProtocol};
}

std::optional<WrongPort> wrong_port_in(std::string_view message) {
  if (message.empty()) return std::nullopt;
  WrongPort port;
  if (const auto at = message.find(kBeforeClientUrl); at != std::string_view::npos)
    port.client_url = message.substr(at + kBeforeClientUrl.size());
  for (const auto kind : {WrongPort::Kind::kMetrics, WrongPort::Kind::kPeer}) {
    port.kind = kind;
    if (port.as_error().message == message) return port;
  }
  return std::nullopt;
}

}  // namespace etcdmon::model
