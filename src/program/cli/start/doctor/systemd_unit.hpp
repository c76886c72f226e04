// cli/start/doctor/systemd_unit.hpp: what systemd says about etcd-monitor.service.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::cli::doctor {

struct SystemdUnit {
  enum class State : std::uint8_t {
    kStopped,  ///< never started, or stopped by a user
    kRunning,
    kFailing,  ///< it has exited with an error, and may be restarted
  };

  State state = State::kStopped;
  bool is_enabled = false;  ///< it starts at boot
  std::int64_t pid = 0;     ///< 0: no process
  Duration running_for{0};
  std::string last_error{};  ///< from the journal; empty: unknown
};

/// From the output of `systemctl show`. nullopt: there is no such unit.
std::optional<SystemdUnit> parse_unit(std::string_view properties, SteadyTime now);

/// The errors of the last start that had any, from the output of `journalctl --output=cat`.
std::string last_error_in(std::string_view journal);

/// Blocks. Errors: the program is missing, or has failed.
Result<std::string> output_of_program(const std::vector<std::string>& argv);
/// The same for systemctl.
Result<std::string> systemctl(std::vector<std::string> arguments);

/// nullopt: there is no such unit, or no systemd that answers. Blocks.
std::optional<SystemdUnit> ask_systemd();

}  // namespace etcdmon::cli::doctor
