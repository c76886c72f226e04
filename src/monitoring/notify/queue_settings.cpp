#include "notify/queue_settings.hpp"

#include <array>
#include <charconv>
#include <utility>

#include <fmt/format.h>

template <>
struct etcdmon::config::EnumNames<etcdmon::notify::QueueType> {
  using Type = etcdmon::notify::QueueType;
  static constexpr std::array kNames{std::pair<std::string_view, Type>{"sqlite", Type::kSqlite},
                                     std::pair<std::string_view, Type>{"redis", Type::kRedis}};
};

namespace etcdmon::notify {

using config::field;
using config::Schema;
using config::ValidationError;
using config::ValueError;
using namespace std::chrono_literals;

namespace {

constexpr std::uint16_t kRedisPort = 6379;
constexpr std::uint32_t kMostDatabases = 1'024;

Error wrong(std::string message) {
  return {ErrorCode::kInvalidArgument, std::move(message), Cause::kLocal};
}

ValueError url_error(const std::string& url) {
  const auto address = parse_redis_url(url);
  return address ? std::nullopt : ValueError(address.error().message);
}

// Braces and colons are delimiters in the keys of Redis.
ValueError word_error(const std::string& word) {
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  if (word.size() <= 63 && word.find_first_not_of(kAllowed) == std::string::npos)
    return std::nullopt;
  return "use at most 63 letters, digits, dots, dashes and underscores";
}

ValueError prefix_error(const std::string& prefix) {
  return prefix.empty() ? ValueError("must not be empty") : word_error(prefix);
}

}  // namespace

Result<RedisAddress> parse_redis_url(std::string_view url) {
  if (url.find('@') != std::string_view::npos)
    return wrong("the URL must not contain credentials: use `username` and `password`");
  RedisAddress address;
  auto rest = url;
  for (const auto& [scheme, tls] : {std::pair<std::string_view, bool>{"redis://", false},
                                    std::pair<std::string_view, bool>{"rediss://", true}}) {
    if (!rest.starts_with(scheme)) continue;
    rest.remove_prefix(scheme.size());
    address.endpoint.tls = tls;
    break;
  }
  if (rest.find("://") != std::string_view::npos)
    return wrong(fmt::format("\"{}\" must begin with redis:// or rediss://", url));
  const auto slash = rest.find('/');
  if (slash != std::string_view::npos) {
    const auto number = rest.substr(slash + 1);
    const auto* const end = number.data() + number.size();
    const auto parsed = std::from_chars(number.data(), end, address.database);
    const bool fine = parsed.ec == std::errc{} && parsed.ptr == end;
    if (!number.empty() && (!fine || address.database >= kMostDatabases))
      return wrong(fmt::format("\"{}\" is not a valid database; use redis://host:6379/0", number));
    rest = rest.substr(0, slash);
  }
  auto endpoint = net::parse_endpoint(rest, kRedisPort);
  if (!endpoint) return std::move(endpoint).error();
  const bool tls = address.endpoint.tls;
  address.endpoint = *std::move(endpoint);
  address.endpoint.tls = tls;
  return address;
}

const Schema& RedisSettings::schema() {
  using T = RedisSettings;
  static const auto kSchema = Schema::of<T>(
      "Queue",
      {field(
           "url", &T::url,
           "URL of the server: redis://host:6379/0, or rediss://host:6379/0 for TLS. The number is "
           "the database.")
           .rule(url_error),
       field("username", &T::username, "User name (ACL). Empty: the default user."),
       field("password", &T::password, "Password of that user. Empty: no login."),
       field("prefix", &T::prefix,
             "Prefix of all keys. Monitors with the same prefix share their notifications.")
           .rule(prefix_error),
       field(
           "monitor", &T::monitor,
           "Name of this monitor, which must be unique. Empty: a generated name, kept in state.db.")
           .rule(word_error),
       field("deliver_after", &T::deliver_after,
             "How long notifications wait for Redis, or for a state.db that cannot be written, "
             "before they are sent without it.")
           .min(1s)
           .max(24h),
       field("tls", &T::tls, "TLS for rediss:// URLs.")});
  return kSchema;
}

std::vector<ValidationError> RedisSettings::check() const {
  std::vector<ValidationError> complaints;
  if (!username.empty() && password.empty()) complaints.push_back({"username", "needs `password`"});
  if (tls.cert_file.empty() != tls.key_file.empty())
    complaints.push_back({tls.cert_file.empty() ? "tls.key_file" : "tls.cert_file",
                          "the certificate and the key must be set together"});
  return complaints;
}

const Schema& QueueSettings::schema() {
  using T = QueueSettings;
  static const auto kSchema = Schema::of<T>(
      "Queue",
      {field("type", &T::type,
             "Where notifications wait until they are sent. sqlite: in state.db; redis: in a Redis "
             "server that several monitors share."),
       field("redis", &T::redis, "Connection to Redis.")});
  return kSchema;
}

}  // namespace etcdmon::notify
