#include "replay/reader.hpp"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::replay {
namespace {

std::string text_after(const std::string& lines) {
  app::RecordedStep step;
  std::istringstream in(lines);
  for (std::string line; std::getline(in, line) && !line.empty();) apply_line(line, step);
  return app::recorded_text(step);
}

TEST(Recording, KeepsEveryKindOfValue) {
  const std::vector<std::string> lines = {
      ".monitoring.pulse_interval 250000000ns",
      ".seen.at.wall 1798792499123456789ns",
      ".seen.pulse_on 0",
      ".seen.alarms 0",
      ".seen.members 2",
      R"(.seen.members.1.entry.id "ffffffffffffffff")",
      ".seen.members.1.entry.peer_urls 1",
      R"(.seen.members.1.entry.peer_urls.0 "null")",
      R"(.seen.members.1.pulse.error.message "two \"lines\"\n")",
      ".seen.members.1.pulse.error.cause 4",
      ".seen.members.1.status.revision -1",
      ".views 1",
      ".views.0.values.wal_fsync_p99_seconds 0.125",
      R"(.views.0.read_latency_source "probe")",
      ".views.0.durations 1",
      ".views.0.durations.0.up_to inf",
      R"(.reports.findings "KeysDeleted\nPrefixGrowth\n")",
      ".reports.findings.1 1",
      R"(.reports.findings.1.0.subject "/shop/")",
      ".expired_leases 1",
      ".expired_leases.0.count 30",
  };
  std::string all;
  for (const auto& line : lines) all += line + "\n";
  const auto text = text_after(all);
  for (const auto& line : lines) EXPECT_THAT(text, ::testing::HasSubstr("\n" + line + "\n"));
  EXPECT_EQ(text_after(text), text);
}

TEST(Recording, LaterLinesChangeEarlierValues) {
  const std::pair<const char*, const char*> cases[] = {
      {".started 5ns\n.started +2ns", ".started 7ns"},
      {".seen.pulse_rounds 5\n.seen.pulse_rounds +2", ".seen.pulse_rounds 7"},
      {".seen.login_error.code 7\n.seen.login_error null", ""},
      {".maintenance.steps 1\n.maintenance null", ""},
      {".views 2\n.views.0.scrapes 3\n.views 1", ".views 1\n.views.0.scrapes 3"},
  };
  for (const auto& [lines, same] : cases) EXPECT_EQ(text_after(lines), text_after(same)) << lines;
}

TEST(Recording, RefusesWhatItWouldLose) {
  for (const auto* const lines :
       {".seen.pulse 1", ".seen", ".process", ".process.id 1", ".process 1.5", ".started 5",
        ".seen.cluster 1", R"(.known.id "x")", ".views.0.scrapes 1",
        ".views 1\n.views.0.values.renamed 1"})
    EXPECT_THROW(text_after(lines), std::runtime_error) << lines;
}

}  // namespace
}  // namespace etcdmon::replay
