// `ctl version`.
#include "base/version.hpp"

#include <fmt/format.h>

#include "ctl/commands/commands.hpp"

namespace etcdmon::ctl {

Exit run_version(const Request& request, Printer& printer) {
  // Scripts read the second line, which etcdctl also prints.
  printer.line(fmt::format("etcd-monitor ctl version: {}", version()));
  printer.line(fmt::format("API version: {}", request.flags.text("compat")));
  return {};
}

}  // namespace etcdmon::ctl
