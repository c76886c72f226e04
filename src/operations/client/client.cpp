#include "etcdmon/client.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/post.hpp>

#include "client/calls.hpp"
#include "client/client_runtime.hpp"

namespace etcdmon::client {

namespace {

// Longer ones, such as milliseconds::max(), would overflow a point in time.
constexpr std::chrono::hours kLongestTimeout{24 * 365 * 10};

template <class Request, class... Others>
constexpr bool kIsOneOf = (std::is_same_v<Request, Others> || ...);

template <class Request>
constexpr bool kIsChange =
    kIsOneOf<Request, Put, Delete, Txn, Swap, Compact, RevokeLease, MemberAdd, MemberRemove,
             MemberPromote, DisarmAlarms, Defragment>;

// The time that these calls take depends on the size of the database.
template <class Request>
constexpr bool kTakesLong = kIsOneOf<Request, Defragment, SaveSnapshot>;

// Leaves `result` empty if the call was cancelled.
template <class Response>
Task<> store(Task<Result<Response>> call, std::optional<Result<Response>>& result) {
  try {
    auto response = co_await std::move(call);
    result.emplace(std::move(response));
  } catch (const std::exception& exception) {
    if (!async::is_cancelled(std::current_exception()))
      result.emplace(Error{ErrorCode::kInternal, exception.what()});
  }
}

// Cancels `call` when `stop` is requested.
Task<> run_until(Executor executor, std::stop_token stop, Task<> call) {
  using namespace asio::experimental::awaitable_operators;  // NOLINT(google-build-using-namespace)
  const auto stopped = std::make_shared<async::Event>();
  const std::stop_callback on_stop(
      stop, [executor, stopped] { asio::post(executor, [stopped] { stopped->set(); }); });
  auto either = std::move(call) || stopped->wait();
  co_await std::move(either);
}

template <class Response>
Task<> run_call(Executor executor, std::stop_token stop, Task<Result<Response>> call,
                std::function<void(std::optional<Result<Response>>)> done) {
  std::optional<Result<Response>> result;
  auto storing = store(std::move(call), result);
  if (stop.stop_possible()) storing = run_until(executor, std::move(stop), std::move(storing));
  co_await std::move(storing);
  done(std::move(result));
}

template <class Request>
auto perform_until(ClientRuntime& runtime, Request request, Deadline deadline,
                   const std::stop_token& stop) {
  if constexpr (std::is_same_v<Request, OpenWatch>) {
    return perform(runtime, std::move(request), deadline, stop);
  } else {
    return perform(runtime, std::move(request), deadline);
  }
}

}  // namespace

struct Client::Context {
  std::shared_ptr<ClientRuntime> runtime;
  std::chrono::milliseconds timeout;
  bool has_own_timeout = false;  ///< set by within()
  std::stop_token stop{};

