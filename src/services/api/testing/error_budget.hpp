// api/testing/error_budget.hpp: an ObjectiveService with one error budget for all clusters.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/past/objectives.hpp"

namespace etcdmon::api::test {

/// 20 of 43 minutes in 30 days are left.
struct FakeBudget final : ObjectiveService {
  std::string objectives(std::string_view) const override { return {}; }
  std::optional<model::ErrorBudget> error_budget(std::string_view) const override {
    return model::ErrorBudget{.left_seconds = 1200, .seconds = 2592, .period_seconds = 2592000};
  }
};

}  // namespace etcdmon::api::test
