#include "etcd/maintenance.hpp"

#include <utility>

#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/detail/unary.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

wire::AlarmType to_wire(model::AlarmType type) {
  switch (type) {
    case model::AlarmType::kNospace:
      return wire::NOSPACE;
    case model::AlarmType::kCorrupt:
      return wire::CORRUPT;
    case model::AlarmType::kUnknown:
      break;
  }
  return wire::NONE;
}

wire::AlarmRequest alarm_request(wire::AlarmRequest::Action action,
                                 const model::AlarmEntry& alarm) {
  wire::AlarmRequest request;
  request.set_action(action);
  request.set_member_id(alarm.member.value);
  request.set_alarm(to_wire(alarm.type));
  return request;
}

}  // namespace

Task<Result<wire::StatusResponse>> Maintenance::status(Deadline deadline) {
  return call<wire::StatusResponse>(*connection_, path::kStatus, Idempotency::kIdempotent,
                                    wire::EmptyRequest{}, deadline);
}

Task<Result<wire::AlarmResponse>> Maintenance::alarms(Deadline deadline) {
  wire::AlarmRequest request;
  request.set_action(wire::AlarmRequest::GET);
  return call<wire::AlarmResponse>(*connection_, path::kAlarm, Idempotency::kIdempotent,
                                   std::move(request), deadline);
}

Task<Result<wire::AlarmResponse>> Maintenance::raise(model::AlarmEntry alarm, Deadline deadline) {
  return call<wire::AlarmResponse>(*connection_, path::kAlarm, Idempotency::kIdempotent,
                                   alarm_request(wire::AlarmRequest::ACTIVATE, alarm), deadline);
}

Task<Result<wire::AlarmResponse>> Maintenance::disarm(model::AlarmEntry alarm, Deadline deadline) {
  return call<wire::AlarmResponse>(*connection_, path::kAlarm, Idempotency::kIdempotent,
                                   alarm_request(wire::AlarmRequest::DEACTIVATE, alarm), deadline);
}

Task<Result<wire::HeaderResponse>> Maintenance::defragment(Deadline deadline) {
  return call<wire::HeaderResponse>(*connection_, path::kDefragment, Idempotency::kNotIdempotent,
                                    wire::EmptyRequest{}, deadline);
}

Task<Result<wire::HashKVResponse>> Maintenance::hash_kv(std::int64_t revision, Deadline deadline) {
  wire::HashKVRequest request;
  request.set_revision(revision);
  return call<wire::HashKVResponse>(*connection_, path::kHashKv, Idempotency::kIdempotent,
                                    std::move(request), deadline);
}

Task<Result<wire::HeaderResponse>> Maintenance::move_leader(MemberId to, Deadline deadline) {
  wire::MoveLeaderRequest request;
  request.set_target_id(to.value);
  return call<wire::HeaderResponse>(*connection_, path::kMoveLeader, Idempotency::kNotIdempotent,
                                    std::move(request), deadline);
}

Task<Result<wire::DowngradeResponse>> Maintenance::downgrade(DowngradeOptions options,
                                                             Deadline deadline) {
  wire::DowngradeRequest request;
  request.set_action(static_cast<wire::DowngradeRequest::Action>(options.action));
  request.set_version(std::move(options.version));
  const auto idempotency = options.action == DowngradeOptions::Action::kValidate
                               ? Idempotency::kIdempotent
                               : Idempotency::kNotIdempotent;
  return call<wire::DowngradeResponse>(*connection_, path::kDowngrade, idempotency,
                                       std::move(request), deadline);
}

}  // namespace etcdmon::etcd
