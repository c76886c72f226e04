// One series in the forms in which exports, editors and spreadsheets save it: it is read as the
// clean one, or refused with the cause.
#include "cli/cause/series_file.hpp"

#include <cmath>
#include <cstdio>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rfc3339.hpp"

namespace etcdmon::cli {
namespace {

using namespace std::string_literals;
using testing::HasSubstr;

const std::string kCleanSeries =
    "timestamp,value\n2026-03-01 14:00:00,12.5\n2026-03-01 14:05:00,1300\n";

std::string with(std::string_view from, std::string_view to) {
  auto text = kCleanSeries;
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

std::string in_utf16(const std::string& ascii) {
  std::string out = "\xFF\xFE";
  for (const char c : ascii) out += {c, '\0'};
  return out;
}

struct SeriesForm {
  const char* name;
  std::string text;
  const char* refusal = nullptr;  ///< part of the message; null: it is read as the clean one
};

class SeriesForms : public testing::TestWithParam<SeriesForm> {};

TEST_P(SeriesForms, AreReadOrRefusedWithTheCause) {
  const auto& [name, text, refusal] = GetParam();
  const auto table = parse_series(text, "a.csv");
  const auto issues = config::to_string(table.issues);
  if (refusal != nullptr) {
    EXPECT_THAT(issues, HasSubstr(refusal));
    EXPECT_TRUE(table.rows.empty());
    return;
  }
  ASSERT_EQ(issues, "");
  ASSERT_EQ(table.rows.size(), 2U);
  EXPECT_EQ(to_rfc3339(table.rows[0].at), "2026-03-01T14:00:00Z");
  EXPECT_EQ(to_rfc3339(table.rows[1].at), "2026-03-01T14:05:00Z");
  EXPECT_EQ(table.rows[0].value, 12.5);
  EXPECT_EQ(table.rows[1].value, 1300);
}

INSTANTIATE_TEST_SUITE_P(
    Table, SeriesForms,
    testing::Values(
        SeriesForm{"Clean", kCleanSeries}, SeriesForm{"Mark", "\xEF\xBB\xBF" + kCleanSeries},
        SeriesForm{"Utf16WithTabs", in_utf16(with(",", "\t"))},
        SeriesForm{"CrLf", with("\n", "\r\n")}, SeriesForm{"Cr", with("\n", "\r")},
        SeriesForm{"NoHeader", kCleanSeries.substr(16)},
        SeriesForm{"Title", "WAL fsync of m1\n\n" + kCleanSeries},
        SeriesForm{"SeparatorForExcel", "sep=;\n" + with(",", ";")},
        SeriesForm{"DecimalComma",
                   "time;value\n2026-03-01 14:00:00;12,5\n2026-03-01 14:05:00;1300\n"},
        SeriesForm{"Quotes",
                   "\"time\",\"value\"\n\"2026-03-01 14:00:00\",\"12.5\"\n\"2026-03-01 "
                   "14:05:00\",\"1300\"\n"},
        SeriesForm{"EmptyRows", with("\n", "\n\n , \n")},
        SeriesForm{"Capitals", with("timestamp,value", "Time, Value")},
        SeriesForm{"NamedAfterTheMetric", with("value", "wal_fsync_p99_seconds")},
        SeriesForm{"MoreColumns",
                   "id,value,comment,timestamp\n1,12.5,\"a,b\",2026-03-01 "
                   "14:00:00\n2,1300,,2026-03-01 14:05:00\n"},
        SeriesForm{"ExportOfTheHistory",
                   "metric,at,member_id,member,average,min,max,last,count\r\n"
                   "f,2026-03-01T14:00:00Z,1,m1,12.5,1,2,3,4\r\nf,2026-03-01T14:05:00Z,1,m1,1300,1,"
                   "2,3,4\r\n"},
        SeriesForm{"WithoutSeconds", with(":00,", ",")},
        SeriesForm{"Slashes", with("2026-03-01", "2026/03/01")},
        SeriesForm{"Zones", with(" 14:00:00", "T15:00:00.000+01:00")},
        SeriesForm{"ZoneOfADatabase", with(" 14:00:00", " 15:00:00+01")},
        SeriesForm{"Seconds", "1772373600,12.5\n1772373900,1300\n"},
        SeriesForm{"Milliseconds", "time,value\n1772373600000,12.5\n1772373900000,1300\n"},
        SeriesForm{"Exponent", with("1300", "1.3e3")},

        SeriesForm{"Empty", "", "no table of timestamps and values found"},
        SeriesForm{"HeaderOnly", "timestamp,value\n", "a.csv:1: there are no values"},
        SeriesForm{"NoValueColumn", "timestamp,min,max\n1772373600,1,2\n",
                   "a.csv:1: there is no column named `value`"},
        SeriesForm{"DayFirst", with("2026-03-01", "01/03/2026"),
                   "a.csv:2: \"01/03/2026 14:00:00\" is not a valid timestamp"},
        SeriesForm{"Total", kCleanSeries + "Total,1312.5\n",
                   "a.csv:4: \"Total\" is not a valid timestamp"},
        SeriesForm{"Word", with("1300", "ca. 1300"), "a.csv:3: \"ca. 1300\" is not a valid number"},
        SeriesForm{"Infinity", with("1300", "inf"), "a.csv:3: \"inf\" is not a valid number"},
        SeriesForm{"SpreadsheetError", with("1300", "#DIV/0!"),
                   "a.csv:3: \"#DIV/0!\" is not a valid number"},
        SeriesForm{"Thousands", with("1300", "\"1,300\""),
                   "a.csv:3: \"1,300\" is not a valid number; use the format 1234.5"},
        SeriesForm{"CommasAndPoints", "time;value\n1772373600;12,5\n1772373900;1.300\n",
                   "commas and points"},
        SeriesForm{"NewestFirst", "1772373900,1\n1772373600,2\n", "sort the rows oldest first"},
        SeriesForm{"TwoMembers",
                   "at,member_id,member,average\n1772373600,1,m1,2\n1772373600,2,m2,2\n",
                   "a.csv:3: another series begins here"}),
    [](const auto& info) { return std::string(info.param.name); });

TEST(SeriesFile, KeepsMissingValues) {
  for (const auto* missing : {"", "NaN", "n/a", "null"}) {
    const auto table = parse_series(with("12.5", missing), "a.csv");
    ASSERT_EQ(table.rows.size(), 2U) << missing;
    EXPECT_TRUE(std::isnan(table.rows[0].value)) << missing;
    EXPECT_EQ(table.rows[0].timestamp, "2026-03-01 14:00:00");
  }
}

TEST(SeriesFile, ReportsTheFirstTenInvalidLines) {
  std::string text = kCleanSeries;
  for (int i = 0; i < 1000; ++i) text += "x,1\n";
  const auto table = parse_series(text, "a.csv");
  ASSERT_EQ(table.issues.size(), 11U);
  EXPECT_EQ(table.issues.back().message, "more lines are invalid");
}

TEST(SeriesFile, NamesWhatCannotBeRead) {
  EXPECT_THAT(read_series_file("/nonexistent.csv").error().message,
              HasSubstr("cannot read /nonexistent.csv: No such file"));
  EXPECT_THAT(read_series_file("/").error().message, HasSubstr("directory"));
  EXPECT_THAT(read_series_file("/dev/zero").error().message, HasSubstr("larger than 64 MiB"));
}

}  // namespace
}  // namespace etcdmon::cli
