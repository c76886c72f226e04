#include "distribution/settings_text.hpp"

#include <utility>

#include <fmt/format.h>

namespace etcdmon::distribution {

SettingsText settings_file(std::string_view path, std::vector<std::string> section) {
  return {.read = fmt::format("cat {}", path),
          .write = fmt::format(
              R"sh(file=$(readlink -f {}) && hidden=${{file%/*}}/.${{file##*/}} && )sh"
              R"sh(cp -a "$file" "$hidden.new" && cat >"$hidden.new" && )sh"
              R"sh([ "$(wc -c <"$hidden.new")" -eq "$size" ] && )sh"
              R"sh(cp -a "$file" "$hidden.old-$(date +%s)" && mv "$hidden.new" "$file")sh",
              path),
          .section = std::move(section)};
}

}  // namespace etcdmon::distribution
