// Headlines of random clusters.
#include <algorithm>
#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine.hpp"
#include "alert/testing/cluster_state.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/words/headline/headline.hpp"
#include "base/short_text.hpp"
#include "base/testing/patterns.hpp"

namespace etcdmon::alert {
namespace {

// Each problem that is added to a cluster, in any order, leaves short sentences and a level that is
// not better.
class RandomCluster {
 public:
  explicit RandomCluster(unsigned seed) : random_(seed), cluster_(9) {
    for (auto& member : cluster_.view.assessment.members) member.name = name();
  }

  void worsen() {
    const auto& members = cluster_.view.assessment.members;
    const auto subject = pick(3) == 0 ? std::string() : members[pick(members.size())].name;
    const auto severity = pick(2) == 0 ? model::Severity::kWarning : model::Severity::kCritical;
    if (pick(2) == 0) {
      const auto check =
          static_cast<model::Check>(pick(static_cast<std::size_t>(model::Check::kCount)));
      cluster_.finds(check, severity, subject.empty() ? "infra1" : subject);
    } else {
      const auto rules = catalogue();
      cluster_.fires(std::string(rules[pick(rules.size())].name), severity, subject);
      // Whether it is over is not random.
      if (const auto check = model::parse_check(cluster_.alerts.back()->rule))
        cluster_.finds(*check, severity, subject);
    }
    auto& quorum = cluster_.view.assessment.quorum;
    if (pick(4) == 0) quorum.failures_tolerated = std::max(0, quorum.failures_tolerated - 1);
  }
  const ClusterState& state() const { return cluster_; }

 private:
  std::size_t pick(std::size_t count) { return random_() % count; }
  std::string name() {
    std::string out;
    while (out.size() < 63)
      out += pick(8) == 0 ? "-" : std::string(1, static_cast<char>('a' + pick(26)));
    return out;
  }

  std::minstd_rand random_;
  ClusterState cluster_;
};

void expect_sentences(const model::Headline& headline) {
  EXPECT_LE(count_characters(headline.text), 50U) << headline.text;
  EXPECT_LE(count_characters(headline.impact), 90U) << headline.impact;
  static const auto kSentence = matches_pattern(".*[^ .](\\.|…)");
  EXPECT_THAT(headline.text, kSentence);
  EXPECT_THAT(headline.impact, kSentence);
  const bool names_since = headline.impact.find("{since}") != std::string::npos;
  EXPECT_TRUE(!names_since || headline.since) << headline.impact;
}

TEST(HeadlineProperty, TextsAreShortSentencesAndWorseStatesHaveNoBetterLevel) {
  for (unsigned seed = 1; seed <= 300; ++seed) {
    RandomCluster cluster(seed);
    auto before = headline_of(cluster.state().view);
    for (int i = 0; i < 6; ++i) {
      cluster.worsen();
      const auto& state = cluster.state();
      const auto now = headline_of(state.view);
      expect_sentences(now);
      EXPECT_GE(now.level, before.level) << seed << ": " << before.text << " " << now.text;
      EXPECT_GE(now.tone, before.tone) << seed << ": " << before.text << " " << now.text;
      before = now;
      for (const auto& alert : state.alerts) {
        expect_sentences(headline_of(*alert, &state.view));
        auto resolved = *alert;
        resolved.resolved_at = state.scene.now.wall;
        expect_sentences(headline_of(resolved, nullptr));
      }
    }
  }
}

}  // namespace
}  // namespace etcdmon::alert
