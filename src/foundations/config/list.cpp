#include "config/list.hpp"

#include <algorithm>

namespace etcdmon::config {

std::vector<std::string> split_list(std::string_view text) {
  constexpr std::string_view kSpaces = " \t\r\n";
  std::vector<std::string> items;
  while (!text.empty()) {
    const auto comma = std::min(text.find(','), text.size());
    auto item = text.substr(0, comma);
    text.remove_prefix(std::min(comma + 1, text.size()));
    item.remove_prefix(std::min(item.find_first_not_of(kSpaces), item.size()));
    item = item.substr(0, item.find_last_not_of(kSpaces) + 1);
    if (!item.empty()) items.emplace_back(item);
  }
  return items;
}

}  // namespace etcdmon::config
