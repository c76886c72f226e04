#include "net/outbound_transport.hpp"

#include "net/detail/curl_thread.hpp"

namespace etcdmon::net {

OutboundTransport::OutboundTransport(Executor executor) : executor_(executor) {}
OutboundTransport::~OutboundTransport() = default;

detail::CurlThread& OutboundTransport::thread() {
  if (!thread_) thread_ = std::make_unique<detail::CurlThread>(executor_);
  return *thread_;
}

}  // namespace etcdmon::net
