#include "etcd/kv.hpp"

#include <algorithm>
#include <utility>

#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/detail/unary.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

wire::RangeRequest to_wire(GetOptions options) {
  wire::RangeRequest request;
  request.set_key(std::move(options.range.key));
  request.set_range_end(std::move(options.range.end));
  request.set_limit(options.limit);
  request.set_revision(options.revision);
  request.set_serializable(options.consistency == Consistency::kSerializable);
  request.set_sort_order(static_cast<wire::RangeRequest::SortOrder>(options.order));
  request.set_sort_target(static_cast<wire::RangeRequest::SortTarget>(options.sort_by));
  request.set_keys_only(options.keys_only);
  request.set_count_only(options.count_only);
  request.set_min_mod_revision(options.min_mod_revision);
  request.set_max_mod_revision(options.max_mod_revision);
  request.set_min_create_revision(options.min_create_revision);
  request.set_max_create_revision(options.max_create_revision);
  return request;
}

wire::PutRequest to_wire(PutOptions options) {
  wire::PutRequest request;
  request.set_key(std::move(options.key));
  request.set_value(std::move(options.value));
  request.set_lease(options.lease);
  request.set_prev_kv(options.previous);
  request.set_ignore_value(options.keep_value);
  request.set_ignore_lease(options.keep_lease);
  return request;
}

wire::DeleteRangeRequest to_wire(DeleteOptions options) {
  wire::DeleteRangeRequest request;
  request.set_key(std::move(options.range.key));
  request.set_range_end(std::move(options.range.end));
  request.set_prev_kv(options.previous);
  return request;
}

bool only_reads(const wire::TxnRequest& request) {
  const auto reads = [](const wire::RequestOp& operation) {
    return operation.has_request_range() ||
           (operation.has_request_txn() && only_reads(operation.request_txn()));
  };
  return std::ranges::all_of(request.success(), reads) &&
         std::ranges::all_of(request.failure(), reads);
}

}  // namespace

KeyRange KeyRange::prefix(std::string prefix) {
  if (prefix.empty()) return {std::string(1, '\0'), std::string(1, '\0')};
  auto end = prefix;
  while (!end.empty() && end.back() == '\xff') end.pop_back();
  if (end.empty()) return {std::move(prefix), std::string(1, '\0')};
  end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1U);
  return {std::move(prefix), std::move(end)};
}

KeyRange KeyRange::from(std::string key) {
  if (key.empty()) key.assign(1, '\0');
  return {std::move(key), std::string(1, '\0')};
}

bool KeyRange::is_all() const {
  return end == std::string_view("\0", 1) && (key.empty() || key == end);
}

wire::RequestOp operation(GetOptions options) {
  wire::RequestOp out;
  *out.mutable_request_range() = to_wire(std::move(options));
  return out;
}

wire::RequestOp operation(PutOptions options) {
  wire::RequestOp out;
  *out.mutable_request_put() = to_wire(std::move(options));
  return out;
}

wire::RequestOp operation(DeleteOptions options) {
  wire::RequestOp out;
  *out.mutable_request_delete_range() = to_wire(std::move(options));
  return out;
}

template <class Response, class Request>
Task<Result<Response>> Kv::send(std::string_view method, Idempotency idempotency, Request request,
                                Deadline deadline) {
  if (cluster_ != nullptr)
    return call<Response>(*cluster_, method, idempotency, std::move(request), deadline);
  return call<Response>(*member_->connection_, member_->tokens_, method,
                        request.SerializeAsString(), deadline);
}

Task<Result<wire::RangeResponse>> Kv::get(GetOptions options, Deadline deadline) {
  return send<wire::RangeResponse>(path::kRange, Idempotency::kIdempotent,
                                   to_wire(std::move(options)), deadline);
}

Task<Result<wire::PutResponse>> Kv::put(PutOptions options, Deadline deadline) {
  return send<wire::PutResponse>(path::kPut, Idempotency::kNotIdempotent,
                                 to_wire(std::move(options)), deadline);
}

Task<Result<wire::TxnResponse>> Kv::put_if(PutOptions options, std::int64_t mod_revision,
                                           Deadline deadline) {
  wire::TxnRequest request;
  auto* compare = request.add_compare();
  compare->set_key(options.key);
  compare->set_target(wire::Compare::MOD);
  compare->set_result(wire::Compare::EQUAL);
  compare->set_mod_revision(mod_revision);
  *request.add_success() = operation(std::move(options));
  return txn(std::move(request), deadline);
}

Task<Result<wire::DeleteRangeResponse>> Kv::del(DeleteOptions options, Deadline deadline) {
  return send<wire::DeleteRangeResponse>(path::kDeleteRange, Idempotency::kNotIdempotent,
                                         to_wire(std::move(options)), deadline);
}

Task<Result<wire::TxnResponse>> Kv::txn(wire::TxnRequest request, Deadline deadline) {
  const auto idempotency =
      only_reads(request) ? Idempotency::kIdempotent : Idempotency::kNotIdempotent;
  return send<wire::TxnResponse>(path::kTxn, idempotency, std::move(request), deadline);
}

Task<Result<wire::TxnResponse>> Kv::idempotent_txn(wire::TxnRequest request, Deadline deadline) {
  return send<wire::TxnResponse>(path::kTxn, Idempotency::kIdempotent, std::move(request),
                                 deadline);
}

Task<Result<wire::HeaderResponse>> Kv::compact(CompactOptions options, Deadline deadline) {
  wire::CompactionRequest request;
  request.set_revision(options.revision);
  request.set_physical(options.physical);
  return send<wire::HeaderResponse>(path::kCompact, Idempotency::kNotIdempotent, std::move(request),
                                    deadline);
}

}  // namespace etcdmon::etcd
