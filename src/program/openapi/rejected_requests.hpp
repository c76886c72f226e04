// openapi/rejected_requests.hpp: the line about rejected requests in `status` and `top`.
#pragma once

#include <string>

#include "openapi/answers.hpp"

namespace etcdmon::openapi {

/// "Requests: 0 % failed, 21 % rejected (Put PermissionDenied 6 per second)". Empty: too few are
/// known to be rejected.
std::string rejected_requests_text(const CurrentMetrics& metrics);

}  // namespace etcdmon::openapi
