#include "cli/command/confirmation.hpp"

#include <cstdio>
#include <iostream>
#include <string>

#include <fmt/format.h>

#include "cli/command/exit.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

bool is_confirmed(std::string_view action) {
  std::fflush(stdout);
  if (!os::is_terminal(os::kStdin)) {
    print_warning("nothing was changed; pass --yes to {}", action);
    return false;
  }
  fmt::print(stderr, "Continue? [y/N] ");
  std::string answer;
  std::getline(std::cin, answer);
  return answer == "y" || answer == "Y" || answer == "yes";
}

}  // namespace etcdmon::cli
