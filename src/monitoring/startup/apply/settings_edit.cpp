#include "startup/apply/settings_edit.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>

#include "config/yaml.hpp"
#include "etcdlog/start/settings.hpp"

namespace etcdmon::startup {

namespace {

constexpr std::string_view kWrittenValue = R"((?:"[^"\n]*"|'[^'\n]*'|[^\s"'\\]*))";

Error unsure(std::string why) {
  return {ErrorCode::kFailedPrecondition, std::move(why)};
}

std::size_t offset_of_line(std::string_view text, int line) {
  std::size_t offset = 0;
  for (; line > 1 && offset < text.size(); --line)
    offset = std::min(text.find('\n', offset), text.size() - 1) + 1;
  return offset;
}

// The whole lines below the last key of `section`, as an offset and a length.
Result<std::pair<std::size_t, std::size_t>> find_section(std::string_view text,
                                                         std::span<const std::string> section) {
  if (section.empty()) return std::pair(std::size_t{0}, text.size());
  const auto root = config::parse_yaml(text);
  if (!root) return unsure("it is not valid YAML");
  const auto* node = &*root;
  auto end = text.size();
  for (const auto& key : section) {
    const auto found = std::ranges::find(node->children, key, &config::Node::key);
    if (found == node->children.end()) return unsure(fmt::format("it has no key `{}`", key));
    if (found + 1 != node->children.end()) end = offset_of_line(text, (found + 1)->line);
    node = &*found;
  }
  const auto begin = offset_of_line(text, node->line + 1);
  if (begin >= end) return unsure(fmt::format("`{}` has no lines of its own", section.back()));
  return std::pair(begin, end - begin);
}

std::string_view unquoted(std::string_view value) {
  const bool has_quotes = value.size() > 1 && (value.front() == '"' || value.front() == '\'');
  return has_quotes ? value.substr(1, value.size() - 2) : value;
}

// The part of a text with the settings of one member.
class MemberSettings {
 public:
  MemberSettings(std::string_view text, bool is_yaml)
      : text_(text),
        is_yaml_(is_yaml),
        newline_(text.find("\r\n") == std::string_view::npos ? "\n" : "\r\n") {}

  const std::string& text() const { return text_; }

  Result<void> change(const SettingChange& change) {
    // Names and URLs come from the cluster, and the text may be a script.
    static const RE2 kPlain(R"([\w.,:=/@\[\]-]*)");
    if (!RE2::FullMatch(change.value, kPlain))
      return unsure(fmt::format("the new value of {} would need quotes", change.name));
    const auto found = find(pattern_of(change));
    if (found.size() > 1) return unsure(fmt::format("it has {} more than once", change.name));
    if (found.empty() && change.value.empty())
      return unsure(fmt::format("it does not have {}", change.name));
    if (found.empty()) return add(change);
    if (change.value.empty()) {
      remove(found.front());
      return {};
    }
    const auto& [entry, value] = found.front();
    // The member has not been restarted since someone changed it.
    if (unquoted(value) == change.value) return {};
    // It may be built from variables, or continue on another line.
    if (value.data() == nullptr || unquoted(value) != change.now)
      return unsure(fmt::format("the value of {} is not written out", change.name));
    text_.replace(offset_of(value), value.size(), change.value);
    return {};
  }

 private:
  // Views of `text_`.
  struct Occurrence {
    std::string_view entry;
    std::string_view value;  ///< with its quotes; no data: a bare flag
  };

