// cli/start/service/host.hpp: what `service apply` and `service remove` read on this host.
#pragma once

#include <string>

#include "app/load_settings.hpp"
#include "cli/start/doctor/systemd_unit.hpp"

namespace etcdmon::cli::service {

std::string text_or_empty(const std::string& path);

/// How the service loads its settings, with the flags and variables of its process if it is
/// running. Changes into its working directory.
app::LoadRequest request_of(const doctor::SystemdUnit& unit);

}  // namespace etcdmon::cli::service
