#include "bench/load/dialer.hpp"

#include <utility>

namespace etcdmon::bench {

Dialer::Dialer(std::shared_ptr<net::TlsContext> tls, Milliseconds timeout, OnDone on_done)
    : tls_(std::move(tls)),
      timeout_(timeout),
      on_done_(std::move(on_done)),
      resolver_(loop_.get_executor()),
      tasks_(loop_.get_executor(), Logger{}) {}

void Dialer::dial(std::uint32_t tag, const net::Endpoint& endpoint) {
  net::ConnectOptions options;
  options.endpoint = endpoint;
  options.tls = tls_;
  if (endpoint.tls) {
    options.alpn = {"h2"};
    options.alpn_required = true;
  }
  ++pending_;
  loop_.restart();
  tasks_.spawn("dial", connect(tag, std::move(options)));
}

Task<> Dialer::connect(std::uint32_t tag, net::ConnectOptions options) {
  const auto deadline = std::chrono::steady_clock::now() + timeout_;
  auto stream = co_await net::Stream::connect(resolver_, std::move(options), deadline);
  --pending_;
  on_done_(tag, std::move(stream));
}

void Dialer::poll() {
  loop_.restart();
  loop_.poll();
}

void Dialer::cancel() {
  tasks_.cancel();
  loop_.restart();
  while (tasks_.size() > 0 && loop_.run_one() > 0) {
  }
}

}  // namespace etcdmon::bench
