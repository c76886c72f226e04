#include "cli/cause/series_file.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <initializer_list>
#include <limits>
#include <optional>

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <fmt/format.h>

#include "base/moment.hpp"
#include "base/printable_text.hpp"
#include "config/encoding.hpp"
#include "os/file.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::cli {

namespace {

using Fields = std::vector<std::string>;

constexpr auto kMissing = std::numeric_limits<double>::quiet_NaN();

Fields fields_of(std::string_view line, char separator) {
  Fields fields(1);
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (c == '"' && quoted && i + 1 < line.size() && line[i + 1] == '"')
      fields.back() += line[++i];
    else if (c == '"')
      quoted = !quoted;
    else if (c == separator && !quoted)
      fields.emplace_back();
    else
      fields.back() += c;
  }
  for (auto& field : fields) boost::algorithm::trim(field);
  return fields;
}

// A number of seconds, milliseconds, microseconds or nanoseconds since 1970.
std::optional<WallTime> unix_time(std::string_view text) {
  double number = 0;
  const auto* const end = text.data() + text.size();
  const auto [last, error] = os::from_chars(text.data(), end, number);
  // Smaller numbers are no times of monitoring, but the days of a spreadsheet.
  constexpr double kFirst = 1e8;
  if (error != std::errc{} || last != end || !(number >= kFirst && number < 9e18))
    return std::nullopt;
  double per_second = 1;
  while (number / per_second >= kFirst * 1000) per_second *= 1000;
  const double seconds = std::floor(number / per_second);
  const double rest = (number - seconds * per_second) / per_second;
  return WallTime(std::chrono::seconds(static_cast<std::int64_t>(seconds)) +
                  std::chrono::nanoseconds(static_cast<std::int64_t>(rest * 1e9)));
}

std::optional<WallTime> time_of(const std::string& text) {
  if (const auto time = unix_time(text)) return time;
  return parse_timestamp(text);
}

struct Columns {
  std::size_t time = 0;
  std::size_t value = 1;
  std::vector<std::size_t> series;  ///< those that identify the series in an export of the history
};

std::optional<std::size_t> find_column(const Fields& header,
                                       std::initializer_list<std::string_view> names) {
  for (const auto name : names) {
    const auto found = std::ranges::find(header, name);
    if (found != header.end()) return static_cast<std::size_t>(found - header.begin());
  }
  return std::nullopt;
}

class Reader {
 public:
  explicit Reader(const std::string& name) : name_(name) {}

  void read(std::string_view line);
  SeriesTable take();

 private:
  void begin(std::string_view line);
  bool read_header(Fields header);
  void read_row(const Fields& row);
  std::optional<double> number_in(const std::string& text);
  void add_issue(int line, std::string message);

  const std::string& name_;
  SeriesTable table_;
  std::optional<Columns> columns_;
  Fields series_;
  char separator_ = ',';
  bool has_decimal_commas_ = false;
  bool has_decimal_points_ = false;
  int line_ = 0;
};

void Reader::add_issue(int line, std::string message) {
  constexpr std::size_t kMostIssues = 10;
  if (table_.issues.size() == kMostIssues)
    message = "more lines are invalid";
  else if (table_.issues.size() > kMostIssues)
    return;
  table_.issues.push_back({{name_, line}, {}, std::move(message)});
}

void Reader::read(std::string_view line) {
  ++line_;
  if (!columns_) {
    begin(line);
    return;
  }
  const auto row = fields_of(line, separator_);
  if (std::ranges::any_of(row, [](const auto& field) { return !field.empty(); })) read_row(row);
}

// Titles above the header are skipped.
void Reader::begin(std::string_view line) {
  for (const char separator : {',', ';', '\t'}) {
    const auto fields = fields_of(line, separator);
    if (fields.size() < 2) continue;
    separator_ = separator;
    if (read_header(fields)) return;
    if (time_of(fields[0])) {
      columns_.emplace();
      read_row(fields);
      return;
    }
  }
}

bool Reader::read_header(Fields header) {
  for (auto& field : header) boost::algorithm::to_lower(field);
  const auto time =
      find_column(header, {"timestamp", "time", "at", "datetime", "date", "ts", "ds"});
  if (!time) return false;
  auto value = find_column(header, {"value", "average", "y"});
  if (!value) {
    const auto named =
        std::ranges::count_if(header, [](const auto& field) { return !field.empty(); });
    // Other programs name the column after the metric.
    for (std::size_t i = 0; named == 2 && i < header.size(); ++i) {
      if (i != *time && !header[i].empty()) value = i;
    }
  }
  columns_.emplace();
  columns_->time = *time;
  columns_->value = value.value_or(*time);
  if (!value) add_issue(line_, "there is no column named `value`");
  for (const auto name : {"metric", "member_id"}) {
    if (const auto column = find_column(header, {name})) columns_->series.push_back(*column);
  }
  return true;
}

