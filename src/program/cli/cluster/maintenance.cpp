// `maintenance`: starts, shows and ends planned work, and waits until the next member may be
// stopped.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <optional>
#include <ranges>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "base/split.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/login_name.hpp"
#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/output/incident_text.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "cli/target/target.hpp"
#include "model/headline.hpp"
#include "openapi/answers.hpp"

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
  StartFlag start{*this};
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

std::string moment_text(const openapi::Time& time) {
  return time ? brief_time(*time, SystemClock{}.now().wall, TimeZone::local()) : "-";
}

std::string versions_text(const openapi::MaintainedMember& member) {
  const auto& before = member.version_before;
  const auto& now = member.version;
  return before.empty() || now.empty() || before == now ? text_or_dash(now)
                                                        : fmt::format("{} -> {}", before, now);
}

std::string members_text(const std::vector<openapi::MaintainedMember>& members) {
  std::vector<std::vector<std::string>> rows{
      {"MEMBER", "ROLE", "STATE", "STOPPED AT", "DOWN FOR", "BEHIND", "VERSION"}};
  for (const auto& member : members) {
    auto state = member.state;
    std::ranges::replace(state, '_', ' ');
    rows.push_back({member.name, member.role, std::move(state), moment_text(member.stopped_at),
                    member.down_seconds ? human_seconds(*member.down_seconds) : "-",
                    exact_number(member.behind, "-"), versions_text(member)});
  }
  return columns(std::move(rows));
}

void print_steps(const openapi::Maintenance& maintenance) {
  for (const auto& step : maintenance.steps) {
    fmt::print("\n{}\n", step.text);
    const auto where = step.host.empty() ? "" : fmt::format("On {}: ", step.host);
    // The step of a problem may have several commands.
    for (const auto line : std::views::split(step.command, '\n'))
      fmt::print("  {}{}\n", where, printable_line(std::string(line.begin(), line.end())));
  }
}

void print_unsent(const openapi::Maintenance& maintenance) {
  if (maintenance.suppressed.empty()) return;
  fmt::print("\nSuppressed alerts:\n");
  for (const auto& alert : maintenance.suppressed)
    fmt::print("  {}  {}\n", moment_text(alert.at), alert.text);
}

void print_maintenance(const openapi::Maintenance& maintenance) {
  const auto& reason = maintenance.reason;
  const bool has_ended = maintenance.state == "ended";
  const bool is_scheduled = maintenance.state == "planned";
  const auto until =
      is_scheduled ? fmt::format("from {} until", moment_text(maintenance.starts_at)) : "until";
  fmt::print("{}\nMaintenance of {} by {} {} {}{}. {} of {} members done.\n\n{}",
             headline_text(maintenance.headline), maintenance.cluster, maintenance.by,
             has_ended ? "ended at" : until,
             moment_text(has_ended ? maintenance.ended_at : maintenance.until),
             reason.empty() ? "" : fmt::format(": {}", reason), exact_number(maintenance.done, "?"),
             maintenance.members.size(), members_text(maintenance.members));
  if (!has_ended) print_steps(maintenance);
  print_unsent(maintenance);
  // `maintenance end` ends only one that is running.
  if (is_scheduled) {
    fmt::print("\nTo cancel it: etcd-monitor api {}/{} --method=DELETE\n", kMaintenancePath,
               maintenance.id);
  }
}

void print_plan_of_maintenance(const openapi::MaintenancePlan& plan) {
  fmt::print("{} {}\n\n{}\nWhile each member is stopped:\n", plan.judgement.text, plan.safe.reason,
             members_text(plan.members));
  for (std::size_t i = 0; i < std::min(plan.members.size(), plan.while_stopped.size()); ++i)
    fmt::print("  {}: {}\n", plan.members[i].name, plan.while_stopped[i].text);
  fmt::print("\nSuppressed until {}:\n", moment_text(plan.until));
  for (const auto& rule : plan.not_sent) fmt::print("  {}: {}\n", rule.rule, rule.text);
  fmt::print("\nStill sent:\n");
  for (const auto& text : plan.still_sent) fmt::print("  {}\n", text);
  fmt::print(
      "\nIn the last 7 days, this would have suppressed {} notifications, {} of them critical.\n",
      exact_number(plan.notifications_7d, "?"), exact_number(plan.critical_7d, "?"));
}

