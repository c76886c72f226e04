#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/about_monitor.hpp"
#include "alert/rules/rule.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/words/headline/headline.hpp"
#include "alert/words/runbooks/rule_tables.hpp"
#include "alert/words/runbooks/runbooks.hpp"
#include "base/testing/folders.hpp"
#include "base/testing/patterns.hpp"
#include "base/units.hpp"
#include "model/testing/all_checks.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

TEST(Catalogue, EveryRuleIsNamedExplainedAndPatient) {
  std::set<std::string_view> names;
  const std::filesystem::path source = testing_folders::source();
  for (const auto& rule : catalogue()) {
    SCOPED_TRACE(rule.name);
    EXPECT_TRUE(names.insert(rule.name).second);
    EXPECT_FALSE(rule.help.empty());
    EXPECT_LE(rule.check.has_value() + (rule.find != nullptr) + rule.measures(), 1);
    EXPECT_EQ(rule.measure == nullptr, rule.say == nullptr);
    EXPECT_TRUE(std::filesystem::exists(source / runbook_of(rule.name)));
    const auto* page = find_runbook(rule.name);
    ASSERT_NE(page, nullptr);
    EXPECT_THAT(page->text, testing::HasSubstr(fmt::format("`for`: {}, resolves {}", waits_of(rule),
                                                           format_duration(rule.tuning.keep))));
    EXPECT_THAT(page->text, testing::Not(testing::HasSubstr("iostat"))) << "often not installed";
    for (const auto wait : rule.tuning.wait) {
      if (rule.absence) {
        EXPECT_GE(wait, Rule::kAbsence);
      }
    }
    for (const auto& other : rule.relations.yields_to)
      EXPECT_TRUE(names.contains(other)) << other << " must be declared earlier";
    if (rule.check) {
      EXPECT_EQ(rule.name, model::name_of(*rule.check));
    }
  }
  for (const auto& alias : aliases()) {
    EXPECT_FALSE(names.contains(alias.name)) << alias.name;
    EXPECT_TRUE(names.contains(alias.rule)) << alias.rule;
  }
}

// What a rule says in all its texts. A declaration that lacks one is not complete.
TEST(Catalogue, EveryRuleHasAllTexts) {
  std::vector<Rule> rules(catalogue().begin(), catalogue().end());
  rules.insert(rules.end(), rules_about_monitor().begin(), rules_about_monitor().end());
  for (const auto& rule : rules) {
    SCOPED_TRACE(rule.name);
    EXPECT_NE(find_runbook(rule.name), nullptr);
    EXPECT_FALSE(rule.ended.text.empty());
    const bool names_subject = rule.ended.text.find("{subject}") != std::string_view::npos;
    EXPECT_EQ(names_subject, rule.scope == Scope::kSubject);
    EXPECT_TRUE(rule.next.procedure != Procedure::kNone || !rule.next.text.empty());
    if (rule.meaning.kind != HeadlineKind::kOther && rule.meaning.headline.empty()) continue;
    EXPECT_THAT(std::string(rule.meaning.headline), matches_pattern("[A-Ze{].{4,48}\\."));
    EXPECT_THAT(std::string(rule.meaning.impact), matches_pattern("[A-Z].{4,88}\\."));
    const auto& past = rule.meaning.past;
    EXPECT_THAT(std::string(past.headline), matches_pattern("([A-Ze]|\\{number\\})[^{]{4,48}\\."));
    EXPECT_THAT(std::string(past.impact), matches_pattern("[A-Z].{4,82}\\."));
    EXPECT_NE(past.headline, rule.meaning.headline);
    EXPECT_EQ(past.impact == PastMeaning{}.impact,
              rule.meaning.impact.starts_with(Meaning{}.impact))
        << "applications worked only if they work while it fires";
  }
}

