#include "store/fleet/fleet_server.hpp"

#include <utility>

namespace etcdmon::store {

namespace {

// Notifications may be missing, if PostgreSQL is behind a pool of connections.
constexpr std::chrono::milliseconds kLookForRequests{1'000};
constexpr std::chrono::milliseconds kRetryExchangeAfter{200};

}  // namespace

FleetServer::FleetServer(Executor executor, PostgresOptions options, const Ownership& fleet,
                         Handler handler, const Logger& logger)
    : tables_(std::move(options)),
      fleet_(fleet),
      handler_(std::move(handler)),
      logger_(logger),
      scope_(executor, logger) {}

void FleetServer::start() {
  scope_.spawn("requests of standbys", run());
}

Task<> FleetServer::stop(Deadline deadline) {
  is_stopping_ = true;
  const auto running = running_;
  for (const auto& [id, reply] : running)
    if (reply->on_cancel_) reply->on_cancel_();
  while ((!running_.empty() || stored_ < added_) && std::chrono::steady_clock::now() < deadline) {
    if (stored_ < added_) tables_.wake();
    exchanged_.reset();
    static_cast<void>(co_await exchanged_.wait_until(deadline));
  }
  co_await scope_.close();
  co_await tables_.close(deadline);
}

Task<> FleetServer::run() {
  while (true) {
    const auto sent = added_;
    tables_.use_password(fleet_.password());
    auto requests = co_await tables_.exchange(is_stopping_ ? std::string() : fleet_.row().holder,
                                              std::exchange(unsent_, {}), kLookForRequests);
    // A stream ends at its receiver if a part was lost.
    stored_ = sent;
    exchanged_.set();
    if (!requests) {
      co_await async::sleep_for(kRetryExchangeAfter);
      continue;
    }
    for (auto& request : *requests) handle(std::move(request));
  }
}

void FleetServer::handle(FleetRequest request) {
  if (request.message.empty()) {
    const auto found = running_.find(request.id);
    if (found == running_.end()) return;
    const auto reply = found->second;
    reply->is_cancelled_ = true;
    if (reply->on_cancel_) reply->on_cancel_();
    return;
  }
  auto message = std::move(request.message);
  const auto id = request.id;
  auto reply = std::make_shared<Writer>(*this, std::move(request));
  running_.emplace(id, reply);
  scope_.spawn("request of a standby", answer(std::move(message), std::move(reply)));
}

Task<> FleetServer::answer(std::string message, std::shared_ptr<Writer> reply) {
  struct Ended {
    FleetServer& server;
    const std::string& id;
    ~Ended() { server.running_.erase(id); }
  };
  const Ended ended{*this, reply->id_};
  co_await handler_(std::move(message), *reply);
}

void FleetServer::Writer::write(std::string part, bool is_last) {
  if (is_cancelled_) return;
  server_.unsent_.push_back({.id = id_,
                             .receiver = receiver_,
                             .part = next_part_++,
                             .is_last = is_last,
                             .message = std::move(part)});
  ++server_.added_;
  server_.tables_.wake();
}

Task<bool> FleetServer::Writer::flush() {
  const auto last = server_.added_;
  while (server_.stored_ < last && !is_cancelled_) {
    // Else the exchange would wait for requests.
    server_.tables_.wake();
    server_.exchanged_.reset();
    co_await server_.exchanged_.wait();
  }
  co_return !is_cancelled_;
}

}  // namespace etcdmon::store
