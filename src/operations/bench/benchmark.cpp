#include "bench/benchmark.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "base/version.hpp"
#include "bench/cluster/cluster_client.hpp"
#include "bench/cluster/prefix_claim.hpp"
#include "bench/cluster/preflight.hpp"
#include "os/machine.hpp"
#include "os/process.hpp"

namespace etcdmon::bench {

namespace {

constexpr Milliseconds kCallTimeout{30'000};
// For the status of each member before and after the run.
constexpr Milliseconds kStatusTimeout{2'000};
constexpr Milliseconds kStatusTimeoutAfterStop{250};
// After a run with unanswered writes, so that they are applied before the keys are deleted.
constexpr std::chrono::milliseconds kLateWriteDelay{500};

Result<void> check_objections(const PreflightResult& preflight, bool force,
                              BenchmarkMessages& messages) {
  messages.warnings.insert(messages.warnings.end(), preflight.unknowns.begin(),
                           preflight.unknowns.end());
  for (const auto& objection : preflight.objections) {
    if (!objection.can_be_forced) return Error{ErrorCode::kFailedPrecondition, objection.text};
    (force ? messages.warnings : messages.objections).push_back(objection.text);
  }
  if (messages.objections.empty()) return {};
  return Error{ErrorCode::kFailedPrecondition,
               "the benchmark was not run; `etcd-monitor bench --force` runs it despite these "
               "objections"};
}

std::string claim_owner() {
  return fmt::format("etcd-monitor {} on {}, process {}, since {}", version(), os::host_name(),
                     os::process_id(), to_rfc3339(SystemClock{}.now().wall));
}

// Later calls avoid the endpoints that hang, since each one would cost a whole timeout.
struct Reachability {
  std::vector<net::Endpoint> responding;
  std::vector<std::string> hanging;
};

Result<Reachability> check_endpoints(const RunSpec& spec, Milliseconds timeout) {
  ETCDMON_TRY(const auto cluster, ClusterClient::make(spec, kCallTimeout));
  const auto statuses = cluster->statuses(timeout);
  Reachability result;
  for (std::size_t i = 0; i < statuses.size(); ++i) {
    if (statuses[i] || statuses[i].error().cause == Cause::kNone) {
      result.responding.push_back(spec.endpoints[i]);
    } else if (statuses[i].error().cause == Cause::kTimeout) {
      result.hanging.push_back(spec.endpoints[i].url());
    }
  }
  return result;
}

// Returns the URLs of the removed endpoints. If none responds in time, the network may just be
// slow: all stay, and get the whole dial timeout.
Result<std::vector<std::string>> remove_hanging_endpoints(RunSpec& spec) {
  if (spec.endpoints.size() < 2) return std::vector<std::string>();
  ETCDMON_TRY(auto endpoints, check_endpoints(spec, kStatusTimeout));
  if (endpoints.responding.empty()) return std::vector<std::string>();
  std::erase_if(spec.endpoints, [&endpoints](const net::Endpoint& endpoint) {
    return std::ranges::find(endpoints.hanging, endpoint.url()) != endpoints.hanging.end();
  });
  return std::move(endpoints.hanging);
}

std::string how_to_delete(const std::string& prefix) {
  return fmt::format("delete them with: etcdctl del --prefix {}", shell_word(prefix));
}

CleanupPace cleanup_pace_of(const RunSpec& spec, const BenchmarkHooks& hooks) {
  return {.rate = spec.setup_rate, .stop = &hooks.stop, .give_up = &hooks.skip_cleanup};
}

// Deletes the keys that the run itself could not delete, and releases the prefix.
void clean_up(ClusterClient& cluster, const std::string& prefix, const CleanupPace& pace,
              const std::vector<std::string>& hanging, RunResult& result,
              BenchmarkMessages& messages) {
  const bool has_unanswered = result.unanswered > 0;
  if (has_unanswered) std::this_thread::sleep_for(kLateWriteDelay);
  // A hanging member may still apply writes that it has received. The claim must remain, so that
  // the next benchmark may delete their keys.
  const bool keep_claim = has_unanswered && !hanging.empty();
  const auto deleted =
      keep_claim ? delete_keys(cluster, prefix, pace) : release_prefix(cluster, prefix, pace);
  if (!deleted) {
    result.keys_removed.reset();
    messages.warnings.push_back(fmt::format("not all keys under {} were deleted: {}; {}", prefix,
                                            deleted.error().message, how_to_delete(prefix)));
    return;
  }
  result.keys_removed = result.keys_removed.value_or(0) + *deleted;
  if (!keep_claim) return;
  messages.warnings.push_back(
      fmt::format("{} is not responding and may still apply writes from this run: {} stays "
                  "claimed, and --clear-prefix deletes any such keys before the next run",
                  fmt::join(hanging, ", "), prefix));
}

void compact(ClusterClient& cluster, RunResult& result, BenchmarkMessages& messages) {
  const auto revision = cluster.compact();
  if (revision) {
    result.notes.push_back(fmt::format("compacted to revision {}", *revision));
  } else {
    messages.warnings.push_back(fmt::format("not compacted: {}", revision.error().message));
  }
}

// The steps after the run, at the members that respond.
Result<void> finish(const BenchmarkPlan& plan, const BenchmarkHooks& hooks, RunResult& result,
                    BenchmarkMessages& messages) {
  if (hooks.skip_cleanup) return {};
  auto spec = plan.spec;
  ETCDMON_TRY(auto endpoints,
              check_endpoints(spec, hooks.stop ? kStatusTimeoutAfterStop : kStatusTimeout));
  if (endpoints.responding.empty()) {
    if (!spec.clean_up) return {};
    result.keys_removed.reset();
    messages.warnings.push_back(
        fmt::format("no member is responding, so the keys under {} were not deleted; {}",
                    spec.prefix, how_to_delete(spec.prefix)));
    return {};
  }
  spec.endpoints = std::move(endpoints.responding);
  ETCDMON_TRY(const auto cluster, ClusterClient::make(spec, kCallTimeout));
  if (spec.clean_up) {
    clean_up(*cluster, spec.prefix, cleanup_pace_of(spec, hooks), endpoints.hanging, result,
             messages);
  }
  // After the deletion: compaction keeps the latest version of each existing key.
  if (plan.options.safety.compact) compact(*cluster, result, messages);
  return {};
}

report::BenchmarkRecord make_record(BenchmarkPlan plan, RunResult result) {
  report::BenchmarkRecord record;
  record.result = std::move(result);
  plan.options.load.clients = plan.spec.load.clients;
  record.settings = settings_of(plan.options);
  record.open_loop = plan.spec.load.rate > 0 || plan.spec.search.has_value();
  record.environment = environment_of(*plan.cluster);
  record.environment.tool = fmt::format("etcd-monitor {}", version());
  record.environment.host = os::host_name();
  record.environment.cores = std::thread::hardware_concurrency();
  return record;
}

}  // namespace

Result<report::BenchmarkRecord> run_benchmark(BenchmarkPlan plan, const BenchmarkHooks& hooks,
                                              BenchmarkMessages& messages) {
  const auto& safety = plan.options.safety;
  if (auto warning = size_warning(plan.spec)) messages.warnings.push_back(*std::move(warning));
  const auto preflight = check_cluster(*plan.cluster, safety, plan.spec);
  if (auto checked = check_objections(preflight, safety.force, messages); !checked)
    return std::move(checked).error();
  ETCDMON_TRY(const auto hanging, remove_hanging_endpoints(plan.spec));
  {
    ETCDMON_TRY(const auto cluster, ClusterClient::make(plan.spec, kCallTimeout));
    auto claimed = claim_prefix(*cluster, plan.spec.prefix, claim_owner(), safety.clear_prefix,
                                cleanup_pace_of(plan.spec, hooks));
    if (!claimed) return std::move(claimed).error();
  }
  const auto quota = quota_of(*plan.cluster, safety);
  plan.spec.abort.db_size = db_size_limit(quota, plan.cluster->metrics.db_size.value_or(0));
  plan.spec.abort.is_quota_known = quota.has_value();
  auto run_result = run(
      plan.spec,
      {.on_progress = hooks.on_progress, .stop = &hooks.stop, .skip_cleanup = &hooks.skip_cleanup});
  RunResult result;
  if (run_result) {
    result = std::move(*run_result);
  } else {
    result.unanswered = 1;  // a failed run does not report how many there were
  }
  const auto finished = finish(plan, hooks, result, messages);
  if (!run_result) return std::move(run_result).error();
  if (!finished) return finished.error();
  for (const auto& url : hanging) {
    result.notes.push_back(fmt::format("{} was left out of the run: it did not respond within {}",
                                       url, format_duration(kStatusTimeout)));
  }
  return make_record(std::move(plan), std::move(result));
}

}  // namespace etcdmon::bench