  // The first group is the entry, and one of the others its value.
  std::string pattern_of(const SettingChange& change) const {
    const auto name = RE2::QuoteMeta(change.name);
    const auto variable = RE2::QuoteMeta(etcdlog::variable_of(change.name));
    const auto key = fmt::format(R"([ \t]*:[ \t]*({}))", kWrittenValue);
    if (change.form == SettingForm::kYaml) return fmt::format(R"(^("?{}"?{}))", name, key);
    if (change.form == SettingForm::kFlag) {
      // Only its known value tells the next word from another argument.
      const auto next_word = change.now.empty() ? std::string()
                                                : fmt::format(R"(|[ \t]+({0}|"{0}"|'{0}'))",
                                                              RE2::QuoteMeta(change.now));
      return fmt::format(R"((?:^|[\s"'=\[])(--?{}(?:=({}){})?)(?:$|[\s"'\\,\]]))", name,
                         kWrittenValue, next_word);
    }
    const auto assignment = fmt::format("{}=({})", variable, kWrittenValue);
    if (!is_yaml_) return fmt::format(R"((?:^|[\s"'=])({}))", assignment);
    return fmt::format(R"([\s"'\[]({0}|{1}{2}|name: {1}\s+value{2}))", assignment, variable, key);
  }

  std::size_t offset_of(std::string_view part) const {
    return static_cast<std::size_t>(part.data() - text_.data());
  }
  std::size_t line_start(std::size_t offset) const {
    return offset == 0 ? 0 : text_.rfind('\n', offset - 1) + 1;
  }
  std::string_view before(std::string_view part) const {
    const auto start = line_start(offset_of(part));
    return std::string_view(text_).substr(start, offset_of(part) - start);
  }

  // Without those in comments.
  std::vector<Occurrence> find(const std::string& pattern) const {
    static const RE2 kComment(R"(^\s*;|(?:^|\s)#)");
    const RE2 regex("(?m)" + pattern);
    std::vector<re2::StringPiece> groups(static_cast<std::size_t>(regex.NumberOfCapturingGroups()) +
                                         1);
    const auto view = [](re2::StringPiece group) {
      return std::string_view(group.data(), group.size());
    };
    std::vector<Occurrence> found;
    for (std::size_t from = 0; regex.Match(text_, from, text_.size(), RE2::UNANCHORED,
                                           groups.data(), static_cast<int>(groups.size()));) {
      Occurrence occurrence{view(groups[1]), {}};
      for (const auto group : std::span(groups).subspan(2))
        if (group.data() != nullptr) occurrence.value = view(group);
      from = offset_of(occurrence.entry) + occurrence.entry.size();
      if (!RE2::PartialMatch(std::string(before(occurrence.entry)), kComment))
        found.push_back(occurrence);
    }
    return found;
  }

  void remove(const Occurrence& found) {
    auto begin = offset_of(found.entry);
    auto end = begin + found.entry.size();
    if (begin > 0 && end < text_.size() && text_[begin - 1] == text_[end] &&
        (text_[end] == '"' || text_[end] == '\'')) {
      --begin;
      end += text_.compare(end + 1, 1, ",") == 0 ? 2U : 1U;
    }
    text_.erase(begin, end - begin);
    // An empty line stays, since the one before it may end with a backslash.
    static const RE2 kLeftOver(R"(\s*(?:-|\\|export|Environment=)\s*)");
    const auto start = line_start(begin);
    const auto size = std::min(text_.find('\n', begin), text_.size() - 1) + 1 - start;
    if (RE2::FullMatch(text_.substr(start, size), kLeftOver)) text_.erase(start, size);
  }

  Result<void> add(const SettingChange& change) {
    if (change.form == SettingForm::kFlag) return add_flag(change);
    if (change.form == SettingForm::kVariable && is_yaml_) return add_to_environment(change);
    if (const auto unit = find(R"(^(\[Service\]\r?\n))"); !unit.empty()) {
      text_.insert(offset_of(unit.front().entry) + unit.front().entry.size(),
                   "Environment=" + change.line + newline_);
      return {};
    }
    if (change.form == SettingForm::kYaml && !find(R"(\A\s*(\{))").empty())
      return unsure("it is JSON");
    if (!text_.empty() && !text_.ends_with('\n')) text_ += newline_;
    text_ += change.line + newline_;
    return {};
  }

  // Before a flag that only etcd has, and in its style.
  Result<void> add_flag(const SettingChange& change) {
    const auto relatives =
        find(R"((?:^|[\s"'=\[])(--(?:initial-cluster|listen-client-urls))[= "'])");
    if (relatives.empty()) return unsure("it has no other flag of etcd");
    const auto relative = relatives.front().entry;
    const std::string lead(before(relative));
    static const RE2 kListEntry(R"((\s*- +)["']?)");
    static const RE2 kArrayEntry(R"((?:.*[\[,])?\s*["'])");
    if (std::string dash; RE2::FullMatch(lead, kListEntry, &dash))
      text_.insert(line_start(offset_of(relative)), dash + change.line + newline_);
    else if (is_yaml_ && RE2::FullMatch(lead, kArrayEntry))
      text_.insert(offset_of(relative), fmt::format("{0}{1}, {1}", change.line, lead.back()));
    else if (is_yaml_ && lead.find('[') != std::string::npos)
      return unsure("its flags are in a list without quotes");
    else
      text_.insert(offset_of(relative), change.line + ' ');
    return {};
  }

  // Compose has a list or a map, and Kubernetes a list of maps.
  Result<void> add_to_environment(const SettingChange& change) {
    const auto variable = etcdlog::variable_of(change.name);
    for (const auto& [pattern, form] : {std::pair(R"(^( *- )["']?ETCD_\w+=)", "{0}{2}={3}"),
                                        {R"(^( +)ETCD_\w+:)", "{0}{2}: {3}"},
                                        {R"(^( *- )name: ETCD_)", "{0}name: {2}{1}value: {3}"}}) {
      const auto relatives = find(pattern);
      if (relatives.empty()) continue;
      const auto lead = relatives.front().entry;
      const auto next_line = newline_ + std::string(lead.size(), ' ');
      text_.insert(
          offset_of(lead),
          fmt::format(fmt::runtime(form), lead, next_line, variable, change.value) + newline_);
      return {};
    }
    return unsure("it has no other variable of etcd");
  }

  std::string text_;
  bool is_yaml_;
  std::string newline_;
};

}  // namespace

Result<std::string> edit_settings(std::string_view text, std::span<const std::string> section,
                                  std::span<const SettingChange> changes) {
  if (text.find('\0') != std::string_view::npos) return unsure("it is not UTF-8 text");
  ETCDMON_TRY(const auto place, find_section(text, section));
  MemberSettings settings(text.substr(place.first, place.second), !section.empty());
  for (const auto& change : changes)
    if (auto changed = settings.change(change); !changed) return std::move(changed).error();
  auto edited = std::string(text).replace(place.first, place.second, settings.text());
  if (!section.empty() && !config::parse_yaml(edited))
    return unsure("it would no longer be valid YAML");
  return edited;
}

}  // namespace etcdmon::startup
