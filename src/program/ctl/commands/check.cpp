// `ctl check perf` and `ctl check datascale`: the loads and criteria of etcdctl, run by the
// benchmark.
#include <algorithm>
#include <array>
#include <atomic>
#include <cstdio>
#include <memory>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "bench/cluster/preflight.hpp"
#include "bench/options.hpp"
#include "bench/report/preset.hpp"
#include "bench/report/progress.hpp"
#include "bench/run.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/context/member_metric.hpp"
#include "etcd/kv.hpp"
#include "etcd/maintenance.hpp"
#include "os/terminal.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr double kMegabyte = 1'024.0 * 1'024.0;
// For a physical compaction or a defragmentation.
constexpr std::chrono::minutes kMaintenanceTimeout{30};

/// A load of `check datascale`.
struct Scale {
  std::string_view name;
  std::uint64_t pairs = 0;
  std::uint32_t clients = 0;
};
constexpr std::array kScales{Scale{"s", 10'000, 50}, Scale{"m", 100'000, 200},
                             Scale{"l", 1'000'000, 500}, Scale{"xl", 3'000'000, 1'000}};
constexpr std::uint32_t kScaleBytes = 512;  ///< bytes of a key, and of a value

// Also accepts the long names, such as "small" for "s".
Parsed<std::string> parse_load(const FlagValues& flags) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> kNames{
      {{"small", "s"}, {"medium", "m"}, {"large", "l"}, {"xLarge", "xl"}}};
  const auto load = flags.text("load");
  for (const auto& [longer, shorter] : kNames) {
    if (load == longer || load == shorter) return std::string(shorter);
  }
  return bad_feature(fmt::format("unknown load option {}", load));
}

// The check deletes all keys with its prefix, so there must be none before.
Task<std::optional<Exit>> refuse_used_prefix(CommandContext& context, std::string prefix) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::prefix(prefix), .limit = 1, .keys_only = true};
  const auto reply = co_await kv.get(std::move(options), context.deadline());
  if (!reply) co_return failed(reply.error());
  if (reply->kvs().empty()) co_return std::nullopt;
  co_return Exit{ExitCode::kInvalidInput,
                 fmt::format("prefix {} has keys, and the check would delete them. Choose an "
                             "unused prefix with --prefix",
                             go_quoted(prefix))};
}

/// Stops the benchmark when the coroutine that waits for it is cancelled. The benchmark then
/// deletes its keys.
struct StopOnCancel {
  std::shared_ptr<std::atomic<bool>> stop = std::make_shared<std::atomic<bool>>(false);

  StopOnCancel() = default;
  ~StopOnCancel() { stop->store(true); }
  StopOnCancel(const StopOnCancel&) = delete;
  StopOnCancel& operator=(const StopOnCancel&) = delete;
};

void show_progress(const bench::Progress& progress) {
  constexpr std::size_t kColumns = 79;
  // fmt::print() would throw after the terminal has closed, before the keys are deleted.
  std::fputs(fmt::format("\r{}\x1b[K", bench::report::bar(progress, kColumns)).c_str(), stderr);
}

bench::RunSpec spec_for(const CommandContext& context, bench::Options options,
                        std::string workload) {
  options.safety.abort_on_leader_change = false;
  auto spec = bench::spec_of(options, std::move(workload), 0);
  // As etcdctl does, it deletes its keys at once.
  spec.setup_rate = 0;
  spec.endpoints = context.endpoints();
  if (const auto& tls = context.connection_options().tls) spec.tls = tls->options();
  spec.user = context.credentials().user;
  spec.password = context.credentials().password;
  spec.dial_timeout = context.connection_options().dial_timeout;
  return spec;
}

Task<Result<bench::RunResult>> run_load(CommandContext& context, bench::RunSpec spec) {
  const auto quota = co_await read_member_metric(context, context.endpoints().front().url(),
                                                 "etcd_server_quota_backend_bytes");
  spec.abort.db_size = bench::db_size_limit(
      quota > 0 ? std::optional(static_cast<std::uint64_t>(*quota)) : std::nullopt);
  const StopOnCancel guard;
  auto job = [spec = std::move(spec), stop = guard.stop]() {
    bench::RunHooks hooks{.stop = stop.get()};
    const bool watched = os::is_terminal(os::kStderr);
    if (watched) hooks.on_progress = &show_progress;
    auto result = bench::run(spec, hooks);
    if (watched) std::fputs("\r\x1b[K", stderr);
    if (result && result->end == bench::RunResult::End::kAborted)
      result = Error{ErrorCode::kAborted, "the check was aborted: " + result->abort_reason};
    return result;
  };
  co_return co_await context.files().run(std::move(job));
}

void print_errors(const bench::RunResult& result, Printer& printer) {
  if (result.errors.empty()) return;
  printer.line("FAIL: too many errors");
  for (const auto& [code, error] : result.errors)
    printer.line(fmt::format("FAIL: ERROR({}) -> {}", error.example, error.count));
}

