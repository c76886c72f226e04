// net/detail/srv_records.hpp: chooses among the SRV records of a DNS answer.
#pragma once

#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "net/resolver.hpp"

namespace etcdmon::net::detail {

/// Sorted by priority, decreasing weight and name, so that the same answer gives the same order.
/// Errors: kNotFound without a usable record.
Result<std::vector<SrvRecord>> usable_targets(std::string_view name,
                                              std::vector<SrvRecord> targets);

}  // namespace etcdmon::net::detail
