#include "promql/template.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/suggest.hpp"
#include "promql/lexer.hpp"
#include "promql/template_functions.hpp"

namespace etcdmon::promql {

namespace {

constexpr std::string_view kTemplateBlanks = " \t\n\r";
constexpr int kMostNested = 20;
constexpr std::string_view kTooDeep = "parentheses, if or with are nested more than 20 levels deep";

Error bad_template(std::string_view message) {
  return {ErrorCode::kInvalidArgument, std::string(message)};
}

struct Command;
using Pipeline = std::vector<Command>;

struct Operand {
  enum class Kind : std::uint8_t { kLabel, kLabels, kValue, kDot, kConstant, kPipeline };
  Kind kind = Kind::kConstant;
  std::string label = {};
  TemplateItem constant = {};
  std::shared_ptr<const Pipeline> inner = {};  ///< in parentheses
};

struct Command {
  const TemplateFunction* function = nullptr;  ///< null: only the operand
  std::vector<Operand> operands;
};

}  // namespace

/// Text, the value of a pipeline, or a choice between other parts.
struct Template::Part {
  enum class Kind : std::uint8_t { kText, kValue, kIf, kWith };
  Kind kind = Kind::kText;
  std::string text = {};
  Pipeline pipeline = {};
  Parts then = {};
  Parts otherwise = {};
};

namespace {

// An action between {{ and }}, and the text before it.
struct Action {
  std::string_view before;
  std::vector<std::string> words;
  bool is_comment = false;
  bool is_end_of_text = false;
};

// Splits a template into actions.
class ActionReader {
 public:
  explicit ActionReader(std::string_view text) : rest_(text) {}

  Result<Action> next() {
    Action action;
    const auto open = rest_.find("{{");
    action.before = rest_.substr(0, open);
    if (std::exchange(trims_, false)) {
      const auto first = action.before.find_first_not_of(kTemplateBlanks);
      action.before.remove_prefix(std::min(first, action.before.size()));
    }
    if (open == std::string_view::npos) {
      action.is_end_of_text = true;
      return action;
    }
    rest_.remove_prefix(open + 2);
    // {{- and -}} remove the surrounding white space.
    if (rest_.size() > 1 && rest_[0] == '-' && is_blank(rest_[1])) {
      action.before = action.before.substr(0, action.before.find_last_not_of(kTemplateBlanks) + 1);
      rest_.remove_prefix(2);
    }
    action.is_comment = rest_.starts_with("/*");
    if (action.is_comment) rest_.remove_prefix(std::min(rest_.find("*/"), rest_.size() - 2) + 2);
    while (true) {
      const auto word = take_word();
      if (word.empty()) return bad_template("{{ is not closed by }}");
      if (word == "}}") return action;
      action.words.emplace_back(word);
    }
  }

 private:
  static bool is_blank(char c) { return kTemplateBlanks.find(c) != std::string_view::npos; }

  // "}}" at the end of the action; empty: it has no end.
  std::string_view take_word() {
    const auto start = std::min(rest_.find_first_not_of(kTemplateBlanks), rest_.size());
    rest_.remove_prefix(start);
    if (start > 0 && rest_.starts_with("-}}")) {
      trims_ = true;
      rest_.remove_prefix(1);
    }
    if (rest_.empty()) return {};
    std::size_t end = 0;
    if (rest_.starts_with("}}")) {
      end = 2;
    } else if (const char quote = rest_.front(); quote == '"' || quote == '`') {
      end = 1;
      while (end < rest_.size() && rest_[end] != quote)
        end += rest_[end] == '\\' && quote == '"' ? 2 : 1;
      if (end >= rest_.size()) return {};
      ++end;
    } else if (std::string_view("|()").find(rest_.front()) != std::string_view::npos) {
      end = 1;
    } else {
      end = std::min({rest_.find_first_of(" \t\n\r|()\"`"), rest_.find("}}"), rest_.size()});
    }
    const auto word = rest_.substr(0, end);
    rest_.remove_prefix(end);
    return word;
  }

  std::string_view rest_;
  bool trims_ = false;  ///< the last action ended with -}}
};

// Reads the words of one action.
class PipelineReader {
 public:
  explicit PipelineReader(std::span<const std::string> words) : words_(words) {}

  Result<Pipeline> run() {
    ETCDMON_TRY(auto pipeline, read());
    if (!words_.empty()) return bad_template(") without (");
    return pipeline;
  }

 private:
  Result<Pipeline> read() {
    if (++depth_ > kMostNested) return bad_template(kTooDeep);
    Pipeline pipeline;
    do {
      ETCDMON_TRY(auto command, read_command(!pipeline.empty()));
      pipeline.push_back(std::move(command));
    } while (take("|"));
    --depth_;
    return pipeline;
  }

