#include "etcd/detail/token_source.hpp"

#include <algorithm>
#include <utility>

#include "base/etcd_error.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "wire/auth.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

constexpr std::string_view kLoggingIn = "logging in as ";

Error as_login_error(Error error, const std::string& user) {
  error.is_from_login = true;
  return with_context(std::move(error), std::string(kLoggingIn) + user);
}

// Retrying a rejected password soon is useless; retrying an overloaded cluster is not.
constexpr std::chrono::seconds kRefusedWait{30};
constexpr async::RetryPolicy kLoginBackoff{.base = std::chrono::seconds(2),
                                           .cap = std::chrono::seconds(60),
                                           .floor = std::chrono::seconds(1)};

// A member that lags behind also blocks a new token, so replacing it again soon does not help.
constexpr async::RetryPolicy kReplacementBackoff{.base = std::chrono::seconds(1),
                                                 .cap = std::chrono::seconds(30),
                                                 .floor = std::chrono::seconds(1)};
constexpr std::chrono::minutes kReplacementsForgotten{1};
constexpr std::chrono::seconds kProbeTimeout{1};
constexpr std::chrono::seconds kReplacementTimeout{5};
constexpr std::chrono::seconds kTurnLength{2};

// A share of the time until `deadline`.
Deadline part_of(Deadline deadline, int parts, Duration at_most) {
  const auto now = std::chrono::steady_clock::now();
  return now + std::min<Duration>((deadline - now) / parts, at_most);
}

enum class Probe : std::uint8_t { kAnswered, kRejected, kTimedOut, kNotReached };

// Every version of etcd checks the token for a local read, and learners serve it too.
Task<Probe> probe(rpc::Connection& connection, std::string token, Deadline deadline) {
  wire::RangeRequest request;
  request.set_key("health");
  request.set_serializable(true);
  request.set_keys_only(true);
  rpc::Metadata metadata;
  if (!token.empty()) metadata.emplace_back("token", std::move(token));
  bool sent = false;
  rpc::Call call{path::kRange, request.SerializeAsString(), deadline, &metadata};
  call.sent = &sent;
  const auto response = co_await connection.unary(std::move(call));
  if (response) co_return Probe::kAnswered;
  if (sent && has_expired(response.error(), deadline)) co_return Probe::kTimedOut;
  if (is_unknown_token(response.error())) co_return Probe::kRejected;
  co_return response.error().cause == Cause::kNone ? Probe::kAnswered : Probe::kNotReached;
}

Task<bool> blocks_token(rpc::Connection& connection, std::string token, Deadline deadline) {
  const auto with_token =
      co_await probe(connection, std::move(token), part_of(deadline, 4, kProbeTimeout));
  if (with_token != Probe::kTimedOut) co_return false;
  const auto without = co_await probe(connection, {}, part_of(deadline, 3, kProbeTimeout));
  co_return without == Probe::kAnswered || without == Probe::kRejected;
}

std::string address_of(const rpc::Connection& connection) {
  return connection.options().endpoint.authority();
}

}  // namespace

// When the deadline that it was sent has passed, etcd ends a blocked call with "invalid auth
// token", which may arrive just before the client's own timeout.
bool has_expired(const Error& error, Deadline deadline) {
  constexpr std::chrono::milliseconds kRounding{5};
  if (error.cause == Cause::kTimeout || error.code == ErrorCode::kDeadlineExceeded) return true;
  return is_unknown_token(error) && std::chrono::steady_clock::now() + kRounding >= deadline;
}

std::shared_ptr<TokenSource> make_token_source(Credentials credentials) {
  return std::make_shared<TokenSource>(std::move(credentials));
}

std::shared_ptr<TokenSource> make_fixed_token_source(const Secret& token) {
  return std::make_shared<TokenSource>(token);
}

