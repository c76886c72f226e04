// api/testing/trends.hpp: clusters whose keys were never counted.
#pragma once

#include "api/cluster/keys.hpp"

namespace etcdmon::api::test {

struct NoTrends final : TrendSource {
  std::optional<PrefixTrend> trend(std::string_view /*cluster*/,
                                   std::string_view /*prefix*/) const override {
    return std::nullopt;
  }
};

}  // namespace etcdmon::api::test
