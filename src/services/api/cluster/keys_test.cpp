#include "api/cluster/keys.hpp"

#include <algorithm>
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/trends.hpp"
#include "base/etcd_error.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::api {
namespace {

using nlohmann::json;
using test::answer_of;

struct OneCluster final : interfaces::ViewSource {
  std::vector<std::string> names{"prod"};
  model::ClusterViewPtr published{};
  const std::vector<std::string>& clusters() const override { return names; }
  model::ClusterViewPtr view(std::string_view) const override { return published; }
  interfaces::MonitorFacts monitor() const override { return {}; }
};

// Responds like etcd, from a map.
struct Store final : KeySource {
  std::map<std::string, std::string> stored;
  bool on = true;
  std::size_t largest = 16U << 20U;
  std::vector<std::int64_t> limits{};
  std::optional<Error> failure{};
  std::vector<std::int64_t> walked{};  ///< keys in each requested range

  bool is_on() const override { return on; }
  Task<Result<wire::RangeResponse>> read(std::string /*cluster*/, etcd::GetOptions options,
                                         Deadline /*deadline*/) override {
    limits.push_back(options.limit);
    if (failure) co_return *failure;
    wire::RangeResponse out;
    out.mutable_header()->set_revision(9);
    out.mutable_header()->set_member_id(7);
    for (auto at = stored.lower_bound(options.range.key); at != stored.end(); ++at) {
      const bool inside = options.range.end.empty() ? at->first == options.range.key
                                                    : options.range.end == std::string(1, '\0') ||
                                                          at->first < options.range.end;
      if (!inside) break;
      out.set_count(out.count() + 1);
      if (out.kvs_size() == options.limit) {
        out.set_more(true);
        continue;
      }
      auto& kv = *out.add_kvs();
      kv.set_key(at->first);
      kv.set_mod_revision(7);
      if (options.keys_only) continue;
      kv.set_value(at->second);
      if (at->first == "lock") kv.set_lease(0xAB);
    }
    walked.push_back(out.count());
    if (out.ByteSizeLong() > largest) co_return Error{ErrorCode::kResourceExhausted, "too large"};
    co_return out;
  }
};

class KeysTest : public testing::Test {
 protected:
  KeysTest() { keys_.add_to(router_); }

  net::Response ask(const std::string& query, SteadyTime deadline = SteadyTime::max()) {
    const auto* const path = query.starts_with('/') ? "/api/v1/kv" : "/api/v1/kv?";
    auto request = test::request_to("GET", path + query);
    request.deadline = deadline;
    return answer_of(router_.dispatch(request, Caller::unrestricted()));
  }
  json page(const std::string& query) {
    const auto answer = ask(query);
    EXPECT_EQ(answer.status, 200) << answer.body;
    return json::parse(answer.body);
  }

