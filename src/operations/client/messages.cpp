#include "client/messages.hpp"

#include <type_traits>
#include <utility>

#include "etcd/kv.hpp"
#include "etcdmon/client.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::client {

namespace {

etcd::Consistency to_consistency(bool serializable) {
  return serializable ? etcd::Consistency::kSerializable : etcd::Consistency::kLinearizable;
}

wire::Compare to_message(Compare condition) {
  wire::Compare compare;
  compare.set_key(std::move(condition.range.key));
  compare.set_range_end(std::move(condition.range.end));
  // The numbers of both enumerations are those of etcd.
  compare.set_target(static_cast<wire::Compare::Target>(condition.field));
  compare.set_result(static_cast<wire::Compare::Result>(condition.relation));
  switch (condition.field) {
    case Compare::Field::kVersion:
      compare.set_version(condition.number);
      break;
    case Compare::Field::kCreateRevision:
      compare.set_create_revision(condition.number);
      break;
    case Compare::Field::kModRevision:
      compare.set_mod_revision(condition.number);
      break;
    case Compare::Field::kValue:
      compare.set_value(std::move(condition.value));
      break;
    case Compare::Field::kLease:
      compare.set_lease(condition.number);
      break;
  }
  return compare;
}

wire::RequestOp to_operation(Txn::Operation& operation) {
  return std::visit([](auto& request) { return etcd::operation(to_options(std::move(request))); },
                    operation);
}

OperationResponse to_response(wire::ResponseOp& response) {
  OperationResponse out;
  if (response.has_response_range()) {
    auto& range = *response.mutable_response_range();
    out.count = range.count();
    out.kvs = take(*range.mutable_kvs());
  } else if (response.has_response_delete_range()) {
    auto deleted = take(*response.mutable_response_delete_range());
    out.count = deleted.deleted;
    out.kvs = std::move(deleted.previous);
  } else if (response.has_response_put() && response.response_put().has_prev_kv()) {
    out.kvs.push_back(take(*response.mutable_response_put()->mutable_prev_kv()));
  }
  return out;
}

}  // namespace

KeyRange KeyRange::prefix(std::string prefix) {
  // Otherwise an empty variable would delete all keys. etcd rejects an empty key.
  if (prefix.empty()) return {};
  auto range = etcd::KeyRange::prefix(std::move(prefix));
  return {std::move(range.key), std::move(range.end)};
}

KeyRange KeyRange::from(std::string key) {
  auto range = etcd::KeyRange::from(std::move(key));
  return {std::move(range.key), std::move(range.end)};
}

KeyRange KeyRange::all() {
  return from({});
}

Compare Compare::exists(std::string key) {
  return {.range = std::move(key), .field = Field::kVersion, .relation = Relation::kGreater};
}

Compare Compare::missing(std::string key) {
  return {.range = std::move(key), .field = Field::kVersion, .relation = Relation::kEqual};
}

Compare Compare::has_value(std::string key, std::string value) {
  return {.range = std::move(key), .field = Field::kValue, .value = std::move(value)};
}

Compare Compare::unchanged(const KeyValue& read) {
  if (!read.exists()) return missing(read.key);
  return {.range = read.key, .field = Field::kModRevision, .number = read.mod_revision};
}

etcd::KeyRange to_range(KeyRange range) {
  return {std::move(range.key), std::move(range.end)};
}

etcd::GetOptions to_options(Get request) {
  return {.range = etcd::KeyRange::one(std::move(request.key)),
          .revision = request.revision,
          .consistency = to_consistency(request.serializable)};
}

etcd::GetOptions to_options(List request) {
  return {.range = to_range(std::move(request.range)),
          .limit = request.limit,
          .revision = request.revision,
          .consistency = to_consistency(request.serializable),
          .keys_only = request.keys_only};
}

etcd::GetOptions to_options(SortedList request) {
  return {.range = to_range(std::move(request.range)),
          .limit = request.limit,
          .revision = request.revision,
          .consistency = to_consistency(request.serializable),
          .order = request.descending ? etcd::Order::kDescending : etcd::Order::kAscending,
          .sort_by = static_cast<etcd::SortBy>(request.by),  // the same numbers
          .keys_only = request.keys_only};
}

etcd::PutOptions to_options(Put request) {
  return {.key = std::move(request.key),
          .value = std::move(request.value),
          .lease = request.lease,
          .previous = request.return_previous};
}

etcd::DeleteOptions to_options(Delete request) {
  return {.range = to_range(std::move(request.range)), .previous = request.return_previous};
}

wire::TxnRequest to_message(Txn request) {
  wire::TxnRequest txn;
  for (auto& condition : request.conditions) *txn.add_compare() = to_message(std::move(condition));
  for (auto& operation : request.then) *txn.add_success() = to_operation(operation);
  for (auto& operation : request.otherwise) *txn.add_failure() = to_operation(operation);
  return txn;
}

KeyValue take(wire::KeyValue& kv) {
  return {.key = std::move(*kv.mutable_key()),
          .value = std::move(*kv.mutable_value()),
          .create_revision = kv.create_revision(),
          .mod_revision = kv.mod_revision(),
          .version = kv.version(),
          .lease = kv.lease()};
}

std::vector<KeyValue> take(google::protobuf::RepeatedPtrField<wire::KeyValue>& kvs) {
  std::vector<KeyValue> out;
  out.reserve(static_cast<std::size_t>(kvs.size()));
  for (auto& kv : kvs) out.push_back(take(kv));
  return out;
}

PutResponse take(wire::PutResponse& response) {
  PutResponse out{.revision = response.header().revision()};
  if (response.has_prev_kv()) out.previous = take(*response.mutable_prev_kv());
  return out;
}

DeleteResponse take(wire::DeleteRangeResponse& response) {
  return {.revision = response.header().revision(),
          .deleted = response.deleted(),
          .previous = take(*response.mutable_prev_kvs())};
}

TxnResponse take(wire::TxnResponse& response) {
  TxnResponse out{.succeeded = response.succeeded(), .revision = response.header().revision()};
  for (auto& operation : *response.mutable_responses())
    out.responses.push_back(to_response(operation));
  return out;
}

std::vector<Event> take(wire::WatchResponse& response) {
  std::vector<Event> out;
  out.reserve(static_cast<std::size_t>(response.events_size()));
  for (auto& event : *response.mutable_events()) {
    out.push_back(
        {.deleted = event.type() == wire::Event::DELETE, .kv = take(*event.mutable_kv())});
    if (event.has_prev_kv()) out.back().previous = take(*event.mutable_prev_kv());
  }
  return out;
}

Member to_member(const wire::Member& member) {
  return {.id = member.id(),
          .name = member.name(),
          .peer_urls = {member.peer_urls().begin(), member.peer_urls().end()},
          .client_urls = {member.client_urls().begin(), member.client_urls().end()},
          .learner = member.is_learner()};
}

MemberStatus to_status(const wire::StatusResponse& response) {
  return {.member_id = response.header().member_id(),
          .leader_id = response.leader(),
          .version = response.version(),
          .revision = response.header().revision(),
          .db_size = response.db_size(),
          .db_size_in_use = response.db_size_in_use(),
          .raft_term = response.raft_term(),
          .raft_applied_index = response.raft_applied_index(),
          .learner = response.is_learner(),
          .errors = {response.errors().begin(), response.errors().end()}};
}

}  // namespace etcdmon::client
