// base/error.hpp: an error: gRPC status code, transport cause, reason and message.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace etcdmon {

/// gRPC's status codes and numbers, so that the status of a server reaches the caller unchanged.
enum class ErrorCode : std::uint8_t {
  kOk = 0,  ///< never in an Error, only in the status of a response
  kCancelled = 1,
  kUnknown = 2,
  kInvalidArgument = 3,
  kDeadlineExceeded = 4,
  kNotFound = 5,
  kAlreadyExists = 6,
  kPermissionDenied = 7,
  kResourceExhausted = 8,
  kFailedPrecondition = 9,
  kAborted = 10,
  kOutOfRange = 11,
  kUnimplemented = 12,
  kInternal = 13,
  kUnavailable = 14,
  kDataLoss = 15,
  kUnauthenticated = 16,
};

/// Why the transport failed. kNone: the server sent the error itself, so it is
/// reachable.
enum class Cause : std::uint8_t {
  kNone,
  kDns,          ///< the name did not resolve
  kRefused,      ///< no process listens on the port (ECONNREFUSED)
  kUnreachable,  ///< no route, network or host unreachable
  kTimeout,      ///< no response before the deadline
  kReset,        ///< connection reset or closed before the response was complete
  kGoAway,       ///< the server closes the connection by an HTTP/2 GOAWAY
  kTls,          ///< the handshake failed: certificate, host name, TLS version
  kProtocol,     ///< the peer does not speak the expected protocol (HTTP/2, gRPC, HTTP/1.1)
  kLocal,        ///< this process failed: no descriptors, no memory, shutting down
};

/// Tells apart errors with the same code and cause. Add a reason only if a caller branches on it,
/// and add it at the end: recordings store the numbers.
enum class ErrorReason : std::uint8_t {
  kNone,

  // etcd's errors: base/etcd_error.cpp has their texts.
  kCompacted,
  kFutureRevision,
  kNoSpace,
  kRequestTooLarge,  ///< above the member's --max-request-bytes
  kMessageTooLarge,  ///< above a limit of gRPC, in the server or in this program
  kTooManyOperations,
  kTooManyRequests,
  kNoLeader,
  kProposalDropped,
  kProposalTimedOut,
  kLeaderChanged,
  kServerStopped,
  kCallExpired,  ///< the server saw the call's deadline pass
  kUnsupportedForLearner,
  kLeaseNotFound,
  kLeaseExists,
  kMemberNotFound,
  kMemberExists,  ///< its ID or its peer URL is in use
  kUnhealthyCluster,
  kTooManyLearners,
  kLearnerBehind,
  kAuthNotEnabled,
  kWrongPassword,
  kNoUser,  ///< the request had no login
  kUnknownUser,
  kInvalidToken,
  kOldAuthRevision,
  kPermissionDenied,
  kRootRoleMissing,
  kRoleExists,
  kOtherAuthError,
  kOtherEtcdError,

  // This program's errors.
  kDeadlinePassed,             ///< before the call began, so nothing was sent
  kMayNeedTls,                 ///< the server treats plain text as a TLS port does
  kMayLackTls,                 ///< the server treats a handshake as a plain port does
  kUnknownAuthority,           ///< has signed the server's certificate
  kWrongHostName,              ///< the server's certificate is for other names
  kNoClientCertificate,        ///< the server requires one
  kClientCertificateRejected,  ///< although it has not expired
  kOtherCertificateError,      ///< of either side
  kMetricsPort,                ///< etcd listens at the address, but for scrapes
  kPeerPort,                   ///< etcd listens at the address, but for other members
  kNoStartTls,                 ///< the mail server does not offer it
  kAddressInUse,               ///< by another program
  kFileLocked,                 ///< by another process
  kFileDenied,                 ///< this user may not read a file of the configuration
  kUnknownFlag,                ///< on the command line
  kSessionExpired,             ///< the lease of a lock that was held
  kUnknownCluster,             ///< no cluster has the given name
  kNeedsCredential,            ///< for the monitor's API; the message says how to get one
  kHistoryUnreadable,          ///< the history of keys in a running cluster
  kNoBackup,                   ///< the cluster has none at all
  kBackupInterrupted,          ///< the message says what became of the backup
  kEndsWithCommand,            ///< the message suggests a command, which lacks the connection flags
};

/// Programs decide by `code`, `cause` and `reason`, never by `message`, which is for people: it
/// names the operation that failed, then why. It never contains a secret.
/// To add to a message, change a copy or call with_context(): a new Error would lose the reason.
struct Error {
  ErrorCode code = ErrorCode::kInternal;
  std::string message = "unset";
  Cause cause = Cause::kNone;
  ErrorReason reason = ErrorReason::kNone;
  bool is_from_login = false;  ///< the call was not sent, because the login to etcd failed

  bool operator==(const Error&) const = default;
};

/// gRPC's spelling: "PermissionDenied".
std::string_view name_of(ErrorCode code);
/// Lower case, as shown to people and in metrics: "refused".
std::string_view name_of(Cause cause);

/// Puts the failed operation before the message: "reading member list of prod-a: <message>".
Error with_context(Error error, std::string_view operation);

/// True if a certificate of either side is missing, unreadable or rejected.
bool is_certificate_error(const Error& error);

/// True if the same call may succeed later. Whether it is safe to repeat depends on the call.
bool is_retryable(ErrorCode code);

}  // namespace etcdmon
