// `bench`: measures the throughput and the latency of a cluster.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include <fmt/format.h>

#include "app/cluster_options.hpp"
#include "base/connection_fix.hpp"
#include "bench/benchmark.hpp"
#include "bench/report/preset.hpp"
#include "cli/cluster/bench_output.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/output.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspection.hpp"

namespace etcdmon::cli {

namespace {

// Exit codes besides kOk, kUnhealthy (an SLO was missed, a regression) and kUsage.
constexpr int kRefused = 3;
constexpr int kAborted = 4;

std::string workload_list() {
  std::string text;
  for (const auto& workload : bench::workloads())
    text += fmt::format("  {:<16} {}\n", workload.name, workload.about);
  return text;
}

std::vector<std::string> completions() {
  std::vector<std::string> words{"compare"};
  for (const auto& workload : bench::workloads()) words.emplace_back(workload.name);
  return words;
}

const Usage& bench_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor bench [workload] [flags] | etcd-monitor bench compare A.json B.json",
      .about = fmt::format(
          "Measures the throughput and latency of a cluster. Refuses to run if the cluster is "
          "unhealthy, near its\nquota or busy, unless --force is given. All keys are under "
          "--prefix and are deleted "
          "afterwards. Ctrl-C\n"
          "stops the run, deletes the keys and prints the results so far.\n\n"
          "Workloads:\n{}\n"
          "Exit code 0: done; 1: a configured SLO was missed, a preset failed, or the result is "
          "worse than the baseline; 2: invalid\n"
          "flags; 3: refused, or could not start; 4: stopped by an abort limit; 130: interrupted.",
          workload_list()),
      .examples =
          "  etcd-monitor bench --endpoints=localhost:2379\n"
          "  etcd-monitor bench write --clients=100 --duration=60s --warm-up=5s\n"
          "  etcd-monitor bench read --rate=20000 --duration=60s --slo-p99=20ms   (open loop; exit "
          "code 1 if missed)\n"
          "  etcd-monitor bench mixed --search --search-p99=50ms                  (the highest "
          "rate with this P99)\n"
          "  etcd-monitor bench --preset=m                                        (the load of "
          "etcdctl check perf)\n"
          "  etcd-monitor bench write --duration=60s --save=before.json --html=before.html\n"
          "  etcd-monitor bench write --duration=60s --baseline=before.json       (exit code 1 if "
          "worse)\n",
      .words = completions(),
      .settings = {"Connection", "Monitoring", "Benchmark", "run-benchmark"}};
  return kUsage;
}

std::vector<config::FlagSpec> bench_flags() {
  auto flags = output_flags();
  flags.push_back({"preset", "s|m|l|xl",
                   "Use the load and the pass criteria of etcdctl's `check perf`. Other flags "
                   "override the preset.",
                   "", "", "Load"});
  flags.push_back(
      {"cluster", "name", "Name of the cluster, if several are configured.", "", "", "Connection"});
  for (auto& flag : bench::option_flags()) flags.push_back(std::move(flag));
  return flags;
}

// The options of this command. Those of the connection are in the settings.
struct Request {
  std::string workload;  // empty: the configured one
  bench::Options options;
  const bench::Preset* preset = nullptr;
  OutputOptions output;
};

config::Issue bench_issue(std::string where, std::string message) {
  return config::Issue{{std::move(where), 0}, {}, std::move(message)};
}

void parse_workload(const std::vector<std::string>& arguments, Request& request,
                    std::vector<config::Issue>& issues) {
  if (arguments.empty()) return;
  if (arguments.size() > 1)
    issues.push_back(bench_issue(arguments[1], "unexpected argument; specify only one workload"));
  request.workload = arguments[0];
  if (auto error = bench::workload_error(request.workload, {"compare"}))
    issues.push_back(bench_issue("bench", *std::move(error)));
}

std::vector<config::Issue> parse_request(const config::ParsedFlags& flags, Request& request) {
  std::vector<config::Issue> issues;
  parse_workload(flags.arguments, request, issues);
  if (const auto* name = flags.last("preset")) {
    request.preset = bench::find_preset(*name);
    if (request.preset == nullptr) {
      issues.push_back(
          bench_issue("--preset", fmt::format("\"{}\" is not one of s, m, l, xl", *name)));
    } else {
      bench::apply_preset(request.options, *request.preset);
      if (!request.workload.empty() && request.workload != "write") {
        issues.push_back(bench_issue(
            "--preset", "a preset always uses the write workload; omit the workload argument"));
      }
      request.workload = "write";
    }
  }
  for (auto& issue : bench::apply_flags(request.options, flags.values))
    issues.push_back(std::move(issue));
  for (auto& issue : parse_output_flags(flags, request.output)) issues.push_back(std::move(issue));
  return issues;
}

// Checks the rules between options, which their schema cannot express, before any connection.
bool is_valid(bench::RunSpec spec, const app::ClusterSettings& cluster) {
  auto endpoints = endpoints_of(cluster);
  if (endpoints && !endpoints->empty()) {
    spec.endpoints = *std::move(endpoints);
  } else {
    // A placeholder: the members are found by SRV records later.
    spec.endpoints = {net::Endpoint{.tls = false, .host = "localhost", .port = 1}};
  }
  spec.tls = cluster.tls;
  spec.user = cluster.user;
  spec.password = cluster.password;
  const auto errors = bench::validation_errors(spec);
  for (const auto& error : errors) fmt::print(stderr, "etcd-monitor bench: {}\n", error);
  return errors.empty();
}

