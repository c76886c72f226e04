// bench/load/connection_pool.hpp: the connections of one load worker, which are reopened when they
// break.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "bench/http2/transport.hpp"
#include "bench/load/dialer.hpp"
#include "bench/load/shared_token.hpp"
#include "bench/spec.hpp"
#include "bench/workload/random.hpp"
#include "net/stream.hpp"
#include "os/poller.hpp"

namespace etcdmon::bench {

struct PooledConnection {
  enum class State : std::uint8_t {
    kDown,       ///< dialled again at `deadline`
    kDialing,    ///< by the Dialer
    kHandshake,  ///< until the server's SETTINGS, or `deadline`
    kUp,
  };
  State state = State::kDown;
  std::size_t endpoint = 0;  ///< index
  SteadyTime deadline;
  SteadyTime up_since;
  SteadyTime last_received;
  int attempts = 0;                    ///< since it was last up for a while
  bool unflushed = false;              ///< listed in ConnectionPool::unflushed_
  bool token_rejected = false;         ///< needs a new token, so it must be reopened
  std::uint64_t token_generation = 0;  ///< see SharedToken
  std::unique_ptr<net::Stream> stream;
  std::unique_ptr<Transport> transport;

  bool can_start_calls() const {
    return state == State::kUp && transport->state() == Transport::State::kUp && !token_rejected;
  }
};

struct ConnectionError {
  net::Endpoint endpoint;
  std::string message;

  bool operator==(const ConnectionError&) const = default;
};

struct ConnectionStats {
  std::uint64_t reconnects = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
  TransportCounts transport;
  std::vector<ConnectionError> errors;  ///< the first few different ones
};

class ConnectionEvents {
 public:
  virtual ~ConnectionEvents() = default;
  /// Called when a connection is up, and then at each tick while it is.
  virtual void on_connected(std::uint32_t connection) = 0;
  /// The number of watch streams on the connection. They never end by themselves.
  virtual std::size_t open_watches(std::uint32_t connection) const = 0;
};

struct ConnectionPoolOptions {
  const RunSpec& spec;
  std::vector<net::Endpoint> endpoints;  ///< assigned to the connections in turn
  std::uint32_t first = 0;               ///< number of the first connection in the whole run
  std::uint32_t size = 0;
  SharedToken* token = nullptr;  ///< nullptr: no authentication
  std::shared_ptr<net::TlsContext> tls;
  std::uint64_t random_seed = 0;
};

/// The event loop of a load worker: poll() waits for sockets and passes their data to the
/// transports.
///
/// Threads:  one.
/// Lifetime: close() before destruction.
class ConnectionPool {
 public:
  static constexpr Duration kTick = std::chrono::milliseconds(100);

  ConnectionPool(ConnectionPoolOptions options, CallEvents& calls, ConnectionEvents& events);

  /// Dials all connections.
  void open();
  bool is_opening() const;
  void close();

  PooledConnection& operator[](std::uint32_t index) { return connections_[index]; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(connections_.size()); }
  std::uint32_t open_count() const { return open_count_; }

  /// To be called after each use of the connection's transport: flush() then writes its output.
  void mark_unflushed(std::uint32_t index) {
    if (connections_[index].unflushed) return;
    connections_[index].unflushed = true;
    unflushed_.push_back(index);
  }
  void flush();

  /// Waits for events until `until` and processes them. Returns how long it waited.
  Duration poll(SteadyTime until);
  /// To be called at next_tick(): reopens, checks and closes connections.
  void tick(bool may_dial);
  SteadyTime next_tick() const { return next_tick_; }

  /// The time of the last event.
  SteadyTime now() const { return now_; }
  void update_now() { now_ = std::chrono::steady_clock::now(); }

  const std::optional<Error>& first_error() const { return first_error_; }
  ConnectionStats stats() const;

 private:
  void dial(std::uint32_t index);
  void on_dialled(std::uint32_t index, Result<std::unique_ptr<net::Stream>> stream);
  void start_handshake(std::uint32_t index, std::unique_ptr<net::Stream> stream);
  void on_events(const os::Poller::Event& event);
  void close_stream(PooledConnection& connection);
  /// `until_blocked`: continue after a short read. False: the connection has ended.
  bool read(std::uint32_t index, bool until_blocked);
  void write(PooledConnection& connection);
  void on_up(std::uint32_t index);
  void on_lost(PooledConnection& connection, const Error& why);
  void check(std::uint32_t index, bool may_dial);
  void check_open(std::uint32_t index);
  void add_error(const PooledConnection& connection, const Error& why);

  ConnectionPoolOptions options_;
  CallEvents& calls_;
  ConnectionEvents& events_;
  Dialer dialer_;
  os::Poller poller_;
  std::vector<PooledConnection> connections_;
  std::vector<std::uint32_t> unflushed_;
  std::unique_ptr<std::byte[]> read_buffer_;
  Random random_;
  SteadyTime now_;
  SteadyTime next_tick_;
  std::uint32_t open_count_ = 0;
  std::optional<Error> first_error_;
  ConnectionStats stats_;
};

}  // namespace etcdmon::bench
