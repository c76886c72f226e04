#include "config/list.hpp"

#include "base/split.hpp"
#include "base/trim.hpp"

namespace etcdmon::config {

std::vector<std::string> split_list(std::string_view text) {
  constexpr std::string_view kSpaces = " \t\r\n";
  std::vector<std::string> items;
  for (const auto part : split_at(text, ",")) {
    const auto item = trim(part, kSpaces);
    if (!item.empty()) items.emplace_back(item);
  }
  return items;
}

}  // namespace etcdmon::config
