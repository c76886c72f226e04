#include "base/moment.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <string>
#include <utility>

#include <absl/time/time.h>
#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"
#include "base/time_text.hpp"
#include "base/time_unit.hpp"
#include "base/trim.hpp"
#include "base/units.hpp"

namespace etcdmon {

namespace {

constexpr std::size_t kLongestTime = 100;
constexpr std::string_view kTimeDigits = "0123456789";
constexpr std::string_view kTimeLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
constexpr std::array<std::string_view, 7> kWeekdayNames{"Sun", "Mon", "Tue", "Wed",
                                                        "Thu", "Fri", "Sat"};
constexpr std::array<std::string_view, 12> kMonthNames{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                       "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};

/// Consumes a text from its front. A function that does not find its part consumes nothing.
class TimeScanner {
 public:
  explicit TimeScanner(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }
  bool is_at(std::string_view characters) const { return rest_.find_first_of(characters) == 0; }
  bool take(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  bool take_one_of(std::string_view characters) { return !take_run(characters, 1).empty(); }
  std::string_view take_run(std::string_view characters, std::size_t most = kLongestTime) {
    const auto run = rest_.substr(0, std::min(rest_.find_first_not_of(characters), most));
    rest_.remove_prefix(run.size());
    return run;
  }
  bool skip_spaces() { return !take_run(" ").empty(); }
  /// Of `fewest` to `most` digits.
  bool take_number(int& number, std::size_t fewest, std::size_t most) {
    auto ahead = *this;
    const auto digits = ahead.take_run(kTimeDigits, most);
    if (digits.size() < fewest) return false;
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    *this = ahead;
    return true;
  }
  /// Sets `number` to the position in `names`, counted from 1.
  bool take_name(int& number, const auto& names) {
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (!take(names[i])) continue;
      number = static_cast<int>(i) + 1;
      return true;
    }
    return false;
  }

 private:
  std::string_view rest_;
};

// 0 in a part of the date: the text does not have that part.
struct WrittenTime {
  int weekday = 0;
  int year = 0;
  int month = 0;
  int day = 0;
  bool has_date = false;
  bool has_year = false;
  bool is_compact = false;  ///< "20261220T031244Z"
  int hour = 0;
  int minute = 0;
  int second = 0;
  std::string_view fraction{};
  Duration unit = std::chrono::days(1);  ///< of the last number; 0 after a fraction
  std::optional<std::chrono::minutes> offset{};
  std::string_view zone_name{};
};

using DateForm = bool (*)(TimeScanner& in, WrittenTime& out);

constexpr std::array<DateForm, 5> kDateForms{
    // "2026-03-02", and "2026/03/02" of Go's logger
    [](TimeScanner& in, WrittenTime& out) {
      out.has_year = true;
      return in.take_number(out.year, 4, 4) && in.take_one_of("-/") &&
             in.take_number(out.month, 2, 2) && in.take_one_of("-/") &&
             in.take_number(out.day, 2, 2);
    },
    // "20260302" in the names of backups
    [](TimeScanner& in, WrittenTime& out) {
      out.has_year = out.is_compact = true;
      return in.take_number(out.year, 4, 4) && in.take_number(out.month, 2, 2) &&
             in.take_number(out.day, 2, 2) && in.is_at("T");
    },
    // "02 Mar 2026" of kubectl describe
    [](TimeScanner& in, WrittenTime& out) {
      out.has_year = true;
      return in.take_number(out.day, 1, 2) && in.skip_spaces() &&
             in.take_name(out.month, kMonthNames) && in.skip_spaces() &&
             in.take_number(out.year, 4, 4);
    },
    // "Mar 02" of journalctl
    [](TimeScanner& in, WrittenTime& out) {
      return in.take_name(out.month, kMonthNames) && in.skip_spaces() &&
             in.take_number(out.day, 1, 2) && !in.at_end();
    },
    // "E0302" in the logs of Kubernetes
    [](TimeScanner& in, WrittenTime& out) {
      return in.take_one_of("IWEF") && in.take_number(out.month, 2, 2) &&
             in.take_number(out.day, 2, 2) && !in.at_end();
    }};

void scan_date(TimeScanner& in, WrittenTime& out) {
  for (const auto form : kDateForms) {
    auto ahead = in;
    auto found = out;
    if (!form(ahead, found)) continue;
    in = ahead;
    out = found;
    out.has_date = true;
    return;
  }
}

bool scan_time_of_day(TimeScanner& in, WrittenTime& out) {
  if (out.is_compact) {
    if (!in.take_number(out.hour, 2, 2) || !in.take_number(out.minute, 2, 2) ||
        !in.take_number(out.second, 2, 2))
      return false;
  } else {
    if (!in.take_number(out.hour, 1, 2) || !in.take(":") || !in.take_number(out.minute, 2, 2))
      return false;
    out.unit = std::chrono::minutes(1);
    if (!in.take(":")) return true;
    if (!in.take_number(out.second, 2, 2)) return false;
  }
  out.unit = std::chrono::seconds(1);
  if (!in.take_one_of(".,")) return true;
  out.unit = {};
  out.fraction = in.take_run(kTimeDigits);
  return !out.fraction.empty();
}

// "+01:00", "+0100", "+01" or "+1".
bool scan_offset(TimeScanner& in, WrittenTime& out) {
  const int sign = in.is_at("-") ? -1 : 1;
  int hours = 0;
  int minutes = 0;
  if (!in.take_one_of("+-") || !in.take_number(hours, 1, 2)) return false;
  if ((in.take(":") || in.is_at(kTimeDigits)) && !in.take_number(minutes, 2, 2)) return false;
  out.offset = std::chrono::minutes(sign * (hours * 60 + minutes));
  return hours < 24 && minutes < 60;
}

bool scan_zone(TimeScanner& in, WrittenTime& out) {
  // "03:10-03:30" is more likely a period than a time in Newfoundland.
  if (auto ahead = in; !out.has_date && ahead.take("-") && ahead.take_run(kTimeDigits).size() < 4)
    return false;
  in.skip_spaces();
  if (in.is_at("+-")) {
    if (!scan_offset(in, out)) return false;
    // Go adds the name: "+0100 CET".
    if (in.skip_spaces()) in.take_run(kTimeLetters);
    return true;
  }
  const auto name = in.take_run(kTimeLetters);
  constexpr std::array<std::string_view, 5> kUtcNames{"Z", "z", "UTC", "utc", "GMT"};
  if (std::ranges::count(kUtcNames, name) == 0) {
    out.zone_name = name;
    return true;
  }
  out.offset = std::chrono::minutes(0);
  return name.size() == 1 || !in.is_at("+-") || scan_offset(in, out);
}

std::optional<WrittenTime> scan_time(std::string_view text) {
  if (text.size() > kLongestTime) return std::nullopt;
  TimeScanner in(trim(text));
  WrittenTime out;
  if (in.take_name(out.weekday, kWeekdayNames)) in.take_run(", ");
  scan_date(in, out);
  if (out.has_date && in.at_end()) return out;
  if (out.has_date && !in.take_one_of("Tt") && !in.skip_spaces()) return std::nullopt;
  if (!scan_time_of_day(in, out) || !scan_zone(in, out)) return std::nullopt;
  in.skip_spaces();
  // date(1) puts the year last.
  if (out.has_date && !out.has_year) out.has_year = in.take_number(out.year, 4, 4);
  if (!in.at_end() || (out.weekday != 0 && !out.has_date)) return std::nullopt;
  return out;
}

// The written date and time of day, as if they were in UTC.
std::optional<WallTime> without_zone(const WrittenTime& time) {
  const auto parsed =
      parse_rfc3339(fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{}0Z", time.year, time.month,
                                time.day, time.hour, time.minute, time.second, time.fraction));
  if (!parsed) return std::nullopt;
  const std::chrono::weekday weekday(std::chrono::floor<std::chrono::days>(*parsed));
  if (time.weekday != 0 && std::cmp_not_equal(weekday.c_encoding() + 1, time.weekday))
    return std::nullopt;
  return *parsed;
}

// Abbreviations are ambiguous ("CST", "IST"), so only those of the local zone are known.
std::optional<Duration> offset_near(const WrittenTime& time, WallTime written) {
  if (time.zone_name.empty()) return time.offset.value_or(std::chrono::minutes(0));
  const auto zone = absl::LocalTimeZone();
  const auto at = absl::FromUnixNanos(written.time_since_epoch().count());
  for (const int days : {0, -1, 1}) {
    const auto local = zone.At(at + absl::Hours(24 * days));
    if (time.zone_name == local.zone_abbr) return std::chrono::seconds(local.offset);
  }
  return std::nullopt;
}

std::optional<WallTime> with_zone(const WrittenTime& time) {
  const auto written = without_zone(time);
  const auto offset = written ? offset_near(time, *written) : std::nullopt;
  if (!written || !offset) return std::nullopt;
  return *written - *offset;
}

// Completes the date with the most recent day or year that fits.
std::optional<WallTime> most_recent(WrittenTime time, WallTime now) {
  using std::chrono::days;
  const auto tomorrow = std::chrono::floor<days>(now) + days(1);
  // A local time from today's journal may be ahead of UTC. It must not become last year's.
  const auto latest = time.has_date ? now + days(1) : now;
  // February 29 may be four years ago.
  for (int back = 0; back <= 5; ++back) {
    const std::chrono::year_month_day date(tomorrow - days(time.has_date ? 0 : back));
    time.year = static_cast<int>(date.year()) - (time.has_date ? back : 0);
    if (!time.has_date) {
      time.month = static_cast<int>(static_cast<unsigned>(date.month()));
      time.day = static_cast<int>(static_cast<unsigned>(date.day()));
    }
    if (const auto at = with_zone(time); at && *at <= latest) return at;
  }
  return std::nullopt;
}

// Seconds since 1970 have ten digits from 2001 on. Shorter numbers are more likely revisions.
std::optional<WallTime> parse_unix_time(std::string_view text) {
  constexpr std::size_t kSecondDigits = 10;
  constexpr std::size_t kNanosecondDigits = 19;
  TimeScanner in(trim(text));
  std::string digits(in.take_run(kTimeDigits));
  if (digits.size() < kSecondDigits || digits.size() > kNanosecondDigits ||
      digits.size() % 3 != 1 || digits.front() == '0')
    return std::nullopt;
  if (digits.size() == kSecondDigits && in.take(".")) digits += in.take_run(kTimeDigits);
  digits.resize(kNanosecondDigits, '0');
  std::int64_t count = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), count);
  if (!in.at_end() || read.ec != std::errc{}) return std::nullopt;
  return WallTime(Duration(count));
}

