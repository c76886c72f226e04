// ctl/output/reply.hpp: etcd's responses, with the other values that are needed to print them.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <variant>

namespace etcdmon::wire {
class AlarmResponse;
class AuthRoleGetResponse;
class AuthRoleListResponse;
class AuthStatusResponse;
class AuthUserGetResponse;
class AuthUserListResponse;
class DeleteRangeResponse;
class DowngradeResponse;
class HashKVResponse;
class HeaderResponse;
class LeaseGrantResponse;
class LeaseKeepAliveResponse;
class LeaseLeasesResponse;
class LeaseTimeToLiveResponse;
class MemberAddResponse;
class MemberListResponse;
class PutResponse;
class RangeResponse;
class StatusResponse;
class TxnResponse;
class WatchResponse;
}  // namespace etcdmon::wire

namespace etcdmon::ctl {

/// A response that needs no other values.
template <class Message>
struct MessageReply {
  const Message& message;
};

using PutReply = MessageReply<wire::PutResponse>;
using DelReply = MessageReply<wire::DeleteRangeResponse>;
using TxnReply = MessageReply<wire::TxnResponse>;
using WatchReply = MessageReply<wire::WatchResponse>;
using GrantReply = MessageReply<wire::LeaseGrantResponse>;
using KeepAliveReply = MessageReply<wire::LeaseKeepAliveResponse>;
using LeasesReply = MessageReply<wire::LeaseLeasesResponse>;
using MemberAddReply = MessageReply<wire::MemberAddResponse>;
using MemberListReply = MessageReply<wire::MemberListResponse>;
using AlarmReply = MessageReply<wire::AlarmResponse>;
using RoleListReply = MessageReply<wire::AuthRoleListResponse>;
using UserListReply = MessageReply<wire::AuthUserListResponse>;
using AuthStatusReply = MessageReply<wire::AuthStatusResponse>;

/// The position of a part in the response to `get`. Parts are in key order. The header of the first
/// part and the fields `more` and `count` of the last one are those of the whole response.
struct RangePart {
  bool first = true;
  bool last = true;
};

/// The response to `get`, or a part of it.
struct GetReply {
  const wire::RangeResponse& message;
  RangePart part{};
};

struct TimeToLiveReply {
  const wire::LeaseTimeToLiveResponse& message;
  bool with_keys = false;
};

struct RoleGetReply {
  const wire::AuthRoleGetResponse& message;
  std::string role;
};

struct UserGetReply {
  const wire::AuthUserGetResponse& message;
  std::string user;
};

enum class DowngradeStep : std::uint8_t { kValidate, kEnable, kCancel };
struct DowngradeReply {
  const wire::DowngradeResponse& message;
  DowngradeStep step{};
};

/// For member remove, update and promote.
struct MemberChangeReply {
  const wire::MemberListResponse& message;
  std::uint64_t id = 0;
  std::string change;  ///< "removed from", "updated in", "promoted in"
};

/// For all responses with only a header.
struct HeaderReply {
  const wire::HeaderResponse& message;
  std::string sentence;
  bool supports_fields = true;
  bool supports_protobuf = true;
};

struct HealthRow {
  std::string endpoint;
  bool healthy = false;
  std::chrono::nanoseconds took{};
  std::string error;
};
using HealthReply = std::span<const HealthRow>;

struct StatusRow {
  std::string endpoint;
  const wire::StatusResponse* status = nullptr;
};
using StatusReply = std::span<const StatusRow>;

struct HashRow {
  std::string endpoint;
  const wire::HashKVResponse* hash = nullptr;
};
using HashReply = std::span<const HashRow>;

/// The result of `snapshot status`.
struct SnapshotFile {
  std::uint32_t hash = 0;
  std::int64_t revision = 0;
  std::int64_t total_keys = 0;
  std::int64_t total_size = 0;
  std::string version;
};
using SnapshotReply = SnapshotFile;

using Reply = std::variant<PutReply, GetReply, DelReply, TxnReply, WatchReply, GrantReply,
                           KeepAliveReply, TimeToLiveReply, LeasesReply, MemberAddReply,
                           MemberListReply, MemberChangeReply, HealthReply, StatusReply, HashReply,
                           AlarmReply, RoleGetReply, RoleListReply, UserGetReply, UserListReply,
                           AuthStatusReply, DowngradeReply, HeaderReply, SnapshotReply>;

}  // namespace etcdmon::ctl
