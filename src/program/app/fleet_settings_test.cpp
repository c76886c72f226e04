#include "app/fleet_settings.hpp"

#include <gtest/gtest.h>

namespace etcdmon::app {
namespace {

TEST(FleetWarnings, NameALocalDirectoryOfBackups) {
  const struct {
    bool in_fleet;
    const char* directory;
    const char* bucket;
    std::size_t warnings;
  } table[] = {{true, "/proc/backups/etcd", "", 1},
               {false, "/proc/backups", "", 0},
               {true, "", "backups", 0},
               {true, "", "", 0}};
  for (const auto& [in_fleet, directory, bucket, warnings] : table) {
    Settings settings;
    settings.fleet.enabled = in_fleet;
    settings.backup.directory = directory;
    settings.backup.s3.bucket = bucket;
    EXPECT_EQ(fleet_warnings(settings).size(), warnings) << directory;
  }
}

}  // namespace
}  // namespace etcdmon::app
