#include "cli/start/doctor/systemd_unit.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/run_on.hpp"
#include "async/subprocess.hpp"
#include "base/integer_text.hpp"
#include "base/split.hpp"
#include "cli/command/exit.hpp"

namespace etcdmon::cli::doctor {

namespace {

// A restart includes the 10 s in which the unit must stop.
constexpr std::chrono::seconds kSystemdTimeout{60};
constexpr std::size_t kMostErrorLines = 3;

// These lines accompany every failure, and do not say why.
constexpr auto kLinesWithoutCause = std::to_array<std::string_view>(
    {"Started ", "Stopping ", "Stopped ", "Failed to start ", "Failed with result",
     "Scheduled restart", "Start request repeated", "Deactivated successfully", ": Consumed ",
     "Main process exited, code=exited", "nothing was started", " INFO ", " WARN ", " DEBUG ",
     R"("level":"info")", R"("level":"warn")", R"("level":"debug")", "-- "});

}  // namespace

Result<std::string> output_of_program(const std::vector<std::string>& argv) {
  Loop loop(1);
  const auto deadline = std::chrono::steady_clock::now() + kSystemdTimeout;
  const auto result = run_on(loop, async::capture({.argv = argv}, {}, deadline));
  if (result && result->status.ok()) return result->out;
  return command_error("`{}` failed: {}", fmt::join(argv, " "),
                       result ? fmt::to_string(fmt::join(non_empty_parts(result->err, "\n"), " "))
                              : result.error().message);
}

std::optional<SystemdUnit> parse_unit(std::string_view properties, SteadyTime now) {
  std::map<std::string_view, std::string_view> value;
  for (const auto line : non_empty_parts(properties, "\n")) {
    if (const auto at = line.find('='); at != std::string_view::npos)
      value[line.substr(0, at)] = line.substr(at + 1);
  }
  if (value["LoadState"].empty() || value["LoadState"] == "not-found") return std::nullopt;
  SystemdUnit unit{.is_enabled = value["UnitFileState"] == "enabled",
                   .pid = leading_integer<std::int64_t>(value["MainPID"]).value_or(0)};
  if (value["ActiveState"] == "failed" || value["SubState"].starts_with("auto-restart")) {
    unit.state = SystemdUnit::State::kFailing;
  } else if (value["ActiveState"] != "inactive") {
    unit.state = SystemdUnit::State::kRunning;
    // systemd and std::chrono::steady_clock both use CLOCK_MONOTONIC.
    const std::chrono::microseconds started(
        leading_integer<std::int64_t>(value["ExecMainStartTimestampMonotonic"]).value_or(0));
    if (unit.pid != 0) unit.running_for = now.time_since_epoch() - started;
  }
  return unit;
}

std::string last_error_in(std::string_view journal) {
  std::vector<std::string_view> errors;
  bool is_new_start = false;
  for (auto line : non_empty_parts(journal, "\n")) {
    if (line.starts_with("Starting ")) {
      is_new_start = true;
      continue;
    }
    const auto is_in_line = [line](std::string_view part) {
      return line.find(part) != std::string_view::npos;
    };
    if (std::ranges::any_of(kLinesWithoutCause, is_in_line)) continue;
    if (std::exchange(is_new_start, false)) errors.clear();
    constexpr std::string_view kLevel = " ERROR ";
    if (const auto at = line.find(kLevel); at != std::string_view::npos)
      line.remove_prefix(at + kLevel.size());
    errors.push_back(line);
  }
  if (errors.size() > kMostErrorLines) errors.erase(errors.begin(), errors.end() - kMostErrorLines);
  return fmt::to_string(fmt::join(errors, "; "));
}

Result<std::string> systemctl(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "systemctl");
  return output_of_program(arguments);
}

std::optional<SystemdUnit> ask_systemd() {
  const auto properties =
      systemctl({"show", "etcd-monitor.service",
                 "--property=LoadState,ActiveState,SubState,UnitFileState,MainPID,"
                 "ExecMainStartTimestampMonotonic"});
  auto unit = parse_unit(properties.value_or(""), std::chrono::steady_clock::now());
  if (unit && unit->state == SystemdUnit::State::kFailing) {
    const auto journal = output_of_program(
        {"journalctl", "--unit=etcd-monitor.service", "--lines=40", "--output=cat", "--quiet"});
    unit->last_error = last_error_in(journal.value_or(""));
  }
  return unit;
}

}  // namespace etcdmon::cli::doctor