// The cluster of --cluster, or the only one.
Result<std::string> chosen_name(const MonitorClient& monitor, const MaintenanceOptions& options) {
  if (options.cluster) return *options.cluster;
  ETCDMON_TRY(const auto names, monitor.clusters());
  ETCDMON_TRY(const auto only, select_cluster(names, nullptr));
  return names[only];
}

bool is_open(const openapi::Maintenance& maintenance) {
  return maintenance && maintenance.state != "ended";
}

// The one that is running, or else the next one, or else the last one; false: there is none.
Result<openapi::Maintenance> find_maintenance(const MonitorClient& monitor,
                                              const std::string& cluster) {
  const auto path = fmt::format("{}?cluster={}", kMaintenancePath, url_escape(cluster));
  ETCDMON_TRY(const auto answer, monitor.get<openapi::MaintenanceList>(path));
  // The list begins with the latest start.
  const auto& all = answer.maintenance;
  if (const auto open = std::find_if(all.rbegin(), all.rend(), is_open); open != all.rend())
    return *open;
  const auto last = std::ranges::max_element(all, {}, &openapi::Maintenance::ended_at);
  return last == all.end() ? openapi::Maintenance() : *last;
}

std::string path_of_maintenance(const openapi::Maintenance& maintenance) {
  return fmt::format("{}/{}", kMaintenancePath, maintenance.id);
}

// The values of a flag that may be repeated, and have several names each.
std::vector<std::string> names_in_flag(const TextFlag& flag) {
  std::vector<std::string> names;
  for (const auto& value : flag.all())
    for (const auto name : split_at(value, ",")) names.emplace_back(name);
  return names;
}

// Whether a wait prints each reason for which it continues.
enum class WaitReasons : std::uint8_t { kPrinted, kOmitted };

// Waits until the next member may be stopped.
class SafetyWait {
 public:
  SafetyWait(const MonitorClient& monitor, openapi::Maintenance maintenance, Words after,
             Duration limit)
      : monitor_(monitor),
        maintenance_(std::move(maintenance)),
        path_(path_of_maintenance(maintenance_)),
        after_(std::move(after)),
        ends_(steady_clock::now() + limit) {}

  Result<Exit> run(WaitReasons reasons) {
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
      if (!safe_since && reasons == WaitReasons::kPrinted) print_progress();
      std::this_thread::sleep_for(kPollMaintenance);
      if (interrupt.stop()) return Exit::kInterrupted;
      if (auto updated = update(); !updated) return updated.error();
    }
  }
  const openapi::Maintenance& maintenance() const { return maintenance_; }

 private:
  bool is_safe() const {
    return !is_unreachable_ && maintenance_.safe.now == true && awaited_restart().empty();
  }

  // False: the member is not part of the maintenance.
  openapi::MaintainedMember find_member(const std::string& name) const {
    for (const auto& member : maintenance_.members)
      if (member.name == name) return member;
    return {};
  }

  // The first member of --after that was not restarted; empty: all were.
  std::string awaited_restart() const {
    for (const auto& name : after_)
      if (find_member(name).state != "done") return name;
    return {};
  }

  std::string reason_to_give_up() const {
    if (is_unreachable_) return {};
    if (maintenance_.state == "ended") return "the maintenance has ended";
    for (const auto& name : after_)
      if (!find_member(name)) return fmt::format("{} is not part of the maintenance", name);
    if (maintenance_.safe.obstacle != "too_few_members") return {};
    return fmt::format("waiting will not help: {}", maintenance_.safe.reason);
  }

  // A monitor that restarts continues to follow the maintenance.
  Result<void> update() {
    auto answer = monitor_.get<openapi::Maintenance>(path_);
    is_unreachable_ = !answer && answer.error().cause != Cause::kNone;
    if (!answer && !is_unreachable_) return std::move(answer).error();
    if (answer) maintenance_ = *std::move(answer);
    return {};
  }

  std::string present_reason() const {
    if (is_unreachable_) return "The monitor is not responding.";
    const auto awaited = awaited_restart();
    if (maintenance_.safe.now != true || awaited.empty())
      return headline_text(maintenance_.headline);
    return !find_member(awaited).stopped_at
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
  openapi::Maintenance maintenance_;
  std::string path_;
  std::vector<std::string> after_;
  SteadyTime ends_;
  std::string printed_{};
  bool is_unreachable_ = false;
};

