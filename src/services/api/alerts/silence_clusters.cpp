#include "api/alerts/silence_clusters.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace etcdmon::api {

namespace {

using alert::Silence;
using promql::LabelMatcher;
using Names = std::vector<std::string>;

constexpr std::string_view kCluster = "cluster";
// More of them are replaced by "*".
constexpr std::size_t kMaxNames = 64;

/// Reads groups, alternatives and literal characters of a valid pattern. Everything else becomes
/// `*`.
class PatternReader {
 public:
  explicit PatternReader(std::string_view pattern) : rest_(pattern) {}

  Names read() {
    auto names = read_alternatives();
    if (is_unknown_ || !rest_.empty()) return {"*"};
    return names;
  }

 private:
  Names read_alternatives() {
    Names all;
    do {
      const auto names = read_sequence();
      all.insert(all.end(), names.begin(), names.end());
    } while (take("|"));
    return all;
  }

  Names read_sequence() {
    Names names{""};
    while (!is_unknown_ && !rest_.empty() && rest_.front() != '|' && rest_.front() != ')') {
      const auto next = with_repetition(read_atom());
      Names longer;
      for (const auto& name : names) {
        for (const auto& end : next) longer.push_back(name + end);
      }
      names = std::move(longer);
      if (names.size() > kMaxNames) is_unknown_ = true;
    }
    return names;
  }

  Names read_atom() {
    if (take("(")) return read_group();
    const char c = rest_.front();
    rest_.remove_prefix(1);
    if (c == '^' || c == '$') return {""};
    if (c == '[') return read_class();
    if (c == '\\') return read_escape();
    // A repetition after a character of several bytes concerns all of them.
    if (c == '.' || static_cast<unsigned char>(c) >= 0x80) return {"*"};
    return {std::string(1, c)};
  }

  Names read_group() {
    // Flags change the meaning of what follows.
    if (!take("?:") && rest_.starts_with('?')) is_unknown_ = true;
    auto names = read_alternatives();
    if (!take(")")) is_unknown_ = true;
    return names;
  }

  Names read_class() {
    take("^");
    take("]");
    while (!rest_.empty() && !take("]")) {
      const auto end = rest_.starts_with("[:") ? rest_.find(":]") : std::string_view::npos;
      const std::size_t escape = rest_.front() == '\\' ? 2 : 1;
      rest_.remove_prefix(std::min(end == std::string_view::npos ? escape : end + 2, rest_.size()));
    }
    return {"*"};
  }

  Names read_escape() {
    constexpr std::string_view kPunctuation = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~";
    constexpr std::string_view kClasses = "dDsSwW";
    const char c = rest_.empty() ? 'Q' : rest_.front();
    rest_.remove_prefix(std::min<std::size_t>(1, rest_.size()));
    if (kPunctuation.find(c) != std::string_view::npos) return {std::string(1, c)};
    if (kClasses.find(c) == std::string_view::npos) is_unknown_ = true;
    return {"*"};
  }

  Names with_repetition(Names names) {
    while (!rest_.empty() &&
           std::string_view("*+?{").find(rest_.front()) != std::string_view::npos) {
      const auto size = rest_.front() == '{' ? rest_.find('}') : 0;
      if (size == std::string_view::npos) is_unknown_ = true;
      rest_.remove_prefix(std::min(size, rest_.size() - 1) + 1);
      names = {"*"};
    }
    return names;
  }

  bool take(std::string_view text) {
    const bool found = rest_.starts_with(text);
    if (found) rest_.remove_prefix(text.size());
    return found;
  }

  std::string_view rest_;
  bool is_unknown_ = false;
};

bool is_about_clusters(const LabelMatcher& matcher) {
  return matcher.name() == kCluster;
}

bool may_on_all(const Caller& caller, auth::Action action, const LabelMatcher& matcher) {
  const auto may = [&](const std::string& name) { return caller.may(action, name); };
  if (!is_about_clusters(matcher)) return false;
  if (matcher.op() == LabelMatcher::Op::kEqual) return may(matcher.value());
  return matcher.op() == LabelMatcher::Op::kMatches &&
         std::ranges::all_of(names_matched_by(matcher.value()), may);
}

}  // namespace

std::vector<std::string> names_matched_by(const std::string& pattern) {
  return PatternReader(pattern).read();
}

bool may_on_all(const Caller& caller, auth::Action action, const Silence& silence) {
  return caller.may(action, "") ||
         std::ranges::any_of(silence.matchers, [&](const LabelMatcher& matcher) {
           return may_on_all(caller, action, matcher);
         });
}

std::optional<Silence> visible_part(const Caller& caller, Silence silence,
                                    const std::vector<std::string>& clusters) {
  if (may_on_all(caller, auth::Action::kRead, silence) ||
      std::ranges::none_of(silence.matchers, is_about_clusters))
    return silence;
  auto muted = caller.visible(clusters);
  std::erase_if(muted, [&silence](const std::string& cluster) {
    return !std::ranges::all_of(silence.matchers, [&cluster](const LabelMatcher& matcher) {
      return !is_about_clusters(matcher) || matcher.matches({{std::string(kCluster), cluster}});
    });
  });
  if (muted.empty()) return std::nullopt;
  std::erase_if(silence.matchers, is_about_clusters);
  silence.matchers.insert(silence.matchers.begin(), cluster_matcher(muted));
  return silence;
}

LabelMatcher cluster_matcher(const std::vector<std::string>& names) {
  const bool is_one = names.size() == 1;
  std::string pattern;
  for (const auto& name : names) {
    if (!pattern.empty()) pattern += '|';
    for (const char c : name) {
      const bool is_special = std::string_view("\\.+*?()|[]{}^$").find(c) != std::string_view::npos;
      if (is_special && !is_one) pattern += '\\';
      pattern += c;
    }
  }
  const auto op = is_one ? LabelMatcher::Op::kEqual : LabelMatcher::Op::kMatches;
  auto matcher = LabelMatcher::make(std::string(kCluster), op, pattern);
  // Only if there are thousands of names.
  if (!matcher) matcher = LabelMatcher::make(std::string(kCluster), op, ".*");
  return *std::move(matcher);
}

}  // namespace etcdmon::api
