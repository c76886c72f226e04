#include "etcd/errors.hpp"

#include <charconv>
#include <optional>

namespace etcdmon::etcd {

namespace {

bool says(const Error& error, std::string_view text) {
  return error.message.find(text) != std::string::npos;
}

// "memberID:10276657743932975437 alarm:NOSPACE ", or "alarm:CORRUPT " if etcd does not know which
// member is corrupt.
std::optional<model::AlarmEntry> parse_alarm(std::string_view text) {
  constexpr std::string_view kMember = "memberID:";
  constexpr std::string_view kAlarm = "alarm:";
  const auto member = text.find(kMember);
  const auto alarm = text.find(kAlarm);
  if (alarm == std::string_view::npos) return std::nullopt;
  model::AlarmEntry entry;
  if (member != std::string_view::npos) {
    const char* const begin = text.data() + member + kMember.size();
    const auto [end, failed] =
        std::from_chars(begin, text.data() + text.size(), entry.member.value);
    if (failed != std::errc{} || end == begin) return std::nullopt;
  }
  const auto type = text.substr(alarm + kAlarm.size());
  if (type.starts_with("NOSPACE")) entry.type = model::AlarmType::kNospace;
  if (type.starts_with("CORRUPT")) entry.type = model::AlarmType::kCorrupt;
  return entry;
}

}  // namespace

bool is_not_authorised(const Error& error) {
  // Transport errors have nothing to do with permissions.
  if (error.cause != Cause::kNone) return false;
  if (error.code == ErrorCode::kUnauthenticated || error.code == ErrorCode::kPermissionDenied)
    return true;
  // HashKV returns the auth store's messages, which begin with "auth: ", with code Unknown.
  for (const std::string_view text :
       {"etcdserver: user name is empty", "etcdserver: invalid auth token",
        "etcdserver: revision of auth store is old", "etcdserver: permission denied",
        "etcdserver: authentication failed", "auth: "}) {
    if (says(error, text)) return true;
  }
  return false;
}

bool is_unknown_user(const Error& error) {
  return error.cause == Cause::kNone && says(error, "etcdserver: user name not found");
}

bool is_unknown_token(const Error& error) {
  return error.cause == Cause::kNone && says(error, "invalid auth token");
}

bool is_unsupported_for_learner(const Error& error) {
  return says(error, "etcdserver: rpc not supported for learner");
}

bool is_no_leader(const Error& error) {
  return says(error, "etcdserver: no leader");
}

bool is_alarm_list_unsafe(std::string_view version) {
  return version.size() == 5 && version.starts_with("3.5.") && version.back() <= '4';
}

bool is_quota_checked_without_put(std::string_view version) {
  constexpr std::string_view kMinor34 = "3.4.";
  constexpr std::string_view kMinor35 = "3.5.";
  const bool is_34 = version.starts_with(kMinor34);
  if (!is_34 && !version.starts_with(kMinor35)) return false;
  int patch = 0;
  std::from_chars(version.data() + kMinor34.size(), version.data() + version.size(), patch);
  return patch < (is_34 ? 20 : 7);
}

std::vector<model::AlarmEntry> alarms_from_status(const std::vector<std::string>& status_errors) {
  std::vector<model::AlarmEntry> alarms;
  for (const auto& text : status_errors) {
    if (auto alarm = parse_alarm(text)) alarms.push_back(*alarm);
  }
  return alarms;
}

bool is_outcome_unknown(const Error& error) {
  switch (error.cause) {
    case Cause::kTimeout:
    case Cause::kReset:
    case Cause::kGoAway:
      return true;
    case Cause::kNone:
      break;
    default:
      return false;
  }
  if (error.code == ErrorCode::kDeadlineExceeded || error.code == ErrorCode::kCancelled)
    return true;
  return says(error, "etcdserver: request timed out") ||
         says(error, "etcdserver: leader changed") || says(error, "etcdserver: server stopped");
}

bool is_temporary(const Error& error) {
  if (error.cause != Cause::kNone) return false;
  return error.code == ErrorCode::kUnavailable || is_no_leader(error) ||
         says(error, "etcdserver: too many requests");
}

bool is_rejected_unprocessed(const Error& error) {
  return error.cause == Cause::kNone && (is_unsupported_for_learner(error) || is_no_leader(error) ||
                                         says(error, "etcdserver: too many requests"));
}

}  // namespace etcdmon::etcd