// Prints the maintenance, after the wait that --wait-safe asks for.
Result<Exit> wait_and_print(const MonitorClient& monitor, const WaitOptions& options,
                            openapi::Maintenance maintenance, Words after) {
  if (!options.wait_safe) return print_answer(options.output, maintenance, print_maintenance);
  SafetyWait wait(monitor, std::move(maintenance), std::move(after), *options.wait_timeout);
  ETCDMON_TRY(const auto exit, wait.run(WaitReasons::kPrinted));
  return exit == Exit::kOk ? print_answer(options.output, wait.maintenance(), print_maintenance)
                           : exit;
}

// A script that ends its maintenance twice must not cancel one that someone else has scheduled.
bool is_running(const openapi::Maintenance& maintenance) {
  return maintenance && maintenance.state == "running";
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
  if (options.start) body["starts_at"] = to_rfc3339(*options.start);
  if (options.reason) body["reason"] = *options.reason;
  if (options.dry_run) {
    const auto path = fmt::format("{}?dry_run=true", kMaintenancePath);
    ETCDMON_TRY(const auto plan, monitor.post<openapi::MaintenancePlan>(path, body));
    return print_answer(options.output, plan, print_plan_of_maintenance);
  }
  ETCDMON_TRY(auto answer, monitor.post<openapi::Maintenance>(kMaintenancePath, body));
  return wait_and_print(monitor, options, std::move(answer), {});
}

Result<Exit> show_maintenance(const MonitorClient& monitor, const WaitAfterOptions& options) {
  ETCDMON_TRY(const auto cluster, chosen_name(monitor, options));
  ETCDMON_TRY(const auto found, find_maintenance(monitor, cluster));
  if (options.wait_safe && !is_open(found)) return no_maintenance(cluster);
  if (found) return wait_and_print(monitor, options, found, names_in_flag(options.after));
  print_error(no_maintenance(cluster));
  return Exit::kOk;
}

Result<Exit> extend_maintenance(const MonitorClient& monitor, const ExtendOptions& options) {
  ETCDMON_TRY(const auto cluster, chosen_name(monitor, options));
  ETCDMON_TRY(const auto found, find_maintenance(monitor, cluster));
  if (!is_running(found)) return no_maintenance(cluster);
  const auto until = found.until.value_or(WallTime()) + *options.length;
  ETCDMON_TRY(const auto answer, monitor.patch<openapi::Maintenance>(
                                     path_of_maintenance(found), {{"until", to_rfc3339(until)}}));
  return print_answer(options.output, answer, print_maintenance);
}

Result<Exit> end_maintenance(const MonitorClient& monitor, const WaitAfterOptions& options) {
  ETCDMON_TRY(const auto cluster, chosen_name(monitor, options));
  ETCDMON_TRY(const auto found, find_maintenance(monitor, cluster));
  if (!is_running(found)) {
    print_error(no_maintenance(cluster));
    return Exit::kOk;  // scripts may end it twice
  }
  if (options.wait_safe) {
    SafetyWait wait(monitor, found, names_in_flag(options.after), *options.wait_timeout);
    ETCDMON_TRY(const auto exit, wait.run(WaitReasons::kOmitted));
    if (exit != Exit::kOk) return exit;
  }
  ETCDMON_TRY(const auto answer, monitor.remove<openapi::Maintenance>(path_of_maintenance(found)));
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
          "  etcd-monitor maintenance start --for=1h --comment='etcd 3.6.13'\n"
          "  etcd-monitor maintenance start --member=m1 --start=22:00 --for=20m --dry-run\n"
          "  etcd-monitor maintenance status --wait-safe && ssh m2 systemctl restart etcd\n"
          "  etcd-monitor maintenance status --cluster=prod -o json\n"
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
