#include "etcdlog/line.hpp"

#include <gmock/gmock.h>

#include "base/rfc3339.hpp"

namespace etcdmon::etcdlog {

namespace {

constexpr auto* kZap =
    R"({"level":"warn","ts":"2026-03-01T10:00:00.250Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"1.2s"})";

struct LineCase {
  std::string name;
  std::string line;
  std::string at;  ///< empty: none
  std::string member;
  SourceLevel level;
  std::string message;
};

// The monitor runs in Berlin, on the 2nd of January 2026, unless a line says otherwise.
const std::vector<LineCase> kLines{
    {"Zap", kZap, "2026-03-01T10:00:00.250Z", "", SourceLevel::kWarn, "slow fdatasync"},
    {"ZapWithOffset",
     R"({"level":"info","ts":"2026-03-01T12:00:00.250+0200","msg":"a","error":"b \"c\""})",
     "2026-03-01T10:00:00.250Z", "", SourceLevel::kInfo, "a: b \"c\""},
    {"ZapWithSeconds", R"({"level":"warn","ts":1772359200.25,"msg":"a"})",
     "2026-03-01T10:00:00.250Z", "", SourceLevel::kWarn, "a"},
    {"ZapForConsoles", "1.77235920025e+09\twarn\tclientv3/retry.go:62\ta",
     "2026-03-01T10:00:00.250Z", "", SourceLevel::kWarn, "a"},
    {"Capnslog", "2026-03-01 11:00:00.250000 W | etcdserver: a", "2026-03-01T10:00:00.250Z", "",
     SourceLevel::kWarn, "etcdserver: a"},
    {"RaftOfVersion34", "raft2026/03/01 11:00:00 INFO: 8e9e became leader at term 2",
     "2026-03-01T10:00:00Z", "", SourceLevel::kInfo,
     "raft2026/03/01 11:00:00 INFO: 8e9e became leader at term 2"},
    {"Journal", std::string("Dec 31 11:00:00 m1 etcd[812]: ") + kZap, "2026-03-01T10:00:00.250Z",
     "m1", SourceLevel::kWarn, "slow fdatasync"},
    {"JournalWithText", "Dec 31 11:00:00 m1 etcd[812]: panic: a", "2025-12-31T10:00:00Z", "m1",
     SourceLevel::kPanic, "panic: a"},
    {"JournalInJson",
     R"({"__REALTIME_TIMESTAMP":"1772359200250000","_HOSTNAME":"m1","MESSAGE":"panic: a"})",
     "2026-03-01T10:00:00.250Z", "m1", SourceLevel::kNone, "panic: a"},
    {"KubectlWithPrefixAndTime", std::string("[pod/etcd-m1/etcd] 2026-03-01T10:00:01.5Z ") + kZap,
     "2026-03-01T10:00:01.500Z", "etcd-m1", SourceLevel::kWarn, "slow fdatasync"},
    {"ContainerRuntime", "2026-03-01T11:00:00.25+01:00 stderr F 2026-03-01 10:00:00 E | a",
     "2026-03-01T10:00:00.250Z", "", SourceLevel::kError, "a"},
    {"DockerFile",
     R"({"log":"{\"level\":\"warn\",\"ts\":\"2026-03-01T10:00:00.250Z\",\"msg\":\"a\"}\n","stream":"stderr","time":"2026-03-01T10:00:00.3Z"})",
     "2026-03-01T10:00:00.250Z", "", SourceLevel::kWarn, "a"},
    {"DockerCompose", std::string("etcd1-1  | ") + kZap, "2026-03-01T10:00:00.250Z", "etcd1-1",
     SourceLevel::kWarn, "slow fdatasync"},
    {"Kubernetes", "E0101 11:00:00.250000       1 status.go:71] a", "2026-01-01T10:00:00.250Z", "",
     SourceLevel::kError, "a"},
    {"K3s", R"(time="2026-03-01T10:00:00Z" level=warning msg="a")", "2026-03-01T10:00:00Z", "",
     SourceLevel::kWarn, "a"},
    {"Coloured", "\x1b[33m2026-03-01 11:00:00 W | a\x1b[0m", "2026-03-01T10:00:00Z", "",
     SourceLevel::kWarn, "a"},
    {"JsonWithSpaces", R"({"severity": "ERROR", "message": "a"})", "", "", SourceLevel::kError,
     "a"},
    {"LevelAsWord", "app 10:00:00.12 ERROR ==> a", "", "", SourceLevel::kError,
     "app 10:00:00.12 ERROR ==> a"},
    {"Bitnami", "etcd 10:00:00.12 ERROR ==> a", "", "", SourceLevel::kError, "a"},
    {"BitnamiColoured",
     "\x1b[38;5;6metcd \x1b[38;5;5m10:00:00.12 \x1b[0m\x1b[38;5;3mWARN \x1b[0m ==> a", "", "",
     SourceLevel::kWarn, "a"},
    {"BitnamiBanner", "etcd 10:00:00.12 Welcome", "", "", SourceLevel::kInfo, "Welcome"},
    {"BitnamiEmpty", "etcd 10:00:00.12", "", "", SourceLevel::kInfo, ""},
    {"BitnamiInCompose", "etcd  | etcd 10:00:00.12 INFO ==> a {b}", "", "etcd", SourceLevel::kInfo,
     "a {b}"},
    {"BitnamiWithPrefixAndTime",
     "[pod/etcd-1/etcd] 2026-03-01T10:00:00.125Z etcd 10:00:00.12 DEBUG ==> a",
     "2026-03-01T10:00:00.125Z", "etcd-1", SourceLevel::kInfo, "a"},
    {"Patroni", "2026-03-01 11:00:00,250 WARNING: a", "2026-03-01T10:00:00.250Z", "",
     SourceLevel::kWarn, "a"},
    {"PatroniInJournal", "Mar  1 11:00:00 db1 patroni[7]: 2026-03-01 11:00:00,250 ERROR: a",
     "2026-03-01T10:00:00Z", "db1", SourceLevel::kError, "a"},
    {"Milvus", R"([2026/03/01 18:00:00.250 +08:00] [WARN] [etcd/etcd_kv.go:656] ["a"] [key=b])",
     "2026-03-01T10:00:00.250Z", "", SourceLevel::kWarn, R"(["a"] [key=b])"},
    {"DashBehindTheTime", "2026-03-01 11:00:00 - a", "2026-03-01T10:00:00Z", "", SourceLevel::kNone,
     "2026-03-01 11:00:00 - a"},
    {"LevelInBrackets", "[crit] 7#7: a", "", "", SourceLevel::kFatal, "[crit] 7#7: a"},
    {"LeapDay", "Feb 29 11:00:00 m1 etcd[812]: a", "2024-02-29T10:00:00Z", "m1", SourceLevel::kNone,
     "a"},
    {"YearBehindThePrefix", "Mar  1 11:00:00 m1 etcd[812]: 2023-03-01 10:00:00.1 W | a",
     "2023-03-01T10:00:00Z", "m1", SourceLevel::kWarn, "a"},
    {"DateInTheMessage", "E0101 11:00:00.25 1 a.go:7] expired 2021-05-05T00:00:00Z",
     "2026-01-01T10:00:00.250Z", "", SourceLevel::kError, "expired 2021-05-05T00:00:00Z"},
    {"YearOutOfRange", "9999-01-01T00:00:00Z a", "", "", SourceLevel::kNone,
     "9999-01-01T00:00:00Z a"},
    {"NoBreakSpaces", "panic:\u00A0a", "", "", SourceLevel::kPanic, "panic: a"},
    {"OnlyText", "panic: a", "", "", SourceLevel::kPanic, "panic: a"},
    {"AddressesAreNoTimes", "dial tcp 10.0.0.1:2379 refused", "", "", SourceLevel::kNone,
     "dial tcp 10.0.0.1:2379 refused"},
};

