#include "collect/member_connection.hpp"

#include <algorithm>
#include <utility>

#include "collect/request_counter.hpp"
#include "net/endpoint.hpp"
#include "net/handshakes.hpp"

namespace etcdmon::collect {

using std::chrono::steady_clock;

namespace {

// How long each of several URLs is tried while none of them works.
constexpr std::chrono::milliseconds kUrlTurn{1'000};

}  // namespace

MemberConnection::MemberConnection(WatchContext& context, model::MemberFacts& facts,
                                   std::vector<std::string> urls)
    : context_(context), facts_(facts), urls_(std::move(urls)) {
  facts_.connection.since = steady_clock::now();
}

void MemberConnection::count_requests_in(std::shared_ptr<OwnRequests> requests) {
  observer_ = std::make_shared<RequestCounter>(std::move(requests));
}

void MemberConnection::start(std::weak_ptr<void> owner,
                             std::function<void(const etcd::ConnectionEvent&)> on_event) {
  owner_ = std::move(owner);
  on_event_ = std::move(on_event);
  if (!urls_.empty()) open();
}

Result<net::Endpoint> MemberConnection::endpoint_of(const std::string& url) const {
  auto endpoint = net::parse_endpoint(url);
  if (!endpoint) return Error{ErrorCode::kInvalidArgument, "not a usable URL: " + url};
  if (!endpoint->scheme_given) endpoint->tls = !context_.options.plain_by_default;
  return endpoint;
}

MemberConnection::Ptr MemberConnection::make(net::Endpoint endpoint, ReceivedChain chain) const {
  etcd::EndpointConnectionOptions options{.endpoint = std::move(endpoint),
                                          .tls = context_.options.tls,
                                          .dial_timeout = context_.options.dial_timeout,
                                          .tokens = context_.tokens,
                                          .observer = observer_,
                                          .received_certificates = std::move(chain)};
  if (urls_.size() > 1 && facts_.connection.failures >= urls_.size()) options.first_wait = kUrlTurn;
  return std::make_shared<etcd::EndpointConnection>(context_.executor, context_.resolver,
                                                    std::move(options), context_.logger);
}

void MemberConnection::open() {
  auto endpoint = endpoint_of(url());
  if (!endpoint) {
    const auto now = steady_clock::now();
    facts_.pulse = model::ProbeOutcome{now, now, std::move(endpoint).error()};
    return;
  }
  if (std::ranges::find(urls_, usual_url_) == urls_.end()) usual_url_ = url();
  if (url() == usual_url_) facts_.endpoint = endpoint->url();
  current_ = make(std::move(*endpoint));
  const auto* opened = current_.get();
  current_->start([this, opened, owner = owner_](const etcd::ConnectionEvent& event) {
    const auto alive = owner.lock();
    if (alive && opened == current_.get()) update_facts(event);
  });
}

void MemberConnection::reopen() {
  if (closed_) return;
  url_chosen_at_ = steady_clock::now();
  if (const auto old = std::exchange(current_, nullptr)) {
    closing_.push_back(old);
    context_.scope.spawn("close connection", owner_.lock(), close_one(old));
  }
  open();
}

Task<> MemberConnection::close() {
  closed_ = true;
  if (current_) closing_.push_back(std::exchange(current_, nullptr));
  while (!closing_.empty()) {
    const auto connection = closing_.back();
    co_await close_one(connection);
  }
}

Task<> MemberConnection::close_one(Ptr connection) {
  co_await connection->close();
  std::erase(closing_, connection);
}

void MemberConnection::set_urls(std::vector<std::string> urls) {
  const std::string present = urls_.empty() ? std::string() : url();
  urls_ = std::move(urls);
  const bool keeps_usual = std::ranges::find(urls_, usual_url_) != urls_.end();
  // A connection through a load balancer does not show that the member's own URL accepts any.
  if (!keeps_usual) facts_.connection.last_up.reset();
  const auto same = std::ranges::find(urls_, present);
  if (same != urls_.end()) {
    url_index_ = static_cast<std::size_t>(same - urls_.begin());
    if (!keeps_usual) make_usual();
    return;
  }
  url_index_ = 0;
  reopen();
}

void MemberConnection::make_usual() {
  usual_url_ = url();
  if (const auto endpoint = endpoint_of(url())) facts_.endpoint = endpoint->url();
}

void MemberConnection::try_next_url() {
  url_index_ = (url_index_ + 1) % urls_.size();
  reopen();
}

Task<Result<model::StatusSample>> MemberConnection::status(etcd::EndpointConnection& connection,
                                                           Deadline deadline) {
  if (!status_needs_root_ || &connection != current_.get()) {
    auto answer = co_await connection.client().status(deadline);
    if (answer || !etcd::lacks_permission(answer.error()) ||
        context_.privileged_tokens == context_.tokens)
      co_return answer;
    status_needs_root_ |= &connection == current_.get();
  }
  auto client = connection.client_as(context_.privileged_tokens);
  co_return co_await client.status(deadline);
}

Task<Result<model::StatusSample>> MemberConnection::status_on_new_connection(std::string url,
                                                                             Deadline deadline,
                                                                             ReceivedChain chain) {
  const auto connection = open_another(url, std::move(chain));
  if (!connection) co_return connection.error();
  auto status = co_await (*connection)->client().status(deadline);
  co_await close_one(*connection);
  co_return status;
}

Result<MemberConnection::Ptr> MemberConnection::open_another(const std::string& url,
                                                             ReceivedChain chain) {
  if (closed_) return Error{ErrorCode::kCancelled, "no longer monitored", Cause::kLocal};
  ETCDMON_TRY(auto endpoint, endpoint_of(url));
  return closing_.emplace_back(make(std::move(endpoint), std::move(chain)));
}

void MemberConnection::on_answer(MemberId member) {
  const auto before = std::exchange(answered_by_, member);
  if (!before.none() && before != member) context_.balances_requests(url());
}

Task<std::optional<Error>> MemberConnection::error_of_name(Deadline deadline) {
  const auto endpoint = endpoint_of(url());
  if (!endpoint) co_return std::nullopt;
  const auto found = co_await context_.resolver.resolve(endpoint->host, endpoint->port, deadline);
  if (found || found.error().cause != Cause::kDns) co_return std::nullopt;
  co_return found.error();
}

bool MemberConnection::awaits_handshake(const Error& error) const {
  return error.cause == Cause::kTimeout && facts_.connection.connects == 0 &&
         (was_queued_ || net::are_handshakes_busy());
}

void MemberConnection::update_facts(const etcd::ConnectionEvent& event) {
  if (event.kind == etcd::ConnectionEvent::Kind::kFailed) {
    was_queued_ = net::are_handshakes_busy();
    if (awaits_handshake(event.error)) return;
  }
  using State = model::ConnectionFacts::State;
  auto& facts = facts_.connection;
  facts.since = event.at;
  switch (event.kind) {
    case etcd::ConnectionEvent::Kind::kConnecting:
      facts.state = State::kConnecting;
      break;
    case etcd::ConnectionEvent::Kind::kConnected:
      facts.state = State::kUp;
      facts.last_up = event.at;
      facts.failures = 0;
      answered_by_ = {};
      ++facts.connects;
      status_needs_root_ = false;
      make_usual();
      break;
    case etcd::ConnectionEvent::Kind::kFailed:
      facts.state = State::kDown;
      if (url() == usual_url_ || !facts.last_error) facts.last_error = event.error;
      ++facts.failures;
      break;
    case etcd::ConnectionEvent::Kind::kDisconnected:
      facts.state = State::kDown;
      facts.last_error = event.error;
      facts.last_ended = event.at;
      break;
  }
  on_event_(event);
  // Each URL at once, then in turns.
  const bool next = event.kind == etcd::ConnectionEvent::Kind::kFailed && urls_.size() > 1 &&
                    (facts.failures < urls_.size() || event.at - url_chosen_at_ >= kUrlTurn);
  if (next) try_next_url();
}

}  // namespace etcdmon::collect
