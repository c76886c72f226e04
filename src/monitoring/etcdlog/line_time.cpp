#include "etcdlog/line_time.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/digits.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::etcdlog {

namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

// Nanoseconds since 1970 end in 2262, and differences of times must fit too.
constexpr std::chrono::year kFirstYear{1970};
constexpr std::chrono::year kLastYear{2200};

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Reads fixed formats from left to right. After a mismatch, all further reads fail.
class Cursor {
 public:
  Cursor(std::string_view text, std::size_t position) : text_(text), position_(position) {}

  bool failed() const { return failed_; }
  std::size_t position() const { return position_; }
  char peek() const { return position_ < text_.size() ? text_[position_] : '\0'; }

  int number(std::size_t digits) {
    int value = 0;
    for (std::size_t i = 0; i < digits; ++i) {
      if (!is_digit(peek())) {
        failed_ = true;
        return 0;
      }
      value = value * 10 + (text_[position_++] - '0');
    }
    return value;
  }

  void expect(std::string_view one_of) {
    if (position_ < text_.size() && one_of.find(text_[position_]) != std::string_view::npos)
      ++position_;
    else
      failed_ = true;
  }

  bool skip(char c) {
    if (peek() != c) return false;
    ++position_;
    return true;
  }

  // "10:00:00.123456"
  Duration time_of_day() {
    const hours hour(number(2));
    expect(":");
    const minutes minute(number(2));
    expect(":");
    const seconds second(number(2));
    failed_ |= hour >= hours(24) || minute >= minutes(60) || second > seconds(60);
    Duration fraction{};
    if ((peek() == '.' || peek() == ',') && position_ + 1 < text_.size() &&
        is_digit(text_[position_ + 1])) {
      ++position_;
      for (Duration digit{100'000'000}; is_digit(peek()); digit /= 10)
        fraction += digit * (text_[position_++] - '0');
    }
    return hour + minute + second + fraction;
  }

  // "Z", " UTC", "+0100" or "+01:00". Milvus puts a space before the offset. nullopt: none.
  std::optional<seconds> zone() {
    if (skip('Z')) return seconds(0);
    if (text_.substr(std::min(position_, text_.size())).starts_with(" UTC")) {
      position_ += 4;
      return seconds(0);
    }
    Cursor offset(text_, position_);
    offset.skip(' ');
    const int sign = offset.peek() == '-' ? -1 : 1;
    offset.expect("+-");
    const hours hour(offset.number(2));
    offset.skip(':');
    const minutes minute(offset.number(2));
    if (offset.failed()) return std::nullopt;
    position_ = offset.position();
    return sign * seconds(hour + minute);
  }

 private:
  std::string_view text_;
  std::size_t position_;
  bool failed_ = false;
};

// Seconds or microseconds since 1970, as zap and journald write them.
std::optional<LineTime> parse_epoch(std::string_view line, std::size_t position) {
  constexpr double kFirst = 1e9;  // 2001
  double number = 0;
  const auto* const begin = line.data() + position;
  const auto [end, error] = os::from_chars(begin, line.data() + line.size(), number);
  if (error != std::errc{} || !(number >= kFirst && number < 1e17)) return std::nullopt;
  while (number >= kFirst * 10) number /= 1000;
  constexpr double kLast = 7e9;  // 2191
  if (number < kFirst || number > kLast) return std::nullopt;
  const double whole = std::floor(number);
  // Doubles are exact to a microsecond here.
  const auto micros = static_cast<std::int64_t>(std::round((number - whole) * 1e6));
  return LineTime{
      WallTime(seconds(static_cast<std::int64_t>(whole)) + std::chrono::microseconds(micros)), true,
      static_cast<std::size_t>(end - line.data())};
}

// The value of "ts", "time" or journald's time in a JSON object.
std::optional<LineTime> parse_json_epoch(std::string_view line) {
  constexpr std::array<std::string_view, 2> kNames{"\"ts\":", "\"__REALTIME_TIMESTAMP\":"};
  for (const auto name : kNames) {
    auto value = line.find(name);
    if (value == std::string_view::npos) continue;
    value += name.size();
    value += value < line.size() && line[value] == '"' ? 1 : 0;
    if (value < line.size() && is_digit(line[value])) return parse_epoch(line, value);
  }
  return std::nullopt;
}

// Other times in a line are part of its message, such as the expiry of a certificate.
bool begins_record(std::string_view before) {
  constexpr std::array<std::string_view, 7> kEnds{"]: ",     "| ",   "\"ts\":\"", "\"ts\": \"",
                                                  "time=\"", "]: [", "]: raft"};
  return std::ranges::any_of(kEnds, [before](auto end) { return before.ends_with(end); });
}

}  // namespace

WallTime TimeReader::from_local(std::chrono::sys_seconds local) {
  const auto hour = std::chrono::floor<hours>(local);
  // A conversion takes longer than everything else here, and offsets change on the hour or the half
  // hour, so lines within one hour share it.
  if (hour != local_hour_) {
    local_hour_ = hour;
    const auto wall = zone_.to_wall(std::chrono::local_seconds(hour.time_since_epoch()));
    offset_ =
        std::chrono::duration_cast<seconds>(wall.time_since_epoch()) - hour.time_since_epoch();
  }
  return WallTime(local + offset_);
}

