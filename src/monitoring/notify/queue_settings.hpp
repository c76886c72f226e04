// notify/queue_settings.hpp: the configuration section `queue`: where notifications wait until they
// are sent.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/secret.hpp"
#include "config/schema.hpp"
#include "net/endpoint.hpp"
#include "notify/client_tls.hpp"

namespace etcdmon::notify {

struct RedisSettings {
  std::string url = "redis://127.0.0.1:6379";
  std::string username;
  Secret password;
  std::string prefix = "etcdmon";
  std::string monitor;  ///< name of this monitor; empty: a generated one, kept in state.db
  std::chrono::milliseconds deliver_after{30'000};
  ClientTlsOptions tls;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

enum class QueueType : std::uint8_t { kSqlite, kRedis };

struct QueueSettings {
  QueueType type = QueueType::kSqlite;
  RedisSettings redis;

  static const config::Schema& schema();
};

struct RedisAddress {
  net::Endpoint endpoint;
  std::uint32_t database = 0;

  bool operator==(const RedisAddress&) const = default;
};
/// "redis://host:6379/0", "rediss://host" for TLS, or "host:6379".
/// Errors: kInvalidArgument, without the text where it may hold a login.
Result<RedisAddress> parse_redis_url(std::string_view url);

}  // namespace etcdmon::notify
