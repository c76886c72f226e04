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

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"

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

std::string repair_text(const json& object, const char* name) {
  const auto text = object.value(name, json());
  return text.is_string() ? printable_line(text.get<std::string>()) : std::string();
}

void print_repair(const json& repair) {
  fmt::print("{}  {}  {}  {}\n", repair_text(repair, "id"), repair_text(repair, "cluster"),
             repair_text(repair, "state"), relative_time(repair_text(repair, "created_at")));
  fmt::print("  {}\n", repair_text(repair, "reason"));
  const bool is_requested = repair.value("requested", false);
  if (const auto by = repair_text(repair, "approved_by"); !by.empty() && !is_requested) {
    const auto reason = repair_text(repair, "approval_reason");
    fmt::print("  Approved by {}{}{}\n", by, reason.empty() ? "." : ": ", reason);
  }
  if (const auto backup = repair_text(repair, "backup"); !backup.empty())
    fmt::print("  {}\n", backup);
  const auto steps = repair.value("steps", json::array());
  for (const auto& step : steps) {
    const auto error = repair_text(step, "error");
    const bool is_running = repair_text(repair, "state") == "running" && &step == &steps.back();
    // The monitor was stopped during a step without an end.
    fmt::print("  - {}: {}\n", repair_text(step, "text"),
               !error.empty()                           ? error
               : !repair_text(step, "ended_at").empty() ? "done"
               : is_running                             ? "running"
                                                        : "interrupted");
  }
  if (const auto result = repair_text(repair, "result"); !result.empty())
    fmt::print("  {}\n", result);
}

// "ann: maintenance".
std::string decision_text(const json& decided) {
  const auto reason = repair_text(decided, "reason");
  return repair_text(decided, "by") + (reason.empty() ? "" : ": " + reason);
}

void print_pauses(const json& cluster) {
  const auto pauses = cluster.value("pauses", json::array());
  for (const auto& pause : pauses)
    fmt::print("  paused: {} until {}: {}\n", repair_text(pause, "kind"),
               timeline_time(repair_text(pause, "until")), repair_text(pause, "reason"));
  if (!pauses.empty())
    fmt::print("  to end the pause: etcd-monitor repair resume --cluster={}\n",
               repair_text(cluster, "cluster"));
  if (const auto resumed = cluster.value("resumed", json()); resumed.is_object())
    fmt::print("  last pause ended {} by {}\n", relative_time(repair_text(resumed, "at")),
               decision_text(resumed));
}

void print_stop(const json& answer) {
  const auto stopped = answer.value("stopped", json());
  if (stopped.is_object())
    fmt::print(
        "All repairs were stopped at {} by {}\nTo allow them again: etcd-monitor repair "
        "start-all\n",
        timeline_time(repair_text(stopped, "at")), decision_text(stopped));
}

void print_cluster(const json& cluster) {
  fmt::print("{}: mode {}", repair_text(cluster, "cluster"), repair_text(cluster, "mode"));
  if (const auto why = repair_text(cluster, "waiting_for"); !why.empty())
    fmt::print("; waiting: {}", why);
  if (const auto other = repair_text(cluster, "repaired_by"); !other.empty())
    fmt::print("; repaired by the monitor {}", other);
  fmt::print("\n");
  for (const auto& step : cluster.value("next_steps", json::array()))
    fmt::print("  next: {}\n", printable_line(step.get<std::string>()));
  print_pauses(cluster);
}

void keep_cluster(json& list, const std::string& cluster) {
  json kept = json::array();
  for (auto& each : list)
    if (repair_text(each, "cluster") == cluster) kept.push_back(std::move(each));
  list = std::move(kept);
}

// Reads a page with `clusters`, and keeps the one of --cluster.
Result<json> read_clusters(const MonitorClient& monitor, const RepairOptions& options,
                           std::string_view path) {
  ETCDMON_TRY(auto answer, monitor.get(path));
  const auto& cluster = options.cluster;
  if (!cluster) return answer;
  for (const auto* const list : {"clusters", "repairs"})
    if (answer.contains(list)) keep_cluster(answer[list], *cluster);
  if (answer["clusters"].empty())
    return Error{ErrorCode::kInvalidArgument, fmt::format("unknown cluster \"{}\"", *cluster)};
  return answer;
}

