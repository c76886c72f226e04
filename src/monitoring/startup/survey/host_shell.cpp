#include "startup/survey/host_shell.hpp"

#include <fmt/format.h>

#include "base/shell_word.hpp"

namespace etcdmon::startup {

std::vector<std::string> root_shell(const std::string& host, bool is_local,
                                    const std::string& run_with, const std::string& line) {
  auto as_root = "$([ $(id -u) = 0 ] || echo sudo -n) sh -c " + shell_word(line);
  if (is_local) return {"sh", "-c", std::move(as_root)};
  return {"sh", "-c", fmt::format(R"({} "$@")", run_with.empty() ? kSsh : run_with),
          "sh", host, std::move(as_root)};
}

}  // namespace etcdmon::startup
