#include "prefixes/scan/scanner.hpp"

#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "prefixes/filling.hpp"
#include "prefixes/scan/page_plans.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {

namespace {

using testing::Each;
using testing::ElementsAre;
using testing::Field;

// Responds like a member whose revision rises with each request.
struct ScannedKeys {
  std::map<std::string, std::string> stored{};
  std::size_t max_response = 1U << 20U;
  std::vector<etcd::GetOptions> requests{};
  std::vector<std::string> returned{};

  Task<Result<wire::RangeResponse>> get(etcd::GetOptions options) {
    requests.push_back(options);
    wire::RangeResponse page;
    page.mutable_header()->set_revision(std::ssize(requests));
    const bool is_open = options.range.end == etcd::KeyRange::all().end;
    for (const auto& [key, value] : stored) {
      if (key < options.range.key || (!is_open && key >= options.range.end)) continue;
      page.set_count(page.count() + 1);
      page.set_more(page.kvs_size() == options.limit);
      if (page.more()) continue;
      auto& kv = *page.add_kvs();
      kv.set_key(key);
      if (!options.keys_only) kv.set_value(value);
    }
    if (page.ByteSizeLong() > max_response)
      co_return Error{ErrorCode::kResourceExhausted, "too large"};
    co_return page;
  }

  Task<Result<void>> scan(PagePlan& plan) {
    const ReadKeys read = [this](etcd::GetOptions options) { return get(std::move(options)); };
    PrefixScanner scanner(read, plan);
    while (!scanner.done()) {
      const auto page = co_await scanner.next();
      if (!page) co_return page.error();
      for (const auto& kv : page->kvs()) returned.push_back(kv.key());
    }
    co_return Result<void>{};
  }
  bool run(PagePlan& plan) {
    Loop loop;
    return async::test::run(loop, scan(plan)).has_value();
  }
};

TEST(PrefixScanner, ReadsEachKeyOnceAlsoIfPagesAreTooLarge) {
  SmallPages small("", false);
  SmallPages gentle("", true);
  LargePages large("");
  for (PagePlan* plan : std::vector<PagePlan*>{&small, &gentle, &large}) {
    ScannedKeys member{.max_response = 5'000};
    std::vector<std::string> keys;
    for (int i = 0; i < 300; ++i) {
      keys.push_back(fmt::format("/{}/{:03}", i / 100, i));
      member.stored[keys.back()] = std::string(i < 200 ? 1 : 1'000, 'x');
    }
    ASSERT_TRUE(member.run(*plan));
    EXPECT_EQ(member.returned, keys);
    EXPECT_THAT(member.requests,
                Each(Field(&etcd::GetOptions::consistency, etcd::Consistency::kSerializable)));
    EXPECT_EQ(member.requests.back().revision, plan == &large ? 1 : 0);
  }
}

TEST(PrefixScanner, FailsIfOneValueIsTooLarge) {
  ScannedKeys member{.stored = {{"a", std::string(100, 'x')}}, .max_response = 50};
  LargePages plan("");
  EXPECT_FALSE(member.run(plan));
  const auto limit = [](std::int64_t keys) { return Field(&etcd::GetOptions::limit, keys); };
  EXPECT_THAT(member.requests, ElementsAre(limit(100), limit(12), limit(1)));
}

TEST(PrefixScanner, SamplesEachPrefixWithTwoRequests) {
  ScannedKeys member;
  for (int i = 0; i < 50; ++i) {
    for (const auto* prefix : {"/app/jobs/", "/registry/a.io/widgets/", "session:"})
      member.stored[fmt::format("{}{}", prefix, i)] = "v";
  }
  SampledPages plan("");
  ASSERT_TRUE(member.run(plan));
  std::vector<std::string> sampled;
  for (const auto& request : member.requests) {
    if (!request.keys_only) sampled.push_back(request.range.key);
  }
  EXPECT_THAT(sampled, ElementsAre("/app/jobs/0", "/registry/a.io/widgets/0", "session:0"));
  EXPECT_EQ(member.requests.size(), 7U) << "the last one finds no more keys";
}

TEST(LargestPrefix, IsNeverWiderThanTheKeysThatHaveTheData) {
  const struct {
    const char* name;
    const char* large;               ///< followed by 50 numbers
    std::vector<std::string> small;  ///< whole keys
    const char* prefix;
  } table[] = {
      {"a key below the root comes first", "/blobs/", {"/app-version"}, "/blobs/"},
      {"a key below the root comes last", "/blobs/", {"/version"}, "/blobs/"},
      {"the root is a key", "/blobs/", {"/"}, "/blobs/"},
      {"a key equals the prefix", "/app/blobs/", {"/app/", "/app/blobs/"}, "/app/blobs/"},
      {"without its slash", "/app/blobs/", {"/app", "/app/blobs"}, "/app/blobs/"},
      {"keys beside the prefix", "/app/blobs/", {"/app/a", "/app/z"}, "/app/blobs/"},
      {"keys beside a part", "/a/b/c/", {"/a/b/a", "/a/b/z"}, "/a/b/c/"},
      {"k3s", "/registry/pods/", {"/registry/health", "compact_rev_key"}, "/registry/pods/"},
      {"no leading slash", "blobs/", {"b", "blobs", "version"}, "blobs/"},
      {"colons", "session:", {"s", "session"}, "session:"},
      {"no slashes", "blob", {"/app/config", "version"}, ""},
      {"all below the root", "/blob", {"/app/config", "/z/config"}, ""},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    ScannedKeys member;
    for (int i = 0; i < 50; ++i)
      member.stored[fmt::format("{}{}", row.large, i)] = std::string(10'000, 'x');
    for (const auto& key : row.small) member.stored[key] = "v";
    const ReadKeys read = [&](etcd::GetOptions options) { return member.get(std::move(options)); };
    Loop loop;
    const auto found = async::test::run(loop, find_largest_prefix(read));
    ASSERT_TRUE(found);
    EXPECT_EQ(found->prefix, row.prefix);
    EXPECT_NEAR(static_cast<double>(found->bytes), 500'000, 25'000);
    EXPECT_NEAR(static_cast<double>(found->total), 500'000, 25'000) << "no key is counted twice";
  }
}

}  // namespace

}  // namespace etcdmon::prefixes
