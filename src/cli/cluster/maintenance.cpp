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
#include "cli/alerts/alerts_subcommands.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/login_name.hpp"
#include "cli/command/start_up.hpp"
#include "cli/target/monitor_client.hpp"
#include "cli/target/target.hpp"
#include "model/headline.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using std::chrono::steady_clock;

constexpr std::string_view kMaintenancePath = "/api/v1/maintenance";
constexpr std::string_view kDefaultLength = "1h";
constexpr std::string_view kDefaultWait = "30m";
constexpr std::chrono::milliseconds kPollMaintenance{500};
// The monitor asks each member once a second: before that, it may not know of the last restart.
constexpr std::chrono::milliseconds kSafeFor{2'500};
// Exit code of --wait-safe after its time limit.
constexpr int kNotSafe = 3;

const Usage& maintenance_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor maintenance start|status|extend|end [flags]",
      .about =
          "start: begins planned work on a cluster. Alerts caused by the work are suppressed; "
          "quorum loss, data corruption, and members\nthat were not selected or that go down out "
          "of turn are still reported.\n"
          "status: prints whether it is safe to stop the next member now, and if not, why.\n"
          "extend: extends the maintenance by --for.\n"
          "end: ends the maintenance and sends any alerts that are still firing. A maintenance "
          "also expires automatically.\n\n"
          "With --wait-safe, start and status return when it is safe to stop the next member: all "
          "others "
          "are up and have caught up.\n\n"
          "Exit code 0: done, or safe; 1: failed; 2: invalid flags or arguments; 3: not safe "
          "within "
          "--wait-timeout.",
      .examples =
          "  etcd-monitor maintenance start --for=1h --reason='etcd 3.6.13'\n"
          "  etcd-monitor maintenance start --member=m1 --for=20m --dry-run\n"
          "  etcd-monitor maintenance status --wait-safe && ssh m2 systemctl restart etcd\n"
          "  etcd-monitor maintenance status --cluster=prod -w json\n"
          "  etcd-monitor maintenance extend --for=30m\n"
          "  etcd-monitor maintenance end --wait-safe --after=m3\n",
      .words = {"start", "status", "extend", "end"},
      .settings = {"API server"}};
  return kUsage;
}

std::vector<config::FlagSpec> maintenance_flags() {
  std::vector<config::FlagSpec> flags{
      {"w", "format", "Output format: simple or json.", "simple", "", "Maintenance"},
      {"write-out", "format", "Same as -w.", "simple", "", "Maintenance"},
      {"cluster", "name", "Name of the cluster, if there are several.", "", "", "Maintenance"},
      {"member", "list",
       "start: names or ids of the members to be stopped. Default: all. Can be repeated.", "", "",
       "Maintenance"},
      {"for", "duration",
       "start: the maintenance expires after this time. extend: the time to add.",
       std::string(kDefaultLength), "", "Maintenance"},
      {"reason", "text", "start: shown to others, for example the new version.", "", "",
       "Maintenance"},
      {"dry-run", "", "start: only print whether it is safe, and which alerts would be suppressed.",
       "", "", "Maintenance"},
      {"wait-safe", "",
       "Wait until it is safe to stop the next member; for end, until all members are working "
       "again.",
       "", "", "Maintenance"},
      {"after", "list", "With --wait-safe: also wait until these members have been restarted.", "",
       "", "Maintenance"},
      {"wait-timeout", "duration", "Maximum time to wait; 0: check without waiting.",
       std::string(kDefaultWait), "", "Maintenance"}};
  for (auto& flag : monitor_client_flags()) flags.push_back(std::move(flag));
  return flags;
}

constexpr std::array kMaintenanceSubcommandFlags = {
    SubcommandFlag{"member", "start"},
    SubcommandFlag{"reason", "start"},
    SubcommandFlag{"dry-run", "start"},
    SubcommandFlag{"for", "start, extend"},
    SubcommandFlag{"wait-safe", "start, status, end"},
    SubcommandFlag{"after", "status, end"},
    SubcommandFlag{"wait-timeout", "start, status, end"}};

