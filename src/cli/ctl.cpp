// `ctl`: runs the commands of etcdctl.
#include "ctl/ctl.hpp"

#include <cstdio>
#include <filesystem>

#include <fmt/format.h>

#include "cli/command.hpp"
#include "cli/detail/ctl_backups.hpp"
#include "cli/detail/default_endpoint.hpp"
#include "config/loader.hpp"

namespace etcdmon::cli {

namespace {

// A pipe may be the input of the command.
Result<std::string> read_regular_file(const std::string& path) {
  std::error_code ignored;
  if (!path.starts_with("/dev/") && std::filesystem::is_regular_file(path, ignored))
    return config::read_file(path);
  return Error{ErrorCode::kNotFound, path + " is not a regular file", Cause::kLocal};
}

}  // namespace

int run_ctl(const std::vector<std::string>& arguments) {
  const auto environment = config::process_environment();
  const std::vector<std::pair<std::string, std::string>> variables(environment.begin(),
                                                                   environment.end());
  let_ctl_read_backups(arguments);
  ctl::Session session(ctl::Session::Use::kOneCommand);
  const auto warn = [&environment] {
    const auto warning = warning_about_configuration(environment, read_regular_file);
    if (!warning.empty()) fmt::print(stderr, "Warning: {}\n", warning);
  };
  return ctl::run_command_line(arguments, variables, session, warn);
}

}  // namespace etcdmon::cli
