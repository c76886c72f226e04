#include "etcd/permissions.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "etcd/errors.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

// Usually does not exist: reading it requires the permission and costs nothing.
constexpr std::string_view kProbeKey = "health";
constexpr std::string_view kStatusRpc = "Maintenance.Status";
constexpr std::string_view kAlarm = "Maintenance.Alarm";
constexpr std::string_view kAlarmUse = "NOSPACE and CORRUPT alarms";
constexpr std::string_view kHashKv = "Maintenance.HashKV";
// etcd rejects this revision after it checked the permission and before it scans the database.
constexpr auto kFutureRevision = std::numeric_limits<std::int64_t>::max();

/// The versions that require the root role for an RPC, and the first ones that do not any more.
struct RootRequirement {
  std::string_view rpc;
  std::string_view required_by;
  std::string_view dropped_in;
};
constexpr RootRequirement kRootRequirements[] = {
    {kStatusRpc, "3.4.42 to 3.4.45, 3.5.28 to 3.5.31, 3.6.0 to 3.6.11", "3.5.32, 3.6.12 and 3.7.0"},
    {kAlarm, "3.4.42, 3.5.28, 3.6.9", "3.4.43, 3.5.29, 3.6.10 and 3.7.0"},
    {"Cluster.MemberList", "3.4.42, 3.5.28, 3.6.9", "3.4.43, 3.5.29, 3.6.10 and 3.7.0"},
};

/// Collects one row per RPC.
class PermissionReport {
 public:
  explicit PermissionReport(LoginToCheck login) : login_(std::move(login)) {}

  template <class T>
  void add(std::string_view rpc, std::string_view used_for, const Result<T>& result) {
    auto& row = begin(rpc, used_for);
    row.needed = rpc == kHashKv ? login_.needs_hash : login_.needs_state;
    if (result) {
      row.answer = Permission::Answer::kAllowed;
    } else {
      judge(row, result.error());
    }
  }
  void add_skipped(std::string_view rpc, std::string_view used_for, std::string reason) {
    auto& row = begin(rpc, used_for);
    row.needed = false;
    row.message = std::move(reason);
  }
  std::vector<Permission> take() { return std::move(rows_); }

 private:
  Permission& begin(std::string_view rpc, std::string_view used_for) {
    auto& row = rows_.emplace_back();
    row.rpc = rpc;
    row.used_for = used_for;
    return row;
  }
  void judge(Permission& row, const Error& error) const {
    const bool denied = is_not_authorised(error) || is_unknown_user(error);
    const auto failed_login =
        denied && login_.tokens ? last_login_error(*login_.tokens) : std::nullopt;
    const auto& shown = failed_login ? *failed_login : error;
    row.message = fmt::format("{}: {}", name_of(shown.code), shown.message);
    row.reason = shown.reason;
    // A login that was not completed says nothing about the user.
    if (failed_login && (failed_login->cause != Cause::kNone || is_temporary(*failed_login)))
      return;
    if (denied) {
      row.answer = Permission::Answer::kDenied;
      if (row.needed) row.remedy = failed_login ? login_remedy() : remedy_for(row.rpc, login_.user);
    } else if (row.rpc == kHashKv && error.code == ErrorCode::kOutOfRange) {
      // The revision was rejected after the permission check. No other error proves a permission.
      row.answer = Permission::Answer::kAllowed;
      row.message.clear();
    }
  }
  std::string login_remedy() const {
    return fmt::format(
        "the login failed: etcdctl --user=root user get {0}; etcdctl --user=root user passwd {0}",
        login_.user);
  }

  LoginToCheck login_;
  std::vector<Permission> rows_;
};

std::string remedy_for_hash(std::string_view user) {
  return fmt::format(
      "this requires the root role on every version: {}etcdctl --user=root user grant-role {} "
      "root, preferably "
      "for a separate login (`privileged` in the configuration file); to turn the hash check off: "
      "monitoring.hash_check_interval: 0",
      user.empty() ? "etcdctl --user=root user add etcd-monitor-root && " : "",
      user.empty() ? "etcd-monitor-root" : user);
}

}  // namespace

std::string remedy_for(std::string_view rpc, std::string_view user) {
  if (rpc == kHashKv) return remedy_for_hash(user);
  const std::string_view name = user.empty() ? "etcd-monitor" : user;
  std::string out;
  if (user.empty())
    out = fmt::format("etcdctl --user=root user add {0}, then start with --user={0}; ", name);
  if (rpc.starts_with("KV.Range")) {
    return out += fmt::format(
               "etcdctl --user=root role add etcd-monitor && etcdctl --user=root role "
               "grant-permission etcd-monitor read "
               "{} && etcdctl --user=root user grant-role {} etcd-monitor",
               kProbeKey, name);
  }
  const auto* requirement = std::ranges::find(kRootRequirements, rpc, &RootRequirement::rpc);
  if (requirement == std::ranges::end(kRootRequirements)) return out;
  return out += fmt::format(
             "etcd {} require the root role for this; starting with {}, any user can call it: "
             "upgrade etcd, {}or etcdctl --user=root user grant-role {} root",
             requirement->required_by, requirement->dropped_in,
             rpc == kStatusRpc ? "configure a `privileged` user with that role, " : "", name);
}

void leave_status_to_privileged(std::vector<Permission>& ordinary) {
  const auto status = std::ranges::find(ordinary, kStatusRpc, &Permission::rpc);
  if (status == ordinary.end() || status->answer != Permission::Answer::kDenied) return;
  status->needed = false;
  status->remedy.clear();
}

Task<std::vector<Permission>> check_permissions(Client& client, LoginToCheck login,
                                                Deadline deadline) {
  PermissionReport report(std::move(login));
  const auto status = co_await client.status(deadline);
  report.add(kStatusRpc, "pulse: reachability, leader, raft state, size", status);
  const auto members = co_await client.member_list(Consistency::kSerializable, deadline);
  report.add("Cluster.MemberList", "membership and quorum calculation", members);
  if (status && is_alarm_list_unsafe(status->version)) {
    report.add_skipped(kAlarm, kAlarmUse,
                       fmt::format("not called: it can make etcd {} replay entries after a restart",
                                   status->version));
  } else {
    const auto alarms = co_await client.alarm_list(deadline);
    report.add(kAlarm, kAlarmUse, alarms);
  }
  GetOptions serializable{.range = KeyRange::one(std::string(kProbeKey)),
                          .limit = 1,
                          .consistency = Consistency::kSerializable};
  const auto local_read = co_await Kv(client).get(serializable, deadline);
  report.add("KV.Range (serializable)", "whether this member can read", local_read);
  GetOptions linearizable{.range = KeyRange::one(std::string(kProbeKey)), .limit = 1};
  const auto quorum_read = co_await Kv(client).get(linearizable, deadline);
  report.add("KV.Range (linearizable)", "whether there is a quorum, latency", quorum_read);
  const auto hash = co_await client.hash_kv(kFutureRevision, deadline);
  report.add(kHashKv, "whether all members hold the same data", hash);
  co_return report.take();
}

}  // namespace etcdmon::etcd
