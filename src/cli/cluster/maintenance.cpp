// `maintenance`: starts, shows and ends planned work, and waits until the next member may be
// stopped.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <optional>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"
#include "base/units.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/login_name.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "cli/target/target.hpp"
#include "model/headline.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using std::chrono::steady_clock;

constexpr std::string_view kMaintenancePath = "/api/v1/maintenance";
constexpr const char* kDefaultLength = "1h";
constexpr std::chrono::milliseconds kPollMaintenance{500};
// The monitor asks each member once a second: before that, it may not know of the last restart.
constexpr std::chrono::milliseconds kSafeFor{2'500};

struct MaintenanceOptions : QueryOptions {
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
};

struct WaitOptions : MaintenanceOptions {
  Switch wait_safe{*this, "wait-safe",
                   "Wait until it is safe to stop the next member; for end, until all members are "
                   "working again."};
  Flag<Duration> wait_timeout{
      *this,
      {"wait-timeout", "duration", "Maximum time to wait; 0: check without waiting.", "30m"},
      parse_duration};

  void check(Issues& issues) override { require_wait(wait_timeout, issues); }

  void require_wait(const AnyFlag& flag, Issues& issues) const {
    if (flag.is_given() && !wait_safe)
      issues.push_back(flag.issue("has no effect without --wait-safe"));
  }
};

struct MaintenanceStartOptions : WaitOptions {
  TextFlag member{*this,
                  {"member", "list",
                   "Names or ids of the members to be stopped. Default: all. Can be repeated."}};
  Flag<Duration> length{
      *this,
      {"for", "duration", "The maintenance expires after this time.", kDefaultLength},
      positive_duration};
  TextFlag reason{*this, {"reason", "text", "Shown to others, for example the new version."}};
  Switch dry_run{*this, "dry-run",
                 "Only print whether it is safe, and which alerts would be suppressed."};

  void check(Issues& issues) override {
    WaitOptions::check(issues);
    if (dry_run && wait_safe)
      issues.push_back(dry_run.issue("does not start anything, so there is nothing to wait for"));
  }
};

struct WaitAfterOptions : WaitOptions {
  TextFlag after{
      *this,
      {"after", "list", "With --wait-safe: also wait until these members have been restarted."}};

  void check(Issues& issues) override {
    WaitOptions::check(issues);
    require_wait(after, issues);
  }
};

struct ExtendOptions : MaintenanceOptions {
  Flag<Duration> length{
      *this, {"for", "duration", "The time to add.", kDefaultLength}, positive_duration};
};

std::string maintenance_text(const json& object, const char* name) {
  const auto text = object.value(name, json());
  return text.is_string() ? printable_line(text.get<std::string>()) : std::string();
}

std::optional<WallTime> maintenance_time(const json& object, const char* name) {
  const auto text = maintenance_text(object, name);
  const auto time = text.empty() ? Result<WallTime>(WallTime()) : parse_rfc3339(text);
  return text.empty() || !time ? std::nullopt : std::optional(*time);
}

// "14:32" today.
std::string moment_text(const json& object, const char* name) {
  const auto time = maintenance_time(object, name);
  if (!time) return "-";
  return model::with_times("{since}", {.text = {}, .impact = {}, .since = time},
                           SystemClock{}.now().wall);
}

// "Stop no other member. m1 has not caught up yet. About 20 s left."
std::string maintenance_headline(const json& maintenance) {
  const auto headline = maintenance.value("headline", json::object());
  const model::Headline times{.text = {},
                              .impact = {},
                              .since = maintenance_time(headline, "since"),
                              .until = maintenance_time(headline, "until")};
  return model::with_times(fmt::format("{} {}", maintenance_text(headline, "text"),
                                       maintenance_text(headline, "impact")),
                           times, SystemClock{}.now().wall);
}

std::string versions_text(const json& member) {
  const auto before = maintenance_text(member, "version_before");
  const auto now = maintenance_text(member, "version");
  return before.empty() || now.empty() || before == now ? (now.empty() ? "-" : now)
                                                        : fmt::format("{} -> {}", before, now);
}

std::string members_text(const json& maintenance) {
  std::vector<std::vector<std::string>> rows{
      {"MEMBER", "ROLE", "STATE", "STOPPED AT", "DOWN FOR", "BEHIND", "VERSION"}};
  for (const auto& member : maintenance.value("members", json::array())) {
    const auto down = member.value("down_seconds", json());
    const auto behind = member.value("behind", json());
    auto state = maintenance_text(member, "state");
    std::ranges::replace(state, '_', ' ');
    rows.push_back({maintenance_text(member, "name"), maintenance_text(member, "role"),
                    std::move(state), moment_text(member, "stopped_at"),
                    down.is_number() ? human_seconds(down.get<double>()) : "-",
                    behind.is_number() ? behind.dump() : "-", versions_text(member)});
  }
  return columns(std::move(rows));
}

void print_steps(const json& maintenance) {
  for (const auto& step : maintenance.value("steps", json::array())) {
    fmt::print("\n{}\n", maintenance_text(step, "text"));
    const auto command = maintenance_text(step, "command");
    if (command.empty()) continue;
    const auto host = maintenance_text(step, "host");
    fmt::print("  {}{}\n", host.empty() ? "" : fmt::format("On {}: ", host), command);
  }
}

void print_unsent(const json& maintenance) {
  const auto unsent = maintenance.value("suppressed", json::array());
  if (unsent.empty()) return;
  fmt::print("\nSuppressed alerts:\n");
  for (const auto& alert : unsent)
    fmt::print("  {}  {}\n", moment_text(alert, "at"), maintenance_text(alert, "text"));
}

void print_maintenance(const json& maintenance) {
  const auto reason = maintenance_text(maintenance, "reason");
  const bool has_ended = maintenance_text(maintenance, "state") == "ended";
  fmt::print("{}\nMaintenance of {} by {} {} {}{}. {} of {} members done.\n\n{}",
             maintenance_headline(maintenance), maintenance_text(maintenance, "cluster"),
             maintenance_text(maintenance, "by"), has_ended ? "ended at" : "until",
             moment_text(maintenance, has_ended ? "ended_at" : "until"),
             reason.empty() ? "" : fmt::format(": {}", reason), maintenance.value("done", 0),
             maintenance.value("members", json::array()).size(), members_text(maintenance));
  if (!has_ended) print_steps(maintenance);
  print_unsent(maintenance);
}

void print_plan_of_maintenance(const json& plan) {
  const auto safe = plan.value("safe", json::object());
  // Monitors up to 0.3.0 have no `judgement`.
  const auto* const by_quorum = safe.value("now", false) ? "Safe to start now." : "Not safe now.";
  fmt::print("{} {}\n\n{}\nWhile each member is stopped:\n",
             plan.value("judgement", json::object()).value("text", by_quorum),
             maintenance_text(safe, "reason"), members_text(plan));
  const auto members = plan.value("members", json::array());
  const auto outlooks = plan.value("while_stopped", json::array());
  for (std::size_t i = 0; i < std::min(members.size(), outlooks.size()); ++i)
    fmt::print("  {}: {}\n", maintenance_text(members[i], "name"),
               maintenance_text(outlooks[i], "text"));
  fmt::print("\nSuppressed until {}:\n", moment_text(plan, "until"));
  for (const auto& rule : plan.value("not_sent", json::array()))
    fmt::print("  {}: {}\n", maintenance_text(rule, "rule"), maintenance_text(rule, "text"));
  fmt::print("\nStill sent:\n");
  for (const auto& text : plan.value("still_sent", json::array()))
    fmt::print("  {}\n", printable_line(text.get<std::string>()));
  fmt::print(
      "\nIn the last 7 days, this would have suppressed {} notifications, {} of them critical.\n",
      plan.value("notifications_7d", 0), plan.value("critical_7d", 0));
}

// The cluster of --cluster, or the only one.
Result<std::string> chosen_name(const MonitorClient& monitor, const MaintenanceOptions& options) {
  if (options.cluster) return *options.cluster;
  ETCDMON_TRY(const auto names, monitor.clusters());
  ETCDMON_TRY(const auto only, select_cluster(names, nullptr));
  return names[only];
}

// The one that has not ended, or else the last one; null: there was none.
Result<json> find_maintenance(const MonitorClient& monitor, const std::string& cluster) {
  ETCDMON_TRY(auto answer,
              monitor.get(fmt::format("{}?cluster={}", kMaintenancePath, url_escape(cluster))));
  auto& all = answer["maintenance"];
  for (auto& each : all)
    if (maintenance_text(each, "state") != "ended") return std::move(each);
  return all.empty() ? json() : std::move(all.front());
}

std::string path_of_maintenance(const json& maintenance) {
  return fmt::format("{}/{}", kMaintenancePath, maintenance_text(maintenance, "id"));
}

// The values of a flag that may be repeated, and have several names each.
std::vector<std::string> names_in_flag(const TextFlag& flag) {
  std::vector<std::string> names;
  for (const auto& value : flag.all()) {
    for (std::size_t at = 0; at <= value.size();) {
      const auto end = std::min(value.find(',', at), value.size());
      names.push_back(value.substr(at, end - at));
      at = end + 1;
    }
  }
  return names;
}

// Waits until the next member may be stopped, and prints each reason why it may not.
class SafetyWait {
 public:
  SafetyWait(const MonitorClient& monitor, json maintenance, Words after, Duration limit)
      : monitor_(monitor),
        maintenance_(std::move(maintenance)),
        path_(path_of_maintenance(maintenance_)),
        after_(std::move(after)),
        ends_(steady_clock::now() + limit) {}

  Result<Exit> run() {
    Interrupt interrupt;
    std::optional<SteadyTime> safe_since;
    while (true) {
      const auto now = steady_clock::now();
      if (!is_safe())
        safe_since.reset();
      else if (!safe_since)
        safe_since = now;
      if (safe_since && now - *safe_since >= kSafeFor) return Exit::kOk;
      if (const auto why = reason_to_give_up(); !why.empty()) return command_error("{}", why);
      if (now >= ends_ && !safe_since) return report_timeout();
      if (!safe_since) print_progress();
      std::this_thread::sleep_for(kPollMaintenance);
      if (interrupt.stop()) return Exit::kInterrupted;
      if (auto updated = update(); !updated) return updated.error();
    }
  }
  const json& maintenance() const { return maintenance_; }

 private:
  json safe() const { return maintenance_.value("safe", json::object()); }
  bool is_safe() const {
    return !is_unreachable_ && safe().value("now", false) && awaited_restart().empty();
  }

  // Empty: the member is not part of the maintenance.
  json find_member(const std::string& name) const {
    for (const auto& member : maintenance_.value("members", json::array()))
      if (maintenance_text(member, "name") == name) return member;
    return json::object();
  }
  std::string state_of_member(const std::string& name) const {
    return maintenance_text(find_member(name), "state");
  }

  // The first member of --after that was not restarted; empty: all were.
  std::string awaited_restart() const {
    for (const auto& name : after_)
      if (state_of_member(name) != "done") return name;
    return {};
  }

  std::string reason_to_give_up() const {
    if (is_unreachable_) return {};
    if (maintenance_text(maintenance_, "state") == "ended") return "the maintenance has ended";
    for (const auto& name : after_)
      if (state_of_member(name).empty())
        return fmt::format("{} is not part of the maintenance", name);
    if (maintenance_text(safe(), "obstacle") != "too_few_members") return {};
    return fmt::format("waiting will not help: {}", maintenance_text(safe(), "reason"));
  }

  // A monitor that restarts continues to follow the maintenance.
  Result<void> update() {
    auto answer = monitor_.get(path_);
    is_unreachable_ = !answer && answer.error().cause != Cause::kNone;
    if (!answer && !is_unreachable_) return std::move(answer).error();
    if (answer) maintenance_ = *std::move(answer);
    return {};
  }

  std::string present_reason() const {
    if (is_unreachable_) return "The monitor is not responding.";
    const auto awaited = awaited_restart();
    if (!safe().value("now", false) || awaited.empty()) return maintenance_headline(maintenance_);
    return maintenance_text(find_member(awaited), "stopped_at").empty()
               ? fmt::format("{} has not been restarted yet.", awaited)
               : fmt::format("{} was restarted, but is still running the old version.", awaited);
  }

  void print_progress() {
    if (const auto reason = present_reason(); reason != printed_) {
      fmt::print(stderr, "{}\n", reason);
      printed_ = reason;
    }
  }

  Exit report_timeout() const {
    print_warning("not safe yet: {}", present_reason());
    return Exit::kNotSafe;
  }

  const MonitorClient& monitor_;
  json maintenance_;
  std::string path_;
  std::vector<std::string> after_;
  SteadyTime ends_;
  std::string printed_{};
  bool is_unreachable_ = false;
};

// Prints the maintenance, after the wait that --wait-safe asks for.
Result<Exit> wait_and_print(const MonitorClient& monitor, const WaitOptions& options,
                            json maintenance, Words after) {
  if (!options.wait_safe) return print_answer(options.output, maintenance, print_maintenance);
  SafetyWait wait(monitor, std::move(maintenance), std::move(after), *options.wait_timeout);
  ETCDMON_TRY(const auto exit, wait.run());
  return exit == Exit::kOk ? print_answer(options.output, wait.maintenance(), print_maintenance)
                           : exit;
}

bool is_open(const json& maintenance) {
  return maintenance.is_object() && maintenance_text(maintenance, "state") != "ended";
}

Error no_maintenance(const std::string& cluster) {
  return command_error(
      "{} is not under maintenance; to begin, run `etcd-monitor maintenance start`", cluster);
}

Result<Exit> start_maintenance(const MonitorClient& monitor,
                               const MaintenanceStartOptions& options) {
  ETCDMON_TRY(const auto cluster, chosen_name(monitor, options));
  json body{{"cluster", cluster}, {"for", options.length.text()}, {"by", login_name()}};
  if (options.member) body["members"] = names_in_flag(options.member);
  if (options.reason) body["reason"] = *options.reason;
  const auto path = fmt::format("{}{}", kMaintenancePath, options.dry_run ? "?dry_run=true" : "");
  ETCDMON_TRY(auto answer, monitor.post(path, body));
  if (options.dry_run) return print_answer(options.output, answer, print_plan_of_maintenance);
  return wait_and_print(monitor, options, std::move(answer), {});
}

Result<Exit> show_maintenance(const MonitorClient& monitor, const WaitAfterOptions& options) {
  ETCDMON_TRY(const auto cluster, chosen_name(monitor, options));
  ETCDMON_TRY(const auto found, find_maintenance(monitor, cluster));
  if (options.wait_safe && !is_open(found)) return no_maintenance(cluster);
  if (found.is_object())
    return wait_and_print(monitor, options, found, names_in_flag(options.after));
  print_error(no_maintenance(cluster));
  return Exit::kOk;
}

Result<Exit> extend_maintenance(const MonitorClient& monitor, const ExtendOptions& options) {
  ETCDMON_TRY(const auto cluster, chosen_name(monitor, options));
  ETCDMON_TRY(const auto found, find_maintenance(monitor, cluster));
  if (!is_open(found)) return no_maintenance(cluster);
  const auto until = maintenance_time(found, "until").value_or(WallTime()) + *options.length;
  ETCDMON_TRY(const auto answer,
              monitor.patch(path_of_maintenance(found), {{"until", to_rfc3339(until)}}));
  return print_answer(options.output, answer, print_maintenance);
}

Result<Exit> end_maintenance(const MonitorClient& monitor, const WaitAfterOptions& options) {
  ETCDMON_TRY(const auto cluster, chosen_name(monitor, options));
  ETCDMON_TRY(const auto found, find_maintenance(monitor, cluster));
  if (!is_open(found)) {
    print_error(no_maintenance(cluster));
    return Exit::kOk;  // scripts may end it twice
  }
  if (options.wait_safe) {
    SafetyWait wait(monitor, found, names_in_flag(options.after), *options.wait_timeout);
    ETCDMON_TRY(const auto exit, wait.run());
    if (exit != Exit::kOk) return exit;
  }
  ETCDMON_TRY(const auto answer, monitor.remove(path_of_maintenance(found)));
  return print_answer(options.output, answer, print_maintenance);
}

}  // namespace

