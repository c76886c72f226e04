#include "benchmarks/process_runner.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "async/event.hpp"
#include "async/when_all.hpp"
#include "base/integer_text.hpp"
#include "benchmarks/records.hpp"
#include "os/signals.hpp"

namespace etcdmon::benchmarks {

namespace {

using namespace std::chrono_literals;
using Output = async::Subprocess::Output;
using RunState = BenchmarkRun::State;

constexpr std::size_t kListedRuns = 10;
constexpr std::size_t kMaxResult = 32U << 20U;
constexpr std::size_t kMaxErrorText = 4'096;
constexpr auto kCleanUpTimeout = 30s;
// A step of the shutdown has one second.
constexpr auto kWaitAtShutdown = 750ms;
// Exit codes of `etcd-monitor bench`.
constexpr int kAbortedCode = 4;
constexpr int kInterruptedCode = 130;

std::vector<std::string> bench_command_line(const std::string& program,
                                            const BenchmarkParameters& parameters) {
  std::vector<std::string> argv{program, "bench"};
  if (!parameters.workload.empty()) argv.push_back(parameters.workload);
  argv.insert(argv.end(), {"--config=/dev/stdin", "--progress=json", "-w=json"});
  for (const auto& [name, value] : parameters.flags)
    argv.push_back(fmt::format("--{}={}", name, value));
  return argv;
}

bool has_preset(const BenchmarkParameters& parameters) {
  return std::ranges::any_of(parameters.flags,
                             [](const auto& flag) { return flag.first == "preset"; });
}

}  // namespace

struct BenchmarkProcessRunner::Child {
  BenchmarkRun run;
  async::Subprocess process;
  async::Event ended;
  bool cancelled = false;
};

BenchmarkProcessRunner::BenchmarkProcessRunner(Executor executor, Parts parts, const Logger& logger)
    : executor_(executor), parts_(std::move(parts)), logger_(logger), scope_(executor, logger) {}

BenchmarkProcessRunner::~BenchmarkProcessRunner() = default;

void BenchmarkProcessRunner::start(std::uint64_t last_id) {
  last_id_ = last_id;
  scope_.spawn("past benchmarks", load_past_runs());
}

Task<> BenchmarkProcessRunner::load_past_runs() {
  store::EventQuery query{.types = {std::string(store::kBenchmarkEnded)},
                          .limit = kListedRuns,
                          .max_detail = 2 * kMaxStoredBenchmark};
  const auto page = co_await parts_.history.events(std::move(query));
  std::vector<BenchmarkRun> runs;
  for (const auto& event : std::views::reverse(page.events)) {
    auto run = parse_benchmark(event);
    if (run) runs.push_back(*std::move(run));
    co_await async::yield();
  }
  // A run that started during the query may have reused an id.
  std::erase_if(runs, [this](const BenchmarkRun& run) {
    return std::ranges::any_of(children_, [&](const auto& c) { return c->run.id == run.id; });
  });
  for (const auto& run : runs)
    last_id_ = std::max(last_id_, leading_integer<std::uint64_t>(run.id).value_or(0));
  past_runs_ = std::move(runs);
}

Result<std::string> BenchmarkProcessRunner::start(BenchmarkParameters parameters) {
  if (!children_.empty() && children_.back()->run.state == RunState::kRunning) {
    return Error{ErrorCode::kAlreadyExists,
                 fmt::format("benchmark {} is running; wait for it to finish, or cancel it",
                             children_.back()->run.id)};
  }
  ETCDMON_TRY(auto input, parts_.host.configuration(parameters.cluster));
  if (parameters.workload.empty() && !has_preset(parameters))
    parameters.workload = parts_.settings.type;

  async::Subprocess::Options options;
  options.argv = bench_command_line(parts_.program, parameters);
  options.unset = {"ETCD_MONITOR_*"};
  options.in = async::Stdio::pipe();
  options.out = async::Stdio::pipe();
  options.err = async::Stdio::pipe();
  // Ctrl-C at the monitor's terminal must not reach the child, which stop() cancels. When the
  // monitor dies, the child notices the closed pipe and still cleans up.
  options.own_group = true;
  options.kill_with_parent = false;
  ETCDMON_TRY(auto process, async::Subprocess::start(executor_, std::move(options)));
  auto child = std::make_shared<Child>(Child{.run = {.id = fmt::format("{}", ++last_id_),
                                                     .parameters = std::move(parameters),
                                                     .started = SystemClock{}.now().wall},
                                             .process = std::move(process),
                                             .ended = {}});
  children_.push_back(child);
  if (children_.size() > kListedRuns) children_.pop_front();
  logger_.info("benchmark started",
               {{"id", child->run.id}, {"cluster", child->run.parameters.cluster}});
  parts_.host.on_started(child->run);
  scope_.spawn("benchmark", supervise(child, std::move(input)));
  return child->run.id;
}

std::vector<const BenchmarkRun*> BenchmarkProcessRunner::runs() const {
  std::vector<const BenchmarkRun*> all;
  const auto room = std::min(kListedRuns - children_.size(), past_runs_.size());
  for (const auto& run : std::span(past_runs_).last(room)) all.push_back(&run);
  for (const auto& child : children_) all.push_back(&child->run);
  return all;
}

Task<Result<BenchmarkRun>> BenchmarkProcessRunner::find_recorded(std::string id) {
  const Error unknown{ErrorCode::kNotFound, "no such benchmark"};
  // A search reads every stored result, so it is made only for an id that was given out.
  const auto number = leading_integer<std::uint64_t>(id).value_or(0);
  if (number == 0 || number > last_id_) co_return unknown;
  store::EventQuery query{.types = {std::string(store::kBenchmarkEnded)},
                          .limit = kListedRuns,
                          .max_detail = 2 * kMaxStoredBenchmark};
  while (query.before != 0) {
    const auto page = co_await parts_.history.events(query);
    for (const auto& event : page.events) {
      auto run = parse_benchmark(event);
      if (run && run->id == id) co_return run;
      co_await async::yield();
    }
    if (!page.missing.empty()) co_return Error{ErrorCode::kUnavailable, page.missing};
    query.before = page.next;
  }
  co_return unknown;
}

void BenchmarkProcessRunner::cancel(std::string_view id) {
  for (const auto& child : children_) {
    if (child->run.id != id || child->run.state != RunState::kRunning || child->cancelled) continue;
    child->cancelled = true;
    scope_.spawn("benchmark cancellation", terminate(child));
  }
}

Task<> BenchmarkProcessRunner::stop() {
  const auto last = children_.empty() ? nullptr : children_.back();
  if (last) {
    cancel(last->run.id);
    co_await last->ended.wait_until(std::chrono::steady_clock::now() + kWaitAtShutdown);
  }
  if (last && last->run.state == RunState::kRunning) {
    auto& run = last->run;
    run.state = RunState::kCancelled;
    run.ended = SystemClock{}.now().wall;
    run.error = "The monitor was stopped during this run.";
    parts_.history.record(to_event(run));
  }
  co_await scope_.close();
}

Task<> BenchmarkProcessRunner::terminate(std::shared_ptr<Child> child) {
  // An error means that the process has already ended.
  (void)child->process.signal(os::kSigTerm);
  const bool ended =
      co_await child->ended.wait_until(std::chrono::steady_clock::now() + kCleanUpTimeout);
  if (!ended) (void)child->process.signal(os::kSigKill);
}

namespace {

// Progress is reported as lines of JSON; all other lines are error messages.
Task<> read_bench_progress(async::Subprocess& process, BenchmarkRun& run) {
  while (true) {
    auto line = co_await process.read_line(Output::kErr);
    if (!line || !*line) co_return;
    auto& text = **line;
    if (text.starts_with('{') && nlohmann::json::accept(text)) {
      run.progress = std::move(text);
    } else if (!text.empty() && run.error.size() < kMaxErrorText) {
      run.error += (run.error.empty() ? "" : "\n") + text;
    }
  }
}

Task<> read_bench_result(async::Subprocess& process, BenchmarkRun& run) {
  auto text = co_await process.read_to_end(Output::kOut, kMaxResult);
  if (text && nlohmann::json::accept(*text)) run.result = *std::move(text);
}

}  // namespace

Task<> BenchmarkProcessRunner::supervise(std::shared_ptr<Child> child, std::string input) {
  auto& process = child->process;
  // If the child does not read its input, its exit code and its messages say why.
  (void)co_await process.write(std::move(input));
  process.close_input();
  std::vector<Task<>> readers;
  readers.push_back(read_bench_progress(process, child->run));
  readers.push_back(read_bench_result(process, child->run));
  co_await async::when_all(std::move(readers));
  const auto status = co_await process.wait();
  auto& run = child->run;
  finish(run, child->cancelled, status);
  co_await parts_.host.on_ended(run);
  parts_.history.record(to_event(run));
  child->ended.set();
}

void BenchmarkProcessRunner::finish(BenchmarkRun& run, bool cancelled, async::ExitStatus status) {
  run.ended = SystemClock{}.now().wall;
  run.exit_code = status.code;
  if (cancelled || status.code == kInterruptedCode) {
    run.state = RunState::kCancelled;
  } else if (status.code == kAbortedCode) {
    run.state = RunState::kAborted;
  } else if (run.result.empty()) {
    run.state = RunState::kFailed;
    if (run.error.empty()) run.error = async::to_string(status);
  } else {
    run.state = RunState::kFinished;
  }
  logger_.info("benchmark ended", {{"id", run.id}, {"state", name_of(run.state)}});
}

}  // namespace etcdmon::benchmarks
