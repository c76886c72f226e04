// promql/template.hpp: templates in the texts of user rules: "{{ $labels.member }} is at {{ $value
// | humanize }}".
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::promql {

/// What a template shows.
struct TemplateValues {
  const Labels& labels;
  double value = 0;
  std::string_view metric = {};  ///< the label `__name__`; empty: the expression dropped it
};

/// Go's templates as in Prometheus: $labels and $value (also .Labels and .Value), pipes,
/// parentheses, if, with, and the functions of template_functions.cpp. Variables, loops and queries
/// are refused when the rule is read, not when it fires.
///
/// Threads: immutable, may be shared.
class Template {
 public:
  /// Errors: kInvalidArgument with the unsupported part.
  static Result<Template> parse(std::string_view text);

  std::string render(const TemplateValues& values) const;

 private:
  struct Part;
  using Parts = std::vector<std::shared_ptr<const Part>>;
  class Reader;
  class Renderer;

  Parts parts_;
};

/// A number in Go's default format: 0.5, 1e+21, +Inf.
std::string go_number(double value);

}  // namespace etcdmon::promql
