// store/detail/redis_client.hpp: sends commands to Redis over one connection.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/event.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/secret.hpp"
#include "net/stream.hpp"

namespace etcdmon::store::detail {

/// A reply of Redis; an array has nested replies.
struct RedisReply {
  enum class Kind : std::uint8_t { kNothing, kText, kNumber, kList, kError };
  Kind kind = Kind::kNothing;
  std::string text;
  std::int64_t number = 0;
  std::vector<RedisReply> list;
};

struct RedisClientOptions {
  net::Endpoint endpoint;
  std::shared_ptr<net::TlsContext> tls{};
  std::string user{};  ///< empty: the default user
  Secret password{};
  std::uint32_t database = 0;
  std::chrono::milliseconds timeout{2'000};  ///< for each command, and for connecting before it
};

/// Where a Redis Cluster wants a command to be sent.
struct RedisRedirect {
  std::string host;  ///< empty: the host that sent the reply
  std::uint16_t port = 0;
  bool only_once = false;  ///< "ASK": the slot is still being moved

  bool operator==(const RedisRedirect&) const = default;
};
/// `message` is an error reply. nullopt: it is no redirection.
std::optional<RedisRedirect> redirect_in(std::string_view message);

/// Connects and logs in before the first command. Closes the connection after a timeout or a
/// connection error, so that a late reply is not taken for that of the next command. Follows the
/// redirections of a Redis Cluster, and connects again if the server has become a replica.
///
/// Threads:  the loop only. Commands of several coroutines are sent one after the other.
/// Cancel:   closes the connection.
class RedisClient {
 public:
  RedisClient(net::Resolver& resolver, RedisClientOptions options);
  ~RedisClient();
  RedisClient(const RedisClient&) = delete;
  RedisClient& operator=(const RedisClient&) = delete;

  /// Errors: kUnavailable and kDeadlineExceeded: Redis does not answer; kUnauthenticated,
  /// kPermissionDenied: the login or the ACL; kResourceExhausted: its memory is full (OOM);
  /// kInternal: any other error, with the message of Redis.
  Task<Result<RedisReply>> run(std::vector<std::string> command);

 private:
  struct Connection;
  class ConnectionLock;

  struct Attempt {
    Result<RedisReply> reply;
    bool again = false;  ///< another server has to be asked
  };
  Task<Attempt> try_once(const std::vector<std::string>& command, Deadline deadline);
  /// True: `message` names another server, or this one has become a replica.
  bool must_reconnect(const std::string& message);
  net::Endpoint endpoint() const;
  Task<Result<void>> connect(Deadline deadline);
  /// Error replies are errors.
  Task<Result<void>> prepare(std::vector<std::string> command, Deadline deadline);
  Task<Result<RedisReply>> exchange(std::vector<std::string> command, Deadline deadline);

  net::Resolver& resolver_;
  RedisClientOptions options_;
  std::optional<RedisRedirect> redirect_;  ///< to the server that has the keys
  std::unique_ptr<Connection> connection_;
  async::Event free_;
  bool busy_ = false;
};

/// `message` is an error reply: "WRONGPASS …", "NOSCRIPT …".
Error redis_error(std::string_view message);

}  // namespace etcdmon::store::detail