std::optional<std::string_view> login_failure(const Error& error) {
  if (!error.is_from_login || error.cause != Cause::kNone) return std::nullopt;
  constexpr std::string_view kAfterUser = ": ";
  const std::string_view message = error.message;
  const auto end = message.find(kAfterUser, message.find(kLoggingIn));
  return end == std::string_view::npos ? message : message.substr(end + kAfterUser.size());
}

std::optional<Error> last_login_error(const TokenSource& tokens) {
  return tokens.last_error();
}

std::vector<model::TokenRejection> token_rejections(const TokenSource& tokens) {
  return tokens.rejections().confirmed();
}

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

const std::string& TokenSource::current(const rpc::Connection& connection) const {
  if (own_tokens_.empty()) return token_;
  const auto own = own_tokens_.find(address_of(connection));
  return own == own_tokens_.end() ? token_ : own->second;
}

void TokenSource::on_answer(const rpc::Connection& connection, std::string_view method,
                            const std::string& token, const Error* error) {
  // No further login follows while the token works, so no login would end this error.
  if (error == nullptr && !token.empty() && last_error_ && !is_not_authorised(*last_error_))
    is_error_over_ = true;
  const bool is_rejected = error != nullptr && is_unknown_token(*error);
  const bool is_accepted = error == nullptr || error->code == ErrorCode::kPermissionDenied;
  if (!is_rejected && (!is_accepted || rejections_.empty())) return;
  const bool is_jwt = std::ranges::count(token, '.') == 2;
  if (!is_jwt || fixed_ || token != token_) return;
  const auto address = address_of(connection);
  rejections_.on_answer(address, method, is_rejected);
  if (!rejections_.needs_own_token(address)) own_tokens_.erase(address);
}

Task<Result<std::string>> TokenSource::renew(rpc::Connection& connection, std::string refused,
                                             Deadline deadline) {
  const auto address = address_of(connection);
  const auto has_token = [&] {
    const auto& present = current(connection);
    return !present.empty() && present != refused &&
           rejections_.needs_own_token(address) == own_tokens_.contains(address);
  };
  if (has_token()) co_return current(connection);
  const bool may_log_in = co_await turns_.wait(address, token_, deadline);
  if (has_token()) co_return current(connection);
  if (!may_log_in) {
    const auto error = as_login_error(
        {ErrorCode::kDeadlineExceeded, "an earlier attempt is still in progress", Cause::kTimeout},
        credentials_.user);
    if (token_.empty() && !last_error_) last_error_ = error;
    co_return error;
  }
  if (fixed_) co_return etcd_error(ErrorCode::kUnauthenticated, "etcdserver: invalid auth token");
  const auto now = std::chrono::steady_clock::now();
  const bool must_wait = failed_at_.empty() || failed_at_.contains(address);
  if (must_wait && now < not_before_ && last_error_) co_return *last_error_;

  const LoginTurns::Turn turn(turns_, address);
  // The members may have the same key again.
  if (own_tokens_.contains(address) && !token_.empty()) {
    const auto common = co_await probe(connection, token_, part_of(deadline, 3, kProbeTimeout));
    if (common == Probe::kAnswered) {
      rejections_.forget(address);
      own_tokens_.erase(address);
      co_return token_;
    }
  }
  const auto before = token_;
  auto token = co_await authenticate(connection, deadline);
  if (!token) {
    // Otherwise another member has accepted the login in the meantime.
    if (token_ == before) on_failure(address, token.error(), std::chrono::steady_clock::now());
    co_return token.error();
  }
  on_login(connection, *token);
  co_return std::move(*token);
}

void TokenSource::suspect(const rpc::Connection& connection) {
  if (!fixed_ && !token_.empty()) suspects_.insert(address_of(connection));
}

bool TokenSource::needs_check(const rpc::Connection& connection) const {
  if (replacements_.learner_waits && std::chrono::steady_clock::now() >= replacements_.not_before)
    return true;
  return !suspects_.empty() && suspects_.contains(address_of(connection));
}

