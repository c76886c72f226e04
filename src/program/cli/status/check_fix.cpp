#include "cli/status/check_fix.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <thread>
#include <utility>

#include <boost/algorithm/string/split.hpp>
#include <fmt/format.h>

#include "app/cluster_options.hpp"
#include "async/run_on.hpp"
#include "async/subprocess.hpp"
#include "base/printable_text.hpp"
#include "cli/command/confirmation.hpp"
#include "cli/command/interrupt.hpp"
#include "model/texts.hpp"
#include "os/process.hpp"
#include "startup/apply/fix_run.hpp"
#include "startup/survey/host_shell.hpp"

namespace etcdmon::cli {

namespace {

// Longer than `member` waits for a new member.
constexpr std::chrono::minutes kLongestFixStep{12};

std::string last_line_of(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(".\r\n") + 1);
  return printable_line(text.substr(text.rfind('\n') + 1));
}

Result<std::string> output_of_step(async::Subprocess::Options process, std::string input) {
  Loop loop(1);
  const auto deadline = std::chrono::steady_clock::now() + kLongestFixStep;
  ETCDMON_TRY(auto done,
              run_on(loop, async::capture(std::move(process), std::move(input), deadline)));
  if (done.status.ok()) return std::move(done.out);
  const auto reason = last_line_of(done.err);
  return command_error("{}", reason.empty() ? async::to_string(done.status) : reason);
}

Words words_of_step(const model::Command& command) {
  Words words;
  boost::algorithm::split(words, definition_of(command.verb).words,
                          [](char c) { return c == ' '; });
  for (const auto& each : command.arguments)
    words.push_back(each.flag.empty() ? each.value : fmt::format("--{}={}", each.flag, each.value));
  return words;
}

class RealHosts final : public startup::FixedHosts {
 public:
  RealHosts(const FixRequest& request, const startup::StartFacts& facts)
      : request_(request), facts_(facts) {}

  std::size_t steps = 0;

  Result<startup::StartFacts> look() override { return request_.look(); }

  Result<std::string> run(const std::string& host, const std::string& line,
                          std::string input) override {
    if (host.empty()) return output_of_step({.argv = {"sh", "-c", line}}, std::move(input));
    const bool is_local = std::ranges::any_of(facts_.sites, [&host](const startup::Site& site) {
      return site.host == host && site.report.is_local;
    });
    return output_of_step(
        {.argv = startup::root_shell(host, is_local, request_.hosts.run_with, line)},
        std::move(input));
  }

  // The child gets the settings on its standard input, since they may have a password.
  Result<void> run(const model::Command& command) override {
    auto settings = request_.settings;
    settings.clusters = {request_.cluster};
    if (!command.endpoints.empty()) {
      settings.clusters.front().endpoints = command.endpoints;
      settings.clusters.front().discovery_srv.clear();
    }
    ETCDMON_TRY(auto configuration, app::child_configuration(settings, request_.cluster.name));
    auto argv = words_of_step(command);
    argv.insert(argv.begin(), os::running_program());
    argv.insert(argv.end(), {"--yes", "--config=/dev/stdin"});
    const auto done = output_of_step({.argv = std::move(argv), .unset = {"ETCD_MONITOR_*"}},
                                     std::move(configuration));
    if (!done) return done.error();
    return {};
  }

  void pause() override { std::this_thread::sleep_for(std::chrono::seconds(1)); }
  bool is_interrupted() const override { return Interrupt::stop(); }
  void announce(const startup::FixStep& step, std::size_t number) override {
    fmt::print("[{}/{}] {}\n", number, steps, printable_line(step.text));
    std::fflush(stdout);
  }

 private:
  const FixRequest& request_;
  const startup::StartFacts& facts_;
};

// A finding may be about other members than the one that has to change.
std::string names_in_steps(const std::vector<startup::FixStep>& steps) {
  Words names;
  for (const auto& step : steps) {
    if (!step.about.name.empty() && std::ranges::count(names, step.about.name) == 0)
      names.push_back(step.about.name);
  }
  return model::join_names(names);
}

void print_way_back(const std::vector<startup::FixStep>& begun) {
  if (begun.empty()) {
    fmt::print("Nothing was changed.\n");
    return;
  }
  fmt::print("Run the same command to continue.\n");
  if (const auto undo = startup::describe_undo(begun); !undo.empty())
    fmt::print("Undo: {}\n", printable_line(undo));
}

}  // namespace

Result<Exit> fix_members(const FixRequest& request, const startup::StartFacts& facts,
                         const startup::StartDiagnosis& diagnosis) {
  RealHosts hosts(request, facts);
  const auto plan = startup::prepare_fix(facts, diagnosis, hosts);
  fmt::print("\n");
  for (const auto& why : plan ? plan->left : Words{plan.error().message})
    fmt::print("Not fixed by this command. {}\n", printable_line(why));
  if (!plan || plan->steps.empty()) {
    print_way_back({});
    return Exit::kFailed;
  }
  hosts.steps = plan->steps.size();
  const bool edits_file = std::ranges::any_of(
      plan->steps, [](const startup::FixStep& step) { return !step.file.empty(); });
  fmt::print("This command runs the {} above for {}.{}\n",
             hosts.steps == 1 ? "step" : fmt::format("{} steps", hosts.steps),
             printable_line(names_in_steps(plan->steps)),
             edits_file ? " It keeps each edited file as .NAME.old-TIME in the same folder." : "");
  if (!request.hosts.yes && !is_confirmed("run them")) return Exit::kUsage;
  const Interrupt interrupt;
  const auto outcome = startup::run_fix(facts, *plan, hosts, SystemClock());
  if (outcome.result) return Exit::kOk;
  fmt::print("Stopped. {}\n", printable_line(outcome.result.error().message));
  print_way_back(outcome.begun);
  return outcome.result.error().code == ErrorCode::kCancelled ? Exit::kInterrupted : Exit::kFailed;
}

}  // namespace etcdmon::cli
