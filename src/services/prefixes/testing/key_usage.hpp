// prefixes/testing/key_usage.hpp: the same counted keys for each cluster.
#pragma once

#include "prefixes/key_usage_source.hpp"

namespace etcdmon::prefixes::test {

struct FakeKeyUsage final : KeyUsageSource {
  KeyUsage key_usage(std::string_view /*cluster*/) const override {
    return {.history = history,
            .next_at = next_at,
            .problem = problem,
            .progress = progress,
            .outdated = outdated};
  }
  Result<void> request_count(std::string_view /*cluster*/) override {
    if (!problem.empty()) return Error{ErrorCode::kFailedPrecondition, problem};
    ++requests;
    return {};
  }

  UsageHistory history{};  ///< empty: no keys were counted
  std::optional<WallTime> next_at{};
  std::string problem{};
  std::optional<CountProgress> progress{};
  std::string outdated{};
  int requests = 0;
};

}  // namespace etcdmon::prefixes::test
