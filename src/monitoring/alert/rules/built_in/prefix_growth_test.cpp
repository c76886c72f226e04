#include "alert/rules/prefix_growth.hpp"

#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

constexpr double kQuota = 8e9;

TEST(PrefixGrowth, IsOutOfLineOnlyBeyondTheLimitAndTheUsualGrowth) {
  const auto is_unusual = [](double bytes, std::optional<double> usual) {
    return is_unusual_growth(
        {.bytes_per_day = bytes, .usual_bytes_per_day = usual, .quota = kQuota});
  };
  EXPECT_TRUE(is_unusual(1e9, 1e7));
  EXPECT_TRUE(is_unusual(1e9, std::nullopt));
  EXPECT_FALSE(is_unusual(7e8, 1e7)) << "less than a tenth of the quota";
  EXPECT_FALSE(is_unusual(1e9, 4e8)) << "it has grown like that before";
  EXPECT_FALSE(is_unusual(-1e9, 1e7));
  EXPECT_FALSE(is_unusual_growth({.bytes_per_day = 1e9})) << "the quota is unknown";
}

TEST(PrefixGrowth, SaysWhatGrowsAndWhatIsUsual) {
  auto finding = describe_growth({.prefix = "/registry/cert-manager.io/certificates/",
                                  .bytes = 3e9,
                                  .bytes_per_day = 1e9,
                                  .usual_bytes_per_day = 2e6,
                                  .quota = kQuota},
                                 "prod");
  EXPECT_EQ(finding.subject, "/registry/cert-manager.io/certificates/");
  EXPECT_EQ(finding.summary,
            "The database of prod is filling up with certificates.cert-manager.io: 1 GB more "
            "within a day, "
            "12 % of the quota.");
  EXPECT_EQ(finding.detail,
            "They use 3 GB now. In the previous two weeks, they grew by at most 2 MB a day.");
  finding = describe_growth({.prefix = "/users/", .bytes_per_day = 1e9, .quota = kQuota}, "prod");
  EXPECT_TRUE(
      finding.summary.starts_with("The database of prod is filling up with keys under /users/: "))
      << finding.summary;
}

TEST(PrefixGrowth, NamesResourceNamespaceAndWriterOfRapidGrowth) {
  using namespace std::chrono_literals;
  RapidGrowth growth{.prefix = "/registry/events/",
                     .name_space = "payments",
                     .writer = "payment-operator",
                     .share = 0.96,
                     .bytes = 1.1e8,
                     .within = 4min,
                     .in_use = 9e8,
                     .quota = 2e9};
  const auto finding = describe_growth(growth, "prod");
  EXPECT_EQ(finding.subject, "/registry/events/");
  EXPECT_EQ(finding.summary,
            "The database of prod is filling up with writes to events in the namespace payments, "
            "probably "
            "written by "
            "payment-operator: it grew by 110 MB within 4 min, 5.5 % of the quota.");
  EXPECT_EQ(finding.detail,
            "They made up about 96 % of the written data, as estimated from samples. At this rate, "
            "the database will be full in 40 min.");
  EXPECT_EQ(finding.figures,
            "It grew by 110 MB within 4 min, 5.5 % of the quota, mostly in the namespace payments, "
            "probably written by payment-operator");
  growth.name_space = growth.writer = "";
  growth.prefix = "/users/";
  EXPECT_EQ(describe_growth(growth, "prod").summary,
            "The database of prod is filling up with writes to keys under /users/: it grew by 110 "
            "MB within 4 min, "
            "5.5 % of the quota.");
}

TEST(PrefixGrowth, TellsRewrittenKeysFromNewOnes) {
  const auto finding =
      describe_growth(RapidGrowth{.prefix = "/app/", .is_rewritten = true}, "prod");
  EXPECT_TRUE(finding.summary.starts_with(
      "The database of prod is filling up with old revisions of keys under /app/: "));
  EXPECT_EQ(finding.culprit, "old revisions /app/");
}

TEST(PrefixGrowth, HasNoForecastForAFullDatabase) {
  using namespace std::chrono_literals;
  auto scene = Scene::of(3);
  const RapidGrowth growth{
      .bytes = 1e8, .within = 4min, .bytes_per_second = 1e5, .in_use = 1.7e9, .quota = 2e9};
  scene.reported[std::string(kPrefixGrowth)] = {describe_growth(growth, "prod")};
  const auto detail = [&scene] {
    return scene.fires(kPrefixGrowth, 1s).value_or(model::Alert{}).detail;
  };
  EXPECT_TRUE(detail().ends_with("full in 50 min.")) << "at the current rate: " << detail();
  scene.verdict(model::Check::kAlarmNospace, model::Severity::kCritical);
  EXPECT_EQ(detail(), "The database is full now.");
}

}  // namespace
}  // namespace etcdmon::alert
