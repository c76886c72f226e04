// `demo`: starts three etcd members in a temporary folder, and the monitor.
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "app/daemon/process.hpp"
#include "app/demo/local_etcd.hpp"
#include "async/run_on.hpp"
#include "cli/command.hpp"
#include "cli/output.hpp"
#include "cli/start_up.hpp"

namespace etcdmon::cli {

namespace {

using std::chrono::steady_clock;

const Usage& demo_usage() {
  static const Usage kUsage{.line = "etcd-monitor demo [flags]",
                            .about =
                                "Starts three etcd members in a temporary folder and monitors "
                                "them. Prints the address of "
                                "the dashboard, and removes\neverything when it is stopped "
                                "(Ctrl-C). Needs etcd on PATH, or "
                                "its path in ETCD_BIN. Does not read ./config.yaml.",
                            .examples =
                                "  etcd-monitor demo\n"
                                "  etcd-monitor demo --members=5 --api-port=9090\n",
                            .settings = {"Monitoring", "Alert thresholds", "API server", "Storage",
                                         "Benchmark", "Logging"}};
  return kUsage;
}

std::vector<config::FlagSpec> demo_flags() {
  return {{"members", "number", "Number of members, 1 to 7.", "3", "", "Demo"},
          {"keep", "", "Keep the members' data and logs.", "false", "", "Demo"}};
}

// As it can be typed here; an installed program is on PATH.
std::string this_program() {
  std::error_code error;
  const auto path = std::filesystem::read_symlink("/proc/self/exe", error);
  if (error || path.string().starts_with("/usr/")) return "etcd-monitor";
  return std::filesystem::proximate(path, error).string();
}

// The address of the dashboard comes first: it shows the rest.
void print_suggestions(app::demo::LocalEtcd& etcd, const app::Daemon& daemon) {
  const auto last_pid = etcd.pid(etcd.size() - 1);
  auto text = fmt::format(
      "\nOpen  {0}/ui/\n\n"
      "It is the dashboard of {1} that runs here. Break a member, and see what the dashboard "
      "says:\n"
      "      kill -9 {2}       it dies\n"
      "      kill -STOP {2}    it hangs; kill -CONT {2} wakes it\n"
      "The same for a terminal and for programs:\n"
      "      {3} top --server={0}\n"
      "      curl -s {0}/api/v1/cluster/status\n"
      "Members:\n",
      daemon.api_url(), etcd.size() == 1 ? "an etcd member" : "an etcd cluster", last_pid,
      this_program());
  for (std::size_t i = 0; i < etcd.size(); ++i) {
    text += fmt::format("      {}  {}  pid {}\n", etcd.member(i).name, etcd.member(i).client_url,
                        etcd.pid(i));
  }
  print_notice(text + "Stop  Ctrl-C\n\n");
}

Task<> remove(std::unique_ptr<app::demo::LocalEtcd>& etcd) {
  co_await etcd->stop_all(std::chrono::seconds(2));
  etcd.reset();  // also removes its folder
}

int usage_error(std::string_view text) {
  fmt::print(stderr, "etcd-monitor demo: {}\n", text);
  return kUsage;
}

}  // namespace

int run_demo(const std::vector<std::string>& arguments) {
  // ./config.yaml may contain other clusters and channels, which must not be notified of the demo.
  std::vector<std::string> words{"--config=/dev/null"};
  words.insert(words.end(), arguments.begin(), arguments.end());
  auto [start, exit] = start_up(words, demo_usage(), demo_flags());
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  app::demo::LocalEtcd::Options options;
  if (const auto* members = flags.last("members")) {
    if (members->size() != 1 || (*members)[0] < '1' || (*members)[0] > '7')
      return usage_error("--members must be a number from 1 to 7");
    options.members = static_cast<std::size_t>((*members)[0] - '0');
  }
  options.keep = flags.is_on("keep");
  Loop loop(1);
  auto binary = run_on(loop, app::demo::find_etcd(steady_clock::now() + std::chrono::seconds(10)));
  if (!binary) return usage_error(binary.error().message);
  options.binary = std::move(*binary);
  options.progress = [](std::string_view line) { print_notice(fmt::format("{}\n", line)); };
  auto etcd = std::make_unique<app::demo::LocalEtcd>(loop.get_executor(), options);
  const auto started = run_on(loop, etcd->start(steady_clock::now() + std::chrono::seconds(30)));
  if (!started) {
    fmt::print(stderr, "etcd-monitor demo: cannot start etcd: {}\n", started.error().message);
    return kUnhealthy;
  }
  auto& settings = start->loaded.settings;
  settings.clusters.resize(1);
  settings.clusters[0].name = "demo";
  settings.clusters[0].distribution = "demo";
  settings.clusters[0].endpoints = etcd->endpoints();
  const auto logger = make_logger(settings.logging);
  // Closing the terminal ends the demo.
  app::ProcessOptions process{
      .request = std::nullopt,
      .loaded = std::move(start->loaded),
      .on_started = [&etcd](const app::Daemon& daemon) { print_suggestions(*etcd, daemon); },
      .on_stopped = [&etcd] { return remove(etcd); }};
  return run_process(loop, std::move(process), logger);
}

}  // namespace etcdmon::cli
