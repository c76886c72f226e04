#include "collect/scrape/last_sync.hpp"

#include <vector>

#include <gtest/gtest.h>

#include "collect/scrape/test_clock.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

TEST(LastSync, CountsFromTheFirstPageWithoutANewSync) {
  struct Page {
    const char* name;
    std::optional<LastSync::Totals> totals;
    Duration lasted;
    double received;
    Duration pending_for;
  };
  LastSync sync;
  Duration at{0};
  for (const auto& page :
       std::vector<Page>{{"first", {{7, 1000, 1000, false}}, 0s, 0, 0s},
                         {"idle", {{7, 1500, 1600, false}}, 10s, 500, 0s},
                         {"a write waits", {{7, 2100, 1700, true}}, 20s, 1100, 0s},
                         {"it still waits", {{7, 2700, 1800, true}}, 30s, 1700, 10s},
                         {"synced", {{8, 3300, 2400, true}}, 0s, 0, 0s},
                         {"restarted", {{8, 100, 100, true}}, 0s, 0, 0s},
                         {"no histogram", std::nullopt, 0s, 0, 0s}}) {
    const auto since = sync.add(test::at(at += 10s), page.totals);
    EXPECT_EQ(since.lasted, page.lasted) << page.name;
    EXPECT_EQ(since.received_bytes, page.received) << page.name;
    EXPECT_EQ(since.proposals_pending_for, page.pending_for) << page.name;
  }
}

}  // namespace
}  // namespace etcdmon::collect
