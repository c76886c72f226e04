#include "ctl/analysis/prefix_changes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {
namespace {

void add_event(wire::WatchResponse& response, const std::string& key, const std::string& value) {
  auto& event = *response.add_events();
  event.set_type(value.empty() ? wire::Event::DELETE : wire::Event::PUT);
  event.mutable_kv()->set_key(key);
  event.mutable_kv()->set_value(value);
}

TEST(WatchedWrites, CountsEachChangeOfAKey) {
  wire::WatchResponse response;
  add_event(response, "/registry/leases/a", "123");
  add_event(response, "/registry/leases/a", "123");
  add_event(response, "/registry/leases/a", "");
  add_event(response, "/registry/pods/b", std::string(1'000, 'x'));
  WatchedWrites writes({.depth = 2});
  writes.add(response, {});
  EXPECT_EQ(
      to_text(writes.tally(), 1, std::chrono::seconds(2), Format::kJson),
      R"({"watched_ms":2000,"changes":4,"deletes":1,"bytes":1076,"prefixes":[)"
      R"({"prefix":"/registry/leases/","resource":"leases","changes":3,"deletes":1,"bytes":60}],)"
      R"("keys":[{"key":"/registry/leases/a","changes":3,"bytes":60}]})");
  EXPECT_THAT(to_text(writes.tally(), 0, std::chrono::seconds(2), Format::kSimple),
              testing::HasSubstr("leases |       3 |       1 |       1.5 |"));
}

// A controller that rewrites an object in a loop. Another one has made the last change.
TEST(WatchedWrites, NamesKeysThatChangeRepeatedlyAndTheirMostFrequentWriter) {
  wire::WatchResponse response;
  for (const std::string manager : {"widget-operator", "widget-operator", "kubectl"}) {
    add_event(response, "/registry/example.com/widgets/shop/hot",
              R"({"metadata":{"managedFields":[{"time":"1970-01-01T00:00:00Z","manager":")" +
                  manager + R"("}]}})");
    add_event(response,
              "/registry/example.com/widgets/shop/calm-" + std::to_string(response.events_size()),
              "{}");
  }
  WatchedWrites writes({.depth = 2, .by_resource = true});
  writes.add(response, {});
  const auto text = to_text(writes.tally(), 0, std::chrono::seconds(1), Format::kSimple);
  EXPECT_THAT(text, testing::HasSubstr("widgets.example.com |       6 |"));
  EXPECT_THAT(text, testing::HasSubstr("\"/registry/example.com/widgets/shop/hot\" |       3 |"));
  EXPECT_THAT(text, testing::HasSubstr("| widget-operator |"));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("calm")));
}

}  // namespace
}  // namespace etcdmon::ctl
