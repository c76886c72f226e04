#include "collect/member_list_check.hpp"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

TEST(OtherLogEntries, AreThoseThatNeitherKeysNorProbesExplain) {
  struct Pulse {
    std::uint64_t entries = 0;
    std::int64_t revisions = 0;
    std::uint64_t probes = 0;
  };
  const struct {
    const char* name;
    std::vector<Pulse> pulses;
    const char* found;
  } table[] = {
      {"idle", {{}, {}}, "--"},
      {"clients write", {{50, 50}, {7, 7}}, "--"},
      {"a probe", {{1, 0, 1}, {}}, "--"},
      {"a probe that is applied after the pulse", {{0, 0, 1}, {1}}, "--"},
      {"a member is added", {{}, {1}, {}}, "-x-"},
      {"among writes and a probe", {{52, 50, 1}, {50, 50}}, "x-"},
      {"after a probe has failed", {{0, 0, 1}, {}, {1}}, "--x"},
  };
  for (const auto& row : table) {
    OtherLogEntries log;
    model::StatusSample leader{.raft_applied_index = 900, .revision = 40};
    std::uint64_t probes = 0;
    EXPECT_FALSE(log.has_new(leader, probes));
    std::string found;
    for (const auto& pulse : row.pulses) {
      leader.raft_applied_index += pulse.entries;
      leader.revision += pulse.revisions;
      probes += pulse.probes;
      found += log.has_new(leader, probes) ? 'x' : '-';
    }
    EXPECT_EQ(found, row.found) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::collect
