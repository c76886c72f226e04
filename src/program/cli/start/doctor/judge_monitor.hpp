// cli/start/doctor/judge_monitor.hpp: whether the right monitor answers, with the right
// configuration. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/load_settings.hpp"
#include "cli/start/doctor/finding.hpp"
#include "cli/start/doctor/systemd_unit.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli::doctor {

/// The monitor that the user expects to be running.
struct Expectation {
  std::string url{};
  std::string version{};  ///< of this program
  std::string file{};     ///< absolute; empty: this command has no configuration file
  std::vector<app::ConfigDigest> digests{};  ///< empty also if `file` cannot be read
  std::string file_error{};                  ///< the first one; empty: `file` is valid here
  std::optional<SystemdUnit> unit{};         ///< only if `file` is the service's
};

/// The result of GET /health.
struct Contact {
  openapi::Health health{};      ///< false: no monitor has answered
  std::optional<Error> error{};  ///< nullopt: something has answered in HTTP
  int status = 0;
  /// A monitor has answered only with TLS although the URL has none, or the other way round.
  bool has_other_scheme = false;
};

/// nullopt: a monitor answers, and can be asked for its configuration.
std::optional<Finding> judge_contact(const Expectation& expected, const Contact& contact);

Finding judge_configuration(const Expectation& expected, const openapi::Health& health,
                            const Result<openapi::Setup>& setup);

}  // namespace etcdmon::cli::doctor
