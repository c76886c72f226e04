#include "kit/fault_proxy.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <list>
#include <memory>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

#include "async/task_scope.hpp"
#include "kit/loop_thread.hpp"
#include "launcher/reserved_port.hpp"

namespace etcdmon::kit {

namespace {

using namespace std::chrono_literals;
using asio::ip::tcp;
using Socket = asio::basic_stream_socket<tcp, Executor>;
using Acceptor = asio::basic_socket_acceptor<tcp, Executor>;
using Steady = std::chrono::steady_clock;

constexpr std::size_t kMostQueued = 1U << 20U;

struct Faults {
  std::chrono::nanoseconds delay{0};
  bool paused = false;
  bool cut = false;
  std::size_t slice = 0;
  std::size_t bandwidth = 0;
};

struct Chunk {
  Steady::time_point due;
  std::string data;  // empty: the end
};

// One direction of a connection.
struct Flow {
  std::deque<Chunk> queue;
  std::size_t queued = 0;
  async::Event changed;
  bool ended = false;

  void push(Chunk chunk) {
    queued += chunk.data.size();
    queue.push_back(std::move(chunk));
    changed.set();
  }
};

struct ProxiedConnection {
  ProxiedConnection(Socket accepted, Executor executor)
      : client(std::move(accepted)), target(executor) {}

  Socket client;
  Socket target;
  Flow up;
  Flow down;
  Steady::time_point last_traffic = Steady::now();
  bool http2 = false;
  bool half_open = false;
  bool dropped = false;  // its coroutines end
};
using ConnectionPtr = std::shared_ptr<ProxiedConnection>;

tcp::endpoint endpoint_of(const std::string& target) {
  const auto scheme = target.find("://");
  const auto rest = scheme == std::string::npos ? target : target.substr(scheme + 3);
  const auto colon = rest.rfind(':');
  boost::system::error_code error;
  const auto address = asio::ip::make_address(rest.substr(0, colon), error);
  if (error || colon == std::string::npos) {
    throw std::runtime_error("not an address and port: " + target);
  }
  return {address, static_cast<std::uint16_t>(std::stoi(rest.substr(colon + 1)))};
}

void close(Socket& socket, FaultProxy::CloseBy how) {
  boost::system::error_code ignored;
  if (how == FaultProxy::CloseBy::kReset) {
    socket.set_option(asio::socket_base::linger(true, 0), ignored);
  }
  socket.close(ignored);
}

}  // namespace

struct FaultProxy::State {
  explicit State(const std::string& to)
      : target(endpoint_of(to)), acceptor(thread.executor()), scope(thread.executor(), Logger{}) {
    auto taken = launcher::ReservedPort::take("127.0.0.1");
    if (!taken) throw std::runtime_error(taken.error().message);
    reserved = *std::move(taken);
  }

  // Only the proxy's thread uses the following members.
  LoopThread thread;
  tcp::endpoint target;
  launcher::ReservedPort reserved;
  Acceptor acceptor;
  std::list<ConnectionPtr> connections;
  Faults up;
  Faults down;
  bool ignoring = false;
  std::chrono::nanoseconds idle{0};
  CloseBy idle_close = CloseBy::kReset;
  Counts counts;
  async::Event faults_changed;
  async::TaskScope scope;

  void listen() {
    if (acceptor.is_open()) return;
    const tcp::endpoint here(asio::ip::address_v4::loopback(), reserved.number());
    acceptor.open(here.protocol());
    acceptor.set_option(asio::socket_base::reuse_address(true));
    acceptor.bind(here);
    acceptor.listen();
    scope.spawn("accept", accept());
  }

  Task<> accept() {
    for (;;) {
      Socket client(thread.executor());
      auto [error] = co_await acceptor.async_accept(client, as_result);
      if (error == asio::error::operation_aborted || error == asio::error::bad_descriptor)
        co_return;
      if (error) continue;
      ++counts.accepted;
      auto connection = std::make_shared<ProxiedConnection>(std::move(client), thread.executor());
      connections.push_back(connection);
      if (!ignoring) scope.spawn("connection", open(connection));
    }
  }

