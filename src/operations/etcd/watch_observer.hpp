// etcd/watch_observer.hpp: is told about the monitor's own watches and calls on one member.
#pragma once

#include <cstddef>

#include "rpc/connection.hpp"

namespace etcdmon::etcd {

/// etcd counts them together with those of its clients.
class WatchObserver : public rpc::CallObserver {
 public:
  virtual void on_watch_started() = 0;
  virtual void on_watch_response(std::size_t events, std::size_t bytes) = 0;
  virtual void on_watch_ended() = 0;
};

}  // namespace etcdmon::etcd
