// app/report_settings.hpp: the configuration section `reports`.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "config/schema.hpp"

namespace etcdmon::app {

enum class ReportSchedule : std::uint8_t { kOff, kDaily, kWeekly, kMonthly };

/// Reports by mail, through the server of `alerts.email`.
struct ReportSettings {
  ReportSchedule schedule = ReportSchedule::kOff;
  std::string at = "08:00";
  std::string location;  ///< time zone of `at`; empty: that of this process
  std::vector<std::string> to;

  static const config::Schema& schema();
};

/// The report that was due last.
struct DueReport {
  WallTime from;  ///< when the one before was due: no time is left out or reported twice
  WallTime at;    ///< when it was due
};
/// `schedule` must not be kOff.
DueReport last_due_report(const ReportSettings& settings, WallTime now);

}  // namespace etcdmon::app
