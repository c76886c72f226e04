// `rules`: lists the rules of a running monitor, prints runbooks and tables of all built-in rules,
// and runs unit tests of rules.
#include <algorithm>
#include <cstdio>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/rule.hpp"
#include "alert/rule_tables.hpp"
#include "alert/runbooks.hpp"
#include "cli/alerts/rules_test_command.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "config/suggest.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

struct RuleListOptions : QueryOptions {
  ClusterFlag cluster{*this};
};

struct RunbookOptions : PrintOptions {
  Flag<const distribution::Distribution*> run_by{
      *this,
      {"distribution", "name", "How etcd is run, for the commands in the runbook."},
      known_distribution};
};

std::string rule_number(const json& rule, const char* name) {
  const auto value = rule.value(name, json());
  if (!value.is_number()) return "-";
  const auto unit = json_text_of(rule, "unit");
  return alert::to_text(unit == "seconds"      ? alert::Unit::kSeconds
                        : unit == "percent"    ? alert::Unit::kPercent
                        : unit == "per_second" ? alert::Unit::kPerSecond
                                               : alert::Unit::kNone,
                        value.get<double>());
}

std::string data_of(const json& rule) {
  if (json_text_of(rule, "state") == "off") return "-";
  std::string missing;
  for (const auto& metric : rule.value("missing", json::array())) {
    missing += missing.empty() ? "no " : ", ";
    missing += metric.get<std::string>();
  }
  if (!missing.empty()) return missing;
  auto because = json_text_of(rule, "no_data_because");
  if (!because.empty()) return because;
  return rule.value("has_data", true) ? "yes" : "none";
}

Result<Exit> list_rules(const MonitorClient& monitor, const RuleListOptions& options) {
  ETCDMON_TRY(const auto answer, monitor.get(with_parameters("/api/v1/rules", {&options.cluster})));
  if (options.output.is_json()) {
    fmt::print("{}\n", answer.dump(2));
    return Exit::kOk;
  }
  std::vector<std::vector<std::string>> rows = {
      {"CLUSTER", "RULE", "STATE", "VALUE", "THRESHOLD", "SUBJECT", "DATA"}};
  std::string faults;
  for (const auto& rule : answer.value("rules", json::array())) {
    const auto name =
        json_text_of(rule, "name") + (json_text_of(rule, "kind") == "own" ? " (custom)" : "");
    rows.push_back({json_text_of(rule, "cluster"), name, json_text_of(rule, "state"),
                    rule_number(rule, "value"), rule_number(rule, "threshold"),
                    json_text_of(rule, "subject"), data_of(rule)});
    if (const auto fault = json_text_of(rule, "fault"); !fault.empty())
      faults += fmt::format("{}: {}\n", name, fault);
  }
  fmt::print("{}{}", columns(rows), faults.empty() ? "" : "\n" + faults);
  return Exit::kOk;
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
          "  etcd-monitor rules test own_rules.yml -w json\n",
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
