// `repair`: shows, requests, approves, rejects and stops the repairs of a running monitor.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <optional>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/units.hpp"
#include "cli/cluster/repair_now.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::string_view kRepairsPath = "/api/v1/repairs";
constexpr std::chrono::seconds kMaxMove{180};
constexpr std::chrono::seconds kMaxApproval{15};
constexpr std::chrono::milliseconds kPollRepair{500};

// Released scripts may pass these flags to every subcommand.
struct RepairOptions : QueryOptions {
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  TextFlag reason{*this, {"reason", "text", "For a decision: shown in the list of repairs."}};

  void check(Issues& issues) override {
    if (cluster && (command == "stop-all" || command == "start-all"))
      issues.push_back(
          cluster.issue(fmt::format("`{}` applies to all clusters; to stop repairs on one cluster, "
                                    "set its `remediation.mode` to off",
                                    command)));
  }
};

void print_repair(const openapi::Repair& repair) {
  fmt::print("{}  {}  {}  {}\n", repair.id, repair.cluster, repair.state,
             relative_time(repair.created_at));
  fmt::print("  {}\n", repair.reason);
  if (!repair.approved_by.empty() && repair.requested != true) {
    const auto& reason = repair.approval_reason;
    fmt::print("  Approved by {}{}{}\n", repair.approved_by, reason.empty() ? "." : ": ", reason);
  }
  if (!repair.backup.empty()) fmt::print("  {}\n", repair.backup);
  for (const auto& step : repair.steps) {
    const bool is_running = repair.state == "running" && &step == &repair.steps.back();
    // The monitor was stopped during a step without an end.
    fmt::print("  - {}: {}\n", step.text,
               !step.error.empty() ? step.error
               : step.ended_at     ? "done"
               : is_running        ? "running"
                                   : "interrupted");
  }
  if (!repair.result.empty()) fmt::print("  {}\n", repair.result);
}

// "ann: maintenance".
std::string decision_text(const openapi::OperatorDecision& decided) {
  return decided.by + (decided.reason.empty() ? "" : ": " + decided.reason);
}

void print_pauses(const openapi::RepairedCluster& cluster) {
  for (const auto& pause : cluster.pauses)
    fmt::print("  paused: {} until {}: {}\n", pause.kind, timeline_time(pause.until), pause.reason);
  if (!cluster.pauses.empty())
    fmt::print("  to end the pause: etcd-monitor repair resume --cluster={}\n", cluster.cluster);
  if (const auto& resumed = cluster.resumed)
    fmt::print("  last pause ended {} by {}\n", relative_time(resumed.at), decision_text(resumed));
}

void print_stop(const openapi::OperatorDecision& stopped) {
  if (stopped)
    fmt::print(
        "All repairs were stopped at {} by {}\nTo allow them again: etcd-monitor repair "
        "start-all\n",
        timeline_time(stopped.at), decision_text(stopped));
}

void print_cluster(const openapi::RepairedCluster& cluster) {
  fmt::print("{}: mode {}", cluster.cluster, cluster.mode);
  if (!cluster.waiting_for.empty()) fmt::print("; waiting: {}", cluster.waiting_for);
  if (!cluster.repaired_by.empty()) fmt::print("; repaired by the monitor {}", cluster.repaired_by);
  fmt::print("\n");
  for (const auto& step : cluster.next_steps) fmt::print("  next: {}\n", step);
  print_pauses(cluster);
}

// Reads a page with `clusters`, and keeps the one of --cluster.
template <class Page>
Result<Page> read_clusters(const MonitorClient& monitor, const RepairOptions& options,
                           std::string_view path) {
  ETCDMON_TRY(auto page, monitor.get<Page>(path));
  const auto& cluster = options.cluster;
  if (!cluster) return page;
  const auto is_other = [&cluster](const auto& each) { return each.cluster != *cluster; };
  auto kept = page.document();
  std::erase_if(page.clusters, is_other);
  if (page.clusters.empty())
    return Error{ErrorCode::kInvalidArgument, fmt::format("unknown cluster \"{}\"", *cluster)};
  kept["clusters"] = openapi::documents_of(page.clusters);
  if constexpr (std::is_same_v<Page, openapi::Repairs>) {
    std::erase_if(page.repairs, is_other);
    kept["repairs"] = openapi::documents_of(page.repairs);
  }
  return openapi::read<Page>(std::move(kept));
}

void print_preview(const openapi::RepairPlansClusterRepair& repair, std::string_view mode) {
  const auto& why = repair.waiting_for;
  fmt::print("  {}: {}\n", repair.kind,
             repair.needed != true
                 ? "not needed" + (why.empty() ? why : ", and could not start anyway: " + why)
             : !why.empty()      ? "needed, but waiting: " + why
             : mode == "approve" ? std::string("would ask for approval now")
             : mode == "observe" ? std::string("needed, but not run with `mode: observe`")
                                 : std::string("would start now"));
  fmt::print("    {}\n", repair.reason);
  for (const auto& step : repair.steps) fmt::print("    - {}\n", step);
}

