// Runs the command that finds the busiest client, on real connections.
#include <array>
#include <chrono>
#include <future>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/words/advice/clients.hpp"
#include "alert/words/advice/testing/advised_cluster.hpp"
#include "kit/command.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using boost::asio::ip::make_address;
using boost::asio::ip::tcp;
using testing::ContainsRegex;

void transfer(tcp::socket& from, tcp::socket& to, int kilobytes) {
  std::array<char, 1'000> bytes{};
  for (int i = 0; i < kilobytes; ++i) {
    boost::asio::write(from, boost::asio::buffer(bytes));
    boost::asio::read(to, boost::asio::buffer(bytes));
  }
}

struct ClientConnection {
  tcp::socket client;
  tcp::socket member;

  ClientConnection(tcp::acceptor& listener, const char* address)
      : client(listener.get_executor(), {make_address(address), 0}),
        member(listener.get_executor()) {
    client.connect(listener.local_endpoint());
    listener.accept(member);
    client.set_option(tcp::no_delay(true));
    member.set_option(tcp::no_delay(true));
  }
};

TEST(BusiestClient, IsFoundByItsPresentTraffic) {
  boost::asio::io_context io;
  tcp::acceptor listener(io, {make_address("127.0.0.1"), 0});
  ClientConnection idle(listener, "127.0.0.2");
  std::array writer{ClientConnection(listener, "127.0.0.3"),
                    ClientConnection(listener, "127.0.0.3")};
  ClientConnection watcher(listener, "127.0.0.4");
  ClientConnection lister(listener, "127.0.0.5");
  transfer(idle.member, idle.client, 10'000);
  transfer(idle.client, idle.member, 10'000);

  AdvisedCluster cluster;
  cluster["s1"].url = fmt::format("http://127.0.0.1:{}", listener.local_endpoint().port());
  const auto start = [&cluster](ClientLoad load) {
    const auto command = find_busiest_client(cluster.facts, load).script.lines;
    // Its second line reads the member's log.
    return std::async(std::launch::async, [line = command.substr(0, command.find('\n'))] {
      return kit::run_checked({"sh", "-c", line});
    });
  };
  auto requests = start(ClientLoad::kRequests);
  auto reads = start(ClientLoad::kLargeReads);
  std::optional<ClientConnection> script;
  for (int round = 0; requests.wait_for(50ms) != std::future_status::ready; ++round) {
    if (round == 20) {
      auto& opened = script.emplace(listener, "127.0.0.6");
      transfer(opened.member, opened.client, 10);
    }
    if (round == 60) script.reset();
    for (auto& each : writer) transfer(each.client, each.member, 5);
    transfer(watcher.member, watcher.client, 20);
    transfer(lister.member, lister.client, 200);
  }
  const auto by_requests = requests.get();
  EXPECT_THAT(
      by_requests,
      ContainsRegex("^127.0.0.5 sends 0 B/s, receives [1-9][0-9]+ B/s, connections: 1\n"
                    "127.0.0.3 sends [1-9][0-9]+ B/s, receives 0 B/s, connections: 2\n127.0.0.4 "));
  EXPECT_THAT(by_requests, ContainsRegex("127.0.0.2 sends 0 B/s, receives 0 B/s, connections: 1"));
  EXPECT_THAT(by_requests, ContainsRegex("127.0.0.6 sends 0 B/s, receives [1-9]"));
  EXPECT_THAT(reads.get(), ContainsRegex("^127.0.0.5 [^\n]*\n127.0.0.4 "));
}

}  // namespace
}  // namespace etcdmon::alert