  Store store_;
  OneCluster views_;
  HttpRouter router_{views_};
  test::NoTrends trends_;
  Keys keys_{store_, trends_, views_};
};

TEST_F(KeysTest, SaysThatEtcdIsAtFault) {
  store_.failure = Error{ErrorCode::kDeadlineExceeded, "deadline exceeded"};
  EXPECT_THAT(ask("prefix=").body, testing::HasSubstr("etcd did not respond in time"));
  model::ClusterView view;
  view.assessment.quorum.has_quorum = false;
  views_.published = std::make_shared<const model::ClusterView>(view);
  store_.limits.clear();
  const auto answer = ask("prefix=");
  EXPECT_EQ(answer.status, 503);
  EXPECT_THAT(answer.body, testing::HasSubstr("etcd has no quorum"));
  EXPECT_THAT(store_.limits, testing::IsEmpty());
}

TEST_F(KeysTest, ShowsTextBytesAndObjectsButNoSecrets) {
  store_.stored = {{"/registry/secrets/a", "token"},
                   {"bytes", "\xff"},
                   {"crd", R"({"kind":"X"})"},
                   {"text", "<b>"}};
  const auto page = this->page("prefix=");
  EXPECT_EQ(page["revision"], 9);
  EXPECT_EQ(page["count"], 4);
  EXPECT_EQ(page["next_cursor"], nullptr);
  const auto& keys = page["keys"];
  ASSERT_EQ(keys.size(), 4U);
  EXPECT_EQ(keys[0]["redacted"], true);
  EXPECT_EQ(keys[0]["size_bytes"], 5);
  EXPECT_EQ(page.dump().find("token"), std::string::npos);
  EXPECT_EQ(keys[1]["value"], nullptr);
  EXPECT_EQ(keys[1]["value_base64"], "/w==");
  EXPECT_EQ(keys[2]["object"]["kind"], "X");
  EXPECT_EQ(keys[2]["value"].get<std::string>().size(), keys[2]["size_bytes"]);
  EXPECT_EQ(keys[3]["value"], "<b>");
  EXPECT_EQ(this->page("key=text")["keys"].size(), 1U);
  for (const auto* word : {"=true", "=True", "=1", "=yes", ""}) {
    const auto without = this->page(std::string("prefix=t&keys_only") + word);
    EXPECT_FALSE(without["keys"][0].contains("value")) << word;
  }
  EXPECT_TRUE(this->page("prefix=t&keys_only=False")["keys"][0].contains("value"));
}

TEST_F(KeysTest, ReadsValuesForTheirLeasesOnlyWhereEtcdRequiresIt) {
  store_.stored["lock"] = "held";
  for (const auto& [version, reads_values] :
       {std::pair("3.6.5", false), std::pair("3.7.0", true), std::pair("", true)}) {
    model::ClusterView view;
    view.observation.members.emplace_back().status.emplace().version = version;
    views_.published = std::make_shared<const model::ClusterView>(std::move(view));
    const auto key = page("prefix=lock&keys_only")["keys"][0];
    EXPECT_EQ(key["lease_hex"] == "ab", reads_values) << version;
    EXPECT_FALSE(key.contains("value")) << version;
  }
}

TEST_F(KeysTest, SumsUpPrefixes) {
  for (int i = 0; i < 500; ++i) store_.stored["/a/big/" + std::to_string(1'000 + i)] = "12345";
  store_.stored["/a/small/1"] = "1";
  store_.stored["/a/key"] = "";
  store_.stored["/b/x"] = "1";
  const auto sizes = this->page("/prefixes?under=/a/");
  EXPECT_EQ(sizes["under"], "/a/");
  EXPECT_EQ(sizes["revision"], 9);
  EXPECT_EQ(sizes["keys"], 502);
  EXPECT_EQ(sizes["bytes"], 500 * 16 + 11 + 6);
  EXPECT_EQ(sizes["read_from"], nullptr);
  const auto& prefixes = sizes["prefixes"];
  ASSERT_EQ(prefixes.size(), 3U);
  EXPECT_EQ(prefixes[0]["prefix"], "/a/big/");
  EXPECT_EQ(prefixes[0]["keys"], 500);
  EXPECT_EQ(prefixes[1]["prefix"], "/a/small/");
  EXPECT_EQ(prefixes[2]["prefix"], "/a/key");
  EXPECT_EQ(this->page("/prefixes")["prefixes"][0]["prefix"], "/a/");
  const auto deeper = this->page("/prefixes?depth=2")["prefixes"][0];
  EXPECT_EQ(deeper["prefix"], "/a/big/");
  EXPECT_EQ(deeper["growth_bytes_per_day"], nullptr) << "nothing was counted on a schedule";
  for (const auto* depth : {"0", "9", "x"})
    EXPECT_EQ(ask(std::string("/prefixes?depth=") + depth).status, 400) << depth;
  store_.on = false;
  EXPECT_EQ(ask("/prefixes").status, 403);
}

TEST_F(KeysTest, PrefixesDoNotMakeTheMemberWalkOverAllKeysForEachPage) {
  constexpr int kKeys = 4'000;
  for (int i = 0; i < kKeys; ++i) store_.stored["/a/" + std::to_string(1'000 + i)] = "v";
  store_.stored["/b"] = "v";
  EXPECT_EQ(page("/prefixes?under=/a/")["keys"], kKeys);
  EXPECT_LT(store_.walked.at(1), kKeys / 2) << "with a fixed end: all but the first page";
}

TEST_F(KeysTest, PrefixesThatCannotBeReadInTimeAreRefusedAfterOnePage) {
  for (int i = 0; i < 25'000; ++i) store_.stored["/a/" + std::to_string(i)] = "v";
  const auto answer =
      ask("/prefixes", std::chrono::steady_clock::now() + std::chrono::milliseconds(1'200));
  EXPECT_EQ(answer.status, 504);
  EXPECT_THAT(answer.body, testing::HasSubstr("25000 keys are too many"));
  EXPECT_EQ(store_.limits.size(), 1U);
}

TEST_F(KeysTest, PrefixesNameTheMemberWithItsIdIfOthersHaveTheSameName) {
  model::ClusterView view;
  view.observation.members.emplace_back().entry = {.id = MemberId{7}, .name = "c"};
  view.assessment.members.push_back({.id = MemberId{7}, .name = "c (7)"});
  views_.published = std::make_shared<const model::ClusterView>(std::move(view));
  EXPECT_EQ(page("/prefixes")["read_from"], "c (7)");
}

TEST_F(KeysTest, PagesHaveEachKeyOnce) {
  for (int i = 0; i < 100; ++i) store_.stored["k" + std::to_string(1'000 + i)] = "v";
  std::string cursor;
  std::vector<std::string> seen;
  do {
    const auto page = this->page("prefix=k&limit=30&cursor=" + cursor);
    for (const auto& key : page["keys"]) seen.push_back(key["key"]);
    cursor = page["next_cursor"].is_null() ? "" : page["next_cursor"].get<std::string>();
  } while (!cursor.empty());
  EXPECT_EQ(seen.size(), 100U);
  EXPECT_TRUE(std::ranges::is_sorted(seen));
}

TEST_F(KeysTest, LimitsTheSizeOfAPage) {
  for (int i = 0; i < 40; ++i)
    store_.stored["k" + std::to_string(10 + i)] = std::string(1U << 20U, 'x');
  const auto page = this->page("prefix=k&limit=1000");
  EXPECT_EQ(page["keys"].size(), 8U);
  EXPECT_EQ(page["count"], 40);
  EXPECT_FALSE(page["next_cursor"].is_null());
}

TEST_F(KeysTest, RequestsFewerLargeValues) {
  for (int i = 0; i < 40; ++i)
    store_.stored["/registry/secrets/" + std::to_string(10 + i)] = std::string(256U << 10U, 'x');
  EXPECT_EQ(page("prefix=&limit=1000")["keys"].size(), 40U);
  EXPECT_LE(std::ranges::max(store_.limits), 8) << "hidden values are transferred, too";
  store_.stored.clear();
  for (int i = 0; i < 10; ++i) store_.stored["a" + std::to_string(i)] = "small";
  for (int i = 0; i < 40; ++i)
    store_.stored["b" + std::to_string(10 + i)] = std::string(1U << 20U, 'x');
  const auto mixed = page("prefix=&limit=1000");
  EXPECT_GE(mixed["keys"].size(), 10U);
  EXPECT_FALSE(mixed["next_cursor"].is_null());
}

TEST_F(KeysTest, RejectsInvalidQueries) {
  for (const auto* query : {"", "key=a&prefix=b", "key=", "prefix=a&limit=0", "prefix=a&limit=1001",
                            "prefix=a&limit=x", "prefix=a&revision=-1", "prefix=a&keys_only=maybe",
                            "prefix=a&cursor=x", "prefix=b&cursor=9.YQ"}) {
    EXPECT_EQ(ask(query).status, 400) << query;
  }
  store_.failure = etcd_error(ErrorCode::kOutOfRange, "required revision has been compacted");
  EXPECT_EQ(ask("key=a").status, 410);
  store_.failure = etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied");
  EXPECT_EQ(ask("key=a").status, 403);
  store_.on = false;
  const auto off = ask("key=a");
  EXPECT_EQ(off.status, 403);
  EXPECT_THAT(off.body, testing::HasSubstr("api: {keys: true}"));
}

}  // namespace
}  // namespace etcdmon::api
