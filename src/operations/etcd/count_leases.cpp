#include "etcd/count_leases.hpp"

#include <string>
#include <utility>

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include "async/with_cleanup.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/detail/unary.hpp"
#include "wire/lease.pb.h"

namespace etcdmon::etcd {

namespace {

constexpr std::size_t kLargestLeaseList = 32U << 20U;

Task<> list_leases_into(Result<std::string>& response, rpc::Connection& connection,
                        std::shared_ptr<TokenSource> tokens, Deadline deadline) {
  response = co_await unary_with_token(connection, std::move(tokens), path::kLeaseLeases,
                                       std::string(), deadline);
}

}  // namespace

Result<CountedLeases> count_leases_in(std::string_view response) {
  using google::protobuf::internal::WireFormatLite;
  google::protobuf::io::CodedInputStream input(
      reinterpret_cast<const std::uint8_t*>(response.data()), static_cast<int>(response.size()));
  wire::ResponseHeader header;
  std::int64_t leases = 0;
  bool is_valid = true;
  while (is_valid && !input.ExpectAtEnd()) {
    const auto tag = input.ReadTag();
    const int field = WireFormatLite::GetTagFieldNumber(tag);
    if (field == wire::LeaseLeasesResponse::kLeasesFieldNumber) ++leases;
    is_valid = field == wire::LeaseLeasesResponse::kHeaderFieldNumber
                   ? WireFormatLite::ReadMessage(&input, &header)
                   : WireFormatLite::SkipField(&input, tag);
  }
  if (!is_valid)
    return Error{ErrorCode::kInternal, "the list of leases cannot be parsed", Cause::kProtocol};
  return CountedLeases{MemberId{header.member_id()}, leases};
}

Task<Result<CountedLeases>> count_leases(Executor executor, net::Resolver& resolver,
                                         const EndpointConnectionOptions& options,
                                         const Logger& logger, Deadline deadline) {
  rpc::ConnectionOptions settings;
  settings.endpoint = options.endpoint;
  settings.tls = options.tls;
  settings.dial_timeout = options.dial_timeout;
  settings.observer = options.observer;
  settings.max_message = kLargestLeaseList;
  rpc::Connection connection(executor, resolver, std::move(settings), logger);
  Result<std::string> response = std::string();
  co_await async::with_cleanup(list_leases_into(response, connection, options.tokens, deadline),
                               connection.close());
  if (!response) co_return response.error();
  co_return count_leases_in(*response);
}

}  // namespace etcdmon::etcd
