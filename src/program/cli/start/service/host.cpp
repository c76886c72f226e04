#include "cli/start/service/host.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "cli/start/service/units.hpp"

namespace etcdmon::cli::service {

std::string text_or_empty(const std::string& path) {
  return config::read_file(path).value_or("");
}

app::LoadRequest request_of(const doctor::SystemdUnit& unit) {
  // The service resolves relative paths there. It does not exist before the first start.
  std::error_code missing;
  std::filesystem::current_path(kStateDirectory, missing);
  if (missing) std::filesystem::current_path("/", missing);
  const auto process = fmt::format("/proc/{}/", unit.pid);
  return request_of_service(text_or_empty(process + "cmdline"), text_or_empty(process + "environ"));
}

}  // namespace etcdmon::cli::service
