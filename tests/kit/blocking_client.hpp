// kit/blocking_client.hpp: calls etcd from a test without coroutines.
#pragma once

#include <utility>

#include "etcd/cluster_connection.hpp"
#include "kit/run.hpp"
#include "net/resolver.hpp"

namespace etcdmon::kit {

/// A connection whose event loop runs only during a call:
///
///   BlockingClient etcd(options);
///   auto response = etcd(Kv(etcd.connection()).get({.range = KeyRange::one("key")}, deadline));
class BlockingClient {
 public:
  explicit BlockingClient(const etcd::ClusterConnectionOptions& options)
      : connection_(loop_.get_executor(), resolver_, options, Logger{}) {}
  ~BlockingClient() { (*this)(connection_.close()); }
  BlockingClient(const BlockingClient&) = delete;
  BlockingClient& operator=(const BlockingClient&) = delete;

  etcd::ClusterConnection& connection() { return connection_; }
  Executor executor() { return loop_.get_executor(); }

  template <class T>
  T operator()(Task<T> task) {
    return run(loop_, std::move(task));
  }

 private:
  Loop loop_{1};
  net::Resolver resolver_{loop_.get_executor()};
  etcd::ClusterConnection connection_;
};

/// Closes an object that runs tasks on the client's loop, also if an assertion ends the test.
template <class Closable>
class ClosedAtEnd {
 public:
  ClosedAtEnd(BlockingClient& client, Closable& object) : client_(client), object_(object) {}
  ~ClosedAtEnd() { client_(object_.close()); }
  ClosedAtEnd(const ClosedAtEnd&) = delete;
  ClosedAtEnd& operator=(const ClosedAtEnd&) = delete;

 private:
  BlockingClient& client_;
  Closable& object_;
};

}  // namespace etcdmon::kit