void print_preview(const json& repair, std::string_view mode) {
  const auto why = repair_text(repair, "waiting_for");
  const bool is_needed = repair.value("needed", false);
  fmt::print("  {}: {}\n", repair_text(repair, "kind"),
             !is_needed
                 ? "not needed" + (why.empty() ? why : ", and could not start anyway: " + why)
             : !why.empty()      ? "needed, but waiting: " + why
             : mode == "approve" ? std::string("would ask for approval now")
             : mode == "observe" ? std::string("needed, but not run with `mode: observe`")
                                 : std::string("would start now"));
  fmt::print("    {}\n", repair_text(repair, "reason"));
  for (const auto& step : repair.value("steps", json::array()))
    fmt::print("    - {}\n", printable_line(step.get<std::string>()));
}

Result<Exit> print_repair_plan(const MonitorClient& monitor, const RepairOptions& options) {
  ETCDMON_TRY(const auto answer,
              read_clusters(monitor, options, fmt::format("{}/plan", kRepairsPath)));
  if (options.output.is_json()) {
    fmt::print("{}\n", answer.dump(2));
    return Exit::kOk;
  }
  for (const auto& cluster : answer["clusters"]) {
    const auto mode = repair_text(cluster, "mode");
    fmt::print("{}: mode {}\n", repair_text(cluster, "cluster"), mode);
    const auto repairs = cluster.value("repairs", json::array());
    if (repairs.empty()) fmt::print("  The monitor has not checked this cluster yet.\n");
    for (const auto& repair : repairs) print_preview(repair, mode);
  }
  return Exit::kOk;
}

// The subcommand is named as its route.
template <void (*Print)(const json& answer)>
Result<Exit> post_decision(const MonitorClient& monitor, const RepairOptions& options) {
  json body = json::object();
  if (options.reason) body["reason"] = *options.reason;
  if (options.cluster) body["cluster"] = *options.cluster;
  ETCDMON_TRY(const auto answer,
              monitor.post(fmt::format("{}/{}", kRepairsPath, options.command), body));
  return print_answer(options.output, answer, Print);
}

void print_stop_or_start(const json& answer) {
  print_stop(answer);
  if (!answer.value("stopped", json()).is_object()) fmt::print("Repairs are allowed again.\n");
}

// `mode: observe` shows proposals, but does not accept approvals.
bool can_be_approved(const json& clusters, const json& repair) {
  const auto name = repair_text(repair, "cluster");
  return repair_text(repair, "state") == "proposed" &&
         std::any_of(clusters.begin(), clusters.end(), [&name](const json& cluster) {
           return repair_text(cluster, "cluster") == name &&
                  repair_text(cluster, "mode") != "observe";
         });
}

Result<Exit> list_repairs(const MonitorClient& monitor, const RepairOptions& options) {
  ETCDMON_TRY(const auto answer, read_clusters(monitor, options, kRepairsPath));
  if (options.output.is_json()) {
    fmt::print("{}\n", answer.dump(2));
    return Exit::kOk;
  }
  print_stop(answer);
  for (const auto& cluster : answer["clusters"]) print_cluster(cluster);
  for (const auto& repair : answer["repairs"]) {
    fmt::print("\n");
    print_repair(repair);
    if (can_be_approved(answer["clusters"], repair))
      fmt::print("  to approve: etcd-monitor repair approve {}\n", repair_text(repair, "id"));
  }
  return Exit::kOk;
}

// nullopt: the monitor does not know it, or not yet.
std::optional<json> find_repair(const json& list, const std::string& id) {
  for (const auto& repair : list.value("repairs", json::array()))
    if (repair_text(repair, "id") == id) return repair;
  return std::nullopt;
}

std::string find_reason_to_wait(const json& list, const std::string& cluster) {
  for (const auto& each : list.value("clusters", json::array()))
    if (repair_text(each, "cluster") == cluster) return repair_text(each, "waiting_for");
  return {};
}

// Polls a repair, which keeps a requested one alive, and prints why it is waiting.
class RepairWatch {
 public:
  /// `stop`: ends the wait early; may be null.
  RepairWatch(const MonitorClient& monitor, const json& repair,
              const std::atomic<bool>* stop = nullptr)
      : monitor_(monitor),
        stop_(stop),
        id_(repair_text(repair, "id")),
        cluster_(repair_text(repair, "cluster")) {}

