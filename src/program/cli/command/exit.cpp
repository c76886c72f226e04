#include "cli/command/exit.hpp"

#include <cstdio>

namespace etcdmon::cli {

namespace {

std::string running_command;

}  // namespace

Exit exit_of(const Error& error, Exit otherwise) {
  return error.code == ErrorCode::kInvalidArgument ? Exit::kUsage : otherwise;
}

Error as_failure(const Error& error) {
  return command_error("{}", error.message);
}

void set_running_command(std::string name) {
  running_command = std::move(name);
}

void print_error(const Error& error) {
  std::fflush(stdout);  // both may go to one file
  const auto line = fmt::format("etcd-monitor{}{}: {}\n", running_command.empty() ? "" : " ",
                                running_command, error.message);
  // fmt::print() would throw if standard error is closed.
  std::fputs(line.c_str(), stderr);
}

void print_issues(const Issues& issues) {
  std::fputs(config::to_string(issues).c_str(), stderr);
}

}  // namespace etcdmon::cli
