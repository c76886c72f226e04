// Calls about members and their databases.
#include <utility>

#include "async/when_all.hpp"
#include "client/calls.hpp"
#include "client/client_runtime.hpp"
#include "client/errors.hpp"
#include "client/messages.hpp"
#include "etcd/health.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/membership.hpp"
#include "etcd/snapshot.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::client {

namespace {

Result<std::vector<Member>> to_members(const etcdmon::Result<wire::MemberListResponse>& response,
                                       CallKind kind) {
  if (!response) return to_error(response.error(), kind);
  std::vector<Member> members;
  for (const auto& member : response->members()) members.push_back(to_member(member));
  return members;
}

Result<etcd::ClusterConnection*> one_or_any(ClientRuntime& runtime, const std::string& endpoint) {
  if (endpoint.empty()) return &runtime.cluster();
  return runtime.member(endpoint);
}

Alarm to_alarm(const wire::AlarmMember& alarm) {
  Alarm out{.member_id = alarm.member_id()};
  if (alarm.alarm() == wire::NOSPACE) out.type = Alarm::Type::kNoSpace;
  if (alarm.alarm() == wire::CORRUPT) out.type = Alarm::Type::kCorrupt;
  return out;
}

Error to_file_error(const etcdmon::Error& error) {
  auto out = to_error(error, CallKind::kRead);
  if (error.cause == Cause::kLocal) out.code = ErrorCode::kFileError;
  return out;
}

}  // namespace

Task<Result<std::vector<Member>>> perform(ClientRuntime& runtime, MemberList /*request*/,
                                          Deadline deadline) {
  etcd::Membership membership(runtime.cluster());
  const auto response = co_await membership.list(etcd::Consistency::kLinearizable, deadline);
  co_return to_members(response, CallKind::kRead);
}

Task<Result<Member>> perform(ClientRuntime& runtime, MemberAdd request, Deadline deadline) {
  etcd::Membership membership(runtime.cluster());
  etcd::MemberAddOptions options{std::move(request.peer_urls), request.learner};
  const auto response = co_await membership.add(std::move(options), deadline);
  if (!response) co_return to_error(response.error(), CallKind::kChange);
  co_return to_member(response->member());
}

Task<Result<std::vector<Member>>> perform(ClientRuntime& runtime, MemberRemove request,
                                          Deadline deadline) {
  etcd::Membership membership(runtime.cluster());
  const MemberId id{request.id};
  const auto response = co_await membership.remove(id, deadline);
  co_return to_members(response, CallKind::kChange);
}

Task<Result<std::vector<Member>>> perform(ClientRuntime& runtime, MemberPromote request,
                                          Deadline deadline) {
  etcd::Membership membership(runtime.cluster());
  const MemberId id{request.id};
  const auto response = co_await membership.promote(id, deadline);
  co_return to_members(response, CallKind::kChange);
}

Task<Result<MemberStatus>> perform(ClientRuntime& runtime, Status request, Deadline deadline) {
  const auto connection = one_or_any(runtime, request.endpoint);
  if (!connection) co_return connection.error();
  etcd::Maintenance maintenance(**connection);
  const auto response = co_await maintenance.status(deadline);
  if (!response) co_return to_error(response.error(), CallKind::kRead);
  co_return to_status(*response);
}

Task<Result<std::vector<Alarm>>> perform(ClientRuntime& runtime, AlarmList /*request*/,
                                         Deadline deadline) {
  etcd::Maintenance maintenance(runtime.cluster());
  const auto response = co_await maintenance.alarms(deadline);
  if (!response) co_return to_error(response.error(), CallKind::kRead);
  std::vector<Alarm> alarms;
  for (const auto& alarm : response->alarms()) alarms.push_back(to_alarm(alarm));
  co_return alarms;
}

Task<Result<std::vector<Alarm>>> perform(ClientRuntime& runtime, DisarmAlarms request,
                                         Deadline deadline) {
  const AlarmList list;
  const auto active = co_await perform(runtime, list, deadline);
  if (!active) co_return active.error();
  etcd::Maintenance maintenance(runtime.cluster());
  std::vector<Alarm> disarmed;
  for (const auto& alarm : *active) {
    const bool corrupt = alarm.type == Alarm::Type::kCorrupt;
    if (alarm.type == Alarm::Type::kUnknown || (corrupt && !request.corrupt)) continue;
    const model::AlarmEntry entry{MemberId{alarm.member_id}, corrupt ? model::AlarmType::kCorrupt
                                                                     : model::AlarmType::kNospace};
    const auto response = co_await maintenance.disarm(entry, deadline);
    if (!response) co_return to_error(response.error(), CallKind::kChange);
    disarmed.push_back(alarm);
  }
  co_return disarmed;
}

Task<Result<std::vector<EndpointHealth>>> perform(ClientRuntime& runtime, Health /*request*/,
                                                  Deadline deadline) {
  std::vector<Task<etcd::EndpointHealth>> checks;
  for (const auto& endpoint : runtime.endpoints()) {
    const auto connection = runtime.member(endpoint);
    if (!connection) co_return connection.error();
    checks.push_back(etcd::endpoint_health(**connection, deadline));
  }
  auto results = co_await async::when_all(std::move(checks));
  std::vector<EndpointHealth> out;
  for (std::size_t i = 0; i < results.size(); ++i) {
    out.push_back({.endpoint = runtime.endpoints()[i],
                   .healthy = results[i].healthy,
                   .took = std::chrono::floor<std::chrono::microseconds>(results[i].took),
                   .reason = std::move(results[i].reason)});
  }
  co_return out;
}

Task<Result<void>> perform(ClientRuntime& runtime, Defragment request, Deadline deadline) {
  if (request.endpoint.empty() && runtime.endpoints().size() > 1) {
    co_return Error{ErrorCode::kInvalidArgument,
                    "Defragment needs the endpoint of one member, because the member does not "
                    "respond during defragmentation"};
  }
  const auto connection = one_or_any(runtime, request.endpoint);
  if (!connection) co_return connection.error();
  etcd::Maintenance maintenance(**connection);
  const auto response = co_await maintenance.defragment(deadline);
  if (!response) co_return to_error(response.error(), CallKind::kChange);
  co_return Result<void>{};
}

Task<Result<SavedSnapshot>> perform(ClientRuntime& runtime, SaveSnapshot request,
                                    Deadline deadline) {
  const auto connection = one_or_any(runtime, request.endpoint);
  if (!connection) co_return connection.error();
  etcd::SaveSnapshotOptions options{.path = std::move(request.path),
                                    .deadline = deadline,
                                    .on_progress = std::move(request.on_progress)};
  const auto saved =
      co_await etcd::save_snapshot(**connection, runtime.files(), std::move(options));
  if (!saved) co_return to_file_error(saved.error());
  co_return SavedSnapshot{saved->bytes};
}

}  // namespace etcdmon::client