Task<bool> TokenSource::check(rpc::Connection& connection, Deadline deadline) {
  const auto token = token_;
  const auto address = address_of(connection);
  bool is_blocked = false;
  if (suspects_.contains(address)) is_blocked = co_await blocks_token(connection, token, deadline);
  if (is_blocked || replacements_.learner_waits) {
    const auto limit = part_of(deadline, is_blocked ? 1 : 2, kReplacementTimeout);
    const bool is_replaced = co_await replace(connection, token, limit);
    is_blocked = is_blocked && !is_replaced;
  }
  if (!is_blocked) suspects_.erase(address);
  co_return !is_blocked;
}

// A failure is no login error: the old token may still work, for example if the member was only
// busy with a defragmentation.
Task<bool> TokenSource::replace(rpc::Connection& connection, std::string token, Deadline deadline) {
  const auto address = address_of(connection);
  const bool may_log_in = co_await turns_.wait(address, token_, deadline);
  if (token_ != token) co_return true;
  const auto now = std::chrono::steady_clock::now();
  if (!may_log_in || now < std::max(not_before_, replacements_.not_before)) co_return false;
  const LoginTurns::Turn turn(turns_, address);
  const auto renewed = co_await authenticate(connection, deadline);
  if (!renewed && is_unsupported_for_learner(renewed.error())) {
    replacements_.learner_waits = true;
    co_return false;
  }
  if (now - replacements_.not_before > kReplacementsForgotten) replacements_.recent = 0;
  replacements_.not_before = now + *kReplacementBackoff.next(++replacements_.recent, random_);
  replacements_.learner_waits = false;
  if (renewed) on_login(connection, *renewed);
  // The password has changed, or the restored cluster has an older one.
  if (!renewed && is_not_authorised(renewed.error())) {
    token_.clear();
    on_failure(address, renewed.error(), now);
    co_return true;
  }
  co_return renewed.has_value();
}

void TokenSource::on_login(const rpc::Connection& connection, std::string token) {
  failures_ = 0;
  failed_at_.clear();
  last_error_.reset();
  replacements_.learner_waits = false;
  const auto address = address_of(connection);
  is_auth_off_ = token.empty();
  if (token.empty()) {
    rejections_ = {};
    own_tokens_.clear();
  } else if (rejections_.needs_own_token(address)) {
    own_tokens_[address] = std::move(token);
    return;
  }
  rejections_.on_login(address);
  token_ = std::move(token);
}

Task<Result<std::string>> TokenSource::authenticate(rpc::Connection& connection,
                                                    Deadline deadline) const {
  wire::AuthenticateRequest request;
  request.set_name(credentials_.user);
  request.set_password(credentials_.password.reveal());
  rpc::Call call{path::kAuthenticate, request.SerializeAsString(), deadline};
  auto message = co_await connection.unary(std::move(call));
  if (!message) {
    if (message.error().reason == ErrorReason::kAuthNotEnabled) {
      co_return std::string{};
    }
    co_return as_login_error(std::move(message).error(), credentials_.user);
  }
  wire::AuthenticateResponse response;
  if (!response.ParseFromString(*message)) {
    co_return Error{ErrorCode::kInternal, "Authenticate: the response cannot be parsed",
                    Cause::kProtocol};
  }
  co_return response.token();
}

void TokenSource::on_failure(const std::string& address, const Error& error, SteadyTime now) {
  // Learners reject all logins. One that joined from a snapshot does not know older tokens.
  if (is_unsupported_for_learner(error)) {
    replacements_.learner_waits = !token_.empty();
    return;
  }
  last_error_ = error;
  is_error_over_ = false;
  // A connection error is no reason to wait: another member may accept the login.
  if (error.cause != Cause::kNone && error.cause != Cause::kTimeout) return;
  const bool refused = error.cause == Cause::kNone && !is_retryable(error.code);
  if (refused)
    failed_at_.clear();
  else
    failed_at_.insert(address);
  ++failures_;
  not_before_ = now + (refused ? std::chrono::milliseconds(kRefusedWait)
                               : *kLoginBackoff.next(failures_, random_));
}

}  // namespace etcdmon::etcd
