#include "store/fleet/fleet_member.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;

FleetMember member(std::string holder, std::string host, std::string directory,
                   std::chrono::milliseconds ago) {
  return {.report = {.holder = std::move(holder),
                     .facts = {.host = std::move(host), .directory = std::move(directory)}},
          .reported_ago = ago};
}

TEST(FleetMembers, ARestartedMonitorIsListedOnce) {
  std::vector<std::string> listed;
  for (const auto& each : newest_processes(
           {member("a-killed", "a", "/state", 3s), member("b", "b", "/state", 2s),
            member("a-new", "a", "/state", 1s), member("a-second", "a", "/other", 30s)}))
    listed.push_back(each.report.holder);
  EXPECT_THAT(listed, testing::ElementsAre("b", "a-new", "a-second"));
}

}  // namespace
}  // namespace etcdmon::store
