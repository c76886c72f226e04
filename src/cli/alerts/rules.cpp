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
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_client.hpp"
#include "config/suggest.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

const Usage& rules_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor rules list|show NAME...|docs|test FILE... [flags]",
      .about =
          "list: prints every rule of a running monitor with its state, its worst value, the "
          "threshold, and whether its data is\navailable.\nshow: prints the runbook of an alert: "
          "its meaning and the next steps. Works without a monitor.\ndocs: prints all built-in "
          "rules with their defaults, as Markdown. Works without a monitor.\ntest: runs unit tests "
          "for rules, from the same files as `promtool test rules`. Does not need a monitor, etcd "
          "or\na configuration.\n\nExit code 0: done, or all tests passed; 1: failed; 2: invalid "
          "flags, arguments or files.",
      .examples =
          "  etcd-monitor rules list --cluster=prod\n"
          "  etcd-monitor rules show QuorumLost --distribution=kubeadm\n"
          "  etcd-monitor rules docs\n"
          "  etcd-monitor rules test tests/*.yml\n"
          "  etcd-monitor rules test own_rules.yml -w json\n",
      .words = {"list", "show", "docs", "test"},
      .settings = {"API server"}};
  return kUsage;
}

config::FlagSpec distribution_flag() {
  return {"distribution", "name", "show: how etcd is run, for the commands in the runbook.", "", "",
          "Rules"};
}

std::string number_in(const json& rule, const char* name) {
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

int list(const StartUp& start) {
  const auto monitor = MonitorClient::from(start.loaded, start.request.environment);
  if (!monitor) return report_failure(monitor.error());
  const auto* cluster = start.loaded.flags.last("cluster");
  const auto answer = monitor->get(
      cluster != nullptr ? "/api/v1/rules?cluster=" + url_escape(*cluster) : "/api/v1/rules");
  if (!answer) return report_failure(answer.error());
  if (wants_json(start.loaded.flags)) {
    fmt::print("{}\n", answer->dump(2));
    return kOk;
  }
  std::vector<std::vector<std::string>> rows = {
      {"CLUSTER", "RULE", "STATE", "VALUE", "THRESHOLD", "SUBJECT", "DATA"}};
  std::string faults;
  for (const auto& rule : answer->value("rules", json::array())) {
    const auto name =
        json_text_of(rule, "name") + (json_text_of(rule, "kind") == "own" ? " (custom)" : "");
    rows.push_back({json_text_of(rule, "cluster"), name, json_text_of(rule, "state"),
                    number_in(rule, "value"), number_in(rule, "threshold"),
                    json_text_of(rule, "subject"), data_of(rule)});
    if (const auto fault = json_text_of(rule, "fault"); !fault.empty())
      faults += fmt::format("{}: {}\n", name, fault);
  }
  fmt::print("{}{}", columns(rows), faults.empty() ? "" : "\n" + faults);
  return kOk;
}

// Without settings, so that a test does not depend on a configuration file.
int run_test(const std::vector<std::string>& arguments) {
  const auto [flags, exit] = start_without_settings(
      arguments, rules_usage(), {output_flag("Rules")}, true, &check_output_flag);
  if (!flags) return exit;
  if (flags->arguments.empty())
    return report_flag_issues({{{"etcd-monitor rules test", 0}, {}, "specify at least one file"}},
                              {});
  return test_rules(flags->arguments, wants_json(*flags));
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

int show(const std::vector<std::string>& arguments) {
  const auto [given, exit] =
      start_without_settings(arguments, rules_usage(), {distribution_flag(), output_flag("Rules")},
                             true, &check_output_flag);
  if (!given) return exit;
  const auto& flags = *given;
  const auto& names = flags.arguments;
  std::string wrong;
  const auto* const wanted = flags.last("distribution");
  const auto& run_by = distribution::find(wanted == nullptr ? "" : *wanted);
  if (wanted != nullptr && run_by.name.empty())
    wrong += fmt::format("--distribution: {}\n", distribution::describe_unknown(*wanted));
  if (names.empty()) wrong += "specify an alert, for example: etcd-monitor rules show QuorumLost\n";
  std::vector<std::string> known;
  for (const auto& page : alert::runbooks()) known.emplace_back(page.name);
  for (const auto& alias : alert::aliases()) known.emplace_back(alias.name);
  for (const auto& name : names) {
    if (!pages_of(name).empty()) continue;
    const auto meant = config::closest(name, known);
    wrong += fmt::format("unknown runbook \"{}\"; {}\n", name,
                         meant.empty() ? "`etcd-monitor rules docs` lists all rules"
                                       : fmt::format("did you mean {}?", meant));
  }
  if (!wrong.empty()) {
    fmt::print(stderr, "{}", wrong);
    return kUsage;
  }
  json all = json::array();
  for (const auto& name : names) {
    for (const auto* page : pages_of(name)) {
      const auto text = alert::runbook_for(*page, run_by);
      all.push_back({{"rule", page->name}, {"markdown", text}});
      if (!wants_json(flags)) fmt::print("{}\n", text);
    }
  }
  if (wants_json(flags)) print_as_json({{"runbooks", all}});
  return kOk;
}

}  // namespace

int run_rules(const std::vector<std::string>& arguments) {
  const bool helps = asks_for_help(arguments);
  if (!helps && !arguments.empty() && arguments[0] == "test")
    return run_test({arguments.begin() + 1, arguments.end()});
  if (!helps && !arguments.empty() && arguments[0] == "show")
    return show({arguments.begin() + 1, arguments.end()});
  if (!helps && arguments == std::vector<std::string>{"docs"}) {
    fmt::print("{}\n{}", alert::rule_table(), alert::precedence_table());
    return kOk;
  }
  std::vector known{output_flag("Rules")};
  if (helps) known.push_back(distribution_flag());
  known.push_back({"cluster", "name", "list: only this cluster.", "", "", "Rules"});
  for (auto& flag : monitor_client_flags()) known.push_back(std::move(flag));
  auto [start, exit] =
      start_up(arguments, rules_usage(), std::move(known), true, &check_output_flag);
  if (!start) return exit;
  if (start->loaded.flags.arguments == std::vector<std::string>{"list"}) return list(*start);
  return report_subcommand("rules", start->loaded.flags.arguments,
                           {"list", "show NAME...", "docs", "test FILE..."});
}

}  // namespace etcdmon::cli
