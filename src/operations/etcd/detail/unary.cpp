#include "etcd/detail/unary.hpp"

#include <utility>
#include <vector>

#include "async/when_all.hpp"
#include "etcd/detail/paths.hpp"

namespace etcdmon::etcd {

namespace {

// Returns the first piece of the response; `rest` receives a stream of the others.
Task<Result<std::string>> call_in_pieces(rpc::Connection& connection, rpc::Call call,
                                         std::unique_ptr<rpc::MessageStream>* rest) {
  call.partial_messages = true;
  auto stream = co_await connection.open(std::move(call), rpc::Connection::HalfClose::kYes);
  if (!stream) co_return std::move(stream).error();
  auto first = co_await (*stream)->next();
  if (!first) co_return std::move(first).error();
  if (!*first) {
    co_return Error{ErrorCode::kInternal, "the server ended the call with OK but sent no response",
                    Cause::kProtocol};
  }
  *rest = *std::move(stream);
  co_return **std::move(first);
}

Task<Result<std::string>> call_once(rpc::Connection& connection, rpc::Call call,
                                    UnaryOutputs outputs) {
  call.sent = outputs.sent;
  if (outputs.rest == nullptr) return connection.unary(std::move(call));
  return call_in_pieces(connection, std::move(call), outputs.rest);
}

Task<> check_token(rpc::Connection& connection, TokenSource& tokens, Deadline deadline) {
  static_cast<void>(co_await tokens.check(connection, deadline));
}

// Concurrently, so that the check takes no time from a call to a member that is only slow.
Task<Result<std::string>> call_and_check(rpc::Connection& connection, TokenSource& tokens,
                                         rpc::Call call, UnaryOutputs outputs) {
  std::optional<Result<std::string>> response;
  std::vector<Task<>> both;
  both.push_back(check_token(connection, tokens, call.deadline));
  both.push_back(async::keep_value(call_once(connection, std::move(call), outputs), response));
  co_await async::when_all(std::move(both));
  co_return *std::move(response);
}

struct SentCall {
  std::string_view method;
  const std::string& token;
  Deadline deadline;
};

// A member that blocks a token until the deadline calls it invalid. That is a timeout, not a
// refusal.
void note_response(TokenSource& tokens, const rpc::Connection& connection, const SentCall& call,
                   Result<std::string>& response) {
  if (response || !has_expired(response.error(), call.deadline)) {
    tokens.on_answer(connection, call.method, call.token, response ? nullptr : &response.error());
    return;
  }
  if (call.token == tokens.current()) tokens.suspect(connection);
  if (is_unknown_token(response.error()))
    response = Error{ErrorCode::kDeadlineExceeded,
                     "the member did not check the auth token in time", Cause::kTimeout};
}

// A login needs a quorum, and these calls are how the monitor learns about a cluster without one.
bool must_work_without_quorum(std::string_view method) {
  return method == path::kStatus || method == path::kMemberList || method == path::kRange;
}

// Without a token, etcd takes the name in the client certificate for the user. From 3.6 on, calls
// that need the root role say that this user does not exist.
bool asks_for_login(const Error& error, const std::string& token) {
  return is_not_authorised(error) || (token.empty() && is_unknown_user(error));
}

Task<Result<std::string>> call_authenticated(rpc::Connection& connection,
                                             std::shared_ptr<TokenSource> tokens,
                                             std::string_view method, std::string request,
                                             Deadline deadline, UnaryOutputs outputs) {
  // After a failure the call is still made, since it may not need a login.
  if (tokens->needs_login() && !must_work_without_quorum(method))
    static_cast<void>(co_await tokens->renew(connection, std::string(), deadline));
  // Every Call is a named variable: g++ 12 destroys an aggregate twice that is created inside a
  // co_await expression.
  rpc::Metadata metadata;
  std::string token = tokens->current(connection);
  if (!token.empty()) metadata.emplace_back("token", token);
  rpc::Call first{method, request, deadline, &metadata};
  auto attempt = tokens->needs_check(connection)
                     ? call_and_check(connection, *tokens, std::move(first), outputs)
                     : call_once(connection, std::move(first), outputs);
  auto response = co_await std::move(attempt);
  note_response(*tokens, connection, {method, token, deadline}, response);
  if (response || !asks_for_login(response.error(), token)) co_return response;
  // The token was accepted: the user lacks the permission, and a new token would not add it.
  if (response.error().code == ErrorCode::kPermissionDenied && !token.empty()) co_return response;

  auto renewed = co_await tokens->renew(connection, token, deadline);
  if (!renewed && is_unsupported_for_learner(renewed.error())) co_return renewed;
  // The member's "user name is empty" would suggest that no user is configured.
  if (!renewed && token.empty() &&
      (!is_not_authorised(renewed.error()) || is_unknown_user(response.error())))
    co_return Error{ErrorCode::kUnauthenticated, renewed.error().message, Cause::kNone,
                    renewed.error().reason, renewed.error().is_from_login};
  if (!renewed || *renewed == token) co_return response;
  // Empty if authentication was turned off meanwhile: etcd 3.4 then rejects any token.
  metadata.clear();
  if (!renewed->empty()) metadata.emplace_back("token", *renewed);
  rpc::Call second{method, std::move(request), deadline, &metadata};
  response = co_await call_once(connection, std::move(second), outputs);
  note_response(*tokens, connection, {method, *renewed, deadline}, response);
  co_return response;
}

}  // namespace

// Not a coroutine, so that a call without a login does not allocate the large frame.
Task<Result<std::string>> unary_with_token(rpc::Connection& connection,
                                           std::shared_ptr<TokenSource> tokens,
                                           std::string_view method, std::string request,
                                           Deadline deadline, UnaryOutputs outputs) {
  if (!tokens)
    return call_once(connection, {method, std::move(request), deadline, nullptr}, outputs);
  return call_authenticated(connection, std::move(tokens), method, std::move(request), deadline,
                            outputs);
}

}  // namespace etcdmon::etcd
