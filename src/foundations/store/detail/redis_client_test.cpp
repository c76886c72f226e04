#include "store/detail/redis_client.hpp"

#include <gtest/gtest.h>

namespace etcdmon::store::detail {
namespace {

TEST(RedisReplies, NameTheServerThatHasTheKeys) {
  struct Row {
    const char* message;
    std::optional<RedisRedirect> redirect;
  };
  const Row rows[] = {
      {"MOVED 3999 127.0.0.1:6381", RedisRedirect{"127.0.0.1", 6381, false}},
      {"MOVED 3999 redis-2.example.com:6379", RedisRedirect{"redis-2.example.com", 6379, false}},
      {"MOVED 3999 ::1:6381", RedisRedirect{"::1", 6381, false}},
      {"MOVED 3999 :6381", RedisRedirect{"", 6381, false}},
      {"ASK 3999 10.0.0.2:6379", RedisRedirect{"10.0.0.2", 6379, true}},
      {"MOVED 3999", std::nullopt},
      {"MOVED 3999 host:0", std::nullopt},
      {"MOVED 3999 host:x", std::nullopt},
      {"ERR MOVED 3999 127.0.0.1:6381", std::nullopt},
  };
  for (const auto& row : rows) EXPECT_EQ(redirect_in(row.message), row.redirect) << row.message;
}

TEST(RedisReplies, ErrorsHaveACode) {
  struct Row {
    const char* message;
    ErrorCode code;
  };
  const Row rows[] = {
      {"WRONGPASS invalid username-password pair", ErrorCode::kUnauthenticated},
      {"NOAUTH Authentication required.", ErrorCode::kUnauthenticated},
      {"NOPERM this user has no permissions to run the 'eval' command",
       ErrorCode::kPermissionDenied},
      {"OOM command not allowed when used memory > 'maxmemory'.", ErrorCode::kResourceExhausted},
      {"READONLY You can't write against a read only replica.", ErrorCode::kUnavailable},
      {"ERR Error running script (call to f_1): @user_script:7: -READONLY You can't write against "
       "a read only replica.",
       ErrorCode::kUnavailable},
      {"MISCONF Redis is configured to save RDB snapshots", ErrorCode::kUnavailable},
      {"NOREPLICAS Not enough good replicas to write.", ErrorCode::kUnavailable},
      {"TRYAGAIN Multiple keys request during rehashing of slot", ErrorCode::kUnavailable},
      {"ERR unknown command", ErrorCode::kInternal},
  };
  for (const auto& row : rows) EXPECT_EQ(redis_error(row.message).code, row.code) << row.message;
}

}  // namespace
}  // namespace etcdmon::store::detail