  Task<> open(ConnectionPtr connection) {
    auto [error] = co_await connection->target.async_connect(target, as_result);
    if (error) {
      drop(connection, CloseBy::kReset);
      co_return;
    }
    boost::system::error_code ignored;
    connection->client.set_option(tcp::no_delay(true), ignored);
    connection->target.set_option(tcp::no_delay(true), ignored);
    connection->client.non_blocking(true, ignored);
    connection->target.non_blocking(true, ignored);
    scope.spawn("read up", read(connection, connection->client, connection->up, up));
    scope.spawn("write up",
                write(connection, connection->target, connection->up, up, counts.to_target));
    scope.spawn("read down", read(connection, connection->target, connection->down, down));
    scope.spawn("write down",
                write(connection, connection->client, connection->down, down, counts.to_client));
  }

  Task<> read(ConnectionPtr connection, Socket& from, Flow& flow, const Faults& faults) {
    std::array<char, 65536> buffer;
    for (;;) {
      while (!connection->dropped && (faults.paused || flow.queued > kMostQueued)) {
        co_await faults_changed.wait();
      }
      auto [not_readable] = co_await from.async_wait(Socket::wait_read, as_result);
      if (not_readable) break;
      if (faults.paused) continue;
      boost::system::error_code error;
      const auto size = from.read_some(asio::buffer(buffer), error);
      if (error == asio::error::would_block) continue;
      if (error && error != asio::error::eof) break;
      connection->last_traffic = Steady::now();
      connection->http2 =
          connection->http2 || std::string_view(buffer.data(), size).starts_with("PRI * HTTP/2");
      if (!faults.cut && !connection->half_open) {
        flow.push({Steady::now() + faults.delay, std::string(buffer.data(), size)});
      }
      if (error) co_return;
    }
    // Forwards a reset, unless this direction is cut.
    if (!faults.cut && !connection->half_open) drop(connection, CloseBy::kReset);
  }

