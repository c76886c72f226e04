#include "etcd/detail/login_turns.hpp"

#include <algorithm>

namespace etcdmon::etcd {

namespace {

constexpr std::chrono::seconds kTurnLength{2};

}  // namespace

LoginTurns::Turn::Turn(LoginTurns& turns, const std::string& address)
    : turns_(turns), entry_(turns.in_progress_.insert(address)) {
  turns_.last_began_ = std::chrono::steady_clock::now();
}

LoginTurns::Turn::~Turn() {
  turns_.in_progress_.erase(entry_);
  turns_.ended_.set();
}

Task<bool> LoginTurns::wait(std::string address, const std::string& token, Deadline deadline) {
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): another login changes `token`
  const auto before = token;
  while (!in_progress_.empty() && token == before) {
    const auto now = std::chrono::steady_clock::now();
    const auto turn = in_progress_.contains(address) ? Deadline::max() : last_began_ + kTurnLength;
    if (now >= deadline) co_return false;
    if (now >= turn) break;
    ended_.reset();
    static_cast<void>(co_await ended_.wait_until(std::min(turn, deadline)));
  }
  co_return true;
}

}  // namespace etcdmon::etcd
