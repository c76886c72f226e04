// bench/load/dialer.hpp: opens connections while a load worker runs its own event loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "async/task_scope.hpp"
#include "base/result.hpp"
#include "bench/spec.hpp"
#include "net/resolver.hpp"
#include "net/stream.hpp"

namespace etcdmon::bench {

/// Threads:  one.
/// Lifetime: cancel() before destruction.
class Dialer {
 public:
  using OnDone = std::function<void(std::uint32_t tag, Result<std::unique_ptr<net::Stream>>)>;

  /// `on_done` is called from poll().
  Dialer(std::shared_ptr<net::TlsContext> tls, Milliseconds timeout, OnDone on_done);

  void dial(std::uint32_t tag, const net::Endpoint& endpoint);
  bool is_dialing() const { return pending_ > 0; }
  /// Continues the attempts without waiting. To be called every few milliseconds while
  /// is_dialing().
  void poll();
  void cancel();

 private:
  Task<> connect(std::uint32_t tag, net::ConnectOptions options);

  std::shared_ptr<net::TlsContext> tls_;
  Milliseconds timeout_;
  OnDone on_done_;
  Loop loop_{1};
  net::Resolver resolver_;
  async::TaskScope tasks_;
  std::uint32_t pending_ = 0;
};

}  // namespace etcdmon::bench