void print_previews(const openapi::RepairPlans& plans) {
  for (const auto& cluster : plans.clusters) {
    fmt::print("{}: mode {}\n", cluster.cluster, cluster.mode);
    if (cluster.repairs.empty()) fmt::print("  The monitor has not checked this cluster yet.\n");
    for (const auto& repair : cluster.repairs) print_preview(repair, cluster.mode);
  }
}

Result<Exit> print_repair_plan(const MonitorClient& monitor, const RepairOptions& options) {
  const auto path = fmt::format("{}/plan", kRepairsPath);
  ETCDMON_TRY(const auto plans, read_clusters<openapi::RepairPlans>(monitor, options, path));
  return print_answer(options.output, plans, print_previews);
}

// The subcommand is named as its route.
template <class Answer, void (*Print)(const Answer&)>
Result<Exit> post_decision(const MonitorClient& monitor, const RepairOptions& options) {
  json body = json::object();
  if (options.reason) body["reason"] = *options.reason;
  if (options.cluster) body["cluster"] = *options.cluster;
  ETCDMON_TRY(const auto answer,
              monitor.post<Answer>(fmt::format("{}/{}", kRepairsPath, options.command), body));
  return print_answer(options.output, answer, Print);
}

void print_stop_or_start(const openapi::RepairStop& answer) {
  print_stop(answer.stopped);
  if (!answer.stopped) fmt::print("Repairs are allowed again.\n");
}

// `mode: observe` shows proposals, but does not accept approvals.
bool can_be_approved(const openapi::Repairs& list, const openapi::Repair& repair) {
  return repair.state == "proposed" &&
         std::ranges::any_of(list.clusters, [&repair](const auto& each) {
           return each.cluster == repair.cluster && each.mode != "observe";
         });
}

void print_repairs(const openapi::Repairs& list) {
  print_stop(list.stopped);
  for (const auto& cluster : list.clusters) print_cluster(cluster);
  for (const auto& repair : list.repairs) {
    fmt::print("\n");
    print_repair(repair);
    if (can_be_approved(list, repair))
      fmt::print("  to approve: etcd-monitor repair approve {}\n", repair.id);
  }
}

Result<Exit> list_repairs(const MonitorClient& monitor, const RepairOptions& options) {
  ETCDMON_TRY(const auto list, read_clusters<openapi::Repairs>(monitor, options, kRepairsPath));
  return print_answer(options.output, list, print_repairs);
}

// nullopt: the monitor does not know it, or not yet.
std::optional<openapi::Repair> find_repair(const openapi::Repairs& list, const std::string& id) {
  for (const auto& repair : list.repairs)
    if (repair.id == id) return repair;
  return std::nullopt;
}

std::string find_reason_to_wait(const openapi::Repairs& list, const std::string& cluster) {
  for (const auto& each : list.clusters)
    if (each.cluster == cluster) return each.waiting_for;
  return {};
}

// Polls a repair, which keeps a requested one alive, and prints why it is waiting.
class RepairWatch {
 public:
  /// `stop`: ends the wait early; may be null.
  RepairWatch(const MonitorClient& monitor, const openapi::Repair& repair,
              const std::atomic<bool>* stop = nullptr)
      : monitor_(monitor), stop_(stop), id_(repair.id), cluster_(repair.cluster) {}

  /// The repair as soon as `is_done`; nullopt: it took longer than `limit`, or the monitor that has
  /// to begin it does not know it after `kMaxAnswer`.
  template <class Condition>
  Result<std::optional<openapi::Repair>> wait(std::chrono::seconds limit, Condition is_done) {
    using std::chrono::steady_clock;
    const auto begun = steady_clock::now();
    while (steady_clock::now() < begun + limit && (stop_ == nullptr || !*stop_)) {
      const auto list = monitor_.get<openapi::Repairs>(
          fmt::format("{}?keep_alive={}", kRepairsPath, url_escape(id_)));
      if (!list) return list.error();
      auto repair = find_repair(*list, id_);
      if (repair && is_done(*repair)) return repair;
      if (!repair && steady_clock::now() > begun + kMaxAnswer)
        return std::optional<openapi::Repair>();
      print_reason(find_reason_to_wait(*list, cluster_));
      std::this_thread::sleep_for(kPollRepair);
    }
    return std::optional<openapi::Repair>();
  }

  const std::string& reason() const { return reason_; }

 private:
  // Longer than another monitor needs to take over.
  static constexpr std::chrono::seconds kMaxAnswer{75};

  void print_reason(const std::string& reason) {
    if (reason.empty() || reason == reason_) return;
    reason_ = reason;
    fmt::print(stderr, "{} is waiting: {}\n", cluster_, reason);
  }

  const MonitorClient& monitor_;
  const std::atomic<bool>* stop_;
  std::string id_;
  std::string cluster_;
  std::string reason_;
};

