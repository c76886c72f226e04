// cli/cause/series_file.hpp: reads a series from a table with times and values.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "config/issue.hpp"

namespace etcdmon::cli {

struct SeriesRow {
  std::string timestamp;  ///< as in the file
  WallTime at;
  double value = 0;  ///< NaN: missing
};

struct SeriesTable {
  std::vector<SeriesRow> rows;
  std::vector<config::Issue> issues;
};

/// Reads a file of up to 64 MiB. "-" is standard input.
Result<std::string> read_series_file(const std::string& path);

/// Accepts a header such as `timestamp,value` in any order with more columns, or none; commas,
/// semicolons or tabs; UTF-8 or UTF-16; times in RFC 3339 (UTC without a zone) or since 1970. The
/// rows are empty if there are issues.
SeriesTable parse_series(std::string_view text, const std::string& name);

}  // namespace etcdmon::cli