// "m" for "minutes".
std::string_view short_unit(std::string_view word) {
  constexpr std::array<std::string_view, 8> kWords{"sec", "second", "min", "minute",
                                                   "hr",  "hour",   "day", "week"};
  const auto singular = word.ends_with('s') ? word.substr(0, word.size() - 1) : word;
  return std::ranges::count(kWords, singular) > 0 ? word.substr(0, 1) : word;
}

Error not_a_time(std::string_view text, const std::optional<WrittenTime>& written) {
  const auto shown = printable_line(text.substr(0, kLongestTime));
  // An unknown zone is the only fault if the rest can be read.
  if (written && !written->zone_name.empty() && (!written->has_year || without_zone(*written))) {
    return {ErrorCode::kInvalidArgument,
            fmt::format("\"{}\" is not a time, or {} is not the local time zone at that time; use "
                        "UTC or an offset such as +01:00",
                        shown, written->zone_name)};
  }
  return {ErrorCode::kInvalidArgument,
          fmt::format("\"{}\" is not a time; use a time such as {}", shown, kTimeExamples)};
}

}  // namespace

std::optional<Duration> parse_age(std::string_view text) {
  if (text.size() > kLongestTime) return std::nullopt;
  text = trim(text);
  if (text == "now" || text == "just now") return Duration();
  const bool has_ago = text.ends_with(" ago");
  TimeScanner in(has_ago ? text.substr(0, text.size() - 4) : text);
  if (!has_ago) {
    const bool has_now = in.take("now");
    in.skip_spaces();
    if (!in.take("-") && has_now) return std::nullopt;
  }
  std::string compact;
  for (in.skip_spaces(); !in.at_end(); in.skip_spaces()) {
    const auto number = in.take_run("0123456789.");
    in.skip_spaces();
    const auto unit = in.take("µs") ? "us" : short_unit(in.take_run(kTimeLetters));
    if (number.empty() || (unit.empty() && !in.at_end())) return std::nullopt;
    (compact += number) += unit;
  }
  const auto age = parse_duration(compact);
  return age ? std::optional(*age) : std::nullopt;
}

