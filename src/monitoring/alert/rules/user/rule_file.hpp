// alert/rules/user/rule_file.hpp: alert rules from a file in Prometheus' format.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/user/user_rule.hpp"
#include "config/issue.hpp"
#include "config/node.hpp"

namespace etcdmon::alert {

/// Reads YAML in a format that other programs define, and reports errors with their line.
/// Each function returns a usable value; errors are in issues().
class NodeReader {
 public:
  using Keys = std::vector<std::string>;
  using Texts = std::map<std::string, std::string>;

  /// `source` is the file name in issues.
  explicit NodeReader(std::string source) : source_(std::move(source)) {}

  const std::string& source() const { return source_; }
  std::vector<config::Issue>& issues() { return issues_; }
  void refuse(int line, const std::string& path, std::string message);

  /// The whole document; a section without keys if it is not valid YAML.
  config::Node document(std::string_view text);
  /// False if it is not a section. Repeated keys, and keys other than `keys`, are errors.
  bool is_section(const config::Node& node, const std::string& path, const Keys& keys);
  /// Empty if `list` is null or missing.
  std::vector<const config::Node*> entries(const config::Node* list, const std::string& path);
  std::string text_of(const config::Node* node, const std::string& path);
  /// Prometheus' format; 0 if it is missing.
  std::chrono::milliseconds span_of(const config::Node* node, const std::string& path);
  Texts texts_of(const config::Node* node, const std::string& path);
  /// Reports keys of a section that are written twice.
  void refuse_repeated(const config::Node& section, const std::string& path);

 private:
  std::string source_;
  std::vector<config::Issue> issues_;
};

struct RuleFile {
  std::vector<UserRuleText> rules;
  std::vector<config::Issue> issues;  ///< not empty: the file must not be used
};

/// Reads `groups:` of `rules:` with alert, expr, for, keep_firing_for, labels and annotations; also
/// from a PrometheusRule of Kubernetes. `source` is the file name in issues, which contain the
/// lines. Recording rules are refused, because their values are not stored.
RuleFile parse_rule_file(std::string_view text, const std::string& source,
                         promql::Retention retention = promql::Retention::kOneDay);

}  // namespace etcdmon::alert
