#include "cli/start/doctor/judge_monitor.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/shell_word.hpp"
#include "model/texts.hpp"

namespace etcdmon::cli::doctor {

namespace {

using UnitState = SystemdUnit::State;

// A service that has run this long has had time to open its port.
constexpr std::chrono::seconds kServiceStartsWithin{30};

std::array<int, 3> release_numbers(std::string_view version) {
  std::array<int, 3> numbers{};
  const char* at = version.data();
  const char* const end = at + version.size();
  for (auto& number : numbers) {
    at = std::from_chars(at, end, number).ptr;
    if (at != end) ++at;
  }
  return numbers;
}

bool has_unit_in(const Expectation& expected, UnitState state) {
  return expected.unit && expected.unit->state == state;
}

std::string restart_step(const Expectation& expected) {
  return expected.unit ? "run `etcd-monitor service apply`" : "restart the monitor";
}

std::string free_the_port(const Expectation& expected) {
  return fmt::format("Stop it, or set another `api.port` in {}. Then {}.",
                     expected.file.empty() ? "the configuration" : expected.file,
                     expected.unit ? restart_step(expected) : "start the monitor");
}

Finding judge_failed_service(std::string_view error) {
  return failed(fmt::format("The service has failed{}{}.", error.empty() ? "" : ": ", error),
                "Run `etcd-monitor service apply`, which checks the configuration and passes its "
                "files to the service. `journalctl -u etcd-monitor` has the log.");
}

Finding judge_closed_port(const Expectation& expected, const Error& error) {
  if (expected.unit && expected.unit->state == UnitState::kFailing)
    return judge_failed_service(expected.unit->last_error);
  if (has_unit_in(expected, UnitState::kStopped))
    return failed("The service is not running.", "Run `etcd-monitor service apply`.");
  if (expected.unit) {
    auto finding =
        failed(fmt::format("The service is running, but does not answer at {}: {}.", expected.url,
                           error.message),
               "If you have changed `api`, run `etcd-monitor service apply`. Otherwise, see "
               "`journalctl -u etcd-monitor`.");
    finding.is_pending = expected.unit->running_for < kServiceStartsWithin;
    return finding;
  }
  const auto silent = fmt::format("No monitor answers at {}: {}.", expected.url, error.message);
  if (!expected.file_error.empty()) {
    return failed(
        fmt::format("{} Its configuration has an error: {}.", silent, expected.file_error),
        "Correct that, and start the monitor.");
  }
  const auto flag = expected.file.empty() ? "" : " --config=" + shell_word(expected.file);
  return pending(failed(silent, fmt::format("Start it with `etcd-monitor{}`; if it exits, its log "
                                            "says why. For another address, use --server=URL.",
                                            flag)));
}

// The port is open, but what listens there may as well be a monitor that this client cannot use.
Finding judge_failed_exchange(const Expectation& expected, const Error& error) {
  const bool is_service_down = expected.unit && !has_unit_in(expected, UnitState::kRunning);
  if (is_service_down) {
    return failed(fmt::format("The service is not running, and another program listens at {} ({}).",
                              expected.url, error.message),
                  free_the_port(expected));
  }
  const auto summary = fmt::format("The request to {} failed: {}.", expected.url, error.message);
  if (error.cause == Cause::kTimeout)
    return failed(summary, fmt::format("If the monitor hangs, {}.", restart_step(expected)));
  if (!expected.url.starts_with("https://"))
    return failed(summary + " Another program may hold the port.", free_the_port(expected));
  return failed(summary,
                "Pass the monitor's CA with --cacert, and a client certificate with --cert and "
                "--key if it requires one. If another program holds the port, change `api.port`.");
}

Finding older_release(const Expectation& expected, const openapi::Health& health) {
  const auto summary =
      fmt::format("An older release answers at {}: etcd-monitor {}, while this command is {}.",
                  expected.url, health.version, expected.version);
  if (expected.unit && !has_unit_in(expected, UnitState::kRunning))
    return failed(summary + " It is not the service.", free_the_port(expected));
  return failed(summary, fmt::format("Install this release where the monitor runs, and {}.",
                                     restart_step(expected)));
}

Finding judge_refusal(const Expectation& expected, const openapi::Health& health,
                      const Error& error) {
  if (error.code == ErrorCode::kNotFound) return older_release(expected, health);
  const auto summary = fmt::format("etcd-monitor {} answers at {}, but cannot be asked: {}.",
                                   health.version, expected.url, error.message);
  if (error.code != ErrorCode::kPermissionDenied) return unknown(summary);
  // These messages end with their own fix.
  if (error.reason == ErrorReason::kNeedsCredential) {
    auto fix = error.message;
    fix.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(fix.front())));
    return unknown(fmt::format("etcd-monitor {} answers at {}, but refuses this user.",
                               health.version, expected.url),
                   std::move(fix));
  }
  return unknown(fmt::format("etcd-monitor {} answers at {}, but requires a valid token with the "
                             "role operator.",
                             health.version, expected.url),
                 "Create one with `etcd-monitor token create NAME --role=operator`, and pass it in "
                 "ETCD_MONITOR_TOKEN or --token.");
}

