// The interface of the newest release: its commands, flags, configuration keys, API operations and
// metrics still exist.
#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/metrics/prometheus.hpp"
#include "api/testing/views.hpp"
#include "e2e/released.hpp"
#include "e2e/released_schema.hpp"
#include "kit/closed_port.hpp"
#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"
#include "model/counters.hpp"

namespace etcdmon::released {
namespace {

using kit::Monitor;
using testing::IsEmpty;
using Names = std::set<std::string>;

std::string output_of(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), kit::monitor_binary());
  return kit::run_checked(std::move(arguments));
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(std::move(line));
  return lines;
}

// All matches of the pattern's first group.
Names found_in(const std::string& text, const std::string& pattern) {
  Names names;
  const std::regex regex(pattern);
  for (const auto& line : lines_of(text)) {
    if (std::smatch match; std::regex_search(line, match, regex)) names.insert(match[1]);
  }
  return names;
}

Names without(Names names, const Names& others) {
  std::erase_if(names, [&](const std::string& name) { return others.contains(name); });
  return names;
}

std::vector<std::string> words_of(const std::string& command) {
  std::vector<std::string> words;
  std::istringstream in(command);
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

// A flag and its description share a line. Returns the flag alone.
std::string without_description(const std::string& line) {
  static const std::regex kFlag("  (--[a-z0-9-]+)(?:, -[a-zA-Z])?( <[^ ]+>)?(?: .*)?");
  std::smatch match;
  return std::regex_match(line, match, kFlag) ? "  " + match.str(1) + match.str(2) : line;
}

// Adds the flags that a line such as "Shared flags: Server, --api-port." stands for.
void add_shared_flags(std::string& help, const std::string& shared) {
  constexpr std::string_view kStart = "\nShared flags:";
  const auto start = help.find(kStart);
  if (start == std::string::npos) return;
  auto names = help.substr(start + kStart.size());
  std::ranges::replace(names, '\n', ' ');
  std::ranges::replace(names, '.', ',');
  std::string group;
  for (const auto& line : lines_of(shared)) {
    if (line.ends_with(':')) group = line.substr(0, line.size() - 1);
    if (!line.starts_with("  --")) continue;
    for (const auto& name : {group, words_of(line).front()}) {
      if (names.find(fmt::format(" {},", name)) != std::string::npos) help += line + "\n";
    }
  }
}

class ReleasedInterface : public ReleaseTest {
 protected:
  // What `etcd-monitor help` printed, by command; "" is the program itself.
  static std::map<std::string, std::string> help_texts() {
    std::map<std::string, std::string> texts = {{"", text("commands.txt") + text("flags.txt")}};
    std::string command;
    for (const auto& line : lines_of(text("help-commands.txt"))) {
      if (line.starts_with("## ") || line.starts_with("### ")) {
        command = line.substr(line.find(' ') + 1);
      } else {
        texts[command] += without_description(line) + "\n";
      }
    }
    if (const auto shared = texts.extract("Shared flags")) {
      for (auto& [name, each] : texts) add_shared_flags(each, shared.mapped());
    }
    return texts;
  }
  // Without the commands of `ctl`, which have a parser and a help of their own.
  static std::map<std::string, std::string> own_help_texts() {
    auto texts = help_texts();
    std::erase_if(texts, [](const auto& each) {
      return each.first.starts_with("ctl ") || each.first == "demo ctl";
    });
    return texts;
  }
};

// Commands, subcommands, and workloads of the benchmark: the first column of the lists before the
// examples.
Names listed_commands(const std::string& help) {
  return found_in(help.substr(0, help.find("\nExamples:")),
                  "^  ([a-z][a-z-]*( [a-z][a-z-]*)*)(  | [^a-z])");
}

TEST_P(ReleasedInterface, HasEveryCommand) {
  for (const auto& [command, help] : own_help_texts()) {
    auto arguments = words_of(command.empty() ? "help" : "help " + command + " --help-all");
    const auto missing =
        without(listed_commands(help), listed_commands(output_of(std::move(arguments))));
    EXPECT_THAT(missing, IsEmpty()) << "missing in: etcd-monitor help " << command;
  }
}

TEST_P(ReleasedInterface, IsInTheReference) {
  const auto reference = output_of({"--help-all"});
  auto today = found_in(reference, "^ +(?:-[a-zA-Z], )?(--[a-z0-9-]+)");
  // These follow the description of the flag that they stand for.
  if (reference.find("Also -w, --write-out.") != std::string::npos)
    today.insert({"--w", "--write-out"});
  if (reference.find("Also --reason.") != std::string::npos) today.insert("--reason");
  // docs/reference/cli.md lists this name of --output once, for all commands.
  const auto refused = kit::run_command({kit::monitor_binary(), "report", "--format=pdf"});
  if (refused.err.find("unknown format") != std::string::npos) today.insert("--format");
  for (const auto& [command, help] : help_texts()) {
    EXPECT_THAT(without(found_in(help, "^  (--[a-z0-9-]+)"), today), IsEmpty()) << command;
    if (command.empty()) continue;
    EXPECT_NE(reference.find("# " + command + "\n"), std::string::npos) << command;
  }
}

// Arguments by flag, with the value x.
using Flags = std::map<std::string, std::string>;

Flags flags_in(const std::string& help) {
  Flags flags;
  for (const auto& flag : found_in(help, "^  (--[a-z-]+)$")) {
    if (!flag.starts_with("--help") && flag != "--version") flags[flag] = flag;
  }
  for (const auto& flag : found_in(help, "^  (--[a-z-]+) <.*>$"))
    flags[flag] = flag + (flag == "--config" ? "=/dev/null" : "=x");
  return flags;
}

// A flag that no release has keeps the program from starting.
Flags unknown_flags(const std::string& name, Flags flags) {
  if (flags.empty()) return flags;
  auto command = words_of(name);
  command.insert(command.begin(), kit::monitor_binary());
  for (const auto& [flag, argument] : flags) command.push_back(argument);
  command.emplace_back("--no-such-flag");
  const auto unknown =
      found_in(kit::run_command(std::move(command)).err, "(--[a-z-]+): unknown flag");
  if (unknown.contains("--no-such-flag"))
    std::erase_if(flags, [&](const auto& flag) { return !unknown.contains(flag.first); });
  return flags;
}

TEST_P(ReleasedInterface, AcceptsEveryFlag) {
  for (const auto& [command, help] : own_help_texts()) {
    auto missing = unknown_flags(command, flags_in(help));
    // Some flags belong to one subcommand ("list: prints ..."), and some exclude each other.
    for (const auto& subcommand : found_in(help, "^([a-z]+): "))
      missing = unknown_flags(fmt::format("{} {}", command, subcommand), std::move(missing));
    std::erase_if(missing,
                  [&](const auto& flag) { return unknown_flags(command, {flag}).empty(); });
    EXPECT_THAT(missing, IsEmpty()) << "etcd-monitor " << command;
  }
  EXPECT_THAT(output_of({"--version"}), testing::StartsWith("etcd-monitor "));
}

// Flags and environment variables of each configuration key, from the tables of `config docs`.
Names names_of_keys(const std::string& docs) {
  Names names;
  std::string section;
  const std::regex name("--[a-z-]+|ETCD_MONITOR_[A-Z_]+");
  for (const auto& line : lines_of(docs)) {
    if (line.starts_with("## ")) section = line.substr(3);
    if (!line.starts_with("| `")) continue;
    const auto key = line.substr(2, line.find('`', 3) - 1);
    for (std::sregex_iterator at(line.begin(), line.end(), name), end; at != end; ++at)
      names.insert(fmt::format("{} {} {}", section, key, at->str()));
  }
  return names;
}

TEST_P(ReleasedInterface, AcceptsEveryConfigurationKey) {
  const auto recorded = json("config-schema.json");
  const auto today = nlohmann::json::parse(output_of({"config", "schema"}));
  SchemaComparison comparison(recorded, today);
  for (const auto& name : lines_of(text("changed-defaults.txt")))
    comparison.allow_new_default(name);
  comparison.compare(recorded, today, Direction::kAccepted, "");
  EXPECT_THAT(comparison.differences(), IsEmpty());

  EXPECT_THAT(
      without(names_of_keys(text("config-docs.md")), names_of_keys(output_of({"config", "docs"}))),
      IsEmpty())
      << "flags and environment variables of keys";
  const auto checked = kit::run_command(
      {kit::monitor_binary(), "config", "check", "--config=" + path("config.yaml").string()});
  EXPECT_EQ(checked.status.code, 0) << checked.err;
}

TEST_P(ReleasedInterface, ServesEveryOperation) {
  const kit::ClosedPort nothing;
  const Monitor monitor({.flags = {"--endpoints=" + nothing.address()}});
  const auto recorded = json("openapi.json");
  const auto today = monitor.json("/openapi.json");
  SchemaComparison comparison(recorded, today);
  comparison.compare_operations();
  EXPECT_THAT(comparison.differences(), IsEmpty());
}

// The families about clusters, most of which have no samples without a cluster.
class FamilyList final : public api::ExpositionWriter {
 public:
  Names names;

 private:
  void begin_family() override {
    names.insert(fmt::format("{} {}", family().name, metrics::name_of(family().kind)));
  }
  void write(std::string_view, double) override {}
  void write(std::string_view, std::uint64_t) override {}
  void write(const std::string&, const metrics::Histogram::Snapshot&) override {}
};

model::ClusterViewPtr view_with_all_metrics() {
  auto view = api::test::example_view();
  view.backup.last = view.observation.at.wall;
  view.assessment.verdicts.emplace_back();
  view.metrics.totals.set(model::Metric::kErrorRatio, 0);
  view.metrics.db_quota = 1;
  view.changes = model::ChangeLogFacts{.lag = std::chrono::seconds(1),
                                       .lag_revisions = 1,
                                       .covered_from = view.observation.at.wall,
                                       .covered_until = view.observation.at.wall};
  static constexpr std::array kBounds{0.001};
  auto counters = std::make_shared<model::MemberCounters>();
  counters->totals.fill(1);
  counters->histograms.fill({.bounds = kBounds});
  counters->page_current_until = counters->host_current_until = view.observation.at.steady;
  view.members.front().counters = std::move(counters);
  for (const auto& metric : model::metric_definitions())
    view.members.front().values.set(metric.metric, 1);
  return api::test::shared(std::move(view));
}

TEST_P(ReleasedInterface, ServesEveryMetricFamily) {
  const kit::ClosedPort nothing;
  const kit::EtcdCluster cluster({.members = 1});
  const kit::TempDir dir;
  const auto config = dir.write("config.yaml", "alerts: {webhook: {enabled: true, url: \"http://" +
                                                   nothing.address() + "\"}}");
  const Monitor monitor({.flags = {"--endpoints=" + cluster.endpoint(0), "--config=" + config,
                                   "--storage-directory=" + dir.file("state")}});
  const api::ClusterExposition clusters({view_with_all_metrics()});
  FamilyList families;
  for (std::size_t i = 0; i < clusters.parts(); ++i) clusters.append(families, i);
  const auto recorded = without(found_in(text("metric-families.txt"), "(.+)"), families.names);
  // Objectives have values after the first evaluations.
  Names missing;
  kit::eventually([&] {
    missing = without(recorded, found_in(kit::fetch(monitor.url("/metrics")).body, "^# TYPE (.*)"));
    return missing.empty();
  });
  EXPECT_THAT(missing, IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedInterface, testing::ValuesIn(versions_with("flags.txt")),
                         VersionName());

}  // namespace
}  // namespace etcdmon::released