std::optional<LineTime> TimeReader::parse_date(std::string_view line, std::size_t position) {
  Cursor cursor(line, position);
  const std::chrono::year year(cursor.number(4));
  cursor.expect("-/");
  const std::chrono::month month(static_cast<unsigned>(cursor.number(2)));
  cursor.expect("-/");
  const std::chrono::day day(static_cast<unsigned>(cursor.number(2)));
  cursor.expect("T ");
  const auto time = cursor.time_of_day();
  const std::chrono::year_month_day date{year, month, day};
  if (cursor.failed() || !date.ok() || year < kFirstYear || year > kLastYear) return std::nullopt;
  const auto zone = cursor.zone();
  const auto whole = std::chrono::floor<seconds>(time);
  const auto local = std::chrono::sys_days(date) + whole;
  const auto at = zone ? WallTime(local - *zone) : from_local(local);
  return LineTime{at + (time - whole), zone.has_value(), cursor.position()};
}

std::optional<LineTime> TimeReader::without_year(std::chrono::month_day day, Duration time,
                                                 std::size_t end) {
  using std::chrono::days;
  // A day more than today allows for time zones. Half a year more selects the nearest date.
  const auto latest = previous_ ? std::chrono::floor<days>(*previous_) + days(182)
                                : std::chrono::floor<days>(now_) + days(1);
  // February 29 may be four years ago.
  auto year = std::chrono::year_month_day(latest).year();
  for (int tries = 0; tries < 5; ++tries, --year) {
    const auto date = year / day;
    if (!date.ok() || std::chrono::sys_days(date) > latest) continue;
    if (year < kFirstYear || year > kLastYear) break;
    const auto whole = std::chrono::floor<seconds>(time);
    return LineTime{from_local(std::chrono::sys_days(date) + whole) + (time - whole), false, end,
                    false};
  }
  return std::nullopt;
}

// "Mar  1 10:00:00", as syslog and journalctl write it.
std::optional<LineTime> TimeReader::parse_month_name(std::string_view line, std::size_t position) {
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const auto name = line.substr(position, 3);
  const auto index = name.size() == 3 ? kMonths.find(name) : std::string_view::npos;
  if (index == std::string_view::npos || index % 3 != 0) return std::nullopt;
  Cursor cursor(line, position + 3);
  cursor.expect(" ");
  const int day = cursor.number(cursor.skip(' ') ? 1 : 2);
  cursor.expect(" ");
  const auto time = cursor.time_of_day();
  if (cursor.failed()) return std::nullopt;
  const std::chrono::month month(static_cast<unsigned>(index / 3 + 1));
  return without_year(month / std::chrono::day(static_cast<unsigned>(day)), time,
                      cursor.position());
}

// "E0301 10:00:00.123456", as Kubernetes writes it.
std::optional<LineTime> TimeReader::parse_klog(std::string_view line, std::size_t position) {
  Cursor cursor(line, position);
  cursor.expect("IWEF");
  const std::chrono::month month(static_cast<unsigned>(cursor.number(2)));
  const std::chrono::day day(static_cast<unsigned>(cursor.number(2)));
  cursor.expect(" ");
  const auto time = cursor.time_of_day();
  if (cursor.failed()) return std::nullopt;
  return without_year(month / day, time, cursor.position());
}

std::optional<LineTime> TimeReader::parse_at(std::string_view line, std::size_t position) {
  if (is_digit(line[position])) return parse_date(line, position);
  if (const auto time = parse_klog(line, position)) return time;
  return parse_month_name(line, position);
}

std::optional<LineTime> TimeReader::find(std::string_view line) {
  const auto time = search(line);
  if (time && (time->has_year || previous_)) previous_ = time->at;
  return time;
}

std::optional<LineTime> TimeReader::search(std::string_view line) {
  // Longer prefixes have the names of namespaces and pods.
  constexpr std::size_t kSearched = 300;
  std::optional<LineTime> first;
  std::size_t first_position = 0;
  const auto end = std::min(line.size(), kSearched);
  for (std::size_t i = 0; i < end; ++i) {
    const char c = line[i];
    // Times begin where a word begins. raft's own logger writes "raft2026/03/01".
    const bool starts = is_digit(c) ? i == 0 || !is_digit(line[i - 1])
                                    : is_letter(c) && (i == 0 || !is_letter(line[i - 1]));
    if (!starts || (first && !begins_record(line.substr(0, i)))) continue;
    const auto time = parse_at(line, i);
    if (!time) continue;
    if (time->has_zone) return time;
    if (first && !first->has_year && time->has_year) {
      // The prefix is in the zone of the reader, so only the year is taken from the program.
      previous_ = time->at;
      return parse_at(line, first_position);
    }
    if (!first) {
      first = time;
      first_position = i;
    }
    i = time->end;
  }
  if (first) return first;
  if (!line.empty() && is_digit(line.front())) return parse_epoch(line, 0);
  return parse_json_epoch(line);
}

}  // namespace etcdmon::etcdlog
