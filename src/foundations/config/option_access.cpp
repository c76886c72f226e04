#include "config/option_access.hpp"

namespace etcdmon::config::detail {

Result<void> check_rules(const std::vector<Rule>& rules, const void* value) {
  for (const auto& find_error : rules) {
    if (auto error = find_error(value)) return bad_value(*std::move(error));
  }
  return {};
}

}  // namespace etcdmon::config::detail
