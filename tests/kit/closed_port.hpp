// kit/closed_port.hpp: an address that refuses connections for as long as a test runs.
#pragma once

#include <stdexcept>
#include <string>

#include "launcher/reserved_port.hpp"

namespace etcdmon::kit {

/// A port of 127.0.0.1 that belongs to the test, and on which nothing listens.
class ClosedPort {
 public:
  ClosedPort() {
    auto port = launcher::ReservedPort::take("127.0.0.1");
    if (!port) throw std::runtime_error(port.error().message);
    port_ = *std::move(port);
  }

  std::string address() const { return "127.0.0.1:" + std::to_string(port_.number()); }

 private:
  launcher::ReservedPort port_;
};

}  // namespace etcdmon::kit