  bool take(std::string_view word) {
    if (words_.empty() || words_.front() != word) return false;
    words_ = words_.subspan(1);
    return true;
  }

  Result<Command> read_command(bool piped) {
    Command command;
    if (words_.empty() || words_.front() == "|" || words_.front() == ")")
      return bad_template("an operand is missing");
    const auto name = words_.front();
    command.function = find_template_function(name);
    if (command.function != nullptr) words_ = words_.subspan(1);
    while (!words_.empty() && words_.front() != "|" && words_.front() != ")") {
      ETCDMON_TRY(auto operand, read_operand());
      command.operands.push_back(std::move(operand));
    }
    if (auto fault = fault_of(command, name, piped)) return bad_template(*fault);
    return command;
  }

  static std::optional<std::string> fault_of(const Command& command, const std::string& name,
                                             bool piped) {
    const auto given = command.operands.size() + (piped ? 1 : 0);
    const auto* const function = command.function;
    if (function == nullptr)
      return given == 1 ? std::nullopt : std::optional(fmt::format("{} is not a function", name));
    if (given < function->fewest || given > function->most)
      return fmt::format("{} takes {} argument{}", name, function->fewest,
                         function->fewest == 1 ? "" : "s");
    if (command.operands.empty() || command.operands[0].kind != Operand::Kind::kConstant)
      return std::nullopt;
    return first_argument_fault(*function, template_text(command.operands[0].constant));
  }

  Result<Operand> read_operand() {
    if (take("(")) {
      ETCDMON_TRY(auto inner, read());
      if (!take(")")) return bad_template("( is not closed by )");
      return Operand{.kind = Operand::Kind::kPipeline,
                     .inner = std::make_shared<const Pipeline>(std::move(inner))};
    }
    const auto& word = words_.front();
    auto operand = named(word);
    if (!operand) operand = constant(word);
    if (!operand) {
      return bad_template(fmt::format(
          "{} is not supported{}; templates can use $labels, $value, if, with and the "
          "functions on the Rules page of the documentation, but not variables, loops or queries",
          word, config::bytes_hint(word)));
    }
    words_ = words_.subspan(1);
    return *std::move(operand);
  }

  static std::optional<Operand> named(const std::string& word) {
    using Kind = Operand::Kind;
    for (const std::string_view prefix : {"$labels.", ".Labels.", "$.Labels."}) {
      if (word.starts_with(prefix))
        return Operand{.kind = Kind::kLabel, .label = word.substr(prefix.size())};
    }
    if (word == "$labels" || word == ".Labels" || word == "$.Labels")
      return Operand{.kind = Kind::kLabels};
    if (word == "$value" || word == ".Value" || word == "$.Value")
      return Operand{.kind = Kind::kValue};
    if (word == ".") return Operand{.kind = Kind::kDot};
    // Prometheus' own labels and address, which do not exist here.
    const bool is_empty = word == "$externalURL" || word == ".ExternalURL" ||
                          word == "externalURL" || word == "pathPrefix" ||
                          word.starts_with("$externalLabels.") ||
                          word.starts_with(".ExternalLabels.");
    if (is_empty) return Operand{.constant = std::string()};
    if (word == "$externalLabels" || word == ".ExternalLabels")
      return Operand{.constant = Labels()};
    return std::nullopt;
  }

  static std::optional<Operand> constant(const std::string& word) {
    if (word == "true" || word == "false") return Operand{.constant = word == "true"};
    const bool minus = word.starts_with('-');
    const auto tokens = split(std::string_view(word).substr(minus ? 1 : 0));
    if (!tokens || tokens->size() != 2) return std::nullopt;
    const auto& token = tokens->front();
    if (token.kind == Token::Kind::kString && !minus) return Operand{.constant = token.value};
    if (token.kind == Token::Kind::kNumber)
      return Operand{.constant = minus ? -token.number : token.number};
    return std::nullopt;
  }

  std::span<const std::string> words_;
  int depth_ = 0;
};

}  // namespace

/// Builds the parts of a template.
class Template::Reader {
 public:
  explicit Reader(std::string_view text) : actions_(text) {}

  Result<Parts> run() {
    Parts parts;
    ETCDMON_TRY(const auto end, read(parts));
    if (!end.empty()) return bad_template(fmt::format("{{{{ {} }}}} without if or with", end[0]));
    return parts;
  }

 private:
  using Words = std::vector<std::string>;

