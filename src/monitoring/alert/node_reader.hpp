// alert/node_reader.hpp: reads YAML in a format that other programs define, and reports errors with
// their line.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "config/issue.hpp"
#include "config/node.hpp"

namespace etcdmon::alert {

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

}  // namespace etcdmon::alert
