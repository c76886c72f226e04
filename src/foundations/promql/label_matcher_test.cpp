#include "promql/label_matcher.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::promql {
namespace {

const Labels kLabels{{"alertname", "MemberHung"}, {"cluster", "prod-a"}, {"severity", "critical"}};

struct Row {
  const char* text;
  bool matches;
};

class Matches : public testing::TestWithParam<Row> {};

TEST_P(Matches, AsPrometheusDoes) {
  const auto matcher = LabelMatcher::parse(GetParam().text);
  ASSERT_TRUE(matcher) << matcher.error().message;
  EXPECT_EQ(matcher->matches(kLabels), GetParam().matches);
  // text() can be parsed again.
  EXPECT_EQ(LabelMatcher::parse(matcher->text()).value().text(), matcher->text());
}

INSTANTIATE_TEST_SUITE_P(
    Table, Matches,
    testing::Values(
        Row{"severity=critical", true}, Row{"severity=\"critical\"", true},
        Row{" severity = critical ", true}, Row{"severity=crit", false},
        Row{"severity!=info", true}, Row{"alertname=~Member.*", true}, Row{"rule=~Member.*", true},
        Row{"rule=~Member", false},  // must match the whole value
        Row{"rule=~\"Member(Hung|Unreachable)\"", true}, Row{"cluster!~\"test|staging\"", true},
        Row{"cluster=~prod-\\w", true}, Row{"cluster=~\"prod-\\\\w\"", true},
        Row{"severity='critical'", true}, Row{"severity='info'", false},
        Row{"subject=", true},  // a missing label is empty
        Row{"subject=~.*", true}, Row{"subject=~.+", false}, Row{"subject!=infra1", true}));

struct Bad {
  const char* text;
  const char* message;
};

class Refuses : public testing::TestWithParam<Bad> {};

TEST_P(Refuses, AndSaysWhy) {
  const auto matcher = LabelMatcher::parse(GetParam().text);
  ASSERT_FALSE(matcher);
  EXPECT_EQ(matcher.error().code, ErrorCode::kInvalidArgument);
  EXPECT_THAT(matcher.error().message, testing::HasSubstr(GetParam().message));
}

INSTANTIATE_TEST_SUITE_P(Table, Refuses,
                         testing::Values(Bad{"", "is not a matcher"},
                                         Bad{"severity", "is not a matcher"},
                                         Bad{"=critical", "is not a valid label name"},
                                         Bad{"se verity=a", "is not a valid label name"},
                                         Bad{"severity!critical", "expected =, !=, =~ or !~"},
                                         Bad{"severity=\"critical", "closing quote is missing"},
                                         Bad{"severity=\"a\"b", "after the closing quote"},
                                         Bad{"rule=~(", "is not a valid pattern"},
                                         Bad{"severity==critical", "write = once"},
                                         Bad{"severity=\u201Ccritical\u201D", "is not a severity"},
                                         Bad{"severity=critical\u00A0", R"(\xc2\xa0)"},
                                         Bad{"severity\uFF1Dcritical", R"(\xef\xbc\x9d)"},
                                         Bad{"rule=~\\pL{1,90}", "pattern too large"}));

struct ListRow {
  const char* text;
  std::vector<std::string> matchers;
};

class MatcherLists : public testing::TestWithParam<ListRow> {};

TEST_P(MatcherLists, AreReadAsAlertmanagerDoes) {
  const auto matchers = parse_matcher_list(GetParam().text);
  ASSERT_TRUE(matchers) << matchers.error().message;
  std::vector<std::string> texts;
  for (const auto& matcher : *matchers) texts.push_back(matcher.text());
  EXPECT_EQ(texts, GetParam().matchers);
}

INSTANTIATE_TEST_SUITE_P(
    Table, MatcherLists,
    testing::Values(
        ListRow{"severity=critical", {"severity=\"critical\""}},
        ListRow{"severity=critical,cluster=prod", {"severity=\"critical\"", "cluster=\"prod\""}},
        ListRow{"{severity=~\"a|b\", cluster!=\"x\"}", {"severity=~\"a|b\"", "cluster!=\"x\""}},
        ListRow{"{severity=\"critical\",}", {"severity=\"critical\""}},
        ListRow{"team = \"a,b=c\" , rule !~ x", {"team=\"a,b=c\"", "alertname!~\"x\""}},
        // A comma that no matcher follows belongs to the value.
        ListRow{"rule=~a{1,2}", {"alertname=~\"a{1,2}\""}},
        ListRow{"team=a, 1b=c, d", {"team=\"a, 1b=c, d\""}},
        ListRow{"rule=~(a,b=c)", {"alertname=~\"(a,b=c)\""}},
        ListRow{"subject=infra2 [severity=info, team=x]",
                {"subject=\"infra2 [severity=info, team=x]\""}},
        ListRow{"subject=it's,cluster=prod", {"subject=\"it's\"", "cluster=\"prod\""}}));

TEST(MatcherList, AValueCanHaveManyCommas) {
  const std::string commas(200'000, ',');
  const auto matchers = parse_matcher_list("team=a" + commas + "b");
  ASSERT_TRUE(matchers);
  EXPECT_EQ(matchers->at(0).value(), "a" + commas + "b");
}

TEST(MatcherList, OneInvalidMatcherRefusesAll) {
  std::string many;
  for (int i = 0; i < 64; ++i) many += "a=b,";
  EXPECT_TRUE(parse_matcher_list(many));
  for (const auto& text : {std::string("{}"), std::string("{severity=critical"),
                           std::string("severity=critical,cluster=~("), many + "a=b"})
    EXPECT_FALSE(parse_matcher_list(text)) << text;
}

}  // namespace
}  // namespace etcdmon::promql
