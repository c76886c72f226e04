// replay/timeline.hpp: what the monitor says about a cluster, with a line for each change.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "evaluation/evaluate.hpp"

namespace etcdmon::replay {

/// Units: times are seconds since the first line.
class Timeline {
 public:
  void add(const evaluation::Output& output);
  void add_line(WallTime at, std::string_view topic, std::string_view text);
  const std::string& text() const { return text_; }
  double seconds_of(WallTime at) const;

 private:
  /// The state of each subject of a topic.
  using States = std::map<std::string, std::string>;

  void add_changes(WallTime at, const std::string& topic, States states, std::string_view gone);
  void add_sentence(WallTime at, const std::string& topic, const std::string& text);
  void add_record(const evaluation::Output& output);
  std::string headline_text(const model::ClusterView& view) const;

  std::optional<WallTime> began_;
  std::map<std::string, States> states_;
  std::map<std::string, std::string> sentences_;
  std::string text_;
};

}  // namespace etcdmon::replay
