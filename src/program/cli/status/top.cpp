// `top`: a live status screen in the terminal.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <thread>

#include <fmt/format.h>

#include "cli/commands.hpp"
#include "cli/target/monitor_client.hpp"
#include "cli/target/monitor_or_cluster.hpp"
#include "cli/target/target.hpp"
#include "os/terminal.hpp"
#include "top/frame.hpp"
#include "top/live.hpp"
#include "top/local_monitor.hpp"

namespace etcdmon::cli {

namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds kFirstHealthCheckTimeout{5};
constexpr std::chrono::seconds kRemoteInterval{2};
constexpr std::chrono::seconds kLocalInterval{1};

struct DirectTopOptions : Options {
  SettingsFlags connection{*this, {"Connection", "Monitoring", "Alert thresholds"}};
  ClusterFlag cluster{*this};
};

Result<top::FetchPage> fetch_from_monitor(const EitherOptions& options) {
  ETCDMON_TRY(auto client, options.connect());
  const auto monitor = std::make_shared<const MonitorClient>(std::move(client));
  return top::FetchPage([monitor](const top::PageRequest& request) {
    const auto cluster =
        request.cluster.empty() ? std::string() : "cluster=" + url_escape(request.cluster);
    return monitor->get(fmt::format("/api/v1/{}?{}&{}", request.page, cluster, request.parameters));
  });
}

// The first answers. Members need a moment before their state is known.
Result<void> first_answers(top::Poller& poller, bool local) {
  const auto deadline = steady_clock::now() + kFirstHealthCheckTimeout;
  while (true) {
    if (auto answered = poller.refresh(); !answered) return answered;
    if (!local || poller.latest().is_settled() || steady_clock::now() > deadline) return {};
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

std::size_t size_from(const char* variable, std::size_t otherwise) {
  const char* const text = std::getenv(variable);
  const auto value = text == nullptr ? 0 : std::strtoul(text, nullptr, 10);
  return value == 0 ? otherwise : std::min<std::size_t>(value, 1'000);
}

Exit print_frame(const top::Answers& answers, const top::State& state) {
  const top::Size size{size_from("COLUMNS", 80), size_from("LINES", 24)};
  const top::FrameOptions options{.ascii = !os::use_terminal_locale(), .interactive = false};
  for (const auto& row :
       top::frame(top::scene_of(answers, SystemClock{}.now()), state, size, options))
    fmt::print("{}\n", row.text());
  return Exit::kOk;
}

Exit show_top(top::Poller& poller, const top::State& state) {
  const bool interactive = os::is_terminal(os::kStdin) && os::is_terminal(os::kStdout);
  auto screen = interactive ? top::Screen::open() : nullptr;
  if (!screen) return print_frame(poller.latest(), state);
  poller.start();
  const int signal = top::run_live(*screen, poller, state, !os::use_terminal_locale());
  return signal == 0 ? Exit::kOk : ended_by_signal(signal);
}

Result<Exit> run_top(top::FetchPage fetch, const std::string& cluster, bool local) {
  // Not destroyed, since its thread may wait for an answer when the process ends.
  auto& poller = *new top::Poller(std::move(fetch), local ? kLocalInterval : kRemoteInterval);
  top::State state;
  state.cluster = cluster;
  // Without the history of a monitor, the charts begin now.
  if (local) state.range = 0;
  poller.choose(state.cluster, top::kChartRanges[state.range].length);
  if (const auto answered = first_answers(poller, local); !answered)
    return as_failure(answered.error());
  const auto count = poller.latest().pages->clusters.clusters.size();
  if (state.cluster.empty() && count > 1) state.page = top::Page::kClusters;
  return show_top(poller, state);
}

Result<Exit> top_of_monitor(const EitherOptions& options) {
  ETCDMON_TRY(auto fetch, fetch_from_monitor(options));
  return run_top(std::move(fetch), options.cluster.text(), false);
}

Result<Exit> top_of_members(const DirectTopOptions& options) {
  // Log lines would destroy the screen; it shows what is wrong itself.
  auto fetch = top::monitor_endpoints(options.settings(), Logger());
  if (!fetch) return usage_error("{}", fetch.error().message);
  return run_top(*std::move(fetch), options.cluster.text(), true);
}

Command direct_top_command() {
  auto command = top_command();
  command.action = top_of_members;
  return command;
}

}  // namespace

Command top_command() {
  return {.name = "top",
          .summary = "show a live status screen in the terminal",
          .action = top_of_monitor,
          .about =
              "Shows whether a cluster is healthy, what to do next, its members, the last hour, "
              "alerts and events in the\nterminal. The data comes from a running monitor, or with "
              "--endpoints directly from the members: in that case it\ntakes the connection flags "
              "of `check`. Press ? for the key bindings; none of them changes anything.\nPrints "
              "one frame if the output is not a terminal; for JSON, use `status -o json`.\n\nExit "
              "code 0: done; 1: the monitor is unreachable; 2: invalid flags.",
          .examples =
              "  etcd-monitor top\n"
              "  etcd-monitor top --server=http://monitor:8080 --cluster=prod\n"
              "  etcd-monitor top --endpoints=localhost:2379\n"
              "  etcd-monitor top --endpoints=localhost:2379 | cat      # one frame\n",
          .variant = with_endpoints<direct_top_command>,
          .skips_destructors = true};
}

}  // namespace etcdmon::cli
