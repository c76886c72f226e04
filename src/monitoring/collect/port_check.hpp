// collect/port_check.hpp: recognises etcd's metrics port and peer port at an address that fails.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "collect/watch_context.hpp"
#include "model/observation.hpp"
#include "model/wrong_port.hpp"

namespace etcdmon::collect {

/// `members`: the page /members of the server at `url`. nullopt: it is not etcd's.
std::optional<model::WrongPort> read_peer_port(const std::string& url, std::string_view members);

/// The client port serves /version and /metrics, the peer port /version and /members, and the
/// metrics port only /metrics.
///
/// Costs two HTTP requests every 30 s, at an address that accepts connections, does not speak gRPC,
/// and has never led to a member.
///
/// Threads: the loop only.
class PortCheck {
 public:
  void on_answer(const std::string& url);
  /// True if run() is due for this address.
  bool on_failure(const std::string& url, const Error& error, SteadyTime now);
  Task<> run(WatchContext& context, std::string url);
  void set_result(const std::string& url, std::optional<model::WrongPort> port);

  /// Replaces the errors at the addresses that were recognised.
  void describe(model::Observation& observation) const;

 private:
  struct Port {
    std::string url;
    bool serves_clients = false;
    std::optional<SteadyTime> asked_at{};
    std::optional<model::WrongPort> found{};
  };

  Port& port_at(const std::string& url);

  std::vector<Port> ports_;
};

}  // namespace etcdmon::collect