  Deadline deadline() const {
    return std::chrono::steady_clock::now() +
           std::min<std::chrono::milliseconds>(timeout, kLongestTimeout);
  }
};

Client::Client(Config config) {
  const auto timeout = config.timeout;
  context_ = std::make_shared<Context>(Context{ClientRuntime::start(std::move(config)), timeout});
}
Client::Client(std::shared_ptr<const Context> context) : context_(std::move(context)) {}
Client::~Client() = default;
Client::Client(const Client&) = default;
Client& Client::operator=(const Client&) = default;

Client Client::within(std::chrono::milliseconds timeout) const {
  auto context = std::make_shared<Context>(*context_);
  context->timeout = timeout;
  context->has_own_timeout = true;
  return Client(std::move(context));
}

Client Client::cancelled_by(std::stop_token stop) const {
  auto context = std::make_shared<Context>(*context_);
  context->stop = std::move(stop);
  return Client(std::move(context));
}

std::optional<Error> Client::reason_not_to_wait() const {
  if (!context_->runtime->is_loop_thread()) return std::nullopt;
  return Error{ErrorCode::kInvalidArgument,
               "this call would block the client's own thread: pass a callback"};
}

template <class Request>
void Client::start(Request request, Callback<typename Request::Response> done,
                   CallbackBy by) const {
  using Response = typename Request::Response;
  // The pointer is valid: the runtime stops after what was posted before.
  auto* runtime = context_->runtime.get();
  auto deliver = [runtime, by,
                  done = std::move(done)](std::optional<Result<Response>> result) mutable {
    if (!result) {
      result.emplace(Error{ErrorCode::kCancelled, "the call was cancelled", kIsChange<Request>});
    }
    if (by == CallbackBy::kClient) return done(*std::move(result));
    auto response = std::make_shared<Result<Response>>(*std::move(result));
    runtime->run_callback([done = std::move(done), response] { done(std::move(*response)); });
  };
  const auto deadline =
      kTakesLong<Request> && !context_->has_own_timeout ? Deadline::max() : context_->deadline();
  auto begin = [runtime, deadline, stop = context_->stop, request = std::move(request),
                deliver = std::move(deliver)]() mutable {
    if (runtime->config_error()) return deliver(Result<Response>(*runtime->config_error()));
    auto call = perform_until(*runtime, std::move(request), deadline, stop);
    runtime->calls().spawn("call", run_call<Response>(runtime->executor(), std::move(stop),
                                                      std::move(call), std::move(deliver)));
  };
  asio::post(runtime->executor(), std::move(begin));
}

template void Client::start(Get, Callback<KeyValue>, CallbackBy) const;
template void Client::start(List, Callback<Page>, CallbackBy) const;
template void Client::start(SortedList, Callback<Page>, CallbackBy) const;
template void Client::start(Put, Callback<PutResponse>, CallbackBy) const;
template void Client::start(Delete, Callback<DeleteResponse>, CallbackBy) const;
template void Client::start(Txn, Callback<TxnResponse>, CallbackBy) const;
template void Client::start(Swap, Callback<SwapResponse>, CallbackBy) const;
template void Client::start(Compact, Callback<void>, CallbackBy) const;
template void Client::start(GrantLease, Callback<std::int64_t>, CallbackBy) const;
template void Client::start(RevokeLease, Callback<void>, CallbackBy) const;
template void Client::start(LeaseTimeToLive, Callback<LeaseTime>, CallbackBy) const;
template void Client::start(GetLeader, Callback<KeyValue>, CallbackBy) const;
template void Client::start(OpenLease, Callback<Lease>, CallbackBy) const;
template void Client::start(AcquireLock, Callback<Lock>, CallbackBy) const;
template void Client::start(OpenWatch, Callback<Watch>, CallbackBy) const;
template void Client::start(MemberList, Callback<std::vector<Member>>, CallbackBy) const;
template void Client::start(MemberAdd, Callback<Member>, CallbackBy) const;
template void Client::start(MemberRemove, Callback<std::vector<Member>>, CallbackBy) const;
template void Client::start(MemberPromote, Callback<std::vector<Member>>, CallbackBy) const;
template void Client::start(Status, Callback<MemberStatus>, CallbackBy) const;
template void Client::start(AlarmList, Callback<std::vector<Alarm>>, CallbackBy) const;
template void Client::start(DisarmAlarms, Callback<std::vector<Alarm>>, CallbackBy) const;
template void Client::start(Health, Callback<std::vector<EndpointHealth>>, CallbackBy) const;
template void Client::start(Defragment, Callback<void>, CallbackBy) const;
template void Client::start(SaveSnapshot, Callback<SavedSnapshot>, CallbackBy) const;

Result<Watch> Client::watch(KeyRange range) const {
  return call(OpenWatch{std::move(range)});
}
Result<Lease> Client::lease(std::chrono::seconds ttl) const {
  return call(OpenLease{ttl});
}
Result<Lock> Client::lock(std::string name) const {
  return call(AcquireLock{std::move(name)});
}

Result<KeyValue> Client::update(
    std::string key, const std::function<std::string(const KeyValue& current)>& change) const {
  const auto deadline = context_->deadline();
  auto current = get(std::move(key));
  while (current) {
    auto value = change(*current);
    auto swap = this->swap(*current, std::move(value));
    if (!swap) return swap.error();
    if (swap->swapped) return std::move(swap->current);
    if (std::chrono::steady_clock::now() >= deadline) {
      return Error{ErrorCode::kTimeout,
                   "other clients changed the key \"" + current->key + "\" before each attempt"};
    }
    current = std::move(swap->current);
  }
  return current;
}

}  // namespace etcdmon::client