int exit_code_of(const bench::report::BenchmarkRecord& record, bool is_regression) {
  const auto& result = record.result;
  if (result.end == bench::RunResult::End::kStopped) return kInterrupted;
  if (result.end == bench::RunResult::End::kAborted) return kAborted;
  if (result.succeeded == 0) return kRefused;
  const bool failed = bench::report::failed(record.targets) ||
                      (record.preset && !record.preset->passed) || is_regression;
  return failed ? kUnhealthy : kOk;
}

void print_messages(const bench::BenchmarkMessages& messages) {
  for (const auto& warning : messages.warnings)
    fmt::print(stderr, "etcd-monitor bench: warning: {}\n", warning);
  for (const auto& objection : messages.objections)
    fmt::print(stderr, "etcd-monitor bench: {}\n", objection);
}

// Empty: no flag helps.
std::string_view connection_fix_of(const model::Observation& seen) {
  if (seen.login_error) return connection_fix(seen.login_error->message);
  for (const auto& endpoint : seen.endpoints) {
    if (!endpoint.last_error) continue;
    if (const auto fix = connection_fix(endpoint.last_error->message); !fix.empty()) return fix;
  }
  return {};
}

Result<bench::report::BenchmarkRecord> inspect_and_run(const app::Settings& settings,
                                                       const app::ClusterSettings& cluster,
                                                       bench::BenchmarkPlan plan,
                                                       const bench::BenchmarkHooks& hooks,
                                                       bench::BenchmarkMessages& messages) {
  ETCDMON_TRY(plan.cluster, inspect_cluster(settings, cluster, hooks.stop, messages.warnings));
  const auto view = plan.cluster;
  const auto set = set_connection(plan.spec, cluster, *view);
  auto record = set ? bench::run_benchmark(std::move(plan), hooks, messages) : set.error();
  if (record) return record;
  auto error = std::move(record).error();
  auto fix = connection_fix(error.message);
  if (fix.empty()) fix = connection_fix_of(view->observation);
  if (!fix.empty()) error.message += fmt::format("\n{}", fix);
  return error;
}

int measure(const app::Settings& settings, const app::ClusterSettings& cluster,
            const Request& request, bench::BenchmarkPlan plan) {
  Interrupt interrupt;
  ProgressWriter progress(request.output.progress, interrupt);
  const bench::BenchmarkHooks hooks{
      .on_progress = [&progress](const bench::Progress& now) { progress.show(now); },
      .stop = interrupt.stop(),
      .skip_cleanup = interrupt.skip_cleanup()};
  const double offered = plan.spec.load.rate;
  const auto prefix = plan.spec.prefix;
  bench::BenchmarkMessages messages;
  auto record = inspect_and_run(settings, cluster, std::move(plan), hooks, messages);
  progress.clear();
  print_messages(messages);
  if (!record) {
    fmt::print(stderr, "etcd-monitor bench: {}\n", record.error().message);
    if (interrupt.stop()) return kInterrupted;
    return record.error().code == ErrorCode::kAborted ? kAborted : kRefused;
  }
  if (interrupt.skip_cleanup()) {
    fmt::print(
        stderr,
        "etcd-monitor bench: the keys under {} were not deleted; --clear-prefix deletes them "
        "before the next run\n",
        prefix);
  }
  record->targets = bench::report::judge(record->result, offered, settings.benchmark.targets);
  if (request.preset != nullptr)
    record->preset = bench::report::check_preset(record->result, *request.preset);
  const auto change = write_reports(*record, request.output);
  if (!change) {
    fmt::print(stderr, "etcd-monitor bench: {}\n", change.error().message);
    return kRefused;
  }
  return exit_code_of(*record, *change == bench::report::Change::kWorse);
}

}  // namespace

int run_bench(const std::vector<std::string>& arguments) {
  if (!arguments.empty() && arguments.front() == "compare")
    return run_bench_compare({arguments.begin() + 1, arguments.end()});
  Request request;
  const auto check = [&request](const config::ParsedFlags& flags) {
    return parse_request(flags, request);
  };
  auto [start, exit] = start_up(arguments, bench_usage(), bench_flags(), true, check);
  if (!start) return exit;
  const auto& settings = start->loaded.settings;
  const auto* cluster = find_cluster(settings, start->loaded.flags.last("cluster"), "bench");
  if (cluster == nullptr) return kUsage;
  const auto workload = request.workload.empty() ? settings.benchmark.type : request.workload;
  bench::BenchmarkPlan plan{
      .cluster = nullptr,
      .options = request.options,
      .spec = bench::spec_of(request.options, workload, settings.benchmark.ops)};
  if (!is_valid(plan.spec, *cluster)) return kUsage;
  const int code = measure(settings, *cluster, request, std::move(plan));
  // Skips the destructors: inspect_cluster() leaves its objects in use.
  std::_Exit(finish_output(code));
}

}  // namespace etcdmon::cli
