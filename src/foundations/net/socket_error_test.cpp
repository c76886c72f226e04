#include "net/detail/socket_error.hpp"

#include <utility>

#include <boost/asio/error.hpp>
#include <gtest/gtest.h>

namespace etcdmon::net {
namespace {

TEST(SocketError, IsLocalOnlyIfItConcernsEveryAddress) {
  namespace error = boost::asio::error;
  const std::pair<int, Cause> table[] = {
      {error::connection_refused, Cause::kRefused}, {error::host_unreachable, Cause::kUnreachable},
      {error::access_denied, Cause::kUnreachable},  {error::no_permission, Cause::kUnreachable},
      {error::no_descriptors, Cause::kLocal},       {error::no_buffer_space, Cause::kLocal}};
  for (const auto& [number, cause] : table) {
    const auto found = detail::socket_error("connect 10.0.0.3:2379", number);
    EXPECT_EQ(found.cause, cause) << found.message;
  }
}

}  // namespace
}  // namespace etcdmon::net
