#include "client/errors.hpp"

#include <array>

#include "etcd/cluster_connection.hpp"

namespace etcdmon::client {

namespace {

struct ReasonCode {
  ErrorReason reason;
  ErrorCode code;
};

// gRPC's codes are too coarse: InvalidArgument, for example, is a wrong password and a large
// request.
constexpr std::array kReasonCodes{
    ReasonCode{ErrorReason::kCompacted, ErrorCode::kCompacted},
    ReasonCode{ErrorReason::kRequestTooLarge, ErrorCode::kTooLarge},
    ReasonCode{ErrorReason::kMessageTooLarge, ErrorCode::kTooLarge},
    ReasonCode{ErrorReason::kNoSpace, ErrorCode::kNoSpace},
    ReasonCode{ErrorReason::kTooManyRequests, ErrorCode::kUnavailable},
    ReasonCode{ErrorReason::kNoLeader, ErrorCode::kUnavailable},
    ReasonCode{ErrorReason::kDeadlinePassed, ErrorCode::kTimeout},
    ReasonCode{ErrorReason::kLeaseNotFound, ErrorCode::kNotFound},
    ReasonCode{ErrorReason::kLeaseExists, ErrorCode::kAlreadyExists},
    ReasonCode{ErrorReason::kMemberNotFound, ErrorCode::kNotFound},
    ReasonCode{ErrorReason::kMemberExists, ErrorCode::kAlreadyExists},
};

ErrorCode code_of(etcdmon::ErrorCode code) {
  switch (code) {
    case etcdmon::ErrorCode::kCancelled:
      return ErrorCode::kCancelled;
    case etcdmon::ErrorCode::kInvalidArgument:
    case etcdmon::ErrorCode::kOutOfRange:
      return ErrorCode::kInvalidArgument;
    case etcdmon::ErrorCode::kDeadlineExceeded:
      return ErrorCode::kTimeout;
    case etcdmon::ErrorCode::kNotFound:
      return ErrorCode::kNotFound;
    case etcdmon::ErrorCode::kAlreadyExists:
      return ErrorCode::kAlreadyExists;
    case etcdmon::ErrorCode::kPermissionDenied:
      return ErrorCode::kPermissionDenied;
    case etcdmon::ErrorCode::kResourceExhausted:
    case etcdmon::ErrorCode::kUnavailable:
      return ErrorCode::kUnavailable;
    case etcdmon::ErrorCode::kFailedPrecondition:
    case etcdmon::ErrorCode::kAborted:
    case etcdmon::ErrorCode::kUnimplemented:
      return ErrorCode::kFailedPrecondition;
    case etcdmon::ErrorCode::kUnauthenticated:
      return ErrorCode::kUnauthenticated;
    case etcdmon::ErrorCode::kOk:
    case etcdmon::ErrorCode::kUnknown:
    case etcdmon::ErrorCode::kInternal:
    case etcdmon::ErrorCode::kDataLoss:
      break;
  }
  return ErrorCode::kInternal;
}

ErrorCode code_of(const etcdmon::Error& error) {
  for (const auto& known : kReasonCodes) {
    if (error.reason == known.reason) return known.code;
  }
  if (error.code != etcdmon::ErrorCode::kPermissionDenied && etcd::is_not_authorised(error))
    return ErrorCode::kUnauthenticated;
  return code_of(error.code);
}

}  // namespace

const char* name_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::kInternal:
      return "Internal";
    case ErrorCode::kInvalidArgument:
      return "InvalidArgument";
    case ErrorCode::kUnavailable:
      return "Unavailable";
    case ErrorCode::kTimeout:
      return "Timeout";
    case ErrorCode::kCancelled:
      return "Cancelled";
    case ErrorCode::kUnauthenticated:
      return "Unauthenticated";
    case ErrorCode::kPermissionDenied:
      return "PermissionDenied";
    case ErrorCode::kNotFound:
      return "NotFound";
    case ErrorCode::kAlreadyExists:
      return "AlreadyExists";
    case ErrorCode::kFailedPrecondition:
      return "FailedPrecondition";
    case ErrorCode::kCompacted:
      return "Compacted";
    case ErrorCode::kTooLarge:
      return "TooLarge";
    case ErrorCode::kNoSpace:
      return "NoSpace";
    case ErrorCode::kLocked:
      return "Locked";
    case ErrorCode::kLeaseLost:
      return "LeaseLost";
    case ErrorCode::kFileError:
      return "FileError";
  }
  return "Unknown";
}

Error to_error(const etcdmon::Error& error, CallKind kind) {
  return {code_of(error), error.message,
          kind == CallKind::kChange && etcd::is_outcome_unknown(error)};
}

}  // namespace etcdmon::client