Result<Exit> decide_repair(const MonitorClient& monitor, const RepairOptions& options) {
  const auto& id = options.arguments[0];
  const auto& decision = options.command;
  json body = json::object();
  if (options.reason) body["reason"] = *options.reason;
  ETCDMON_TRY(const auto answer,
              monitor.post<openapi::Repair>(
                  fmt::format("{}/{}/{}", kRepairsPath, url_escape(id), decision), body));
  const auto is_begun = [](const openapi::Repair& repair) { return repair.state != "proposed"; };
  if (decision != "approve" || is_begun(answer))
    return print_answer(options.output, answer, print_repair);
  // Another monitor repairs the cluster.
  ETCDMON_TRY(const auto begun, RepairWatch(monitor, answer).wait(kMaxApproval, is_begun));
  if (begun) return print_answer(options.output, *begun, print_repair);
  return command_error(
      "the monitor that repairs {} did not start repair {} within {}; see its log for "
      "the reason",
      answer.cluster, id, human_duration(kMaxApproval));
}

// The leader must not move at a time when nobody expects it any more.
void withdraw_request(const MonitorClient& monitor, const std::string& id) {
  // The monitor that repairs the cluster may not have shared the request with this one yet.
  constexpr int kAttempts = 6;
  const json body{{"reason", "the command was interrupted"}};
  const auto path = fmt::format("{}/{}/reject", kRepairsPath, url_escape(id));
  auto answer = monitor.post<openapi::Repair>(path, body);
  for (int attempt = 1; !answer && attempt < kAttempts; ++attempt) {
    std::this_thread::sleep_for(kPollRepair);
    answer = monitor.post<openapi::Repair>(path, body);
  }
  if (!answer)
    print_warning("cannot withdraw the request, so it will expire on its own: {}",
                  answer.error().message);
  else if (answer->steps.empty())
    fmt::print(stderr, "The request was withdrawn.\n");
  else
    fmt::print(stderr,
               "The move has already started; `etcd-monitor repair list` shows its result.\n");
}

Result<Exit> move_leader_off(const MonitorClient& monitor, const RepairOptions& options) {
  const auto& member = options.arguments[0];
  json body{{"kind", "move_leader"}, {"member", member}};
  if (options.cluster) body["cluster"] = *options.cluster;
  Interrupt interrupt;
  ETCDMON_TRY(const auto answer,
              monitor.post<openapi::Repair>(fmt::format("{}?keep_alive=true", kRepairsPath), body));
  RepairWatch watch(monitor, answer, &interrupt.stop());
  // The monitor gives up before.
  const auto ended = watch.wait(
      kMaxMove, [](const openapi::Repair& repair) { return repair.ended_at.has_value(); });
  if (ended && *ended) {
    print_answer(options.output, **ended, print_repair);
    return (*ended)->state == "done" ? Exit::kOk : Exit::kFailed;
  }
  withdraw_request(monitor, answer.id);
  if (interrupt.stop()) return Exit::kInterrupted;
  if (!ended) return ended.error();
  const auto& reason = watch.reason();
  return command_error("leadership was not moved off {}: {}", member,
                       reason.empty() ? "the monitors did not respond" : reason);
}

}  // namespace

Command repair_command() {
  return {
      .name = "repair",
      .summary = "free a full database; list, approve and reject cluster repairs",
      .notes =
          "The monitor's own repairs are enabled by a cluster's `remediation` setting. For those, "
          "run the command as the\n"
          "monitor's user, or with a token.\n\nExit "
          "code 0: done; 1: failed; 2: invalid flags or arguments; 130: interrupted.",
      .examples =
          "  etcd-monitor repair now\n"
          "  etcd-monitor repair now --endpoints=etcd1:2379 --dry-run\n"
          "  etcd-monitor repair list\n"
          "  etcd-monitor repair list --cluster=prod -o json\n"
          "  etcd-monitor repair plan --cluster=prod\n"
          "  etcd-monitor repair approve 5f3b9a10\n"
          "  etcd-monitor repair reject 5f3b9a10 --comment='a backup is running until 04:00'\n"
          "  etcd-monitor repair resume --cluster=prod --comment='keys were deleted'\n"
          "  etcd-monitor repair stop-all --comment='network maintenance'\n"
          "  etcd-monitor repair move-leader m1 && systemctl restart etcd\n",
      .subcommands = {
          repair_now_command(),
          {"list", "", "print the repairs with their steps, and what each cluster is waiting for",
           on_monitor(list_repairs)},
          {"plan", "",
           "print what would be repaired now, with the steps and the reason, or why not",
           on_monitor(print_repair_plan)},
          {"approve", "ID", "start a proposed repair", on_monitor(decide_repair)},
          {"reject", "ID", "reject a repair, or stop it after its current step",
           on_monitor(decide_repair)},
          {"resume", "", "end the pause after a repair that failed, was rejected or has ended",
           on_monitor(post_decision<openapi::RepairedCluster, print_cluster>)},
          {"stop-all", "",
           "stop all repairs after their current steps, also on monitors that share a Redis server",
           on_monitor(post_decision<openapi::RepairStop, print_stop_or_start>)},
          {"start-all", "", "allow repairs again after stop-all",
           on_monitor(post_decision<openapi::RepairStop, print_stop_or_start>)},
          {"move-leader", "MEMBER",
           "move leadership off a member, and wait for that; Ctrl-C withdraws the request",
           on_monitor(move_leader_off)}}};
}

}  // namespace etcdmon::cli
