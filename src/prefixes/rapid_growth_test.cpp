#include "prefixes/rapid_growth.hpp"

#include <cmath>
#include <functional>

#include <gtest/gtest.h>

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

constexpr SteadyTime kStart{1'000s};

struct GrowthCase {
  const char* name;
  std::function<double(double minute)> size;
  int minutes;
  double growth;
};

TEST(DatabaseSizes, GrowBeyondWhatTheNextCompactionFrees) {
  const GrowthCase cases[] = {
      {"constant", [](double) { return 500.0; }, 30, 0},
      {"faster and faster", [](double minute) { return 500 + 10 * minute; }, 5, 50},
      {"for half an hour", [](double minute) { return 500 + 10 * minute; }, 30, 100},
      {"old revisions until a compaction every five minutes",
       [](double minute) { return 500 + 40 * std::fmod(minute, 5); }, 29, 0},
      {"growth in spite of compactions",
       [](double minute) { return 500 + 20 * minute + 40 * std::fmod(minute, 5); }, 29, 200},
      {"paused for two minutes", [](double minute) { return 50 * std::min(minute, 2.0); }, 4, 100},
      {"ended four minutes ago", [](double minute) { return 50 * std::min(minute, 2.0); }, 6, 0},
      {"shrinks", [](double minute) { return 500 - 10 * minute; }, 12, 0},
  };
  for (const auto& c : cases) {
    DatabaseSizes sizes;
    for (auto at = 0s; at <= std::chrono::minutes(c.minutes); at += 1s)
      sizes.add(kStart + at, c.size(std::chrono::duration<double, std::ratio<60>>(at).count()));
    EXPECT_NEAR(sizes.growth().bytes, c.growth, 15) << c.name;
    EXPECT_LE(sizes.growth().within, 10min) << c.name;
  }
  EXPECT_EQ(DatabaseSizes().growth().bytes, 0);
}

TEST(DatabaseSizes, AQuietTimeDoesNotDiluteTheRate) {
  DatabaseSizes sizes;
  for (auto at = 0s; at <= 9min; at += 1s)
    sizes.add(kStart + at, 500 + 3 * static_cast<double>(std::max(at - 8min, 0s).count()));
  EXPECT_EQ(sizes.growth().within, 1min);
  EXPECT_NEAR(sizes.growth().bytes_per_second, 3, 0.01);
}

TEST(WriteSample, NamesResourceNamespaceAndWriterOfMostBytes) {
  WriteSample sample;
  EXPECT_FALSE(sample.largest());
  for (int node = 0; node < 100; ++node)
    sample.add("/registry/leases/kube-node-lease/node-" + std::to_string(node), 400, "kubelet");
  for (int event = 0; event < 300; ++event)
    sample.add("/registry/events/payments/web." + std::to_string(event), 1'000, "payment-operator");
  sample.add("/registry/events/default/node-1.17", 1'000, "kubelet");
  auto found = sample.largest();
  ASSERT_TRUE(found);
  EXPECT_EQ(found->prefix, "/registry/events/");
  EXPECT_EQ(found->name_space, "payments");
  EXPECT_EQ(found->writer, "payment-operator");
  EXPECT_NEAR(found->share, 0.88, 0.01);
  for (const auto* name_space : {"a", "b", "c"})
    sample.add(std::string("/registry/example.com/widgets/") + name_space + "/x", 200'000, "");
  found = sample.largest();
  EXPECT_EQ(found->prefix, "/registry/example.com/widgets/");
  EXPECT_EQ(found->name_space, "") << "in several namespaces";
  EXPECT_EQ(found->writer, "");
  sample.add("/registry/minions/node-1", 900'000, "kubelet");
  EXPECT_EQ(sample.largest()->name_space, "") << "a node has none";
  sample.add("/app/config/colours", 2'000'000, "");
  EXPECT_EQ(sample.largest()->prefix, "/app/config/");
  for (int user = 0; user < 9; ++user)
    sample.add("/users/" + std::to_string(user) + "/profile", 400'000, "");
  EXPECT_EQ(sample.largest()->prefix, "/users/");
}

}  // namespace
}  // namespace etcdmon::prefixes