  // Returns the `else` or `end` behind the parts; empty: the end of the text.
  Result<Words> read(Parts& parts) {
    while (true) {
      ETCDMON_TRY(auto action, actions_.next());
      if (!action.before.empty()) add(parts, Part{.text = std::string(action.before)});
      if (action.is_end_of_text) return Words{};
      if (action.words.empty()) {
        if (!action.is_comment) return bad_template("an operand is missing in {{ }}");
        continue;
      }
      const auto& first = action.words[0];
      if (first == "end" || first == "else") return std::move(action.words);
      if (first == "if" || first == "with") {
        ETCDMON_TRY(auto choice, read_choice(std::move(action.words)));
        add(parts, std::move(choice));
        continue;
      }
      ETCDMON_TRY(auto pipeline, PipelineReader(action.words).run());
      add(parts, Part{.kind = Part::Kind::kValue, .pipeline = std::move(pipeline)});
    }
  }

  Result<Part> read_choice(Words words) {
    if (++depth_ > kMostNested) return bad_template(kTooDeep);
    Part choice{.kind = words[0] == "if" ? Part::Kind::kIf : Part::Kind::kWith};
    ETCDMON_TRY(choice.pipeline, PipelineReader(std::span(words).subspan(1)).run());
    ETCDMON_TRY(auto end, read(choice.then));
    if (end.size() > 1 && end[0] == "else") {
      end.erase(end.begin());
      if (end[0] != "if" && end[0] != "with") return bad_template("expected {{ else if … }}");
      ETCDMON_TRY(auto next, read_choice(std::move(end)));
      add(choice.otherwise, std::move(next));
    } else {
      if (!end.empty() && end[0] == "else") {
        ETCDMON_TRY(end, read(choice.otherwise));
      }
      if (end != Words{"end"}) return bad_template("{{ end }} is missing");
    }
    --depth_;
    return choice;
  }

  static void add(Parts& parts, Part part) {
    parts.push_back(std::make_shared<const Part>(std::move(part)));
  }

  ActionReader actions_;
  int depth_ = 0;
};

/// The values of one use of a template.
class Template::Renderer {
 public:
  explicit Renderer(const TemplateValues& values) : values_(values) {}

  void render(const Parts& parts, const TemplateItem* dot) {
    for (const auto& part : parts) {
      if (part->kind == Part::Kind::kText) {
        out_ += part->text;
        continue;
      }
      const auto item = item_of(part->pipeline, dot);
      if (part->kind == Part::Kind::kValue)
        out_ += template_text(item);
      else if (!is_true(item))
        render(part->otherwise, dot);
      else
        render(part->then, part->kind == Part::Kind::kWith ? &item : dot);
    }
  }

  std::string take() { return std::move(out_); }

 private:
  TemplateItem item_of(const Pipeline& pipeline, const TemplateItem* dot) const {
    std::optional<TemplateItem> piped;
    for (const auto& command : pipeline) {
      TemplateItems items;
      for (const auto& operand : command.operands) items.push_back(item_of(operand, dot));
      if (piped) items.push_back(*std::move(piped));
      piped = command.function == nullptr ? items.front() : command.function->call(items);
    }
    return *std::move(piped);
  }

  TemplateItem item_of(const Operand& operand, const TemplateItem* dot) const {
    switch (operand.kind) {
      case Operand::Kind::kValue:
        return values_.value;
      case Operand::Kind::kLabels:
        return all_labels();
      case Operand::Kind::kDot:
        return dot != nullptr ? *dot : TemplateItem(all_labels());
      case Operand::Kind::kPipeline:
        return item_of(*operand.inner, dot);
      case Operand::Kind::kConstant:
        return operand.constant;
      case Operand::Kind::kLabel:
        break;
    }
    if (operand.label == kMetricLabel) return std::string(values_.metric);
    const auto found = values_.labels.find(operand.label);
    return found == values_.labels.end() ? std::string() : found->second;
  }

  Labels all_labels() const {
    auto labels = values_.labels;
    if (!values_.metric.empty()) labels.emplace(kMetricLabel, values_.metric);
    return labels;
  }

  static constexpr const char* kMetricLabel = "__name__";

  const TemplateValues& values_;
  std::string out_;
};

Result<Template> Template::parse(std::string_view text) {
  Template made;
  ETCDMON_TRY(made.parts_, Reader(text).run());
  return made;
}

std::string Template::render(const TemplateValues& values) const {
  // Most texts are plain.
  if (parts_.size() == 1 && parts_[0]->kind == Part::Kind::kText) return parts_[0]->text;
  Renderer renderer(values);
  renderer.render(parts_, nullptr);
  return renderer.take();
}

}  // namespace etcdmon::promql
