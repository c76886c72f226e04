#include "etcd/errors.hpp"

#include <charconv>
#include <optional>

namespace etcdmon::etcd {

namespace {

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
  // etcd sends some of these with the code InvalidArgument, and HashKV sends all with Unknown.
  switch (error.reason) {
    case ErrorReason::kNoUser:
    case ErrorReason::kInvalidToken:
    case ErrorReason::kOldAuthRevision:
    case ErrorReason::kPermissionDenied:
    case ErrorReason::kWrongPassword:
    case ErrorReason::kOtherAuthError:
      return true;
    default:
      return false;
  }
}

bool is_unknown_user(const Error& error) {
  return error.cause == Cause::kNone && error.reason == ErrorReason::kUnknownUser;
}

bool lacks_permission(const Error& error) {
  return error.code == ErrorCode::kPermissionDenied || is_unknown_user(error);
}

bool is_unknown_token(const Error& error) {
  return error.cause == Cause::kNone && error.reason == ErrorReason::kInvalidToken;
}

bool is_unsupported_for_learner(const Error& error) {
  return error.reason == ErrorReason::kUnsupportedForLearner;
}

bool is_no_leader(const Error& error) {
  return error.reason == ErrorReason::kNoLeader;
}

bool is_too_large(const Error& error) {
  return error.reason == ErrorReason::kRequestTooLarge ||
         error.reason == ErrorReason::kMessageTooLarge;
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
  return error.reason == ErrorReason::kProposalTimedOut ||
         error.reason == ErrorReason::kLeaderChanged || error.reason == ErrorReason::kServerStopped;
}

bool is_temporary(const Error& error) {
  if (error.cause != Cause::kNone) return false;
  return error.code == ErrorCode::kUnavailable || is_no_leader(error) ||
         error.reason == ErrorReason::kTooManyRequests;
}

bool is_rejected_unprocessed(const Error& error) {
  return error.cause == Cause::kNone && (is_unsupported_for_learner(error) || is_no_leader(error) ||
                                         error.reason == ErrorReason::kTooManyRequests);
}

}  // namespace etcdmon::etcd
