// `ctl completion`: the same as `etcd-monitor completion`, for users of etcdctl.
#include "ctl/commands/commands.hpp"
#include "ctl/shell/completion_script.hpp"

namespace etcdmon::ctl {

Exit run_completion(const Request& request, Printer& printer) {
  const auto& words = request.arguments;
  auto script = words.size() == 1 ? completion_script(words.front()) : std::nullopt;
  if (!script) return bad_arguments("completion command needs one argument: bash, zsh or fish");
  script->remove_suffix(1);
  printer.line(*script);
  return {};
}

}  // namespace etcdmon::ctl