std::vector<config::Issue> check_maintenance_flags(const config::ParsedFlags& flags) {
  std::vector<config::Issue> issues;
  for (const auto* name : {"w", "write-out"}) {
    const auto* const format = flags.last(name);
    if (format != nullptr && *format != "json" && *format != "simple")
      issues.push_back({{fmt::format("--{}", name), 0},
                        {},
                        fmt::format("unknown format \"{}\"; use simple or json", *format)});
  }
  for (const auto* name : {"for", "wait-timeout"}) {
    const auto* const value = flags.last(name);
    if (value == nullptr) continue;
    const auto parsed = parse_duration(*value);
    const bool may_be_zero = std::string_view(name) == "wait-timeout";
    if (!parsed || (parsed->count() == 0 && !may_be_zero))
      issues.push_back({{fmt::format("--{}", name), 0},
                        {},
                        fmt::format("\"{}\" is not a duration; use a value such as 1h", *value)});
  }
  for (const auto* name : {"after", "wait-timeout"}) {
    if (flags.last(name) != nullptr && !flags.is_on("wait-safe"))
      issues.push_back({{fmt::format("--{}", name), 0}, {}, "has no effect without --wait-safe"});
  }
  if (flags.is_on("dry-run") && flags.is_on("wait-safe"))
    issues.push_back(
        {{"--dry-run", 0}, {}, "does not start anything, so there is nothing to wait for"});
  if (flags.arguments.size() == 1) {
    for (auto& issue : ignored_flags(flags, flags.arguments[0], kMaintenanceSubcommandFlags))
      issues.push_back(std::move(issue));
  }
  return issues;
}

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

int maintenance_failed(const Error& error) {
  fmt::print(stderr, "etcd-monitor maintenance: {}\n", error.message);
  return error.code == ErrorCode::kInvalidArgument ? kUsage : kUnhealthy;
}