// For --auto-compact and --auto-defrag.
Task<std::optional<Exit>> compact_and_defragment(CommandContext& context, const FlagValues& flags,
                                                 std::string prefix, Printer& printer) {
  if (flags.on("auto-compact")) {
    // The current revision is read after the test keys were deleted, so that all of them go.
    etcd::Kv kv(context.cluster());
    etcd::GetOptions now{.range = etcd::KeyRange::one(std::move(prefix)), .count_only = true};
    const auto answer = co_await kv.get(std::move(now), context.deadline());
    if (!answer) co_return failed(answer.error());
    const auto revision = answer->header().revision();
    printer.line(fmt::format("Compacting with revision {}", revision));
    const etcd::CompactOptions options{.revision = revision, .physical = true};
    const auto compacted =
        co_await kv.compact(options, std::chrono::steady_clock::now() + kMaintenanceTimeout);
    if (!compacted) co_return failed(compacted.error());
    printer.line(fmt::format("Compacted with revision {}", revision));
  }
  if (!flags.on("auto-defrag")) co_return std::nullopt;
  const auto endpoints = co_await context.connect_to_each(false);
  if (!endpoints) co_return failed(endpoints.error());
  for (const auto& endpoint : *endpoints) {
    printer.line(fmt::format("Defragmenting {}", go_quoted(endpoint.name)));
    printer.flush();
    etcd::Maintenance maintenance(*endpoint.connection);
    const auto done =
        co_await maintenance.defragment(std::chrono::steady_clock::now() + kMaintenanceTimeout);
    if (!done) co_return failed(done.error());
    printer.line(fmt::format("Defragmented {}", go_quoted(endpoint.name)));
  }
  co_return std::nullopt;
}

Exit print_verdict(const bench::RunResult& result, const bench::Preset& preset, Printer& printer) {
  const auto rules = bench::report::check_rules(result, preset);
  const auto rate = static_cast<std::int64_t>(result.throughput()) + 1;
  const double slowest = static_cast<double>(result.latency.max()) / 1e9;
  const double deviation = result.latency.standard_deviation() / 1e9;
  print_errors(result, printer);
  printer.line(rules.throughput ? fmt::format("PASS: Throughput is {} writes/s", rate)
                                : fmt::format("FAIL: Throughput too low: {} writes/s", rate));
  printer.line(rules.slowest ? fmt::format("PASS: Slowest request took {:f}s", slowest)
                             : fmt::format("Slowest request took too long: {:f}s", slowest));
  printer.line(rules.deviation ? fmt::format("PASS: Stddev is {:f}s", deviation)
                               : fmt::format("Stddev too high: {:f}s", deviation));
  const bool passed = bench::report::check_preset(result, preset).passed;
  printer.line(passed ? "PASS" : "FAIL");
  return Exit{passed ? ExitCode::kOk : ExitCode::kError};
}

// Memory of the first endpoint's process, in bytes; nullopt: unknown.
Task<std::optional<double>> resident_memory(CommandContext& context) {
  const auto value = co_await read_member_metric(context, context.endpoints().front().url(),
                                                 "process_resident_memory_bytes");
  co_return value && *value > 0 ? value : std::nullopt;
}

Exit no_memory(std::string_view when, Printer& printer) {
  printer.line(fmt::format(
      "FAIL: Could not read process_resident_memory_bytes {} the put operations.", when));
  return Exit{ExitCode::kError};
}

}  // namespace

Task<Exit> run_check_perf(CommandContext& context, const Request& request, Printer& printer) {
  const auto load = parse_load(request.flags);
  if (!load) co_return load.error();
  const auto prefix = request.flags.text("prefix");
  const auto refused = co_await refuse_used_prefix(context, prefix);
  if (refused) co_return *refused;
  const auto& preset = *bench::find_preset(*load);
  bench::Options options;
  bench::apply_preset(options, preset);
  // Random keys, of which hardly any is written twice.
  options.data.key_order = bench::Keys::Order::kUniform;
  options.data.key_space = 1'000'000'000;
  options.data.prefix = prefix;
  const auto result = co_await run_load(context, spec_for(context, std::move(options), "write"));
  if (!result) co_return failed(result.error());
  const auto stopped = co_await compact_and_defragment(context, request.flags, prefix, printer);
  if (stopped) co_return *stopped;
  co_return print_verdict(*result, preset, printer);
}

Task<Exit> run_check_datascale(CommandContext& context, const Request& request, Printer& printer) {
  const auto load = parse_load(request.flags);
  if (!load) co_return load.error();
  const auto prefix = request.flags.text("prefix");
  const auto refused = co_await refuse_used_prefix(context, prefix);
  if (refused) co_return *refused;
  const auto& scale = *std::ranges::find(kScales, *load, &Scale::name);
  const auto before = co_await resident_memory(context);
  if (!before) co_return no_memory("before", printer);
  printer.line(fmt::format(
      "Start data scale check for work load [{} key-value pairs, {} bytes per key-value, {} "
      "concurrent clients].",
      scale.pairs, 2 * kScaleBytes, scale.clients));
  printer.flush();
  bench::Options options;
  options.load.clients = scale.clients;
  options.length.ops = scale.pairs;
  options.data.key_size = kScaleBytes;
  options.data.value_size = {bench::SizeDistribution::Kind::kFixed, kScaleBytes, kScaleBytes};
  options.data.prefix = prefix;
  auto spec = spec_for(context, std::move(options), "scale");
  spec.endpoints.resize(1);
  const auto result = co_await run_load(context, std::move(spec));
  if (!result) co_return failed(result.error());
  // The last sample was taken after all writes, before the keys were deleted.
  const auto after = result->samples.empty() ? std::nullopt : result->samples.back().resident;
  if (!after) co_return no_memory("after", printer);
  const auto stopped = co_await compact_and_defragment(context, request.flags, prefix, printer);
  if (stopped) co_return *stopped;
  print_errors(*result, printer);
  if (!result->errors.empty()) co_return Exit{ExitCode::kError};
  printer.line(fmt::format("PASS: Approximate system memory used : {:.2f} MB.",
                           (static_cast<double>(*after) - *before) / kMegabyte));
  co_return Exit{};
}

}  // namespace etcdmon::ctl
