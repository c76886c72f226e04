// kit/redis_server.hpp: a real Redis server that a test can kill and restart.
#pragma once

#include <csignal>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "kit/command.hpp"
#include "kit/program.hpp"
#include "kit/temp_dir.hpp"
#include "launcher/reserved_port.hpp"

namespace etcdmon::kit {

/// Its port of 127.0.0.1 remains reserved while it is stopped, and its data remains on disk. Throws
/// std::runtime_error when it does not start.
class RedisServer {
 public:
  /// Does not start it. `more`: further arguments. `tls`: the port accepts TLS only.
  explicit RedisServer(bool tls = false, std::vector<std::string> more = {}) {
    auto port = launcher::ReservedPort::take("127.0.0.1");
    if (!port) throw std::runtime_error(port.error().message);
    port_ = *std::move(port);
    argv_ = {"redis-server",       "--bind",       "127.0.0.1", "--save",        "",      "--dir",
             dir_.path().string(), "--appendonly", "yes",       "--appendfsync", "always"};
    const auto number = std::to_string(port_.number());
    if (tls) argv_.insert(argv_.end(), {"--port", "0"});
    argv_.insert(argv_.end(), {tls ? "--tls-port" : "--port", number});
    argv_.insert(argv_.end(), more.begin(), more.end());
  }

  void start() {
    server_.emplace(argv_);
    if (!server_->await_text("Ready to accept connections"))
      throw std::runtime_error("redis-server does not start: " + server_->out() + server_->err());
  }
  void kill() {
    server_->signal(SIGKILL);
    server_->wait();
  }

  std::uint16_t port() const { return port_.number(); }
  std::string url() const { return "redis://127.0.0.1:" + std::to_string(port()); }
  std::string cli(std::vector<std::string> words) const {
    words.insert(words.begin(), {"redis-cli", "-p", std::to_string(port())});
    return run_checked(std::move(words));
  }

 private:
  TempDir dir_;
  launcher::ReservedPort port_;
  std::vector<std::string> argv_;
  std::optional<Program> server_;
};

}  // namespace etcdmon::kit
