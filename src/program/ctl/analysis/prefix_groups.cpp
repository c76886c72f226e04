#include "ctl/analysis/prefix_groups.hpp"

#include "base/go_text.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::ctl {

std::string title_of(std::string_view prefix) {
  const auto resource = kubernetes_resource(prefix);
  return resource.empty() ? go_quoted(prefix) : printable_line(resource);
}

}  // namespace etcdmon::ctl
