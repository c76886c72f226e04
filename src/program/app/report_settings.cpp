#include "app/report_settings.hpp"

#include <array>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "config/time_zones.hpp"
#include "notify/email/mailbox.hpp"
#include "notify/sending/digest_time.hpp"

template <>
struct etcdmon::config::EnumNames<etcdmon::app::ReportSchedule> {
  using Schedule = etcdmon::app::ReportSchedule;
  static constexpr std::array kNames{
      std::pair<std::string_view, Schedule>{"off", Schedule::kOff},
      std::pair<std::string_view, Schedule>{"daily", Schedule::kDaily},
      std::pair<std::string_view, Schedule>{"weekly", Schedule::kWeekly},
      std::pair<std::string_view, Schedule>{"monthly", Schedule::kMonthly}};
};

namespace etcdmon::app {

using config::field;

namespace {

constexpr std::chrono::minutes kDefaultTime = std::chrono::hours(8);

config::ValueError report_time_error(const std::string& text) {
  if (text == "off") return "must be a time of day; to turn reports off, set `schedule: off`";
  return notify::digest_time_error(text);
}

config::ValueError report_recipient_error(const std::string& address) {
  if (notify::parse_mailbox(address)) return std::nullopt;
  return fmt::format(
      "\"{}\" is not an email address; use user@example.com or Name <user@example.com>", address);
}

bool is_report_day(ReportSchedule schedule, std::chrono::local_days day) {
  if (schedule == ReportSchedule::kWeekly) return std::chrono::weekday(day) == std::chrono::Monday;
  if (schedule == ReportSchedule::kMonthly)
    return std::chrono::year_month_day(day).day() == std::chrono::day(1);
  return true;
}

WallTime last_report_time(ReportSchedule schedule, std::chrono::minutes time_of_day,
                          const TimeZone& zone, WallTime now) {
  auto due = notify::last_digest_time(time_of_day, zone, now);
  while (!is_report_day(schedule, std::chrono::floor<std::chrono::days>(zone.to_local(due))))
    due = notify::last_digest_time(time_of_day, zone, due - std::chrono::nanoseconds(1));
  return due;
}

}  // namespace

const config::Schema& ReportSettings::schema() {
  using T = ReportSettings;
  static const auto kSchema = config::Schema::of<T>(
      "Reports",
      {field("schedule", &T::schedule,
             "How often to send reports by email: daily, weekly (on Mondays) or monthly (on the "
             "first day).")
           .applies_live(),
       field("at", &T::at, "Time of day at which reports are sent.")
           .rule(report_time_error)
           .applies_live(),
       field("location", &T::location,
             "Time zone of `at`, for example Europe/Berlin. Empty: the local time zone.")
           .rule(config::time_zone_error)
           .applies_live(),
       field("to", &T::to, "Recipient addresses. Empty: the recipients of `alerts.email`.")
           .rule(report_recipient_error)
           .applies_live()});
  return kSchema;
}

DueReport last_due_report(const ReportSettings& settings, WallTime now) {
  const auto time =
      notify::parse_digest_time(settings.at).value_or(kDefaultTime).value_or(kDefaultTime);
  const auto zone = settings.location.empty()
                        ? TimeZone::local()
                        : config::find_time_zone(settings.location).value_or(TimeZone::local());
  const auto due = last_report_time(settings.schedule, time, zone, now);
  const auto before =
      last_report_time(settings.schedule, time, zone, due - std::chrono::nanoseconds(1));
  return {.from = before, .at = due};
}

}  // namespace etcdmon::app
