// net/resolver.hpp: looks up names on separate threads, so that a dead DNS server blocks nothing
// else.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "os/dns.hpp"

namespace etcdmon::net {

using os::SrvRecord;

/// Up to four threads run getaddrinfo and res_query. Literal addresses need no thread.
///
/// Threads:  the loop only; results come back by post. Lifetime: the destructor does not wait for a
/// hanging lookup. Cancel:   the waiting coroutine ends at once.
class Resolver {
 public:
  explicit Resolver(Executor executor);
  ~Resolver();
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  /// Addresses in the system's order of preference, never empty. Errors: kUnavailable with
  /// Cause::kDns; kDeadlineExceeded with Cause::kDns.
  Task<Result<std::vector<asio::ip::tcp::endpoint>>> resolve(std::string host, std::uint16_t port,
                                                             Deadline deadline);
  /// SRV records of `name` ("_etcd-client-ssl._tcp.example.com"), by priority and weight.
  /// No record is kNotFound.
  Task<Result<std::vector<SrvRecord>>> resolve_srv(std::string name, Deadline deadline);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace etcdmon::net
