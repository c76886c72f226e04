// api/fleet/forwarded_requests.hpp: answers the requests that standbys have received.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "api/access/session_store.hpp"
#include "api/http/gzip.hpp"
#include "async/task.hpp"
#include "auth/roles.hpp"
#include "base/log.hpp"
#include "net/event_sink.hpp"
#include "net/http_server_message.hpp"
#include "store/audit.hpp"
#include "store/fleet/fleet_server.hpp"
#include "store/fleet/ownership.hpp"

namespace etcdmon::api {

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the parts outlive it.
class ForwardedRequests {
 public:
  struct Parts {
    Executor executor;
    store::PostgresOptions postgres;
    const store::Ownership& fleet;
    SessionStore& sessions;
    /// Handles a request of a client that the standby has authenticated.
    std::function<Task<net::Response>(const net::Request& request,
                                      std::optional<auth::Identity> who)>
        handle;
    std::function<void(store::AuditEntry)> record;  ///< to the audit log
    Logger logger;
  };
  explicit ForwardedRequests(Parts parts);

  void start() { server_.start(); }
  Task<> stop(Deadline deadline) { return server_.stop(deadline); }

 private:
  Task<> answer(std::string message, store::FleetServer::Writer& reply);
  Task<> send_events(std::shared_ptr<net::EventSink> events, store::FleetServer::Writer& reply);

  Parts parts_;
  Gzip gzip_;
  store::FleetServer server_;
};

}  // namespace etcdmon::api
