// net/outbound_transport.hpp: the thread for all libcurl transfers: HTTP requests and mail.
#pragma once

#include <memory>

#include "async/task.hpp"
#include "base/clock.hpp"

namespace etcdmon::net {

namespace detail {
class CurlThread;
}

/// Shared by every HttpClient and Mailer. A server that hangs does not delay other transfers. The
/// thread and libcurl are started with the first transfer.
///
/// Threads:  the loop only. Lifetime: must outlive its clients. The destructor ends running
/// transfers and joins the thread, which never blocks on a server.
class OutboundTransport {
 public:
  explicit OutboundTransport(Executor executor);
  ~OutboundTransport();
  OutboundTransport(const OutboundTransport&) = delete;
  OutboundTransport& operator=(const OutboundTransport&) = delete;

  /// Throws std::runtime_error if libcurl is not installed. Call it at start if transfers will be
  /// needed.
  detail::CurlThread& thread();

 private:
  Executor executor_;
  std::unique_ptr<detail::CurlThread> thread_;
};

}  // namespace etcdmon::net
