// `bench`: measures the throughput and the latency of a cluster.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include <fmt/format.h>

#include "app/cluster_options.hpp"
#include "base/connection_fix.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "bench/benchmark.hpp"
#include "bench/report/preset.hpp"
#include "bench/workload/workload.hpp"
#include "cli/cluster/bench_output.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/commands.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspection.hpp"

namespace etcdmon::cli {

namespace {

Result<const bench::Preset*> known_preset(const std::string& name) {
  if (const auto* const preset = bench::find_preset(name)) return preset;
  return usage_error("\"{}\" is not one of s, m, l, xl", name);
}

struct BenchOptions : OutputOptions {
  SettingsFlags connection{*this, {"Connection", "Monitoring", "Benchmark", "run-benchmark"}};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  Flag<const bench::Preset*> preset{*this,
                                    {"preset", "s|m|l|xl",
                                     "Use the load and the pass criteria of etcdctl's `check "
                                     "perf`. Other flags override the preset."},
                                    known_preset};
  bench::Options load;   // its schema declares the other flags
  std::string workload;  // empty: the configured one

  std::vector<config::FlagSpec> own_flags() const override {
    auto specs = OutputOptions::own_flags();
    std::ranges::move(bench::option_flags(), std::back_inserter(specs));
    return specs;
  }

  Words main_flags() const override {
    return {"duration", "clients", "rate", "save", "baseline", "w"};
  }

  void check(Issues& issues) override {
    if (command != "bench") {
      workload = command;
    } else if (!arguments.empty()) {
      workload = arguments[0];
      if (auto error = bench::workload_error(workload, {"compare"}))
        issues.push_back({{"bench", 0}, {}, *std::move(error)});
    }
    if (preset) {
      bench::apply_preset(load, **preset);
      if (!workload.empty() && workload != "write")
        issues.push_back(
            preset.issue("a preset always uses the write workload; omit the workload argument"));
      workload = "write";
    }
    std::ranges::move(bench::apply_flags(load, given.values), std::back_inserter(issues));
  }
};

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
  for (const auto& error : errors) print_warning("{}", error);
  return errors.empty();
}

// A rate target in the configuration applies only to the workloads that measure it.
bool warn_about_unmeasured_targets(const BenchOptions& options, std::string_view workload) {
  bool has_any = false;
  for (const std::string_view kind : {"read", "write"}) {
    const auto flag = fmt::format("slo-{}-rate", kind);
    if (options.given.last(flag) == nullptr || workload == kind || workload == "mixed") continue;
    print_warning("--{} is not checked: only the workloads {} and mixed measure it", flag, kind);
    has_any = true;
  }
  return has_any;
}

void announce_long_preparation(const bench::RunSpec& spec) {
  constexpr double kLongSeconds = 30;
  const auto count_puts = bench::find_workload(spec.workload)->puts_to_prepare;
  if (count_puts == nullptr || spec.setup_rate <= 0) return;
  const auto keys = count_puts(spec);
  const double seconds = static_cast<double>(keys) / spec.setup_rate;
  if (seconds < kLongSeconds) return;
  print_warning(
      "at this rate, writing the {} keys for the run takes {}, and so does deleting them; a "
      "smaller --key-space is faster",
      keys, human_seconds(seconds));
}

Exit exit_code_of(const bench::report::BenchmarkRecord& record, bench::report::Change change,
                  bool has_unmeasured_target) {
  using bench::report::Change;
  const auto& result = record.result;
  if (result.end == bench::RunResult::End::kStopped) return Exit::kInterrupted;
  if (result.end == bench::RunResult::End::kAborted) return Exit::kAborted;
  if (result.succeeded == 0) return Exit::kRefused;
  const bool failed = bench::report::failed(record.targets) ||
                      (record.preset && !record.preset->passed) || change == Change::kWorse;
  if (failed) return Exit::kFailed;
  const bool is_undecided = has_unmeasured_target || change == Change::kUnknown ||
                            bench::report::is_undecided(record.targets);
  return is_undecided ? Exit::kUnclear : Exit::kOk;
}

void print_messages(const bench::BenchmarkMessages& messages) {
  for (const auto& warning : messages.warnings) print_warning("warning: {}", warning);
  for (const auto& objection : messages.objections) print_warning("{}", objection);
}

// Empty: no flag helps.
std::string_view connection_fix_of(const model::Observation& seen) {
  if (seen.login_error) return connection_fix(seen.login_error->reason);
  for (const auto& endpoint : seen.endpoints) {
    if (!endpoint.last_error) continue;
    if (const auto fix = connection_fix(endpoint.last_error->reason); !fix.empty()) return fix;
  }
  return {};
}

// The benchmark does not use the privileged login unasked: its mistakes could change any key.
std::string describe_missing_permission(const app::ClusterSettings& cluster,
                                        const std::string& prefix) {
  auto text =
      fmt::format("{} needs read and write permission for {}.",
                  cluster.user.empty() ? "The benchmark" : "The user " + cluster.user, prefix);
  if (cluster.privileged.user.empty()) return text + " Grant it, or pass another --user.";
  return fmt::format(
      "{} To run as the privileged user of the configuration, add --user={} and its "
      "--password-file.",
      text, shell_word(cluster.privileged.user));
}

Result<bench::report::BenchmarkRecord> inspect_and_run(const app::Settings& settings,
                                                       const app::ClusterSettings& cluster,
                                                       bench::BenchmarkPlan plan,
                                                       const bench::BenchmarkHooks& hooks,
                                                       bench::BenchmarkMessages& messages) {
  ETCDMON_TRY(plan.cluster, inspect_cluster(settings, cluster, hooks.stop, messages.warnings));
  const auto view = plan.cluster;
  const auto prefix = plan.spec.prefix;
  const auto set = set_connection(plan.spec, cluster, *view);
  auto record = set ? bench::run_benchmark(std::move(plan), hooks, messages) : set.error();
  if (record) return record;
  auto error = std::move(record).error();
  std::string fix(connection_fix(error.reason));
  if (fix.empty() && error.code == ErrorCode::kPermissionDenied)
    fix = describe_missing_permission(cluster, prefix);
  if (fix.empty()) fix = connection_fix_of(view->observation);
  if (!fix.empty()) error.message += fmt::format("\n{}", fix);
  return error;
}

Exit measure(const app::Settings& settings, const app::ClusterSettings& cluster,
             const BenchOptions& options, bench::BenchmarkPlan plan) {
  const bool has_unmeasured_target = warn_about_unmeasured_targets(options, plan.spec.workload);
  announce_long_preparation(plan.spec);
  Interrupt interrupt;
  ProgressWriter progress(*options.progress, interrupt);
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
    print_error(record.error());
    if (interrupt.stop()) return Exit::kInterrupted;
    return record.error().code == ErrorCode::kAborted ? Exit::kAborted : Exit::kRefused;
  }
  if (interrupt.skip_cleanup()) {
    print_warning(
        "the keys under {} were not deleted; --clear-prefix deletes them "
        "before the next run",
        prefix);
  }
  record->targets = bench::report::judge(record->result, offered, settings.benchmark.targets);
  if (options.preset)
    record->preset = bench::report::check_preset(record->result, **options.preset);
  const auto change = write_reports(*record, options);
  if (!change) {
    print_error(change.error());
    return Exit::kRefused;
  }
  return exit_code_of(*record, *change, has_unmeasured_target);
}

