// `rules`: lists the rules of a running monitor, prints runbooks and tables of all built-in rules,
// and runs unit tests of rules.
#include <algorithm>
#include <cstdio>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/rule.hpp"
#include "alert/rule_tables.hpp"
#include "alert/runbooks.hpp"
#include "base/printable_text.hpp"
#include "cli/command.hpp"
#include "cli/detail/alerts_subcommands.hpp"
#include "cli/detail/monitor_client.hpp"
#include "cli/detail/rules_test_command.hpp"
#include "cli/start_up.hpp"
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
          "of "
          "rules, from the same files as `promtool test rules`. Works without a monitor, etcd "
          "and\nconfiguration.\n\nExit code 0: done, or all tests passed; 1: failed; 2: invalid "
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

std::vector<config::FlagSpec> rules_flags() {
  return {{"w", "format", "Output format: simple or json.", "simple", "", "Rules"},
          {"write-out", "format", "Same as -w.", "simple", "", "Rules"}};
}

std::vector<config::Issue> check_rules_flags(const config::ParsedFlags& flags) {
  std::vector<config::Issue> issues;
  for (const auto* name : {"w", "write-out"}) {
    const auto* value = flags.last(name);
    if (value == nullptr || *value == "json" || *value == "simple") continue;
    issues.push_back({{fmt::format("--{}", name), 0},
                      {},
                      fmt::format("unknown format \"{}\"; use simple or json", *value)});
  }
  return issues;
}

std::string rule_text(const json& object, const char* name) {
  const auto text = object.value(name, json());
  return text.is_string() ? printable_line(text.get<std::string>()) : std::string();
}

std::string number_in(const json& rule, const char* name) {
  const auto value = rule.value(name, json());
  if (!value.is_number()) return "-";
  const auto unit = rule_text(rule, "unit");
  return alert::to_text(unit == "seconds"      ? alert::Unit::kSeconds
                        : unit == "percent"    ? alert::Unit::kPercent
                        : unit == "per_second" ? alert::Unit::kPerSecond
                                               : alert::Unit::kNone,
                        value.get<double>());
}

std::string data_of(const json& rule) {
  if (rule_text(rule, "state") == "off") return "-";
  std::string missing;
  for (const auto& metric : rule.value("missing", json::array())) {
    missing += missing.empty() ? "no " : ", ";
    missing += metric.get<std::string>();
  }
  if (!missing.empty()) return missing;
  auto because = rule_text(rule, "no_data_because");
  if (!because.empty()) return because;
  return rule.value("has_data", true) ? "yes" : "none";
}

int list(const StartUp& start) {
  const auto fail = [](const Error& error) {
    fmt::print(stderr, "etcd-monitor rules: {}\n", error.message);
    return error.code == ErrorCode::kInvalidArgument ? kUsage : kUnhealthy;
  };
  const auto monitor = MonitorClient::from(start.loaded, start.request.environment);
  if (!monitor) return fail(monitor.error());
  const auto* cluster = start.loaded.flags.last("cluster");
  const auto answer = monitor->get(
      cluster != nullptr ? "/api/v1/rules?cluster=" + url_escape(*cluster) : "/api/v1/rules");
  if (!answer) return fail(answer.error());
  if (wants_json(start.loaded.flags)) {
    fmt::print("{}\n", answer->dump(2));
    return kOk;
  }
  std::vector<std::vector<std::string>> rows = {
      {"CLUSTER", "RULE", "STATE", "VALUE", "THRESHOLD", "OF", "DATA"}};
  std::string faults;
  for (const auto& rule : answer->value("rules", json::array())) {
    const auto name = rule_text(rule, "name") + (rule_text(rule, "kind") == "own" ? " (own)" : "");
    rows.push_back({rule_text(rule, "cluster"), name, rule_text(rule, "state"),
                    number_in(rule, "value"), number_in(rule, "threshold"),
                    rule_text(rule, "subject"), data_of(rule)});
    if (const auto fault = rule_text(rule, "fault"); !fault.empty())
      faults += fmt::format("{}: {}\n", name, fault);
  }
  fmt::print("{}{}", columns(rows), faults.empty() ? "" : "\n" + faults);
  return kOk;
}

// Without settings, so that a test does not depend on a configuration file.
int run_test(std::span<const std::string> arguments) {
  const auto flags = config::parse_flags(rules_flags(), arguments);
  auto issues = flags.issues;
  for (auto& issue : check_rules_flags(flags)) issues.push_back(std::move(issue));
  if (issues.empty() && flags.arguments.empty())
    issues.push_back({{"etcd-monitor rules test", 0}, {}, "name at least one file"});
  if (issues.empty()) return test_rules(flags.arguments, wants_json(flags));
  fmt::print(stderr, "{}", config::to_string(issues));
  return kUsage;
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

int show(std::span<const std::string> arguments) {
  const std::vector<config::FlagSpec> own{{"distribution", "name", "", "", "", ""}};
  const auto flags = config::parse_flags(own, arguments);
  const auto& names = flags.arguments;
  auto wrong = config::to_string(flags.issues);
  const auto* const wanted = flags.last("distribution");
  const auto& run_by = distribution::find(wanted == nullptr ? "" : *wanted);
  if (wanted != nullptr && run_by.name.empty())
    wrong += fmt::format("--distribution: {}\n", distribution::describe_unknown(*wanted));
  if (names.empty()) wrong += "name an alert: etcd-monitor rules show QuorumLost\n";
  std::vector<std::string> known;
  for (const auto& page : alert::runbooks()) known.emplace_back(page.name);
  for (const auto& alias : alert::aliases()) known.emplace_back(alias.name);
  for (const auto& name : names) {
    if (!pages_of(name).empty()) continue;
    const auto meant = config::closest(name, known);
    wrong += fmt::format(
        "unknown runbook \"{}\"; {}", name,
        meant.empty() ? "README lists all of them" : fmt::format("did you mean {}?", meant));
  }
  if (!wrong.empty()) {
    fmt::print(stderr, "{}", wrong);
    return kUsage;
  }
  for (const auto& name : names) {
    for (const auto* page : pages_of(name)) fmt::print("{}\n", alert::runbook_for(*page, run_by));
  }
  return kOk;
}

}  // namespace

int run_rules(const std::vector<std::string>& arguments) {
  const auto asks = [](const std::string& word) { return word == "--help" || word == "-help"; };
  const bool helps = std::ranges::any_of(arguments, asks);
  if (!helps && !arguments.empty() && arguments[0] == "test")
    return run_test(std::span(arguments).subspan(1));
  if (!helps && !arguments.empty() && arguments[0] == "show")
    return show(std::span(arguments).subspan(1));
  if (!helps && arguments == std::vector<std::string>{"docs"}) {
    fmt::print("{}\n{}", alert::rule_table(), alert::precedence_table());
    return kOk;
  }
  auto known = rules_flags();
  known.push_back({"cluster", "name", "list: only this cluster.", "", "", "Rules"});
  for (auto& flag : monitor_client_flags()) known.push_back(std::move(flag));
  auto [start, exit] =
      start_up(arguments, rules_usage(), std::move(known), true, check_rules_flags);
  if (!start) return exit;
  if (start->loaded.flags.arguments == std::vector<std::string>{"list"}) return list(*start);
  return report_subcommand("rules", start->loaded.flags.arguments,
                           {"list", "show NAME...", "docs", "test FILE..."});
}

}  // namespace etcdmon::cli
