#include "promql/template.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::promql {
namespace {

using testing::HasSubstr;

std::string rendered(std::string_view text, double value = 0.512) {
  const auto made = Template::parse(text);
  if (!made) return made.error().message;
  const Labels labels{{"member", "infra1"}, {"job", "etcd"}, {"odd", "%.+f %.2f %"}};
  return made->render({labels, value, "up"});
}

TEST(Template, PutsInWhatWasFound) {
  EXPECT_EQ(rendered("plain"), "plain");
  EXPECT_EQ(rendered("{{ $labels.member }} of {{.Labels.job}}: {{ $value }}"),
            "infra1 of etcd: 0.512");
  EXPECT_EQ(rendered("[{{ $labels.missing }}]"), "[]");
  EXPECT_EQ(rendered("a  {{- $value -}}  b"), "a0.512b");
}

TEST(Template, PipesIntoFunctions) {
  EXPECT_EQ(rendered("{{ $value | humanizePercentage }}"), "51.2%");
  EXPECT_EQ(rendered("{{ printf \"%.1f of %s\" $value $labels.member }}"), "0.5 of infra1");
  EXPECT_EQ(rendered("{{ $value | printf \"%.2f%%\" }}"), "0.51%");
  // A format from a label is known only when the template is used.
  EXPECT_EQ(rendered("{{ printf $labels.odd $value }}"), "%.+f 0.51 %");
  EXPECT_EQ(rendered("{{ printf \"%+08.2f|%-8s|\" $value $labels.member }}"), "+0000.51|infra1  |");
  EXPECT_EQ(rendered("{{ $labels.member | toUpper | printf \"<%s>\" }}"), "<INFRA1>");
  EXPECT_EQ(rendered("{{ humanize $value }}", 1234567), "1.235M");
  EXPECT_EQ(rendered("{{ humanize $value }}"), "512m");
  EXPECT_EQ(rendered("{{ humanize1024 $value }}", 3 << 20), "3Mi");
  EXPECT_EQ(rendered("{{ humanizeDuration $value }}", 93784), "1d 2h 3m 4s");
  EXPECT_EQ(rendered("{{ humanizeDuration $value }}", 0.0123), "12.3ms");
  EXPECT_EQ(rendered("{{ humanizeTimestamp $value }}", 1431331338.5),
            "2015-05-11 08:02:18.5 +0000 UTC");
  EXPECT_EQ(rendered(R"q({{ reReplaceAll "infra(.)" "$1" $labels.member }})q"), "1");
}

struct TemplateCase {
  const char* text;
  const char* wanted;
};

class Templates : public testing::TestWithParam<TemplateCase> {};

TEST_P(Templates, GiveWhatPrometheusGives) {
  EXPECT_EQ(rendered(GetParam().text), GetParam().wanted);
}

INSTANTIATE_TEST_SUITE_P(
    Replacement, Templates,
    testing::Values(TemplateCase{R"q({{ reReplaceAll "(.*)(.)" "${1}-$2" $labels.member }})q",
                                 "infra-1"},
                    TemplateCase{R"q({{ reReplaceAll "(.*)(.)" "$1x" $labels.member }})q", ""},
                    TemplateCase{R"q({{ reReplaceAll "(?P<all>.+)" "$all ${all}! $$ $9 $" "a" }})q",
                                 "a a! $  $"},
                    TemplateCase{R"q({{ reReplaceAll "a" "\\0" "a" }})q", "\\0"},
                    TemplateCase{R"q({{ reReplaceAll "x*" "-" "abxc" }})q", "-a-b-c-"},
                    TemplateCase{R"q({{ "a:b" | reReplaceAll ":.*" "" }})q", "a"}));

INSTANTIATE_TEST_SUITE_P(
    Whole, Templates,
    testing::Values(TemplateCase{"{{ .Labels }}",
                                 "map[__name__:up job:etcd member:infra1 odd:%.+f %.2f %]"},
                    TemplateCase{"{{ $labels.__name__ }}", "up"},
                    TemplateCase{"{{ len $labels }}", "4"},
                    TemplateCase{"{{ index $labels \"job\" }}", "etcd"},
                    TemplateCase{"{{ printf \"%v\" $externalLabels }}", "map[]"}));

INSTANTIATE_TEST_SUITE_P(
    Choices, Templates,
    testing::Values(
        TemplateCase{"{{ if $labels.job }}a{{ else }}b{{ end }}", "a"},
        TemplateCase{"{{ if $labels.none }}a{{ else if gt $value 0.5 }}b{{ else }}c{{ end }}", "b"},
        TemplateCase{"{{ if and (eq $labels.job \"x\" \"etcd\") (not false) }}a{{ end }}", "a"},
        TemplateCase{"{{ if or $labels.none (lt $value 0.1) }}a{{ end }}", ""},
        TemplateCase{"{{ with $labels.job }}<{{ . }}>{{ end }}", "<etcd>"},
        TemplateCase{"{{ with $labels.none }}<{{ . }}>{{ else }}-{{ end }}", "-"},
        TemplateCase{"a {{- /* a comment */ -}} b", "ab"},
        TemplateCase{"{{ if match \"infra.\" $labels.member }} a {{- end }} b", " a b"}));

INSTANTIATE_TEST_SUITE_P(
    Functions, Templates,
    testing::Values(TemplateCase{"{{ stripPort \"a.b:2379\" }} {{ stripPort \"[::1]:1\" }}",
                                 "a.b ::1"},
                    TemplateCase{"{{ stripDomain \"a.b:2379\" }} {{ stripDomain \"10.0.0.1:1\" }}",
                                 "a:2379 10.0.0.1:1"},
                    TemplateCase{"{{ title \"a-b c_d\" }}", "A-B C_d"},
                    TemplateCase{"{{ print \"a\" 1 2 }}", "a1 2"},
                    TemplateCase{"{{ printf \"}}%v\" -1 }}", "}}-1"},
                    TemplateCase{"{{ (printf \"%.1f\" $value) | toUpper }}", "0.5"}));

TEST(Template, NumbersAreWrittenAsGoWritesThem) {
  EXPECT_EQ(go_number(3), "3");
  EXPECT_EQ(go_number(1e6), "1000000");
  EXPECT_EQ(go_number(1e21), "1e+21");
  EXPECT_EQ(go_number(0.00001), "1e-05");
  EXPECT_EQ(go_number(1.0 / 3), "0.3333333333333333");
  EXPECT_EQ(go_number(-1.0 / 0.0), "-Inf");
}

TEST(Template, SaysWhatIsNotKnownHere) {
  EXPECT_THAT(rendered("{{ range query \"up\" }}{{ end }}"), HasSubstr("not variables, loops"));
  EXPECT_THAT(rendered("{{ $value | sparkle }}"), HasSubstr("sparkle"));
  EXPECT_THAT(rendered("{{ if $value }}"), HasSubstr("{{ end }} is missing"));
  EXPECT_THAT(rendered("{{ end }}"), HasSubstr("without if or with"));
  EXPECT_THAT(rendered("{{ reReplaceAll \"(\" \"\" $labels.job }}"),
              HasSubstr("not a valid pattern"));
  EXPECT_THAT(rendered("{{ match \"[\" $labels.job }}"), HasSubstr("not a valid pattern"));
  EXPECT_THAT(rendered("{{ printf \u201C%s\u201D $value }}"), HasSubstr(R"(\xe2\x80\x9c)"));
  EXPECT_THAT(rendered("{{ $value"), HasSubstr("not closed"));
  for (const auto* format : {"%d", "%.5+f", "%.+f", "%1234f", "%.123f", "%"}) {
    EXPECT_THAT(rendered(fmt::format("{{{{ printf \"{}\" $value }}}}", format)), HasSubstr("%.2f"))
        << format;
  }
  EXPECT_THAT(rendered("{{ humanize }}"), HasSubstr("humanize takes 1"));
  EXPECT_THAT(rendered("{{ }}"), HasSubstr("missing"));
}

}  // namespace
}  // namespace etcdmon::promql