// "Stop no other member. m1 has not caught up yet. About 20 s left."
std::string headline_text(const json& maintenance) {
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
             headline_text(maintenance), maintenance_text(maintenance, "cluster"),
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

int print_result(const config::ParsedFlags& flags, const json& answer,
                 void (*print)(const json&) = &print_maintenance) {
  if (wants_json(flags))
    fmt::print("{}\n", answer.dump(2));
  else
    print(answer);
  return kOk;
}

// The cluster of --cluster, or the only one.
Result<std::string> chosen_name(const MonitorClient& monitor, const config::ParsedFlags& flags) {
  if (const auto* const name = flags.last("cluster")) return *name;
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

// The values of a flag that may be repeated, and have several names each.
std::vector<std::string> names_in_flag(const config::ParsedFlags& flags, std::string_view flag) {
  std::vector<std::string> names;
  for (const auto& [name, value] : flags.values) {
    if (name != flag) continue;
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
  SafetyWait(const MonitorClient& monitor, const config::ParsedFlags& flags, json maintenance)
      : monitor_(monitor),
        maintenance_(std::move(maintenance)),
        path_(fmt::format("{}/{}", kMaintenancePath, maintenance_text(maintenance_, "id"))),
        after_(names_in_flag(flags, "after")),
        ends_(steady_clock::now() + limit_in(flags)) {}

  /// The exit code.
  int run() {
    Interrupt interrupt;
    std::optional<SteadyTime> safe_since;
    while (true) {
      const auto now = steady_clock::now();
      if (!is_safe())
        safe_since.reset();
      else if (!safe_since)
        safe_since = now;
      if (safe_since && now - *safe_since >= kSafeFor) return kOk;
      if (const auto why = reason_to_give_up(); !why.empty())
        return maintenance_failed({ErrorCode::kFailedPrecondition, why});
      if (now >= ends_ && !safe_since) return report_timeout();
      if (!safe_since) print_progress();
      std::this_thread::sleep_for(kPollMaintenance);
      if (interrupt.stop()) return kInterrupted;
      if (auto updated = update(); !updated) return maintenance_failed(updated.error());
    }
  }
  const json& maintenance() const { return maintenance_; }

 private:
  // Its syntax was checked before.
  static std::chrono::nanoseconds limit_in(const config::ParsedFlags& flags) {
    const auto* const given = flags.last("wait-timeout");
    return parse_duration(given == nullptr ? kDefaultWait : std::string_view(*given)).value();
  }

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
    if (!safe().value("now", false) || awaited.empty()) return headline_text(maintenance_);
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

  int report_timeout() const {
    fmt::print(stderr, "etcd-monitor maintenance: not safe yet: {}\n", present_reason());
    return kNotSafe;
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
int wait_and_print(const MonitorClient& monitor, const config::ParsedFlags& flags,
                   json maintenance) {
  if (!flags.is_on("wait-safe")) return print_result(flags, maintenance);
  SafetyWait wait(monitor, flags, std::move(maintenance));
  const int code = wait.run();
  if (code == kOk) print_result(flags, wait.maintenance());
  return code;
}

int start_maintenance(const MonitorClient& monitor, const config::ParsedFlags& flags,
                      const std::string& cluster) {
  const auto* const length = flags.last("for");
  json body{{"cluster", cluster},
            {"for", length == nullptr ? std::string(kDefaultLength) : *length},
            {"by", login_name()}};
  if (auto members = names_in_flag(flags, "member"); !members.empty())
    body["members"] = std::move(members);
  if (const auto* const reason = flags.last("reason")) body["reason"] = *reason;
  const bool is_dry_run = flags.is_on("dry-run");
  auto answer =
      monitor.post(fmt::format("{}{}", kMaintenancePath, is_dry_run ? "?dry_run=true" : ""), body);
  if (!answer) return maintenance_failed(answer.error());
  if (is_dry_run) return print_result(flags, *answer, &print_plan_of_maintenance);
  return wait_and_print(monitor, flags, *std::move(answer));
}

int extend_maintenance(const MonitorClient& monitor, const config::ParsedFlags& flags,
                       const json& maintenance) {
  const auto* const length = flags.last("for");
  const auto more = parse_duration(length == nullptr ? kDefaultLength : std::string_view(*length));
  const auto until = maintenance_time(maintenance, "until").value_or(WallTime()) + more.value();
  const auto answer =
      monitor.patch(fmt::format("{}/{}", kMaintenancePath, maintenance_text(maintenance, "id")),
                    {{"until", to_rfc3339(until)}});
  return answer ? print_result(flags, *answer) : maintenance_failed(answer.error());
}

int end_maintenance(const MonitorClient& monitor, const config::ParsedFlags& flags,
                    json maintenance) {
  const auto id = maintenance_text(maintenance, "id");
  if (flags.is_on("wait-safe")) {
    SafetyWait wait(monitor, flags, std::move(maintenance));
    if (const int code = wait.run(); code != kOk) return code;
  }
  const auto answer = monitor.remove(fmt::format("{}/{}", kMaintenancePath, id));
  return answer ? print_result(flags, *answer) : maintenance_failed(answer.error());
}

}  // namespace

int run_maintenance(const std::vector<std::string>& arguments) {
  auto [start, exit] =
      start_up(arguments, maintenance_usage(), maintenance_flags(), true, check_maintenance_flags);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto& known = maintenance_usage().words;
  if (flags.arguments.size() != 1 || std::ranges::find(known, flags.arguments[0]) == known.end())
    return report_subcommand("maintenance", flags.arguments, {known.begin(), known.end()});
  const auto& command = flags.arguments[0];
  const auto monitor = MonitorClient::from(start->loaded, start->request.environment);
  if (!monitor) return maintenance_failed(monitor.error());
  const auto cluster = chosen_name(*monitor, flags);
  if (!cluster) return maintenance_failed(cluster.error());
  if (command == "start") return start_maintenance(*monitor, flags, *cluster);
  auto found = find_maintenance(*monitor, *cluster);
  if (!found) return maintenance_failed(found.error());
  const bool is_open = found->is_object() && maintenance_text(*found, "state") != "ended";
  const bool waits = flags.is_on("wait-safe");
  if (command == "status" && found->is_object() && (is_open || !waits))
    return wait_and_print(*monitor, flags, *std::move(found));
  if (!is_open) {
    fmt::print(stderr,
               "{} is not under maintenance; to begin, run `etcd-monitor maintenance start`\n",
               *cluster);
    // Scripts may end it twice.
    return command == "end" || (command == "status" && !waits) ? kOk : kUnhealthy;
  }
  if (command == "extend") return extend_maintenance(*monitor, flags, *found);
  return end_maintenance(*monitor, flags, *std::move(found));
}

}  // namespace etcdmon::cli
