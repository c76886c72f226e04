#include "week/sentences.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <memory>
#include <stdexcept>

#include <re2/re2.h>

#include "notify/notified_incident.hpp"
#include "notify/text.hpp"

namespace etcdmon::week {

namespace {

std::vector<std::string> split(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  while (true) {
    const auto end = text.find(separator);
    parts.emplace_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + separator.size());
  }
}

void add_members(const std::string& names, Details& details) {
  auto text = names;
  RE2::GlobalReplace(&text, " and | \\| ", ", ");
  (details.members.empty() ? details.members : details.others) = split(text, ", ");
}

void add_number(const std::string& number, Details& details) {
  auto text = number;
  std::erase(text, ',');
  details.numbers.push_back(std::stod(text));
}

void add_size(const std::string& text, Details& details) {
  details.numbers.push_back(std::stod(text) * (text.ends_with("GB") ? 1e9 : 1e6));
}

void add_duration(const std::string& text, Details& details) {
  static const RE2 kPart(" ?(an?|[\\d.]+) ?([smhd])[a-z]*");
  static const std::map<std::string, Duration> kUnits{
      {"s", 1s}, {"m", 1min}, {"h", 1h}, {"d", 24h}};
  re2::StringPiece rest(text);
  std::string count;
  std::string unit;
  double seconds = 0;
  while (RE2::Consume(&rest, kPart, &count, &unit)) {
    details.unit = kUnits.at(unit);
    seconds += (count.starts_with('a') ? 1 : std::stod(count)) *
               std::chrono::duration<double>(details.unit).count();
  }
  details.numbers.push_back(seconds);
}

// What may stand between braces.
struct ValueKind {
  const char* example;     ///< in a pattern; nullptr: as `expression`
  const char* expression;  ///< in a sentence
  void (*add)(const std::string& text, Details& details);
};

constexpr auto kValueKinds = std::to_array<ValueKind>({
    {"shop", "[a-z]+", [](const std::string& text, Details& details) { details.cluster = text; }},
    {"ann", "[a-z]+",
     [](const std::string& text, Details& details) {
       details.user = text;
       details.user.front() = static_cast<char>(std::tolower(text.front()));
     }},
    {nullptr, R"([a-z]\d+(?:(?:, | and | \| )[a-z]\d+)*)", &add_members},
    {nullptr, R"(\d[\d.,]*)", &add_number},
    {nullptr, R"([\d.]+ [MG]B)", &add_size},
    {nullptr, R"(a minute|an hour|(?: ?[\d.]+ ?(?:s|m|min|minutes?|h|hours?|days?))+)",
     &add_duration},
});

const ValueKind& kind_of_value(const std::string& example) {
  for (const auto& kind : kValueKinds) {
    if (RE2::FullMatch(example, kind.example != nullptr ? kind.example : kind.expression))
      return kind;
  }
  throw std::invalid_argument("a pattern has a value of unknown kind: " + example);
}

struct Pattern {
  const Claim* claim = nullptr;
  std::unique_ptr<RE2> expression{};
  std::vector<const ValueKind*> values{};
};

Pattern compile(const Claim& claim) {
  Pattern pattern{.claim = &claim};
  std::string expression = "(?i)";
  const auto text = claim.pattern;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{') {
      const auto end = text.find('}', at);
      pattern.values.push_back(&kind_of_value(std::string(text.substr(at + 1, end - at - 1))));
      expression += std::string("(") + pattern.values.back()->expression + ")";
      at = end;
    } else if (text[at] == '[') {
      expression += "(?:";
    } else if (text[at] == ']') {
      expression += ')';
    } else {
      expression += text[at] == '|' ? "|" : RE2::QuoteMeta(std::string(1, text[at]));
    }
  }
  pattern.expression = std::make_unique<RE2>(expression);
  return pattern;
}

bool match(const std::string& text, Statement& statement) {
  static const auto kPatterns = [] {
    std::vector<Pattern> patterns;
    for (const auto* claim : all_claims()) patterns.push_back(compile(*claim));
    return patterns;
  }();
  for (const auto& [claim, expression, values] : kPatterns) {
    std::array<re2::StringPiece, 8> groups;
    if (!expression->Match(text, 0, text.size(), RE2::ANCHOR_BOTH, groups.data(), groups.size()))
      continue;
    statement.claim = claim;
    for (std::size_t i = 0; i < values.size(); ++i)
      values[i]->add(std::string(groups.at(i + 1)), statement.details);
    return true;
  }
  return false;
}

Statement parse_sentence(const std::string& text) {
  static const RE2 kStill("^(?:Not resolved|Still firing): |\\bstill ");
  Statement statement{.text = text};
  static const RE2 kNew("^(?:Now|Also) firing: ");
  auto plain = text;
  RE2::Replace(&plain, kNew, "");
  const auto whole = plain;
  statement.says_still = RE2::Replace(&plain, kStill, "");
  if (!match(whole, statement) && statement.says_still) match(plain, statement);
  return statement;
}

void add_sentences(std::string_view text, std::vector<Statement>& out) {
  while (text.ends_with('.')) text.remove_suffix(1);
  if (text.empty()) return;
  for (const auto& sentence : split(text, ". ")) {
    auto statement = read_sentence(sentence);
    if (!out.empty() && statement.details.cluster.empty())
      statement.details.antecedent = out.back().details.subjects();
    out.push_back(std::move(statement));
  }
}