Command maintenance_command() {
  return {
      .name = "maintenance",
      .summary = "restart members safely, without false alerts",
      .notes =
          "Alerts caused by the work are suppressed; quorum loss, data corruption, and members "
          "that were not selected or that\ngo down out of turn are still reported. A maintenance "
          "also expires automatically.\n\nWith --wait-safe, start and status return when it is "
          "safe to stop the next member: all others are up and have caught up.\n\nExit code 0: "
          "done, or safe; 1: failed; 2: invalid flags or arguments; 3: not safe within "
          "--wait-timeout.",
      .examples =
          "  etcd-monitor maintenance start --for=1h --reason='etcd 3.6.13'\n"
          "  etcd-monitor maintenance start --member=m1 --for=20m --dry-run\n"
          "  etcd-monitor maintenance status --wait-safe && ssh m2 systemctl restart etcd\n"
          "  etcd-monitor maintenance status --cluster=prod -w json\n"
          "  etcd-monitor maintenance extend --for=30m\n"
          "  etcd-monitor maintenance end --wait-safe --after=m3\n",
      .subcommands = {
          {"start", "", "begin planned work on a cluster", on_monitor(start_maintenance)},
          {"status", "", "print whether it is safe to stop the next member now, and if not, why",
           on_monitor(show_maintenance)},
          {"extend", "", "extend the maintenance by --for", on_monitor(extend_maintenance)},
          {"end", "", "end the maintenance, and send any alerts that are still firing",
           on_monitor(end_maintenance)}}};
}

}  // namespace etcdmon::cli