TEST(Catalogue, EveryResolvedAlertHasAHeadlineOfItsRule) {
  for (const auto& rule : catalogue()) {
    model::Alert alert;
    alert.rule = rule.name;
    alert.subject = "infra1";
    alert.state = model::AlertState::kResolved;
    alert.resolved_at = alert.pending_since + 1min;
    EXPECT_THAT(headline_of(alert, nullptr).text,
                testing::Not(testing::HasSubstr("was triggered")));
  }
}

TEST(Catalogue, IsInTheDocumentation) {
  constexpr auto* kHint = "scripts/generate/rule_tables.py PROGRAM writes the tables";
  const auto docs = std::filesystem::path(testing_folders::source()) / "docs";
  for (const auto& [page, table] : {std::pair("runbooks/README.md", rule_table()),
                                    std::pair("reference/rules.md", precedence_table())}) {
    std::ostringstream text;
    text << std::ifstream(docs / page).rdbuf();
    EXPECT_THAT(text.str(), testing::HasSubstr(table)) << kHint;
  }
}

TEST(Catalogue, HasOnlyTheWaitOfTheAlertNextToItsSeverity) {
  const auto table = rule_table();
  for (const auto* const cells :
       {"(QuorumLost.md) | critical | 5s |", "(BackendBusy.md) | info, warning | 1m |",
        "| info; warning when it lasts over 10 s |\n",
        "FailedGRPCRequests.md) | warning, critical | warning: 10m; critical: 5m |"})
    EXPECT_THAT(table, testing::HasSubstr(cells));
}

TEST(Catalogue, EveryCheckHasItsRunbookAndItsRule) {
  for (const auto& check : model::check_definitions()) {
    EXPECT_NE(find_runbook(check.name), nullptr)
        << "docs/runbooks/" << check.name << ".md is missing";
    if (check.effect == model::CheckEffect::kInfoOnly) continue;
    EXPECT_NE(find_rule(check.name), nullptr) << "no file of alert/rules declares " << check.name;
  }
}

TEST(Catalogue, HasTheMixinsAlertsWithTheirNumbers) {
  struct Row {
    const char* name;
    std::optional<double> warning, critical;
    std::chrono::seconds warning_wait, critical_wait;
  };
  for (const auto& row : {
           Row{"etcdMembersDown", 0, {}, 20min, {}},
           Row{"etcdInsufficientMembers", {}, 1, {}, 3min},
           Row{"etcdNoLeader", {}, 1, {}, 1min},
           Row{"etcdHighNumberOfLeaderChanges", 3, {}, 5min, {}},
           Row{"etcdHighNumberOfFailedGRPCRequests", 1, 5, 10min, 5min},
           Row{"etcdGRPCRequestsSlow", {}, 0.15, {}, 10min},
           Row{"etcdMemberCommunicationSlow", 0.15, {}, 10min, {}},
           Row{"etcdHighNumberOfFailedProposals", 5, {}, 15min, {}},
           Row{"etcdHighFsyncDurations", 0.5, 1, 10min, 10min},
           Row{"etcdHighCommitDurations", 0.25, {}, 10min, {}},
           Row{"etcdDatabaseQuotaLowSpace", {}, 95, {}, 10min},
           Row{"etcdExcessiveDatabaseGrowth", 100, {}, 10min, {}},
           Row{"etcdDatabaseHighFragmentationRatio", 50, {}, 10min, {}},
       }) {
    SCOPED_TRACE(row.name);
    const auto* rule = find_rule(row.name);
    ASSERT_NE(rule, nullptr);
    EXPECT_EQ(rule->tuning.limits[1], row.warning);
    EXPECT_EQ(rule->tuning.limits[2], row.critical);
    if (row.warning) {
      EXPECT_EQ(rule->tuning.wait[1], row.warning_wait);
    }
    if (row.critical) {
      EXPECT_EQ(rule->tuning.wait[2], row.critical_wait);
    }
  }
}

}  // namespace
}  // namespace etcdmon::alert
