// promql/parser.hpp: parses expressions of the supported subset of PromQL.
#pragma once

#include <string_view>

#include "base/result.hpp"
#include "promql/ast.hpp"

namespace etcdmon::promql {

inline constexpr Millis kLongestRange = 24 * 3'600'000LL;  ///< values are kept this long at most
inline constexpr Millis kDefaultStep = 60'000;             ///< of a subquery without a step
inline constexpr Millis kMostSubquerySteps = 300;

/// How far back values exist: a day in the monitor, and without a limit in a test of rules.
enum class Retention : bool { kOneDay, kUnlimited };

/// Supports metric names with label matchers, ranges, offsets and subqueries; every operator of
/// PromQL with on, ignoring, group_left and group_right; aggregations with by and without; the
/// functions of functions.hpp. The error names unsupported features (@, names by pattern, native
/// histograms).
///
/// Errors: kInvalidArgument with the column and what to do. Length and depth are limited.
Result<NodePtr> parse(std::string_view text, Retention retention = Retention::kOneDay);

}  // namespace etcdmon::promql