std::optional<WallTime> parse_timestamp(std::string_view text) {
  const auto written = scan_time(text);
  return written && written->has_year ? with_zone(*written) : std::nullopt;
}

Result<WallTime> parse_time(std::string_view text, WallTime now) {
  if (const auto age = parse_age(text)) return now - *age;
  if (const auto time = parse_unix_time(text)) return *time;
  const auto written = scan_time(text);
  if (written) {
    if (const auto time = written->has_year ? with_zone(*written) : most_recent(*written, now))
      return *time;
  }
  return not_a_time(text, written);
}

Result<WallTime> parse_moment(std::string_view text, WallTime now) {
  ETCDMON_TRY(const auto time, parse_time(text, now));
  if (time <= now) return time;
  const auto written = scan_time(text);
  const bool lacks_zone = written && !written->offset && written->zone_name.empty();
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} is in the future{}", exact_time(time),
                           lacks_zone ? "; a time without a zone is read as UTC" : "")};
}

Duration last_unit_of(std::string_view text) {
  const auto written = scan_time(text);
  return written ? written->unit : Duration();
}

Result<WallTime> parse_end_time(std::string_view text, WallTime start, WallTime now) {
  ETCDMON_TRY(const auto time, parse_time(text, now));
  const auto written = scan_time(text);
  return written && !written->has_date && time < start ? time + std::chrono::days(1) : time;
}

}  // namespace etcdmon