// Empty: the monitor has read the same.
std::string describe_difference(const Expectation& expected, const openapi::Setup& setup) {
  std::vector<std::string> parts;
  // The digests of the files that it refers to depend on the whole configuration.
  bool has_changed = false;
  for (const auto& digest : expected.digests) {
    if (std::ranges::count(setup.different, digest.sha256) == 0) continue;
    if (digest.part.empty())
      has_changed = true;
    else if (!has_changed || !digest.is_file)
      parts.push_back(fmt::format("`{}`", digest.part));
  }
  if (!parts.empty()) return model::join_names(parts);
  return setup.different.empty() ? "" : "the list of sections";
}

Finding another_monitor(const Expectation& expected, const openapi::Setup& setup) {
  return failed(
      fmt::format("Another monitor holds {}: process {}, with {}.", expected.url,
                  setup.pid.value_or(0), setup.file.empty() ? "no configuration file" : setup.file),
      free_the_port(expected));
}

Finding judge_difference(const Expectation& expected, const openapi::Setup& setup,
                         const std::string& difference) {
  // The service may read a copy of its file, as a credential.
  const bool is_own = setup.file == expected.file ||
                      (expected.file == app::kServiceConfigFile &&
                       (has_unit_in(expected, UnitState::kRunning) ||
                        setup.file.starts_with("/run/credentials/etcd-monitor.service/")));
  if (!is_own) return another_monitor(expected, setup);
  const auto summary = fmt::format("The monitor runs an older configuration: {} differs in {}.",
                                   expected.file, difference);
  if (expected.file_error.empty())
    return failed(summary, fmt::format("To apply it, {}.", restart_step(expected)));
  return failed(summary, fmt::format("Correct the file first ({}). Then {}.", expected.file_error,
                                     restart_step(expected)));
}

Finding judge_standby(const Expectation& expected, const openapi::Health& health,
                      const openapi::Setup& setup) {
  const auto role = fmt::format("The monitor at {} is a standby. The active one, {},", expected.url,
                                health.owner);
  const auto difference = describe_difference(expected, setup);
  if (difference.empty()) return passed(fmt::format("{} runs {}.", role, expected.file));
  return unknown(fmt::format("{} differs from {} in {}.", role, expected.file, difference),
                 fmt::format("Run this command on {}.", health.owner));
}

}  // namespace

std::optional<Finding> judge_contact(const Expectation& expected, const Contact& contact) {
  if (contact.has_other_scheme) {
    const bool expects_tls = expected.url.starts_with("https://");
    return failed(fmt::format("The monitor at {} answers only {} TLS, so it runs another "
                              "configuration.",
                              expected.url, expects_tls ? "without" : "with"),
                  fmt::format("If you have changed `api.tls`, {}.", restart_step(expected)));
  }
  if (const auto& error = contact.error) {
    const bool is_closed = error->cause == Cause::kRefused || error->cause == Cause::kDns ||
                           error->cause == Cause::kUnreachable || error->cause == Cause::kLocal;
    return is_closed ? judge_closed_port(expected, *error)
                     : judge_failed_exchange(expected, *error);
  }
  const auto& health = contact.health;
  if (!health) {
    return failed(fmt::format("Another program holds {}: its response (HTTP {}) is not from "
                              "etcd-monitor.",
                              expected.url, contact.status),
                  free_the_port(expected));
  }
  if (release_numbers(health.version) < release_numbers(expected.version))
    return older_release(expected, health);
  if (health.status == "standby" && health.ready != true) {
    return pending(failed(
        fmt::format("The monitor at {} has not joined its fleet: {}.", expected.url, health.detail),
        "See `etcd-monitor fleet status`."));
  }
  return std::nullopt;
}

Finding judge_configuration(const Expectation& expected, const openapi::Health& health,
                            const Result<openapi::Setup>& setup) {
  const bool is_standby = health.status == "standby";
  if (!setup) {
    auto finding = judge_refusal(expected, health, setup.error());
    // The first monitor of a fleet stands by until it has the lease.
    finding.is_pending = is_standby && setup.error().code == ErrorCode::kInternal;
    return finding;
  }
  const auto& unit = expected.unit;
  const bool is_service_meant = unit && (unit->is_enabled || unit->state != UnitState::kStopped);
  if (is_service_meant && !is_standby && setup->pid != unit->pid)
    return another_monitor(expected, *setup);
  const auto monitor = fmt::format("etcd-monitor {} at {}", health.version, expected.url);
  if (expected.file.empty() && setup->file.empty())
    return passed(monitor + " runs without a configuration file.");
  if (expected.file.empty()) {
    return unknown(fmt::format("{} runs {}, but this command has no file to compare it with.",
                               monitor, setup->file),
                   "Pass that file with --config.");
  }
  if (expected.digests.empty()) {
    return unknown(
        fmt::format("{} is running, but this user cannot read {}.", monitor, expected.file),
        "Run this command as root, or pass another file with --config.");
  }
  if (is_standby) return judge_standby(expected, health, *setup);
  if (const auto difference = describe_difference(expected, *setup); !difference.empty())
    return judge_difference(expected, *setup, difference);
  if (!health.problems.empty()) {
    return failed(fmt::format("{} runs {}, but {}.", monitor, expected.file,
                              fmt::join(health.problems, "; ")),
                  "Make sure that `storage.directory` is writable and has free space. For a "
                  "damaged file, see `etcd-monitor rules show StateNotSaved`.");
  }
  if (is_service_meant && !unit->is_enabled) {
    return failed(
        fmt::format("{} runs {}, but will not start after a reboot.", monitor, expected.file),
        "Run `systemctl enable etcd-monitor`.");
  }
  return passed(fmt::format("{} runs {}.", monitor, expected.file));
}

}  // namespace etcdmon::cli::doctor
