#include "os/socket.hpp"

#include <array>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <gtest/gtest.h>

#include "os/poller.hpp"

namespace etcdmon::os {

namespace {

using namespace std::chrono_literals;
using boost::asio::ip::tcp;

struct Sockets : testing::Test {
  void SetUp() override {
    prepare_listener(static_cast<SocketHandle>(listener.native_handle()));
    listener.bind({boost::asio::ip::address_v4::loopback(), 0});
    listener.listen();
    client.connect(listener.local_endpoint());
    listener.accept(server);
    client.non_blocking(true);
    handle = static_cast<SocketHandle>(client.native_handle());
  }

  boost::asio::io_context loop;
  tcp::acceptor listener{loop, tcp::v4()};
  tcp::socket client{loop};
  tcp::socket server{loop};
  SocketHandle handle = -1;
};

TEST_F(Sockets, ASecondServerCannotTakeThePort) {
  tcp::acceptor second(loop, tcp::v4());
  prepare_listener(static_cast<SocketHandle>(second.native_handle()));
  boost::system::error_code error;
  second.bind(listener.local_endpoint(), error);
  EXPECT_EQ(native_error(error.value()), std::errc::address_in_use);
}

TEST_F(Sockets, ThePollerReportsRoomAndTheEnd) {
  Poller poller;
  ASSERT_TRUE(poller.watch(handle, 7));
  ASSERT_EQ(poller.wait(10s).size(), 1U);
  EXPECT_TRUE(poller.wait(0s).empty());
  std::string bytes(65'536, 'x');
  EXPECT_TRUE(receive(handle, bytes.data(), 1).would_block);
  std::size_t unread = 0;
  while (const auto sent = send(handle, bytes.data(), bytes.size()).bytes) unread += sent;
  poller.wait_for_room(handle);
  while (unread > 0) unread -= server.read_some(boost::asio::buffer(bytes));
  EXPECT_EQ(poller.wait(10s).size(), 1U);
  server.close();
  const auto events = poller.wait(10s);
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(events[0].tag, 7U);
  poller.forget(handle);
  client.close();
  EXPECT_TRUE(poller.wait(0s).empty());
}

TEST_F(Sockets, AWakerEndsAWait) {
  const Waker waker;
  std::array waits{SocketWait{handle}, SocketWait{waker.handle()}};
  waker.wake();
  EXPECT_TRUE(wait_for_sockets(waits, 10s));
  EXPECT_TRUE(!waits[0].is_ready && waits[1].is_ready);
  waker.reset();
  EXPECT_FALSE(wait_for_sockets(waits, 0s));
}

}  // namespace

}  // namespace etcdmon::os