  /// The repair as soon as `is_done`; nullopt: it took longer than `limit`, or the monitor that has
  /// to begin it does not know it after `kMaxAnswer`.
  template <class Condition>
  Result<std::optional<json>> wait(std::chrono::seconds limit, Condition is_done) {
    using std::chrono::steady_clock;
    const auto begun = steady_clock::now();
    while (steady_clock::now() < begun + limit && (stop_ == nullptr || !*stop_)) {
      const auto list =
          monitor_.get(fmt::format("{}?keep_alive={}", kRepairsPath, url_escape(id_)));
      if (!list) return list.error();
      auto repair = find_repair(*list, id_);
      if (repair && is_done(*repair)) return repair;
      if (!repair && steady_clock::now() > begun + kMaxAnswer) return std::optional<json>();
      print_reason(find_reason_to_wait(*list, cluster_));
      std::this_thread::sleep_for(kPollRepair);
    }
    return std::optional<json>();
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
              monitor.post(fmt::format("{}/{}/{}", kRepairsPath, url_escape(id), decision), body));
  const auto is_begun = [](const json& repair) {
    return repair_text(repair, "state") != "proposed";
  };
  if (decision != "approve" || is_begun(answer))
    return print_answer(options.output, answer, print_repair);
  // Another monitor repairs the cluster.
  ETCDMON_TRY(const auto begun, RepairWatch(monitor, answer).wait(kMaxApproval, is_begun));
  if (begun) return print_answer(options.output, *begun, print_repair);
  return command_error(
      "the monitor that repairs {} did not start repair {} within {}; see its log for "
      "the reason",
      repair_text(answer, "cluster"), id, human_duration(kMaxApproval));
}

// The leader must not move at a time when nobody expects it any more.
void withdraw_request(const MonitorClient& monitor, const std::string& id) {
  // The monitor that repairs the cluster may not have shared the request with this one yet.
  constexpr int kAttempts = 6;
  const json body{{"reason", "the command was interrupted"}};
  const auto path = fmt::format("{}/{}/reject", kRepairsPath, url_escape(id));
  auto answer = monitor.post(path, body);
  for (int attempt = 1; !answer && attempt < kAttempts; ++attempt) {
    std::this_thread::sleep_for(kPollRepair);
    answer = monitor.post(path, body);
  }
  if (!answer)
    print_warning("cannot withdraw the request, so it will expire on its own: {}",
                  answer.error().message);
  else if (answer->value("steps", json::array()).empty())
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
              monitor.post(fmt::format("{}?keep_alive=true", kRepairsPath), body));
  RepairWatch watch(monitor, answer, &interrupt.stop());
  // The monitor gives up before.
  const auto ended = watch.wait(
      kMaxMove, [](const json& repair) { return !repair_text(repair, "ended_at").empty(); });
  if (ended && *ended) {
    print_answer(options.output, **ended, print_repair);
    return repair_text(**ended, "state") == "done" ? Exit::kOk : Exit::kFailed;
  }
  withdraw_request(monitor, repair_text(answer, "id"));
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
      .summary = "list, approve and reject cluster repairs",
      .notes =
          "Repairs are enabled by a cluster's `remediation` setting. If authentication is off, "
          "subcommands other than list and plan\nwork only on the monitor's own machine.\n\nExit "
          "code 0: done; 1: failed; 2: invalid flags or arguments; 130: interrupted.",
      .examples =
          "  etcd-monitor repair list\n"
          "  etcd-monitor repair list --cluster=prod -w json\n"
          "  etcd-monitor repair plan --cluster=prod\n"
          "  etcd-monitor repair approve 5f3b9a10\n"
          "  etcd-monitor repair reject 5f3b9a10 --reason='a backup is running until 04:00'\n"
          "  etcd-monitor repair resume --cluster=prod --reason='keys were deleted'\n"
          "  etcd-monitor repair stop-all --reason='network maintenance'\n"
          "  etcd-monitor repair move-leader m1 && systemctl restart etcd\n",
      .subcommands = {
          {"list", "", "print the repairs with their steps, and what each cluster is waiting for",
           on_monitor(list_repairs)},
          {"plan", "",
           "print what would be repaired now, with the steps and the reason, or why not",
           on_monitor(print_repair_plan)},
          {"approve", "ID", "start a proposed repair", on_monitor(decide_repair)},
          {"reject", "ID", "reject a repair, or stop it after its current step",
           on_monitor(decide_repair)},
          {"resume", "", "end the pause after a repair that failed, was rejected or has ended",
           on_monitor(post_decision<print_cluster>)},
          {"stop-all", "",
           "stop all repairs after their current steps, also on monitors that share a Redis server",
           on_monitor(post_decision<print_stop_or_start>)},
          {"start-all", "", "allow repairs again after stop-all",
           on_monitor(post_decision<print_stop_or_start>)},
          {"move-leader", "MEMBER",
           "move leadership off a member, and wait for that; Ctrl-C withdraws the request",
           on_monitor(move_leader_off)}}};
}

}  // namespace etcdmon::cli