  Task<> write(ConnectionPtr connection, Socket& to, Flow& flow, const Faults& faults,
               std::uint64_t& count) {
    for (;;) {
      while (flow.queue.empty()) {
        if (connection->dropped) co_return;
        flow.changed.reset();
        co_await flow.changed.wait();
      }
      const Chunk chunk = std::move(flow.queue.front());
      flow.queue.pop_front();
      co_await async::sleep_until(chunk.due);
      if (chunk.data.empty()) break;
      std::string_view rest = chunk.data;
      while (!rest.empty() && !faults.cut && !connection->half_open) {
        const auto piece = rest.substr(0, piece_size(faults));
        auto [error, size] = co_await asio::async_write(to, asio::buffer(piece), as_result);
        if (error) co_return;
        count += size;
        rest.remove_prefix(size);
        if (faults.bandwidth > 0)
          co_await async::sleep_for(size * 1'000'000'000ns / faults.bandwidth);
        // Makes the next piece a separate packet, and a separate read.
        if (faults.slice > 0 && !rest.empty()) co_await async::sleep_for(200us);
      }
      flow.queued -= chunk.data.size();
      wake();
    }
    boost::system::error_code ignored;
    to.shutdown(Socket::shutdown_send, ignored);
    flow.ended = true;
    if (connection->up.ended && connection->down.ended) drop(connection, CloseBy::kFin);
  }

  static std::size_t piece_size(const Faults& faults) {
    std::size_t most = std::string::npos;
    if (faults.slice > 0) most = faults.slice;
    if (faults.bandwidth > 0)
      most = std::min(most, std::max<std::size_t>(1, faults.bandwidth / 50));
    return most;
  }

  Task<> watch_idle() {
    for (;;) {
      co_await async::sleep_for(5ms);
      if (idle == 0ns) continue;
      const auto before = Steady::now() - idle;
      const auto all = connections;
      for (const auto& connection : all) {
        if (connection->last_traffic < before) drop(connection, idle_close);
      }
    }
  }

  void drop(const ConnectionPtr& connection, CloseBy how) {
    close(connection->client, how);
    close(connection->target, how);
    connections.remove(connection);
    connection->dropped = true;
    connection->up.changed.set();
    connection->down.changed.set();
    wake();
  }

  // Waiting coroutines check their condition again.
  void wake() {
    faults_changed.set();
    faults_changed.reset();
  }

  template <class Change>
  void change(Direction direction, Change apply) {
    thread.call([&] {
      if (direction != Direction::kToClient) apply(up);
      if (direction != Direction::kToTarget) apply(down);
      wake();
    });
  }

  void drop_all(CloseBy how) {
    thread.call([&] {
      const auto all = connections;
      for (const auto& connection : all) drop(connection, how);
    });
  }
};

FaultProxy::FaultProxy(const std::string& target) : state_(std::make_unique<State>(target)) {
  state_->thread.call([this] {
    state_->listen();
    state_->scope.spawn("idle", state_->watch_idle());
  });
}

FaultProxy::~FaultProxy() {
  state_->drop_all(CloseBy::kReset);
  state_->thread.call([this] { state_->acceptor.close(); });
  state_->thread.run(state_->scope.close());
}

std::uint16_t FaultProxy::port() const {
  return state_->reserved.number();
}
std::string FaultProxy::address() const {
  return "127.0.0.1:" + std::to_string(port());
}

FaultProxy::Counts FaultProxy::counts() const {
  return state_->thread.call([this] {
    auto counts = state_->counts;
    counts.open = static_cast<int>(state_->connections.size());
    return counts;
  });
}

void FaultProxy::set_target(const std::string& target) {
  state_->thread.call([&] { state_->target = endpoint_of(target); });
}

void FaultProxy::delay(Direction direction, std::chrono::nanoseconds time) {
  state_->change(direction, [time](Faults& faults) { faults.delay = time; });
}
void FaultProxy::stop_reading(Direction direction) {
  state_->change(direction, [](Faults& faults) { faults.paused = true; });
}
void FaultProxy::cut(Direction direction) {
  state_->change(direction, [](Faults& faults) { faults.cut = true; });
}
void FaultProxy::slice(Direction direction, std::size_t bytes) {
  state_->change(direction, [bytes](Faults& faults) { faults.slice = bytes; });
}
void FaultProxy::bandwidth(Direction direction, std::size_t bytes_per_second) {
  state_->change(direction, [=](Faults& faults) { faults.bandwidth = bytes_per_second; });
}

void FaultProxy::close_idle_after(std::chrono::nanoseconds idle, CloseBy how) {
  state_->thread.call([&] {
    state_->idle = idle;
    state_->idle_close = how;
  });
}

void FaultProxy::refuse() {
  state_->thread.call([this] { state_->acceptor.close(); });
}

void FaultProxy::ignore() {
  state_->thread.call([this] { state_->ignoring = true; });
}

void FaultProxy::heal() {
  state_->change(Direction::kBoth, [](Faults& faults) { faults = {}; });
  state_->thread.call([this] {
    state_->ignoring = false;
    state_->idle = 0ns;
    state_->listen();
  });
}

void FaultProxy::reset_all() {
  state_->drop_all(CloseBy::kReset);
}
void FaultProxy::close_all() {
  state_->drop_all(CloseBy::kFin);
}

void FaultProxy::goaway() {
  // The highest stream id and no error. It cannot split another frame, since servers send whole
  // frames.
  constexpr std::string_view kFrame("\0\0\x08\x07\0\0\0\0\0\x7f\xff\xff\xff\0\0\0\0", 17);
  state_->thread.call([&] {
    for (const auto& connection : state_->connections)
      if (connection->http2) connection->down.push({Steady::now(), std::string(kFrame)});
  });
}

void FaultProxy::half_open() {
  state_->thread.call([this] {
    for (const auto& connection : state_->connections) {
      connection->half_open = true;
      close(connection->target, CloseBy::kReset);
    }
  });
}

}  // namespace etcdmon::kit
