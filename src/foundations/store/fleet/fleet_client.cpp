#include "store/fleet/fleet_client.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::store {

namespace {

using std::chrono::steady_clock;

constexpr std::size_t kMaxRequests = 1'024;
// Notifications may be missing, if PostgreSQL is behind a pool of connections.
constexpr std::chrono::milliseconds kLookForReplies{500};
constexpr std::chrono::milliseconds kReconnectAfter{200};

std::string new_request_id() {
  std::random_device random;
  return fmt::format("{:08x}{:08x}", random(), random());
}

}  // namespace

FleetClient::FleetClient(Executor executor, PostgresOptions options, std::string name,
                         const Logger& logger)
    : tables_(std::move(options)),
      name_(std::move(name)),
      logger_(logger),
      scope_(executor, logger) {}

void FleetClient::start() {
  scope_.spawn("requests to the active monitor", run());
}

Task<> FleetClient::stop(Deadline deadline) {
  co_await scope_.close();
  fail(false, "this monitor is stopping or taking over");
  co_await tables_.close(deadline);
}

Task<Result<FleetClient::Reply>> FleetClient::send(std::string message, Deadline deadline,
                                                   OnPart on_part) {
  if (scope_.stopping()) co_return Error{ErrorCode::kUnavailable, "this monitor is stopping"};
  if (requests_.size() >= kMaxRequests)
    co_return Error{
        ErrorCode::kResourceExhausted,
        fmt::format("{} requests are already waiting for the active monitor", requests_.size())};
  const auto id = new_request_id();
  const auto request = std::make_shared<Request>();
  request->on_part = std::move(on_part);
  // Also if the client disconnects while it waits.
  struct Forget {
    FleetClient& client;
    const std::string& id;
    const Request& request;
    ~Forget() {
      if (!request.has_more_parts()) client.requests_.erase(id);
    }
  };
  const Forget forget{*this, id, *request};
  requests_.emplace(id, request);
  unsent_.requests.push_back({.id = id, .sender = name_, .message = std::move(message)});
  changed_.set();
  tables_.wake();

  const auto taken_by = std::min(deadline, steady_clock::now() + ExchangeTables::kTakenWithin);
  const bool is_done = co_await request->done.wait_until(taken_by);
  if (!is_done) {
    // Finishes the request, unless the owner works on it.
    unsent_.withdrawn.push_back(id);
    changed_.set();
    tables_.wake();
    static_cast<void>(co_await request->done.wait_until(deadline));
  }
  if (request->outcome) co_return *request->outcome;
  co_return Error{ErrorCode::kDeadlineExceeded, "the request timed out"};
}

void FleetClient::cancel(const std::string& id) {
  requests_.erase(id);
  unsent_.requests.push_back({.id = id, .sender = name_});
  changed_.set();
  tables_.wake();
}

void FleetClient::on_new_owner() {
  fail(true, "another monitor has become the active one");
}

Task<> FleetClient::run() {
  while (true) {
    if (requests_.empty()) co_await changed_.wait();
    changed_.reset();
    auto sent = std::exchange(unsent_, {});
    const auto asked = sent.withdrawn;
    auto received = co_await tables_.exchange(name_, std::move(sent), kLookForReplies);
    if (!received) {
      fail(false, received.error().message);
      co_await async::sleep_for(kReconnectAfter);
      continue;
    }
    handle_withdrawal(asked, received->withdrawn);
    for (auto& reply : received->replies) handle(std::move(reply));
  }
}

void FleetClient::handle_withdrawal(const std::vector<std::string>& asked,
                                    const std::vector<std::string>& withdrawn) {
  for (const auto& id : asked) {
    const auto found = requests_.find(id);
    if (found != requests_.end()) found->second->is_taken = true;
  }
  for (const auto& id : withdrawn)
    finish(id,
           Error{ErrorCode::kUnavailable,
                 fmt::format("no reply within {}", human_duration(ExchangeTables::kTakenWithin))});
}

void FleetClient::handle(FleetReply reply) {
  const auto found = requests_.find(reply.id);
  if (found == requests_.end()) {
    if (!reply.is_last) cancel(reply.id);
    return;
  }
  const auto request = found->second;
  const bool is_next = reply.part == request->next_part++;
  if (reply.part == 0)
    return finish(reply.id, Reply{reply.id, std::move(reply.message), reply.is_last});
  if (!request->has_more_parts()) return;
  if (reply.is_last || !is_next) requests_.erase(found);
  request->on_part(is_next ? std::move(reply.message) : std::string(), reply.is_last || !is_next);
}

void FleetClient::finish(const std::string& id, Result<Reply> outcome) {
  const auto found = requests_.find(id);
  if (found == requests_.end() || found->second->outcome) return;
  found->second->outcome = std::move(outcome);
  found->second->done.set();
}

void FleetClient::fail(bool only_taken, const std::string& why) {
  const auto requests = requests_;
  for (const auto& [id, request] : requests) {
    if (request->has_more_parts()) {
      requests_.erase(id);
      request->on_part({}, true);
    } else if (!only_taken || request->is_taken) {
      finish(id, Error{ErrorCode::kDeadlineExceeded, why});
    }
  }
}

}  // namespace etcdmon::store
