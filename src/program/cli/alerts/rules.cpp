// `rules`: lists the rules of a running monitor, prints runbooks and tables of all built-in rules,
// and runs unit tests of rules.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "alert/rules/rule.hpp"
#include "alert/rules/scenario/run.hpp"
#include "alert/rules/scenario/test_file.hpp"
#include "alert/words/runbooks/rule_tables.hpp"
#include "alert/words/runbooks/runbooks.hpp"
#include "app/named_files.hpp"
#include "base/units.hpp"
#include "cli/alerts/scenario/built_in_rules.hpp"
#include "cli/command/command.hpp"
#include "cli/command/options.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "config/loader.hpp"
#include "config/suggest.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using alert::scenario::Difference;
using alert::scenario::TestFile;
using nlohmann::json;

struct Tested {
  Issues issues;
  std::size_t cases = 0;
  std::vector<Difference> differences;
};

std::vector<alert::UserRulePtr> rules_of(const TestFile& file, const std::filesystem::path& folder,
                                         Issues& issues) {
  std::vector<alert::UserRulePtr> rules;
  for (const auto& written : file.rule_files) {
    const auto files = app::files_named((folder / written).string());
    if (files.empty()) issues.push_back({{written, 0}, {}, "the file does not exist"});
    for (const auto& name : files) {
      const auto text = config::read_file(name);
      if (!text) {
        issues.push_back({{name, 0}, {}, text.error().message});
        continue;
      }
      auto read = alert::parse_rule_file(*text, name, promql::Retention::kUnlimited);
      issues.insert(issues.end(), read.issues.begin(), read.issues.end());
      for (auto& rule : read.rules) {
        std::vector<alert::UserRuleFault> faults;
        if (auto made =
                alert::UserRule::make(std::move(rule), faults, promql::Retention::kUnlimited))
          rules.push_back(std::move(made));
      }
    }
  }
  return rules;
}

Tested tested(const std::string& name) {
  Tested out;
  const auto text = config::read_file(name);
  if (!text) {
    out.issues.push_back({{name, 0}, {}, text.error().message});
    return out;
  }
  auto file = alert::scenario::parse_test_file(*text, name);
  out.issues = std::move(file.issues);
  const auto rules = rules_of(file, std::filesystem::path(name).parent_path(), out.issues);
  if (!out.issues.empty()) return out;
  for (auto& test : file.tests) {
    out.cases += test.alerts.size() + test.expressions.size();
    auto built_in = scenario::take_built_in(test, rules);
    auto found = alert::scenario::run(test, file.evaluation_interval, rules);
    std::ranges::move(found, std::back_inserter(out.differences));
    found = scenario::run_built_in(test, file.evaluation_interval, std::move(built_in));
    std::ranges::move(found, std::back_inserter(out.differences));
  }
  return out;
}

std::string moment(promql::Millis at) {
  return format_duration(std::chrono::milliseconds(at));
}

std::string indented(std::string text) {
  for (auto at = text.find('\n'); at != std::string::npos; at = text.find('\n', at + 1))
    text.insert(at + 1, "    ");
  return text;
}

void print(const std::string& name, const Tested& result) {
  print_issues(result.issues);
  if (!result.issues.empty()) return;
  const auto* const cases = result.cases == 1 ? "case" : "cases";
  if (result.differences.empty()) {
    fmt::print("{}: {} {} passed\n", name, result.cases, cases);
    return;
  }
  fmt::print("{}: {} of {} {} failed\n", name, result.differences.size(), result.cases, cases);
  for (const auto& difference : result.differences) {
    fmt::print("  {}, at {}, {}\n", difference.test, moment(difference.at), difference.about);
    for (const auto& line : difference.lines) fmt::print("    {}\n", indented(line));
  }
}

json to_json(const std::string& name, const Tested& result) {
  json issues = json::array();
  for (const auto& issue : result.issues) issues.push_back(config::to_string(issue));
  json differences = json::array();
  for (const auto& difference : result.differences) {
    differences.push_back({{"test", difference.test},
                           {"at", moment(difference.at)},
                           {"about", difference.about},
                           {"lines", difference.lines}});
  }
  return {{"file", name},
          {"cases", result.cases},
          {"issues", std::move(issues)},
          {"differences", std::move(differences)}};
}

// Prints the differences. Returns kFailed if there are any, and kUsage if a file cannot be used.
Result<Exit> test_rules(const PrintOptions& options) {
  const bool as_json = options.output.is_json();
  auto exit = Exit::kOk;
  json all = json::array();
  for (const auto& name : options.arguments) {
    const auto result = tested(name);
    if (!result.issues.empty())
      exit = Exit::kUsage;
    else if (!result.differences.empty())
      exit = std::max(exit, Exit::kFailed);
    if (as_json)
      all.push_back(to_json(name, result));
    else
      print(name, result);
  }
  if (as_json)
    fmt::print("{}\n", json{{"files", all}}.dump(2, ' ', false, json::error_handler_t::replace));
  return exit;
}

