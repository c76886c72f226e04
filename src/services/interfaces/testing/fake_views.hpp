// interfaces/testing/fake_views.hpp: a source of constructed views.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "interfaces/view_source.hpp"

namespace etcdmon::interfaces::test {

using namespace std::chrono_literals;

/// Views by name, in order.
struct FakeViews final : ViewSource {
  std::vector<std::string> names;
  std::vector<model::ClusterViewPtr> newest;
  MonitorFacts facts{.version = "0.1.0",
                     .build = "abc",
                     .started_at = WallTime(std::chrono::sys_days(2025y / 10 / 10)) + 12h,
                     .uptime = 90s};

  void set(std::string name, model::ClusterViewPtr view) {
    names.push_back(std::move(name));
    newest.push_back(std::move(view));
  }
  const std::vector<std::string>& clusters() const override { return names; }
  model::ClusterViewPtr view(std::string_view cluster) const override {
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (names[i] == cluster) return newest[i];
    }
    return nullptr;
  }
  MonitorFacts monitor() const override { return facts; }
};

}  // namespace etcdmon::interfaces::test
