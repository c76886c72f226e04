// `fleet`: the monitors that share their state in PostgreSQL.
#include "cli/monitor/fleet.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "app/state_directory.hpp"
#include "async/run_on.hpp"
#include "async/timeout.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/commands.hpp"
#include "cli/output/style.hpp"
#include "store/fleet/owner_table.hpp"
#include "store/fleet/state_copy.hpp"

namespace etcdmon::cli {

namespace {

using std::chrono::steady_clock;
using store::FleetMember;

constexpr std::chrono::milliseconds kPollFleetEvery{200};
// A monitor that has handed over takes the lease back after 12 s.
constexpr std::chrono::seconds kHandOverWithin{20};
constexpr std::chrono::seconds kStoredInFleetWithin{4};

struct FleetOptions : PrintOptions {
  SettingsFlags history{*this, {"History"}};

  void check(Issues& issues) override {
    if (issues.empty() && settings().storage.type != store::StorageType::kPostgres)
      issues.push_back({{},
                        {},
                        "PostgreSQL is not configured: set storage.type and fleet.enabled, or "
                        "specify the configuration file with --config"});
  }
};

double seconds(std::chrono::milliseconds time) {
  return std::chrono::duration<double>(time).count();
}

void print_members(const std::vector<FleetMember>& members) {
  std::vector<std::vector<std::string>> rows = {
      {"MONITOR", "STATE", "REPORTED", "VERSION", "CONFIGURATION", "CLOCK", ""}};
  for (const auto& member : members) {
    const auto& facts = member.report.facts;
    rows.push_back({printable_line(facts.host), std::string(member.state()),
                    fmt::format("{:.0f} s ago", seconds(member.reported_ago)),
                    printable_line(facts.version), printable_line(facts.configuration.substr(0, 8)),
                    fmt::format("{:+.1f} s", seconds(member.clock_ahead)),
                    printable_line(member.report.detail)});
  }
  fmt::print("{}", columns(rows));
}

void print_json(const std::vector<FleetMember>& members) {
  auto all = nlohmann::json::array();
  for (const auto& member : members) {
    const auto& facts = member.report.facts;
    all.push_back({{"monitor", facts.host},
                   {"state", member.state()},
                   {"reported_seconds_ago", seconds(member.reported_ago)},
                   {"version", facts.version},
                   {"state_format", facts.format},
                   {"configuration", facts.configuration},
                   {"clock_ahead_seconds", seconds(member.clock_ahead)},
                   {"detail", member.report.detail}});
  }
  fmt::print("{}\n", nlohmann::json{{"monitors", all}}.dump(
                         2, ' ', false, nlohmann::json::error_handler_t::replace));
}

template <class T>
Task<T> close_table_after(store::OwnerTable& table, Task<T> work) {
  auto result = co_await std::move(work);
  co_await table.close(steady_clock::now() + std::chrono::seconds(1));
  co_return result;
}

// `work` returns a task for the fleet's tables.
template <class Work>
auto with_fleet_table(const app::Settings& settings, const Work& work) {
  Loop loop(1);
  store::OwnerTable table(store::postgres_options(settings.storage.postgres, settings.fleet));
  return run_on(loop, close_table_after(table, work(table)));
}

Result<Exit> print_fleet(const FleetOptions& options) {
  const auto members = with_fleet_table(options.settings(),
                                        [](store::OwnerTable& table) { return table.members(); });
  if (!members) return command_error("{}", printable_line(members.error().message));
  if (options.output.is_json())
    print_json(*members);
  else if (members->empty())
    fmt::print(
        "no monitor has registered in this fleet: start one with fleet.enabled, or check "
        "fleet.name\n");
  else
    print_members(*members);
  const auto has = [&](std::string_view state) {
    return std::ranges::find(*members, state, &FleetMember::state) != members->end();
  };
  return has("active") && has("standby") ? Exit::kOk : Exit::kFailed;
}

struct HandOver {
  store::MonitorFacts from;
  store::MonitorFacts to;
};

Error no_hand_over(std::string why) {
  return {ErrorCode::kFailedPrecondition, std::move(why)};
}

// Returns the active monitor.
Result<store::MemberReport> check_hand_over(const std::vector<FleetMember>& members) {
  const auto active = std::ranges::find(members, "active", &FleetMember::state);
  if (active == members.end())
    return no_hand_over("no monitor is active: see `etcd-monitor fleet status`");
  const auto& facts = active->report.facts;
  if (std::ranges::none_of(members, &FleetMember::can_take_over))
    return no_hand_over(
        fmt::format("no standby can take over, so {} stays active: see `etcd-monitor fleet status`",
                    facts.host));
  if (facts.clusters.empty())
    return no_hand_over(
        fmt::format("version {} on {} cannot hand over on request: stop that monitor, and start it "
                    "again when the standby is active",
                    facts.version, facts.host));
  return active->report;
}

Task<Result<HandOver>> request_hand_over(store::OwnerTable& table) {
  const auto members = co_await table.members();
  if (!members) co_return members.error();
  const auto active = check_hand_over(*members);
  if (!active) co_return active.error();
  const auto& from = active->facts;
  const auto requested = co_await table.request_hand_over(active->holder);
  if (!requested)
    co_return with_context(requested.error(), "the request may or may not have arrived");
  if (!*requested)
    co_return no_hand_over(
        fmt::format("{} has just lost the lease: see `etcd-monitor fleet status`", from.host));
  fmt::print(stderr, "Asked {} to hand over. Waiting for a standby to take the lease.\n",
             printable_line(from.host));
  const auto deadline = steady_clock::now() + kHandOverWithin;
  while (steady_clock::now() < deadline) {
    co_await async::sleep_for(kPollFleetEvery);
    const auto owner = co_await table.read();
    if (!owner || owner->row.holder == active->holder) continue;
    auto to = store::parse_monitor_facts(owner->about);
    if (to.host != from.host || to.directory != from.directory)
      co_return HandOver{from, std::move(to)};
    co_return no_hand_over(fmt::format("no standby took over, so {} is active again", from.host));
  }
  co_return no_hand_over(
      fmt::format("no standby took over within {}: see `etcd-monitor fleet status`",
                  human_duration(kHandOverWithin)));
}

Result<Exit> hand_over_fleet(const FleetOptions& options) {
  const auto done = with_fleet_table(options.settings(), request_hand_over);
  if (!done) return command_error("{}", printable_line(done.error().message));
  if (options.output.is_json())
    fmt::print("{}\n", nlohmann::json{{"from", done->from.host}, {"to", done->to.host}}.dump(2));
  else
    fmt::print("{} has taken over from {}.\n", printable_line(done->to.host),
               printable_line(done->from.host));
  return Exit::kOk;
}

Task<Result<bool>> wait_for_audit_entry(store::OwnerTable& table, WallTime at) {
  const auto deadline = steady_clock::now() + kStoredInFleetWithin;
  while (true) {
    auto found = co_await table.has_audit_entry(at);
    if (!found || *found || steady_clock::now() >= deadline) co_return found;
    co_await async::sleep_for(kPollFleetEvery);
  }
}

}  // namespace

bool warn_if_provisional(const app::Settings& settings, WallTime at) {
  std::string why = "this directory belongs to a fleet, which is not enabled in this configuration";
  if (settings.fleet.enabled) {
    const auto stored = with_fleet_table(
        settings, [at](store::OwnerTable& table) { return wait_for_audit_entry(table, at); });
    if (stored.value_or(false)) return false;
    why = stored ? "it is not in PostgreSQL yet" : printable_line(stored.error().message);
  } else {
    const auto origin = store::read_origin(state_path(settings).value_or(std::string()));
    if (!origin || !origin->is_in_fleet()) return false;
  }
  fmt::print(stderr,
             "warning: the change is provisional ({}). Only this machine has it; the fleet applies "
             "it as soon as this monitor connects to PostgreSQL\n",
             why);
  return true;
}

Command fleet_command() {
  return {
      .name = "fleet",
      .summary = "print which monitor is active, and which ones can take over",
      .notes =
          "Uses PostgreSQL, so it works on any machine that has the configuration.\n\nExit code 0: "
          "one monitor is active and a standby can take over, or the hand-over succeeded; 1: "
          "otherwise; 2: invalid flags or arguments.",
      .examples =
          "  etcd-monitor fleet status --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor fleet status -o json\n"
          "  etcd-monitor fleet hand-over\n",
      .subcommands = {
          {"status", "", "print which monitor is active, and which ones can take over",
           print_fleet},
          {"hand-over", "",
           "let a standby take over, and wait until it has; the active monitor becomes a standby",
           hand_over_fleet}}};
}

}  // namespace etcdmon::cli
