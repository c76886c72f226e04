#include "alert/problem/problem.hpp"

#include <gtest/gtest.h>

#include "alert/words/headline/headline.hpp"
#include "base/short_text.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Impact;
using model::Tone;

constexpr WallTime kNoon{1'760'000'000s};

struct MeaningCase {
  Meaning meaning;
  std::optional<WallTime> until;
  std::string_view text, impact;            ///< while it fires
  std::string_view past_text, past_impact;  ///< 90 s later
  Tone tone = Tone::kNotice;
};

TEST(MeaningOfARule, IsTheHeadlineOfItsAlerts) {
  for (const auto& row : std::vector<MeaningCase>{
           {{.headline = "The disk is slow.", .past = {"The disk was slow."}},
            {},
            "The disk is slow.",
            "Applications work.",
            "The disk was slow.",
            "Applications worked."},
           {{.headline = "Requests fail.",
             .level = Impact::kSomeFail,
             .impact = "1 request in 100 fails.",
             .past = {"Requests failed.", "1 request in 100 failed for {lasted}."}},
            {},
            "Requests fail.",
            "1 request in 100 fails.",
            "Requests failed.",
            "1 request in 100 failed for 1 min 30 s.",
            Tone::kWarning},
           {{.headline = "A certificate is valid only until {until}.",
             .impact = "Applications work until then.",
             .past = {"A certificate was expiring."}},
            kNoon + 24h,
            "A certificate is valid only until {until}.",
            "Applications work until then.",
            "A certificate was expiring.",
            "Applications worked."},
           {{.headline = "A certificate is valid only until {until}."},
            {},
            "CertificateExpiry is firing.",
            "The certificate of s1 expires in 3 days.",
            "CertificateExpiry was triggered.",
            "It lasted 1 min 30 s."},
           {{},
            {},
            "CertificateExpiry is firing.",
            "The certificate of s1 expires in 3 days.",
            "CertificateExpiry was triggered.",
            "It lasted 1 min 30 s."}}) {
    const Problem problem{.rule = "CertificateExpiry",
                          .meaning = &row.meaning,
                          .since = kNoon,
                          .expires = row.until,
                          .summary = "The certificate of s1 expires in 3 days"};
    const auto now = describe(problem);
    EXPECT_EQ(now.text, row.text);
    EXPECT_EQ(now.impact, row.impact);
    EXPECT_EQ(now.tone, row.tone);
    EXPECT_EQ(now.until, row.until);
    const auto later = describe_end(problem, kNoon + 90s);
    EXPECT_EQ(later.text, row.past_text);
    EXPECT_EQ(later.impact, row.past_impact);
  }
}

TEST(Names, KeepTheirStartAndTheirEnd) {
  EXPECT_EQ(shorten_name("infra1", 6), "infra1");
  EXPECT_EQ(shorten_name("k8s-production-0001", 11), "k8s-p…-0001");
  EXPECT_EQ(shorten_name("ärger-äöü", 5), "är…öü");
  EXPECT_EQ(join_to_fit({"infra1", "infra2"}, 17), "infra1 and infra2");
  EXPECT_EQ(join_to_fit({"infra1", "k8s-production-0001"}, 22), "infra1 and k8s-p…-0001");
  EXPECT_EQ(join_to_fit({"infra1", "infra2"}, 16), "2 members");
  EXPECT_EQ(join_to_fit({"a", "b", "c"}, 50), "3 members");
}

TEST(Sentences, EndWithAFullStopOrAreCut) {
  EXPECT_EQ(shorten_sentence("It is down", 11), "It is down.");
  EXPECT_EQ(shorten_sentence("It is down. Start it.", 15), "It is down.");
  EXPECT_EQ(shorten_sentence("Everything is down", 15), "Everything is…");
}

TEST(StartProgress, TellsAStartFromAFailureToJoin) {
  Problem problem{.kind = HeadlineKind::kMemberDown, .members = {"s3"}};
  problem.start = StartProgress::kStarting;
  EXPECT_EQ(describe(problem).text, "One member is starting.");
  problem.start = StartProgress::kCannotJoin;
  EXPECT_EQ(describe(problem).text, "One member cannot join the cluster.");
  problem.kind = HeadlineKind::kOneMoreFailure;
  EXPECT_EQ(describe(problem).impact,
            "Applications work. s3 is running, but cannot join the cluster.");
}

}  // namespace
}  // namespace etcdmon::alert
