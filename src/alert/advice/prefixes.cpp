// The next step for a prefix that grows out of line.
#include <fmt/format.h>

#include "alert/advice/steps.hpp"
#include "base/key_argument.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

model::Advice inspect_prefix(const AdviceCase& about) {
  auto access = about.access;
  access.client = nullptr;  // the members' hosts do not have this program
  return {
      .text =
          fmt::format("Find out which keys{} are growing, and stop the client that writes them. "
                      "Deleting keys by hand can break the applications that use them.",
                      about.subject.empty() ? "" : " under " + printable_line(about.subject)),
      .host = etcdctl_host(access),
      .command = fmt::format("{} du --depth=1 {}", monitor_ctl(access, answering_urls(about.facts)),
                             key_argument(about.subject)),
      .touches = "nothing; reads these keys once"};
}

}  // namespace etcdmon::alert