struct RuleListOptions : QueryOptions {
  ClusterFlag cluster{*this};
};

struct RunbookOptions : PrintOptions {
  Flag<const distribution::Distribution*> run_by{
      *this,
      {"distribution", "name", "How etcd is run, for the commands in the runbook."},
      known_distribution};
};

std::string rule_number(openapi::Number value, const std::string& unit) {
  if (!value) return "-";
  return alert::to_text(unit == "seconds"      ? alert::Unit::kSeconds
                        : unit == "percent"    ? alert::Unit::kPercent
                        : unit == "per_second" ? alert::Unit::kPerSecond
                                               : alert::Unit::kNone,
                        *value);
}

std::string data_of(const openapi::Rule& rule) {
  if (rule.state == "off") return "-";
  if (!rule.missing.empty()) return fmt::format("no {}", fmt::join(rule.missing, ", "));
  if (!rule.no_data_because.empty()) return rule.no_data_because;
  return !rule.has_data ? "-" : *rule.has_data ? "yes" : "none";
}

Result<Exit> list_rules(const MonitorClient& monitor, const RuleListOptions& options) {
  ETCDMON_TRY(const auto answer,
              monitor.get<openapi::Rules>(with_parameters("/api/v1/rules", {&options.cluster})));
  std::vector<std::vector<std::string>> rows = {
      {"CLUSTER", "RULE", "STATE", "VALUE", "THRESHOLD", "SUBJECT", "DATA"}};
  std::string faults;
  for (const auto& rule : answer.rules) {
    const auto name = rule.name + (rule.kind == "own" ? " (custom)" : "");
    rows.push_back({rule.cluster, name, rule.state, rule_number(rule.value, rule.unit),
                    rule_number(rule.threshold, rule.unit), rule.subject, data_of(rule)});
    if (!rule.fault.empty()) faults += fmt::format("{}: {}\n", name, rule.fault);
  }
  return print_answer(options.output, answer.document(),
                      columns(rows) + (faults.empty() ? "" : "\n" + faults));
}

// The runbook of this name, or those of all rules that the name stands for.
std::vector<const alert::Runbook*> pages_of(std::string_view name) {
  std::vector<const alert::Runbook*> pages;
  for (const auto& [alias, rule] : alert::aliases()) {
    if (alias == name) pages.push_back(alert::find_runbook(rule));
  }
  if (const auto* page = alert::find_runbook(name)) pages.push_back(page);
  return pages;
}

Result<Exit> show_runbooks(const RunbookOptions& options) {
  const auto& names = options.arguments;
  const auto& run_by = *options.run_by.value_or(&distribution::unknown());
  std::vector<std::string> known;
  for (const auto& page : alert::runbooks()) known.emplace_back(page.name);
  for (const auto& alias : alert::aliases()) known.emplace_back(alias.name);
  for (const auto& name : names) {
    if (!pages_of(name).empty()) continue;
    const auto meant = config::closest(name, known);
    return usage_error("unknown runbook \"{}\"; {}", name,
                       meant.empty() ? "`etcd-monitor rules docs` lists all rules"
                                     : fmt::format("did you mean {}?", meant));
  }
  json all = json::array();
  for (const auto& name : names) {
    for (const auto* page : pages_of(name)) {
      const auto text = alert::runbook_for(*page, run_by);
      all.push_back({{"rule", page->name}, {"markdown", text}});
      if (!options.output.is_json()) fmt::print("{}\n", text);
    }
  }
  if (options.output.is_json()) print_as_json({{"runbooks", all}});
  return Exit::kOk;
}

Result<Exit> print_rule_tables(const Options&) {
  fmt::print("{}\n{}", alert::rule_table(), alert::precedence_table());
  return Exit::kOk;
}

}  // namespace

Command rules_command() {
  return {
      .name = "rules",
      .summary = "list rules, print runbooks, test your own rules",
      .notes =
          "Only `rules list` needs a monitor and a configuration.\n\nExit code 0: done, or all "
          "tests passed; 1: failed; 2: invalid flags, arguments or files.",
      .examples =
          "  etcd-monitor rules list --cluster=prod\n"
          "  etcd-monitor rules show QuorumLost --distribution=kubeadm\n"
          "  etcd-monitor rules docs\n"
          "  etcd-monitor rules test tests/*.yml\n"
          "  etcd-monitor rules test own_rules.yml -o json\n",
      .subcommands = {
          {"list", "",
           "print each rule's state, worst value and threshold, and whether it has data",
           on_monitor(list_rules)},
          {"show", "NAME...", "print the runbook of an alert: its meaning and the next steps",
           show_runbooks},
          {"docs", "", "print all built-in rules with their defaults, as Markdown",
           print_rule_tables},
          {"test", "FILE...",
           "run unit tests for rules, from the same files as `promtool test rules`", test_rules}}};
}

}  // namespace etcdmon::cli
