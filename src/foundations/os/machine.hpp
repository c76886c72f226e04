// os/machine.hpp: facts about this machine, and its random numbers.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace etcdmon::os {

/// Empty if the system does not return one.
std::string host_name();
/// With the domain, as `hostname -f` prints it; host_name() if none is known. May block on DNS.
std::string full_host_name();

struct Uptime {
  std::string boot{};                ///< identifies the start of the machine; empty: unknown
  std::chrono::nanoseconds time{0};  ///< since then, also while it was suspended

  bool operator==(const Uptime&) const = default;
};

Uptime read_uptime();

/// Suitable for secrets. At most 256 bytes.
std::string random_bytes(std::size_t count);

/// The distance from UTC of the time zone in TZ, or else that of the system.
std::chrono::seconds local_time_offset(std::chrono::sys_seconds time);
/// The zones that the program contains for Abseil. Empty: the system has a time zone database.
std::vector<std::string> built_in_time_zones();

/// The certificate authorities that the system trusts, as PEM. nullopt: OpenSSL finds them itself.
const std::optional<std::string>& system_authorities();

}  // namespace etcdmon::os
