#include "store/redis/redis_locks.hpp"

#include <random>
#include <utility>

#include <fmt/format.h>

#include "os/machine.hpp"
#include "store/detail/redis_client.hpp"
#include "store/detail/redis_scripts.hpp"

namespace etcdmon::store {

namespace {

constexpr char kAfterName = '#';

// Differs after each start: a monitor that was killed in the middle of a change must not continue
// as if it had seen the end of it.
std::string holder_name(const std::string& monitor) {
  std::random_device random;
  return fmt::format("{}{}{:08x}", monitor.empty() ? os::host_name() : monitor, kAfterName,
                     random());
}

}  // namespace

struct RedisLocks::State {
  State(net::Resolver& resolver, const RedisOutboxOptions& options)
      : prefix(fmt::format("{{{}}}:lock:", options.prefix)),
        monitor(holder_name(options.monitor)),
        client(resolver, {.endpoint = options.endpoint,
                          .tls = options.tls,
                          .user = options.user,
                          .password = options.password,
                          .database = options.database}) {}

  std::string prefix;
  std::string monitor;
  detail::RedisClient client;
};

RedisLocks::RedisLocks(net::Resolver& resolver, const RedisOutboxOptions& options)
    : state_(std::make_unique<State>(resolver, options)) {}
RedisLocks::~RedisLocks() = default;

Task<Result<LockState>> RedisLocks::run(std::string action, std::string name, std::string text) {
  const auto lock = state_->prefix + name;
  constexpr std::chrono::milliseconds kLeaseTime = kLease;
  std::vector<std::string> command = {"EVAL",
                                      detail::kLockScript,
                                      "3",
                                      lock,
                                      lock + ":record",
                                      lock + ":requests",
                                      std::move(action),
                                      state_->monitor,
                                      std::to_string(kLeaseTime.count()),
                                      std::move(text)};
  auto running = state_->client.run(std::move(command));
  const auto reply = co_await std::move(running);
  if (!reply) co_return reply.error();
  const auto& list = reply->list;
  if (list.size() < 3)
    co_return Error{ErrorCode::kDataLoss, "Redis has a lock that etcd-monitor did not write"};
  LockState lock_state{.is_held = list[0].number == 1,
                       .holder = list[1].text.substr(0, list[1].text.rfind(kAfterName)),
                       .record = list[2].text};
  for (std::size_t i = 3; i < list.size(); ++i) lock_state.requests.push_back(list[i].text);
  co_return lock_state;
}

Task<Result<LockState>> RedisLocks::take(std::string name) {
  return run("take", std::move(name), {});
}
Task<Result<LockState>> RedisLocks::write(std::string name, std::string record) {
  return run("write", std::move(name), std::move(record));
}
Task<Result<LockState>> RedisLocks::ask(std::string name, std::string request) {
  return run("ask", std::move(name), std::move(request));
}
Task<Result<void>> RedisLocks::release(std::string name) {
  const auto released = co_await run("release", std::move(name), {});
  if (!released) co_return released.error();
  co_return Result<void>{};
}

}  // namespace etcdmon::store
