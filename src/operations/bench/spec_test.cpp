#include "bench/spec.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::bench {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

RunSpec good() {
  RunSpec spec;
  spec.endpoints = {net::parse_endpoint("http://127.0.0.1:2379").value()};
  return spec;
}

TEST(RunSpec, DefaultsAreValid) {
  EXPECT_THAT(validation_errors(good()), IsEmpty());
}

TEST(RunSpec, ReportsAllErrors) {
  auto spec = good();
  spec.workload = "wirte";
  spec.load.connections = 8;
  spec.ops = 0;
  EXPECT_THAT(validation_errors(spec),
              ElementsAre(HasSubstr("did you mean write?"), HasSubstr("8 connections for 1"),
                          HasSubstr("a number of operations, a duration")));
}

TEST(RunSpec, RejectsInvalidValues) {
  struct Case {
    const char* what;
    void (*change)(RunSpec&);
    const char* error;
  };
  const Case cases[] = {
      {"no endpoints", [](RunSpec& s) { s.endpoints.clear(); }, "no endpoint"},
      {"TLS without options", [](RunSpec& s) { s.endpoints[0].tls = true; }, "TLS options"},
      {"user without password", [](RunSpec& s) { s.user = "root"; }, "needs a password"},
      {"a negative rate", [](RunSpec& s) { s.load.rate = -1; }, "rate must be"},
      {"a ramp without a rate", [](RunSpec& s) { s.load.ramp_to = 5; }, "ramp needs a rate"},
      {"more threads than connections", [](RunSpec& s) { s.load.threads = 2; }, "2 threads for 1"},
      {"no prefix", [](RunSpec& s) { s.prefix.clear(); }, "must not be empty"},
      {"keys too short", [](RunSpec& s) { s.keys.size = 4; }, "8 to 8192 bytes"},
      {"minimum size above the maximum", [](RunSpec& s) { s.values.min = 300; },
       "must be between the minimum and"},
      {"too many keys per transaction", [](RunSpec& s) { s.workload_options.txn_ops = 129; },
       "1 to 128"},
      {"count-only with keys-only",
       [](RunSpec& s) { s.workload_options.count_only = s.workload_options.keys_only = true; },
       "are mutually exclusive"},
      {"search steps too short", [](RunSpec& s) { s.search = Search{.step = Milliseconds(10)}; },
       "at least 1s"},
      {"search on scale",
       [](RunSpec& s) {
         s.workload = "scale";
         s.search = Search{};
       },
       "cannot search"},
  };
  for (const auto& c : cases) {
    auto spec = good();
    c.change(spec);
    EXPECT_THAT(validation_errors(spec), ElementsAre(HasSubstr(c.error))) << c.what;
  }
}

TEST(RunSpec, WarnsAboutRequestsAboveTheLimitOfEtcd) {
  auto spec = good();
  EXPECT_FALSE(size_warning(spec));
  spec.values.max = 2U << 20U;
  EXPECT_THAT(size_warning(spec).value_or(""), HasSubstr("are 2097204 bytes"));
  spec.values.max = 100'000;
  EXPECT_FALSE(size_warning(spec));
  spec.workload = "txn";
  spec.workload_options.txn_ops = 16;
  EXPECT_TRUE(size_warning(spec));
}

TEST(SizeDistribution, RoundTrip) {
  struct Case {
    const char* text;
    SizeDistribution sizes;
    const char* written;
  };
  const Case cases[] = {
      {"256", {SizeDistribution::Kind::kFixed, 256, 256}, "256"},
      {"1KiB", {SizeDistribution::Kind::kFixed, 1024, 1024}, "1KiB"},
      {"0", {SizeDistribution::Kind::kFixed, 0, 0}, "0"},
      {"128-4KiB", {SizeDistribution::Kind::kUniform, 128, 4096}, "128-4KiB"},
      {"lognormal:1KiB-64KiB",
       {SizeDistribution::Kind::kLogNormal, 1024, 65536},
       "lognormal:1KiB-64KiB"},
  };
  for (const auto& c : cases) {
    const auto read = parse_size_distribution(c.text);
    ASSERT_TRUE(read) << c.text << ": " << read.error().message;
    EXPECT_EQ(*read, c.sizes) << c.text;
    EXPECT_EQ(to_string(*read), c.written);
  }
  for (const auto* text : {"", "x", "5-", "9-3", "lognormal:5", "1GiB", "-5"}) {
    EXPECT_FALSE(parse_size_distribution(text)) << text;
  }
}

TEST(Workloads, HaveDifferentNames) {
  std::vector<std::string_view> names;
  for (const auto& entry : workloads()) names.push_back(entry.name);
  std::ranges::sort(names);
  EXPECT_THAT(names, SizeIs(workloads().size()));
  EXPECT_EQ(std::ranges::adjacent_find(names), names.end());
}

}  // namespace
}  // namespace etcdmon::bench
