// etcd/detail/unary.hpp: typed unary calls with the cluster's auth token.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "etcd/cluster_connection.hpp"
#include "etcd/detail/token_source.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::etcd {

/// Optional outputs of a call: `sent` as in rpc::Call, `rest` as in UnaryRequest.
struct UnaryOutputs {
  bool* sent = nullptr;
  std::unique_ptr<rpc::MessageStream>* rest = nullptr;
};

/// Makes a call with the current token. If there is none yet, it logs in first, except for the
/// calls that must work without a quorum. If the member rejects the call, it renews the token and
/// repeats the call once, which is safe: a rejected call changed nothing. After a timeout, the next
/// call to this member also checks the token: see TokenSource::check().
Task<Result<std::string>> unary_with_token(rpc::Connection& connection,
                                           std::shared_ptr<TokenSource> tokens,
                                           std::string_view method, std::string request,
                                           Deadline deadline, UnaryOutputs outputs = {});

template <class Response>
Result<Response> parse(Result<std::string> message, std::string_view method) {
  if (!message) return std::move(message).error();
  Response response;
  if (!response.ParseFromString(*message)) {
    return Error{ErrorCode::kInternal, fmt::format("{}: the response cannot be parsed", method),
                 Cause::kProtocol};
  }
  return response;
}

/// A typed call to one member.
template <class Response>
Task<Result<Response>> call(rpc::Connection& connection, std::shared_ptr<TokenSource> tokens,
                            std::string_view method, std::string request, Deadline deadline) {
  auto message = co_await unary_with_token(connection, std::move(tokens), method,
                                           std::move(request), deadline);
  co_return parse<Response>(std::move(message), method);
}

/// A typed call to any endpoint of the cluster.
template <class Response, class Request>
Task<Result<Response>> call(ClusterConnection& connection, std::string_view method,
                            Idempotency idempotency, Request request, Deadline deadline) {
  UnaryRequest unary(method, request.SerializeAsString(), idempotency, deadline);
  auto response = co_await connection.call(std::move(unary));
  co_return parse<Response>(std::move(response), method);
}

}  // namespace etcdmon::etcd
