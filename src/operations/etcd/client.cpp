#include "etcd/client.hpp"

#include <algorithm>
#include <utility>

#include "etcd/detail/convert.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/detail/unary.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

Header to_header(const wire::ResponseHeader& header) {
  return Header{ClusterId{header.cluster_id()}, MemberId{header.member_id()}, header.revision(),
                header.raft_term()};
}

std::uint64_t to_size(std::int64_t size) {
  return size < 0 ? 0 : static_cast<std::uint64_t>(size);
}

model::StatusSample to_sample(const wire::StatusResponse& response) {
  model::StatusSample sample;
  sample.cluster_id = ClusterId{response.header().cluster_id()};
  sample.member_id = MemberId{response.header().member_id()};
  sample.revision = response.header().revision();
  sample.version = response.version();
  sample.leader = MemberId{response.leader()};
  sample.raft_term = response.raft_term();
  sample.raft_index = response.raft_index();
  sample.raft_applied_index = response.raft_applied_index();
  sample.db_size = to_size(response.db_size());
  // proto3 does not distinguish 0 from absent; the true values are never 0.
  if (response.db_size_in_use() > 0) sample.db_size_in_use = to_size(response.db_size_in_use());
  if (response.db_size_quota() > 0) sample.db_size_quota = to_size(response.db_size_quota());
  if (!response.storage_version().empty()) sample.storage_version = response.storage_version();
  sample.learner = response.is_learner();
  sample.errors.assign(response.errors().begin(), response.errors().end());
  return sample;
}

model::MemberEntry to_entry(const wire::Member& member) {
  return model::MemberEntry{
      .id = MemberId{member.id()},
      .name = member.name(),
      .peer_urls = {member.peer_urls().begin(), member.peer_urls().end()},
      .client_urls = {member.client_urls().begin(), member.client_urls().end()},
      .learner = member.is_learner()};
}

}  // namespace

Client::Client(rpc::Connection& connection, std::shared_ptr<TokenSource> tokens)
    : connection_(&connection), tokens_(std::move(tokens)) {}
Client::~Client() = default;
Client::Client(Client&&) noexcept = default;

Task<Result<std::string>> Client::token(std::string rejected, Deadline deadline) {
  if (!tokens_) co_return std::string();
  co_return co_await tokens_->renew(*connection_, std::move(rejected), deadline);
}

Task<Result<model::StatusSample>> Client::status(Deadline deadline) {
  const auto sent = std::chrono::steady_clock::now();
  auto response = co_await call<wire::StatusResponse>(*connection_, tokens_, path::kStatus,
                                                      std::string(), deadline);
  if (!response) co_return response.error();
  auto sample = to_sample(*response);
  sample.sent = sent;
  sample.received = std::chrono::steady_clock::now();
  co_return sample;
}

Task<Result<MemberListReply>> Client::member_list(Consistency consistency, Deadline deadline) {
  wire::MemberListRequest request;
  request.set_linearizable(consistency == Consistency::kLinearizable);
  auto response = co_await call<wire::MemberListResponse>(*connection_, tokens_, path::kMemberList,
                                                          request.SerializeAsString(), deadline);
  if (!response) co_return response.error();
  MemberListReply reply{to_header(response->header()), {}};
  for (const auto& member : response->members()) reply.members.push_back(to_entry(member));
  std::ranges::sort(reply.members, {}, &model::MemberEntry::id);
  co_return reply;
}

Task<Result<AlarmReply>> Client::alarm_list(Deadline deadline) {
  wire::AlarmRequest request;
  request.set_action(wire::AlarmRequest::GET);
  auto response = co_await call<wire::AlarmResponse>(*connection_, tokens_, path::kAlarm,
                                                     request.SerializeAsString(), deadline);
  if (!response) co_return response.error();
  AlarmReply reply{to_header(response->header()), {}};
  for (const auto& alarm : response->alarms()) {
    reply.alarms.push_back({MemberId{alarm.member_id()}, to_alarm_type(alarm.alarm())});
  }
  co_return reply;
}

Task<Result<Header>> Client::empty_write(Deadline deadline) {
  wire::TxnRequest request;
  request.add_success()->mutable_request_txn();
  auto response = co_await call<wire::HeaderResponse>(*connection_, tokens_, path::kTxn,
                                                      request.SerializeAsString(), deadline);
  if (!response) co_return response.error();
  co_return to_header(response->header());
}

Task<Result<Header>> Client::write_probe(std::string key, Deadline deadline) {
  wire::TxnRequest request;
  auto* compare = request.add_compare();
  compare->set_key(key);
  compare->set_target(wire::Compare::CREATE);
  compare->set_result(wire::Compare::LESS);
  compare->set_create_revision(0);  // no revision is below 0: the compare always fails
  request.add_success()->mutable_request_put()->set_key(key);
  auto response = co_await call<wire::HeaderResponse>(*connection_, tokens_, path::kTxn,
                                                      request.SerializeAsString(), deadline);
  if (!response) co_return response.error();
  co_return to_header(response->header());
}

Task<Result<HashKvReply>> Client::hash_kv(std::int64_t revision, Deadline deadline) {
  wire::HashKVRequest request;
  request.set_revision(revision);
  auto response = co_await call<wire::HashKVResponse>(*connection_, tokens_, path::kHashKv,
                                                      request.SerializeAsString(), deadline);
  if (!response) co_return response.error();
  co_return HashKvReply{to_header(response->header()), response->hash(),
                        response->compact_revision(), response->hash_revision()};
}

}  // namespace etcdmon::etcd
