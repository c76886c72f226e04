// promql/template_functions.hpp: the functions that texts of user rules can use, as in Prometheus.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "promql/label_matcher.hpp"

namespace etcdmon::promql {

/// A value in a template.
using TemplateItem = std::variant<double, bool, std::string, Labels>;
using TemplateItems = std::vector<TemplateItem>;

struct TemplateFunction {
  std::string_view name;
  TemplateItem (*call)(const TemplateItems& items);
  std::size_t fewest = 1;  ///< arguments
  std::size_t most = 1;
};
/// nullptr: unknown.
const TemplateFunction* find_template_function(std::string_view name);

/// Why a format or pattern, the first argument of some functions, is invalid.
std::optional<std::string> first_argument_fault(const TemplateFunction& function,
                                                const std::string& text);

/// In Go's default format; labels are `map[instance:a job:etcd]`.
std::string template_text(const TemplateItem& item);
/// False for 0, false, and what is empty.
bool is_true(const TemplateItem& item);

}  // namespace etcdmon::promql
