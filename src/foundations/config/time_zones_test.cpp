#include "config/time_zones.hpp"

#include <gtest/gtest.h>

namespace etcdmon::config {
namespace {

struct NameCase {
  const char* name;
  const char* error;
};

TEST(TimeZones, MisspeltNamesGetASuggestion) {
  for (const auto& [name, error] : {
           NameCase{"Europe/Berln",
                    "\"Europe/Berln\" is not a time zone; did you mean Europe/Berlin?"},
           NameCase{"europe/berlin",
                    "\"europe/berlin\" is not a time zone; did you mean Europe/Berlin?"},
           NameCase{"Berlin", "\"Berlin\" is not a time zone; did you mean Europe/Berlin?"},
           NameCase{"+02:00:00 in summer",
                    "\"+02:00:00 in summer\" is not a time zone; use a name such as Europe/Berlin"},
       }) {
    EXPECT_EQ(time_zone_error(name), error);
    EXPECT_EQ(tz_error(name), error);
  }
  for (const auto* valid : {"", "Europe/Berlin", "UTC", "Local"})
    EXPECT_EQ(time_zone_error(valid), std::nullopt) << valid;
  EXPECT_EQ(tz_error(":CET-1CEST"), std::nullopt);
}

}  // namespace
}  // namespace etcdmon::config
