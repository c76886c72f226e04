#include "collect/scrape/refusal.hpp"

#include <string>
#include <utility>

namespace etcdmon::collect {

namespace {

// After a login, a member that lags behind may reject a valid token once.
constexpr int kRefusals = 2;

// Errors that pass: no leader, a change of the leader, overload, a database without space, a
// corrupt member.
bool is_temporary(const Error& error) {
  switch (error.code) {
    case ErrorCode::kCancelled:
    case ErrorCode::kDeadlineExceeded:
    case ErrorCode::kResourceExhausted:
    case ErrorCode::kAborted:
    case ErrorCode::kUnavailable:
    case ErrorCode::kDataLoss:
      return true;
    case ErrorCode::kUnknown:
      // During an election or a transfer of leadership.
      return error.reason == ErrorReason::kProposalDropped;
    default:
      return false;
  }
}

}  // namespace

Refusal::Change Refusal::note(const model::ProbeOutcome& outcome) {
  if (outcome.ok()) {
    in_a_row_ = 0;
    return std::exchange(retry_at_, std::nullopt) ? Change::kEnds : Change::kNone;
  }
  if (outcome.error->cause != Cause::kNone || is_temporary(*outcome.error)) return Change::kNone;
  if (++in_a_row_ < kRefusals) return Change::kNone;
  return std::exchange(retry_at_, outcome.finished + kRetryAfter) ? Change::kNone : Change::kBegins;
}

}  // namespace etcdmon::collect
