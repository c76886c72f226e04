#include "net/detail/address_race.hpp"

#include <algorithm>
#include <list>
#include <memory>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "async/event.hpp"
#include "net/detail/socket_error.hpp"
#include "os/platform.hpp"
#include "os/socket.hpp"

namespace etcdmon::net::detail {

namespace {

using asio::ip::tcp;

// The value that RFC 8305 recommends. This machine answers at once, or not at all.
constexpr std::chrono::milliseconds kHeadStart{250};
constexpr std::chrono::milliseconds kLoopbackHeadStart{10};

// How informative an error is, if several addresses failed in different ways.
int weight_of(Cause cause) {
  switch (cause) {
    case Cause::kReset:
      return 4;
    case Cause::kRefused:
      return 3;
    case Cause::kTimeout:
      return 2;
    case Cause::kUnreachable:
      return 1;
    default:
      return 0;
  }
}

// "connect etcd-1.example:2379 (10.0.0.5:2379)", without the second part if it adds nothing.
std::string describe(const Endpoint& endpoint, const tcp::endpoint& address) {
  const auto authority = endpoint.authority();
  const auto numeric = to_string(address);
  if (authority == numeric) return "connect " + numeric;
  return fmt::format("connect {} ({})", authority, numeric);
}

// After connecting, epoll would report the socket as writable at each later wait. Registering it
// again avoids half of all wake-ups.
Result<Socket> registered_again(Socket socket, const tcp::endpoint& peer,
                                const std::string& doing) {
  if (os::kPlatform != os::Platform::kLinux) return socket;
  boost::system::error_code failure;
  const auto descriptor = socket.release(failure);
  if (failure) return socket_error(doing, failure.value());
  Socket fresh(socket.get_executor());
  fresh.assign(peer.protocol(), descriptor, failure);
  if (failure) {
    os::close_socket(static_cast<int>(descriptor));
    return socket_error(doing, failure.value());
  }
  boost::system::error_code ignored;
  fresh.non_blocking(true, ignored);
  return fresh;
}

// The attempts to connect to one endpoint. Their handlers share its state, since they are called
// even after the race was cancelled.
class AddressRace {
 public:
  explicit AddressRace(const Endpoint& endpoint) : endpoint_(endpoint) {}
  ~AddressRace() {
    boost::system::error_code ignored;
    for (auto& attempt : state_->attempts) attempt.socket.close(ignored);
  }
  AddressRace(const AddressRace&) = delete;
  AddressRace& operator=(const AddressRace&) = delete;

  void begin(const Executor& executor, const tcp::endpoint& address) {
    auto& attempt = state_->attempts.emplace_back(Attempt{Socket(executor), address});
    boost::system::error_code failure;
    attempt.socket.open(address.protocol(), failure);
    if (failure) {
      attempt.result = failure;
      return;
    }
    prepare(attempt.socket);
    if (address.address().is_loopback())
      os::report_refusal_at_once(static_cast<os::SocketHandle>(attempt.socket.native_handle()));
    attempt.socket.async_connect(address,
                                 [state = state_, &attempt](boost::system::error_code result) {
                                   attempt.result = result;
                                   state->changed.set();
                                 });
  }

  // Returns when an attempt has succeeded, when all have failed, or at `until`.
  Task<> wait(SteadyTime until) {
    const auto is_pending = [](const Attempt& attempt) { return !attempt.result; };
    while (winner() == nullptr && std::ranges::any_of(state_->attempts, is_pending)) {
      state_->changed.reset();
      const bool has_changed = co_await state_->changed.wait_until(until);
      if (!has_changed) break;
    }
  }

  bool is_won() const { return winner() != nullptr; }

  Result<Connected> finish() {
    auto* const won = winner();
    if (won == nullptr) return most_informative_error();
    auto doing = describe(endpoint_, won->address);
    ETCDMON_TRY(auto socket, registered_again(std::move(won->socket), won->address, doing));
    return Connected{std::move(socket), won->address, std::move(doing)};
  }

 private:
  struct Attempt {
    Socket socket;
    tcp::endpoint address;
    std::optional<boost::system::error_code> result{};  // nullopt: no answer yet
  };
  struct State {
    std::list<Attempt> attempts;
    async::Event changed;
  };

  Attempt* winner() const {
    const auto found = std::ranges::find_if(state_->attempts, [](const Attempt& each) {
      return each.result && !each.result->failed();
    });
    return found == state_->attempts.end() ? nullptr : &*found;
  }

  Error most_informative_error() const {
    Error best{ErrorCode::kUnavailable, "", Cause::kNone};
    for (const auto& attempt : state_->attempts) {
      const auto doing = describe(endpoint_, attempt.address);
      auto error = attempt.result ? socket_error(doing, attempt.result->value())
                                  : timeout_error(doing, "no response in time");
      if (best.cause == Cause::kNone || weight_of(error.cause) > weight_of(best.cause))
        best = std::move(error);
    }
    return best;
  }

  const Endpoint& endpoint_;
  std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace

Task<Result<Connected>> race_addresses(const Endpoint& endpoint,
                                       std::vector<tcp::endpoint> addresses, Deadline deadline) {
  const Executor executor = co_await asio::this_coro::executor;
  AddressRace race(endpoint);
  for (const auto& address : addresses) {
    race.begin(executor, address);
    const auto head_start = address.address().is_loopback() ? kLoopbackHeadStart : kHeadStart;
    const Deadline next = std::chrono::steady_clock::now() + head_start;
    const Deadline until = &address == &addresses.back() ? deadline : std::min(next, deadline);
    co_await race.wait(until);
    if (race.is_won() || std::chrono::steady_clock::now() >= deadline) break;
  }
  co_return race.finish();
}

}  // namespace etcdmon::net::detail
