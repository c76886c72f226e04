// distribution/inspect/scripts.hpp: the shell scripts of this folder, which read how a member is
// installed.
#pragma once

#include <string_view>

/// Each text begins and ends with a line break. installation.sh describes the arguments.
namespace etcdmon::distribution::inspect {

std::string_view service();
/// service() for a rehearsal. Its arguments are described in test_host.sh.
std::string_view test_host();
std::string_view static_pod();
std::string_view container();
/// Its arguments are described in rancher.sh.
std::string_view rancher();

/// Defines `is_this_machine HOST`.
std::string_view this_machine();

/// For `check --hosts`; they only read. report() defines the functions with which a script reports
/// on a container. report_host() reports on a host.
std::string_view report();
std::string_view report_host();

}  // namespace etcdmon::distribution::inspect