void Reader::read_row(const Fields& row) {
  const auto field = [&row](std::size_t column) {
    return column < row.size() ? row[column] : std::string();
  };
  const auto& written = field(columns_->time);
  const auto time = time_of(written);
  if (!time) {
    add_issue(line_, fmt::format("\"{}\" is not a valid timestamp; use 2026-03-02 15:00:00 "
                                 "(UTC), 2026-03-02T15:00:00+01:00 or seconds since 1970",
                                 printable_line(written)));
    return;
  }
  const auto value = number_in(field(columns_->value));
  Fields series;
  for (const auto column : columns_->series) series.push_back(field(column));
  if (table_.rows.empty()) series_ = series;
  if (series != series_) {
    add_issue(line_,
              "another series begins here; put each series in its own file, for example "
              "with `etcd-monitor history export --member=NAME`");
    return;
  }
  if (value) table_.rows.push_back({written, *time, *value});
}

std::optional<double> Reader::number_in(const std::string& text) {
  const auto refuse = [&](std::string_view advice) {
    add_issue(line_, fmt::format("\"{}\" is not a valid number{}", printable_line(text), advice));
    return std::optional<double>();
  };
  constexpr auto kNoValue =
      std::to_array<std::string_view>({"", "-", "nan", "n/a", "na", "null", "none"});
  if (std::ranges::find(kNoValue, boost::algorithm::to_lower_copy(text)) != kNoValue.end())
    return kMissing;
  const bool has_comma = separator_ != ',' && text.find(',') != std::string::npos;
  has_decimal_commas_ |= has_comma;
  has_decimal_points_ |= text.find('.') != std::string::npos;
  if (has_decimal_commas_ && has_decimal_points_)
    return refuse(
        ": the file mixes decimal commas and points, so it is ambiguous; use the format 1234.5");
  auto digits = text;
  if (has_comma) std::ranges::replace(digits, ',', '.');
  if (digits.starts_with('+')) digits.erase(0, 1);
  double number = 0;
  const auto* const end = digits.data() + digits.size();
  const auto [last, error] = os::from_chars(digits.data(), end, number);
  if (error != std::errc{} || last != end)
    return refuse("; use the format 1234.5, or leave a missing value empty");
  if (!std::isfinite(number)) return refuse(": it is not finite; omit it");
  return number;
}

SeriesTable Reader::take() {
  auto& rows = table_.rows;
  if (!columns_)
    add_issue(0,
              "no table of timestamps and values found; the first line should be timestamp,value");
  else if (table_.issues.empty() && rows.empty())
    add_issue(line_, "there are no values");
  else if (table_.issues.empty() && rows.back().at < rows.front().at)
    add_issue(line_, "the last timestamp is earlier than the first; sort the rows oldest first");
  if (!table_.issues.empty()) rows.clear();
  return std::move(table_);
}

}  // namespace

Result<std::string> read_series_file(const std::string& path) {
  constexpr std::size_t kLargest = std::size_t{64} << 20U;
  const auto fail = [&path](ErrorCode code, std::string_view reason) {
    return Error{code, fmt::format("cannot read {}: {}", path, reason), Cause::kLocal};
  };
  const auto file = os::File::open(path == "-" ? os::kStandardInputPath : path);
  if (!file) return fail(ErrorCode::kUnavailable, file.error().message());
  auto text = file->read_to_end(kLargest);
  if (text) return std::move(*text);
  if (text.error() == std::errc::file_too_large)
    return fail(ErrorCode::kResourceExhausted, "it is larger than 64 MiB");
  return fail(ErrorCode::kUnavailable, text.error().message());
}

SeriesTable parse_series(std::string_view text, const std::string& name) {
  const auto decoded = config::decode_text(text);
  Reader reader(name);
  std::string_view rest = decoded;
  while (!rest.empty()) {
    const auto line = rest.substr(0, rest.find('\n'));
    reader.read(line);
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
  return reader.take();
}

}  // namespace etcdmon::cli
