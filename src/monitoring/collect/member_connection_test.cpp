#include "collect/member_connection.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"

namespace etcdmon::collect {
namespace {

TEST(MemberConnection, ForgetsAConnectionWithTheUrlThatItUsed) {
  Loop loop(1);
  const asio::ip::tcp::endpoint any_port(asio::ip::address_v4::loopback(), 0);
  const asio::ip::tcp::acceptor balancer(loop, any_port);
  const asio::ip::tcp::acceptor member(loop, any_port);
  const auto service = "http://127.0.0.1:" + std::to_string(balancer.local_endpoint().port());
  const auto own = "http://127.0.0.1:" + std::to_string(member.local_endpoint().port());
  const struct {
    bool tries_own;
    std::string remains;
    bool remembers;
  } table[] = {
      {false, own, false}, {true, own, false}, {false, service, true}, {true, service, true}};
  for (const auto& row : table) {
    net::Resolver resolver(loop.get_executor());
    async::TaskScope scope(loop.get_executor(), {});
    Schedule schedule(loop.get_executor());
    WatchContext context{.executor = loop.get_executor(),
                         .resolver = resolver,
                         .scope = scope,
                         .schedule = schedule};
    model::MemberFacts facts;
    MemberConnection connection(context, facts, {service, own});
    connection.start({}, {});
    facts.connection.last_up.emplace();
    if (row.tries_own) connection.try_next_url();
    connection.set_urls({row.remains});
    EXPECT_EQ(facts.connection.last_up.has_value(), row.remembers) << row.tries_own << row.remains;
    async::test::run(loop, connection.close());
    async::test::run(loop, scope.close());
  }
}

}  // namespace
}  // namespace etcdmon::collect
