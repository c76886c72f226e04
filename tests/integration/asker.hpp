// integration/asker.hpp: a client of one etcd member, for tests that block.
#pragma once

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "etcd/endpoint_connection.hpp"
#include "etcd/kv.hpp"
#include "kit/loop_thread.hpp"
#include "net/resolver.hpp"

namespace etcdmon::etcd {

/// A client on a loop of its own, for a test that blocks.
class Asker {
 public:
  struct Options {
    net::TlsOptions tls{};
    std::shared_ptr<TokenSource> tokens{};
  };

  explicit Asker(const std::string& url) : Asker(url, Options{}) {}
  Asker(const std::string& url, std::shared_ptr<TokenSource> tokens)
      : Asker(url, Options{.tokens = std::move(tokens)}) {}
  Asker(const std::string& url, Options options) {
    auto endpoint = net::parse_endpoint(url);
    auto tls = net::TlsContext::client(std::move(options.tls));
    if (!endpoint || !tls) throw std::runtime_error("not a usable endpoint: " + url);
    EndpointConnectionOptions made{.endpoint = std::move(*endpoint),
                                   .tls = std::move(*tls),
                                   .tokens = std::move(options.tokens)};
    thread_.call([&] {
      resolver_.emplace(thread_.executor());
      link_.emplace(thread_.executor(), *resolver_, std::move(made), Logger{});
    });
  }
  ~Asker() {
    thread_.run(link_->close());
    thread_.call([this] {
      link_.reset();
      resolver_.reset();
    });
  }

  Client* operator->() { return &link_->client(); }
  Kv kv() { return Kv(link_->client()); }
  Client& client() { return link_->client(); }
  EndpointConnection& link() { return *link_; }
  template <class T>
  T operator()(Task<T> question) {
    return thread_.run(std::move(question));
  }
  template <class Function>
  auto on_loop(Function function) {
    return thread_.call(std::move(function));
  }

 private:
  kit::LoopThread thread_;
  std::optional<net::Resolver> resolver_;
  std::optional<EndpointConnection> link_;
};

}  // namespace etcdmon::etcd
