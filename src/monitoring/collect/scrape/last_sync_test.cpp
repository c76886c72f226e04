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
       std::vector<Page>{{"first", {{7, 1000, 1000, false, 2}}, 0s, 0, 0s},
                         {"it answers its leader", {{7, 6600, 7300, false, 2}}, 0s, 0, 0s},
                         {"only its streams send", {{7, 9000, 8000, false, 2}}, 10s, 2400, 0s},
                         {"a write waits", {{7, 9600, 8700, true, 2}}, 20s, 3000, 0s},
                         {"it still waits", {{7, 9900, 9400, true, 2}}, 30s, 3300, 10s},
                         {"synced", {{8, 9900, 9500, true, 2}}, 0s, 0, 0s},
                         {"restarted", {{8, 100, 100, true, 2}}, 0s, 0, 0s},
                         {"cut off", {{8, 100, 200, false, 2, false}}, 0s, 0, 0s},
                         {"still cut off", {{8, 100, 300, false, 2, false}}, 10s, 0, 0s},
                         {"its link has just recovered", {{8, 9000, 400, false, 2}}, 0s, 0, 0s},
                         {"no histogram", std::nullopt, 0s, 0, 0s}}) {
    const auto since = sync.add(test::at(at += 10s), page.totals);
    EXPECT_EQ(since.lasted, page.lasted) << page.name;
    EXPECT_EQ(since.received_bytes, page.received) << page.name;
    EXPECT_EQ(since.proposals_pending_for, page.pending_for) << page.name;
  }
}

}  // namespace
}  // namespace etcdmon::collect