class Lines : public testing::TestWithParam<LineCase> {};

TEST_P(Lines, AreParsed) {
  const auto& expected = GetParam();
  LineParser parser(
      TimeReader(*TimeZone::find("Europe/Berlin"), *parse_rfc3339("2026-01-02T00:00:00Z")));
  const auto parsed = parser.parse(expected.line);
  EXPECT_EQ(parsed.at ? to_rfc3339(*parsed.at) : "", expected.at);
  EXPECT_EQ(parsed.member, expected.member);
  EXPECT_EQ(parsed.from_bitnami, expected.name.starts_with("Bitnami"));
  EXPECT_EQ(level_of(parsed.text), expected.level);
  EXPECT_EQ(message_of(parsed.text), expected.message);
}

INSTANTIATE_TEST_SUITE_P(Formats, Lines, testing::ValuesIn(kLines),
                         [](const auto& line) { return line.param.name; });

std::vector<std::string> lines_of(const std::vector<std::string>& pieces) {
  std::vector<std::string> lines;
  LineSplitter splitter([&](std::string_view line) { lines.emplace_back(line); });
  for (const auto& piece : pieces) splitter.add(piece);
  splitter.finish();
  return lines;
}

TEST(LineSplitter, JoinsPiecesAndRemovesWhatEditorsAdd) {
  using testing::ElementsAre;
  using namespace std::string_literals;
  EXPECT_THAT(lines_of({"a", "b\nc\r", "\n\nd"}), ElementsAre("ab", "c", "d"));
  EXPECT_THAT(lines_of({"a\rb\r \r", "c"}), ElementsAre("a", "b", "c"));
  EXPECT_THAT(lines_of({"\0\0a\nb\0"s, "\0c\n"s}), ElementsAre("a", "b", "c"));
  EXPECT_THAT(lines_of({"\xEF\xBB\xBF"
                        "a\n"}),
              ElementsAre("a"));
  EXPECT_THAT(lines_of({"\xFF\xFE"s + "a\0b\0\r\0\n\0c\0"s}), ElementsAre("ab", "c"));
}

TEST(LineSplitter, KeepsTheBeginningOfEndlessLines) {
  const std::string piece(1U << 20U, 'x');
  const auto lines = lines_of({piece, piece, "\nshort"});
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_EQ(lines[0].size(), LineSplitter::kLongest);
  EXPECT_EQ(lines[1], "short");
}

}  // namespace

}  // namespace etcdmon::etcdlog
