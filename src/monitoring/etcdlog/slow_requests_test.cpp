#include "etcdlog/slow_requests.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace etcdmon::etcdlog {

namespace {

std::string stats(std::string_view remote, std::string_view method, std::string_view content,
                  int size) {
  return fmt::format(
      R"({{"msg":"request stats","time spent":"1.5s","remote":"{}","response type":"/etcdserverpb.KV/{}","request size":0,"response size":{},"request content":"{}"}})",
      remote, method, size, content);
}

std::vector<std::string> rows_of(const std::vector<std::string>& lines) {
  SlowRequests requests;
  for (const auto& line : lines) requests.add(line);
  std::vector<std::string> rows;
  for (const auto& group : requests.groups())
    rows.push_back(fmt::format("{}|{}|{}|{}|{}", group.client, group.operation, group.key,
                               group.count, group.bytes));
  return rows;
}

TEST(SlowRequests, AreGroupedByClientAndKeyWithTheMostBytesFirst) {
  constexpr auto* kList = R"(key:\"/pods/\" range_end:\"/pods0\" )";
  const std::string read =
      R"({"took":"1.5s","prefix":"read-only range ","request":"key:\"/pods/\" range_end:\"/pods0\" ","response":"range_response_count:9 size:5000"})";
  const std::vector<std::pair<std::vector<std::string>, std::vector<std::string>>> cases{
      {{stats("10.0.0.7:1", "Range", kList, 10), stats("[::1]:2", "Range", kList, 90),
        stats("10.0.0.7:3", "Range", R"(key:\"/pods/b\\000\" range_end:\"/pods0\" limit:5)", 20)},
       {"[::1]|Range|/pods/*|1|90", "10.0.0.7|Range|/pods/*|2|30"}},
      {{stats("a:1", "Put", R"(key:\"/app/1\")", 1), stats("a:1", "Put", R"(key:\"/app/2\")", 1),
        stats("a:1", "Range", R"(key:\"/app/big\")", 900'000)},
       {"a|Range|/app/big|1|900000", "a|Put|/app/*|2|2"}},
      {{stats("a:1", "Range", R"(key:\"\\000\" range_end:\"\\000\")", 2),
        stats("a:1", "Range", R"(key:\"a\" range_end:\"x\")", 1)},
       {"a|Range|*|1|2", "a|Range|a to x|1|1"}},
      {{stats("No remote client info.", "Compact", "", -1)}, {"|Compact||1|0"}},
      // etcd logs one request twice.
      {{read, stats("a:1", "Range", kList, 5020)}, {"a|Range|/pods/*|1|5020"}},
      {{read, read, read, stats("a:1", "Range", kList, 5000)},
       {"|Range|/pods/*|2|10000", "a|Range|/pods/*|1|5000"}},
      {{R"(W | etcdserver: read-only range request "key:\"a\" " with result "range_response_count:1 size:7" took too long (1s) to execute)"},
       {"|Range|a|1|7"}},
      {{R"({"took":"1s","prefix":"","request":"header:<ID:1> put:<key:\"a\" >","response":"size:4"})"},
       {}},
  };
  for (const auto& [lines, rows] : cases) EXPECT_EQ(rows_of(lines), rows) << lines.front();
}

TEST(SlowRequests, KeepTheLargestOfTooManyGroups) {
  SlowRequests requests;
  requests.add(stats("10.0.0.7:1", "Range", R"(key:\"big\")", 5'000'000));
  for (int i = 0; i < 3000; ++i)
    requests.add(stats("a:1", "Put", fmt::format(R"(key:\"k{}\")", i), 1));
  const auto groups = requests.groups();
  EXPECT_LE(groups.size(), SlowRequests::kMostGroups);
  EXPECT_EQ(groups.size() + requests.dropped(), 3001U);
  EXPECT_THAT(summary_of(groups), testing::HasSubstr("Range calls for big from 10.0.0.7"));
  EXPECT_THAT(summary_of({groups.back()}), testing::HasSubstr("are small"));
}

}  // namespace

}  // namespace etcdmon::etcdlog
