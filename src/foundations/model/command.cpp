#include "model/command.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>

#include <boost/algorithm/string/split.hpp>
#include <fmt/format.h>

#include "base/key_argument.hpp"
#include "base/shell_word.hpp"

namespace etcdmon::model {

namespace {

constexpr unsigned kReads = 1;
constexpr unsigned kRoot = 2;
constexpr unsigned kEachEndpoint = 4;
constexpr unsigned kOfOneCluster = 8;

constexpr VerbDefinition define_verb(CommandFamily family, std::string_view words,
                                     unsigned traits) {
  const auto has = [traits](unsigned trait) { return (traits & trait) != 0; };
  return {family, words, has(kReads), has(kRoot), has(kEachEndpoint), has(kOfOneCluster)};
}

constexpr std::array kVerbs{
#define ETCDMON_VERB(name, family, words, traits) define_verb(CommandFamily::family, words, traits),
#include "model/verbs.def"
};

Argument in_form(Argument::Form form, Argument argument) {
  argument.form = form;
  return argument;
}

// What follows `first` in `words`; nullopt: they begin otherwise.
std::optional<std::string_view> words_after(std::string_view first, std::string_view words) {
  if (first.empty()) return words;
  if (words == first) return std::string_view();
  if (!words.starts_with(first) || words[first.size()] != ' ') return std::nullopt;
  return words.substr(first.size() + 1);
}

}  // namespace

const VerbDefinition& definition_of(Verb verb) {
  return kVerbs.at(static_cast<std::size_t>(verb));
}

Argument flag(std::string_view name, std::string value) {
  Argument argument(std::move(value));
  argument.flag = name;
  return argument;
}

Argument key_word(std::string key) {
  return in_form(Argument::Form::kKey, std::move(key));
}

Argument shell_text(std::string text) {
  return in_form(Argument::Form::kShell, std::move(text));
}

const Argument* find_flag(const Arguments& arguments, std::string_view name) {
  const auto found = std::ranges::find(arguments, name, &Argument::flag);
  return found == arguments.end() ? nullptr : &*found;
}

std::string to_text(const Arguments& arguments) {
  using enum Argument::Form;
  std::string text;
  for (const auto& [name, value, form] : arguments) {
    text += name.empty() ? " " : fmt::format(" --{}=", name);
    text += form == kShell ? value : form == kKey ? key_argument(value) : shell_word(value);
  }
  return text;
}

Command parse_command(std::string_view words) {
  const auto of_ctl = words_after("ctl", words);
  Command command;
  auto rest = words;
  for (std::size_t i = 0; i < kVerbs.size(); ++i) {
    if ((kVerbs.at(i).family == CommandFamily::kCtl) != of_ctl.has_value()) continue;
    const auto after = words_after(kVerbs.at(i).words, of_ctl.value_or(words));
    if (!after || after->size() >= rest.size()) continue;
    command.verb = static_cast<Verb>(i);
    rest = *after;
  }
  std::vector<std::string> parts;
  if (!rest.empty()) boost::algorithm::split(parts, rest, [](char c) { return c == ' '; });
  for (const auto& part : parts) {
    const auto equals = part.find('=');
    command.arguments.push_back(
        part.starts_with("--") && equals != std::string::npos
            ? in_form(Argument::Form::kShell,
                      flag(part.substr(2, equals - 2), part.substr(equals + 1)))
            : shell_text(part));
  }
  return command;
}

}  // namespace etcdmon::model