bool is_of_other_incident(const Statement& statement, const notify::NotifiedIncident& incident) {
  static const RE2 kRemains("(?:Not resolved|(?:Now|Still|Also) firing): (.*)");
  std::string problem;
  return RE2::FullMatch(statement.text, kRemains, &problem) &&
         std::ranges::none_of(incident.alerts, [&](const model::NotifiedAlert* alert) {
           return alert->summary.find(problem) != std::string::npos;
         });
}

// Takes the reason for sending from "Reminder (4 h): s3 of shop is down." Returns it if it says
// something about the past. A severity is a label, and the sentence after it says what is resolved.
std::string take_reason(std::string& title) {
  // Some problems lead a title, but its paragraph is about the end that follows them.
  static const RE2 kNewFirst("^((?:Now|Still) firing: .*?) (Resolved.*)");
  RE2::Replace(&title, kNewFirst, "\\2 \\1");
  static const RE2 kReason(
      "^(?:Warning|CRITICAL|Info|Resolved|Escalated|(Acknowledged by [a-z, ]+?|Reminder "
      "\\([^)]+\\)))"
      "(?: \\(\\d+ problems\\))?: ");
  std::string reason;
  if (RE2::PartialMatch(title, kReason, &reason)) RE2::Replace(&title, kReason, "");
  return reason;
}

}  // namespace

const std::vector<const Claim*>& all_claims() {
  static const auto kAll = [] {
    std::vector<const Claim*> claims;
    for (const auto table : {claims_about_members(), claims_about_data(), claims_about_periods()}) {
      for (const auto& claim : table) claims.push_back(&claim);
    }
    return claims;
  }();
  return kAll;
}

std::string example_of(const Claim& claim) {
  std::string text(claim.pattern);
  RE2::GlobalReplace(&text, R"(\|[^\]]*\]|[\[{}])", "");
  return text;
}

std::string Statement::pattern() const {
  if (claim != nullptr) return std::string(claim->pattern);
  auto pattern = text;
  std::ranges::replace_if(pattern, [](char c) { return c >= '0' && c <= '9'; }, '#');
  return pattern;
}

Statement read_sentence(const std::string& text) {
  // Thousands of sequences repeat the same sentences.
  static std::map<std::string, Statement> known;
  const auto found = known.find(text);
  return found != known.end() ? found->second
                              : known.emplace(text, parse_sentence(text)).first->second;
}

std::string find_mistake(const Statement& statement, const Past& past) {
  if (statement.claim == nullptr) return "no claim for: " + statement.pattern();
  const auto& claim = *statement.claim;
  const auto& said = statement.details;
  const auto held_at = [&](WallTime at, Condition condition) {
    return past.held(at - kNoticedWithin - claim.past, at,
                     [&](const ClusterState& cluster) { return condition(cluster, said); });
  };
  const bool is_true = (said.cluster.empty() || said.cluster == past.cluster) &&
                       (claim.holds == nullptr || held_at(past.now, claim.holds)) &&
                       (claim.recalls == nullptr || claim.recalls(past, said));
  if (!is_true) return "untrue: " + statement.pattern();
  if (statement.says_still &&
      (claim.held_before == nullptr || !held_at(past.previous_message, claim.held_before)))
    return "\"still\", but not at the previous message: " + std::string(claim.topic());
  return {};
}

Level Paragraph::level() const {
  auto level = Level::kFine;
  for (const auto& statement : statements) {
    if (statement.claim != nullptr) level = std::max(level, statement.claim->level);
  }
  return level;
}

bool Paragraph::reports_wrong_data() const {
  return std::ranges::any_of(statements, [](const Statement& statement) {
    return statement.claim != nullptr && statement.claim->news == News::kWrongData;
  });
}

std::vector<Paragraph> read(const model::Notification& notification) {
  constexpr std::size_t kMostText = 3'000;
  std::vector<Paragraph> paragraphs;
  const auto incidents = notify::incidents_of(notification);
  const auto parts = notify::parts_of(notification, {}, kMostText);
  for (std::size_t i = 0; i < std::min(incidents.size(), parts.size()); ++i) {
    auto& paragraph = paragraphs.emplace_back();
    paragraph.incident = incidents[i].key;
    paragraph.cluster = incidents[i].cause().cluster;
    for (const auto* alert : incidents[i].alerts) paragraph.alerts.insert(alert->id);
    paragraph.is_end = incidents[i].resolved();
    paragraph.is_recovery = incidents[i].begins_with_end();
    paragraph.severity = incidents[i].severity();
    const auto& part = parts[i];
    auto first = i == 0 ? notify::title(notification) : part.headline;
    const auto reason = take_reason(first);
    // It counts alerts, which the simulated cluster does not know.
    static const RE2 kMore(" \\d+ more problems? (?:is|are) open\\.");
    RE2::Replace(&first, kMore, "");
    add_sentences(first, paragraph.statements);
    // A message about an end also names problems of other incidents.
    std::erase_if(paragraph.statements, [&](const Statement& statement) {
      if (!is_of_other_incident(statement, incidents[i])) return false;
      paragraph.others.push_back(statement);
      return true;
    });
    paragraph.named = paragraph.statements.size();
    add_sentences(reason, paragraph.statements);
    for (const auto& line : part.list) {
      if (!line.starts_with("and ")) add_sentences(line, paragraph.statements);
    }
    add_sentences(part.next.text, paragraph.statements);
    // Otherwise it only introduces a command.
    if (part.next.then.ends_with('.')) add_sentences(part.next.then, paragraph.statements);
  }
  return paragraphs;
}

}  // namespace etcdmon::week
