#include "repair/access_check.hpp"

#include <chrono>

#include <fmt/format.h>

#include "etcd/errors.hpp"

namespace etcdmon::repair {

namespace {

// A login costs etcd a raft proposal and a password hash.
constexpr std::chrono::minutes kCheckAccessEvery{10};
constexpr std::chrono::seconds kCheckAccessAfterError{30};

}  // namespace

void AccessCheck::record(const Result<void>& checked, SteadyTime now) {
  due_ = now + (checked ? Duration(kCheckAccessEvery) : Duration(kCheckAccessAfterError));
  if (checked) {
    refusal_.clear();
    return;
  }
  const auto& error = checked.error();
  // A member that lags behind does not know a new token yet.
  if (etcd::is_unknown_token(error)) return;
  if (error.reason == ErrorReason::kPermissionDenied)
    refusal_ = fmt::format("the user configured for repairs does not have the root role ({})",
                           error.message);
  else if (etcd::is_not_authorised(error) || etcd::is_unknown_user(error))
    refusal_ = fmt::format("etcd rejects the credentials for repairs ({})", error.message);
}

}  // namespace etcdmon::repair
