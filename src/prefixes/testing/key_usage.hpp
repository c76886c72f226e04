// prefixes/testing/key_usage.hpp: the same counted keys for each cluster.
#pragma once

#include "prefixes/key_usage.hpp"

namespace etcdmon::prefixes::test {

struct FakeKeyUsage final : KeyUsageSource {
  KeyUsage key_usage(std::string_view /*cluster*/) const override {
    return {.history = history, .next_at = next_at, .problem = problem, .progress = progress};
  }

  UsageHistory history{};  ///< empty: no keys were counted
  std::optional<WallTime> next_at{};
  std::string problem{};
  std::optional<CountProgress> progress{};
};

}  // namespace etcdmon::prefixes::test