Result<Exit> run_bench(const BenchOptions& options) {
  const auto& settings = options.settings();
  ETCDMON_TRY(const auto* const cluster, find_cluster(settings, options.chosen_cluster()));
  const auto workload = options.workload.empty() ? settings.benchmark.type : options.workload;
  bench::BenchmarkPlan plan{.cluster = nullptr,
                            .options = options.load,
                            .spec = bench::spec_of(options.load, workload, settings.benchmark.ops)};
  if (!is_valid(plan.spec, *cluster)) return Exit::kUsage;
  return measure(settings, *cluster, options, std::move(plan));
}

}  // namespace

Command bench_command() {
  Command command{
      .name = "bench",
      .arguments = "[WORKLOAD]",
      .summary = "benchmark a cluster; compare two results",
      .action = run_bench,
      .about = "Measures the throughput and latency of a cluster.",
      .notes =
          "Refuses to run if the cluster is unhealthy, near its quota or busy, unless --force is "
          "given. All keys are under\n--prefix and are deleted afterwards. Ctrl-C stops the run, "
          "deletes the keys and prints the results so far.",
      .details =
          "Exit code 0: done; 1: a configured "
          "SLO was missed, a preset failed, or the result is worse than the baseline; 2: "
          "invalid\nflags; 3: refused, could not start, or an SLO or the baseline could not be "
          "judged; 4: stopped by an\nabort limit; 130: "
          "interrupted.",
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
      .skips_destructors = true};
  constexpr std::size_t kMainWorkloads = 3;
  for (const auto& workload : bench::workloads())
    command.subcommands.push_back({.name = std::string(workload.name),
                                   .summary = std::string(workload.about),
                                   .action = run_bench,
                                   .skips_destructors = true,
                                   .is_minor = command.subcommands.size() >= kMainWorkloads});
  command.subcommands.push_back(bench_compare_command());
  return command;
}

}  // namespace etcdmon::cli
