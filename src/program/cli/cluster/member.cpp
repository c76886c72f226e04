// `member`: adds, removes or replaces a member, one safe step at a time.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/run_on.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/cluster/member_clusters.hpp"
#include "cli/cluster/member_list.hpp"
#include "cli/cluster/member_output.hpp"
#include "cli/command/command.hpp"
#include "cli/command/confirmation.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/commands.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/connection_hint.hpp"
#include "cli/target/target.hpp"
#include "collect/url_pattern.hpp"
#include "config/list.hpp"
#include "etcd/address_book.hpp"
#include "etcd/kv.hpp"
#include "etcd/member_connections.hpp"
#include "membership/change.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

using membership::ChangeRequest;
using membership::Step;

template <std::uint16_t DefaultPort>
Result<Words> parse_urls(const std::string& text) {
  Words urls;
  for (const auto& item : config::split_list(text)) {
    ETCDMON_TRY(const auto endpoint, net::parse_endpoint(item, DefaultPort));
    if (!endpoint.scheme_given)
      return usage_error("\"{0}\" needs a scheme: http://{0} or https://{0}", item);
    urls.push_back(endpoint.url());
  }
  if (urls.empty()) return usage_error("is empty");
  return urls;
}

constexpr std::chrono::minutes kJoinTimeout{10};
constexpr const char* kAssumeDownDoc =
    "Continue if no other member can tell whether the member is down. If it is still running, the "
    "cluster loses a healthy voter and stops if one more fails, so use this only if its machine is "
    "permanently lost.";

struct MemberOptions : PrintOptions {
  SettingsFlags connection{*this, {"Connection"}};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  Switch dry_run{*this, "dry-run", "Print the plan only."};
  Switch yes{*this, "yes", "Do not ask for confirmation."};
};

struct RemoveOptions : MemberOptions {
  Switch assume_down{*this, "assume-down", kAssumeDownDoc};
};

struct JoinOptions : MemberOptions {
  Flag<Words> peer_urls{*this,
                        {"peer-urls", "urls",
                         "Where the other members will reach the new one. Default for replace, if "
                         "the old member is down: its address."},
                        parse_urls<2380>};
  Flag<Words> client_urls{*this,
                          {"client-urls", "urls",
                           "Where clients will reach the new member. Default: the host of "
                           "--peer-urls, with the port of the other members."},
                          parse_urls<2379>};
  Flag<Duration> wait{*this,
                      {"wait", "duration", "Maximum time for the new member to start and catch up.",
                       format_duration(kJoinTimeout)},
                      parse_duration};
  Switch no_wait{
      *this, "no-wait",
      "Exit when the new member has to be started. Run the same command afterwards to resume."};
};

struct ReplaceOptions : JoinOptions {
  TextFlag new_name{*this,
                    {"new-name", "name",
                     "Name of the new member. Default, if the old member is down: its name."}};
  Switch assume_down{*this, "assume-down", kAssumeDownDoc};
};

struct MemberRequest {
  ChangeRequest change;
  std::vector<config::FlagValue> connection_flags;  ///< how the command reaches the cluster
  std::string data_dir;                             ///< of the new member
  const distribution::Distribution* run_by = &distribution::unknown();
  std::chrono::nanoseconds wait = kJoinTimeout;
  bool no_wait = false;
  bool dry_run = false;
  bool yes = false;
  bool assume_down = false;
  bool json = false;
};

// Progress goes to standard error if standard output is for JSON.
void note_progress(const MemberRequest& request, const std::string& text) {
  auto* const out = request.json ? stderr : stdout;
  fmt::print(out, "{}\n", text);
  std::fflush(out);
}

void note_wait(const MemberRequest& request, const std::string& why) {
  note_progress(request, fmt::format("      {}", printable_line(why)));
}

// Where etcd serves /metrics if the configuration names another place than the client URL.
std::string metrics_url_of(const etcd::MemberState& member, const std::string& pattern) {
  const auto endpoint = net::parse_endpoint(member.endpoint);
  if (pattern.empty() || !endpoint) return {};
  return collect::fill_url_pattern(pattern, *endpoint, member.name, member.id, "/metrics");
}

/// Connections to a cluster that a command uses from outside the loop.
class BlockingConnections {
 public:
  BlockingConnections(const etcd::ClusterConnectionOptions& options, const MemberRequest& request,
                      const std::string& metrics_url)
      : resolver_(loop_.get_executor()),
        connections_(loop_.get_executor(), resolver_, {.connection = options}, Logger{}),
        confirm_{.resolver = resolver_, .tls = options.tls, .assume_down = request.assume_down} {
    confirm_.metrics_url = [metrics_url](const etcd::MemberState& member) {
      return metrics_url_of(member, metrics_url);
    };
    confirm_.on_wait = [&request](const std::string& why) { note_wait(request, why); };
  }
  ~BlockingConnections() { run_on(loop_, close()); }
  BlockingConnections(const BlockingConnections&) = delete;
  BlockingConnections& operator=(const BlockingConnections&) = delete;

  Result<etcd::ClusterState> read_state() {
    return run_on(loop_, membership::read_state(connections_));
  }
  const distribution::Distribution* find_distribution(const etcd::ClusterState& state) {
    const auto& urls = state.members.front().peer_urls;
    const auto* const found = &distribution::find_by_peer_url(urls.empty() ? "" : urls.front());
    return found->name.empty() ? run_on(loop_, find_by_keys()) : found;
  }
  Result<void> confirm_down(const etcd::ClusterState& state, MemberId member) {
    return run_on(loop_, membership::confirm_down(state, member, confirm_));
  }
  std::vector<ForeignServer> find_foreign(const etcd::ClusterState& state, Words joining_urls) {
    auto tls = confirm_.tls ? confirm_.tls->options() : net::TlsOptions{};
    return run_on(loop_, find_foreign_servers(connections_, resolver_, std::move(tls), state,
                                              std::move(joining_urls)));
  }
  Result<void> change(const membership::Goal& goal, const membership::ChangeOptions& options) {
    return run_on(loop_, membership::change_members(connections_, goal, options, confirm_));
  }

 private:
  Task<const distribution::Distribution*> find_by_keys() {
    etcd::Kv kv(connections_.cluster());
    for (const auto* const each : distribution::all()) {
      if (each->key_prefix.empty()) continue;
      etcd::GetOptions read{.range = etcd::KeyRange::prefix(std::string(each->key_prefix)),
                            .consistency = etcd::Consistency::kSerializable,
                            .count_only = true};
      const auto reply = co_await kv.get(std::move(read), connections_.deadline());
      if (!reply) break;
      if (reply->count() > 0) co_return each;
    }
    co_return &distribution::unknown();
  }
  Task<bool> close() {
    co_await connections_.close();
    co_return true;
  }

  Loop loop_{1};
  net::Resolver resolver_;
  etcd::ClusterConnections connections_;
  membership::ConfirmDownOptions confirm_;
};

std::string summary_of(const etcd::ClusterState& state) {
  return etcd::quorum_summary(state.voters(), state.voters_up());
}

// The configured endpoint may be that of the member that leaves, or a Service that also leads to
// the learner. It comes last: a published port may be the only way to the new member.
void use_remaining_members(etcd::ClusterConnectionOptions& options, const etcd::ClusterState& state,
                           MemberId leaving) {
  std::vector<net::Endpoint> endpoints;
  for (const auto& member : state.members) {
    if (!member.up || member.learner || member.id == leaving) continue;
    auto endpoint = net::parse_endpoint(member.endpoint);
    if (!endpoint) continue;
    if (!endpoint->scheme_given) endpoint->tls = options.endpoints.front().tls;
    endpoints.push_back(*std::move(endpoint));
  }
  for (const auto& configured : options.endpoints) {
    const auto is_same = [&](const auto& each) { return each.url() == configured.url(); };
    if (std::ranges::none_of(endpoints, is_same)) endpoints.push_back(configured);
  }
  options.endpoints = std::move(endpoints);
}

Exit finish(const MemberRequest& request, const MemberReport& report, Exit exit) {
  if (request.json) fmt::print("{}", to_json_text(report));
  if (!report.error.empty()) print_warning("{}", printable_line(report.error));
  return exit;
}

Exit execute_plan(const MemberRequest& request, const membership::Goal& goal,
                  BlockingConnections& connections, MemberReport& report) {
  Interrupt interrupt;
  bool must_start = false;
  membership::ChangeOptions options{.patience = request.wait};
  options.on_step = [&](const Step& step, const etcd::ClusterState& state) {
    ++report.steps_begun;
    note_progress(request, fmt::format("[{}/{}] {}", report.steps_begun, report.plan.steps.size(),
                                       printable_line(step.text)));
    // Afterwards, the cluster no longer knows the address of the old member.
    if (step.kind == Step::Kind::kRemove && goal.leaving_is_down && goal.joining)
      note_wait(request, "If this is interrupted, continue with: " +
                             add_command(*goal.joining, request.connection_flags));
    if (step.kind != Step::Kind::kStart) return;
    report.start = membership::join_settings(*goal.joining, state, request.data_dir,
                                             request.run_by->listens_on_loopback);
    note_progress(request, "\n" + start_text(report, *request.run_by));
    must_start = request.no_wait;
  };
  options.on_wait = [&](const std::string& why) { note_wait(request, why); };
  options.should_stop = [&] { return must_start || interrupt.stop(); };
  const auto changed = connections.change(goal, options);
  const auto state = connections.read_state();
  if (state) report.quorum = summary_of(*state);
  if (changed) {
    report.done = true;
    note_progress(request, fmt::format("Done: {}.", report.quorum));
    return finish(request, report, Exit::kOk);
  }
  if (must_start) {
    note_progress(request, "Run the same command again when etcd has started.");
    return finish(request, report, Exit::kOk);
  }
  report.error = with_connection_flags(changed.error().message, changed.error().reason,
                                       request.connection_flags);
  const bool removed_first =
      goal.joining && goal.leaving_is_down && state && state->find(goal.leaving) == nullptr;
  if (removed_first) {
    report.error += "; continue with: " + add_command(*goal.joining, request.connection_flags);
  } else if (report.steps_begun > 0 && changed.error().code != ErrorCode::kAborted) {
    report.error += "; run the same command to resume";
  }
  return finish(request, report, interrupt.stop() ? Exit::kInterrupted : Exit::kFailed);
}

struct Inspection {
  etcd::ClusterState state{};
  Result<membership::Goal> goal{};
  /// The member that leaves does not answer but may work, or the one that joins has other data.
  std::string refusal{};
  std::string warning{};
};

Result<Inspection> inspect(MemberRequest& request, const app::ClusterSettings& cluster,
                           const etcd::ClusterConnectionOptions& connection) {
  BlockingConnections connections(connection, request, cluster.metrics_url);
  ETCDMON_TRY(auto state, connections.read_state());
  if (request.run_by->name.empty()) request.run_by = connections.find_distribution(state);
  auto goal = membership::find_goal(request.change, state);
  const auto joining_urls = goal && goal->joining ? goal->joining->peer_urls : Words();
  const auto foreign = connections.find_foreign(state, joining_urls);
  Inspection found{.refusal = refusal_to_join(foreign, joining_urls),
                   .warning = warning_about(foreign, state.id)};
  const bool has_quorum = state.voters_up() >= etcd::quorum_of(state.voters());
  if (goal && goal->leaving_is_down && has_quorum && found.refusal.empty()) {
    const auto confirmed = connections.confirm_down(state, goal->leaving);
    // Meanwhile, the member may answer again, or the others may have elected a leader.
    ETCDMON_TRY(state, connections.read_state());
    goal = membership::find_goal(request.change, state);
    if (!confirmed && goal && goal->leaving_is_down) found.refusal = confirmed.error().message;
  }
  found.state = std::move(state);
  found.goal = std::move(goal);
  return found;
}

// The configured endpoint may be that of the member that is down. Another cluster may have the
// remembered addresses by now.
Result<Inspection> inspect_known_members(MemberRequest& request,
                                         const app::ClusterSettings& cluster,
                                         etcd::ClusterConnectionOptions& connection) {
  auto found = inspect(request, cluster, connection);
  if (found || cluster.known.members.empty()) return found;
  auto others = connection;
  others.endpoints.clear();
  const etcd::AddressBook book(cluster.known.members);
  for (const auto& member : book.members()) {
    for (const auto& url : book.own_addresses(member))
      if (const auto endpoint = net::parse_endpoint(url)) others.endpoints.push_back(*endpoint);
  }
  others.endpoints.insert(others.endpoints.end(), connection.endpoints.begin(),
                          connection.endpoints.end());
  auto again = inspect(request, cluster, others);
  if (!again || again->state.id != cluster.known.id) return found;
  connection = std::move(others);
  return again;
}

Exit change_cluster(MemberRequest& request, const app::ClusterSettings& cluster,
                    MemberReport& report) {
  const auto failed = [&](const Error& error, Exit exit) {
    report.error = error.message;
    return finish(request, report, exit);
  };
  auto connection = root_connection(cluster);
  if (!connection) return failed(connection.error(), Exit::kUsage);
  const auto inspection = inspect_known_members(request, cluster, *connection);
  if (!inspection) {
    const auto& error = inspection.error();
    return failed({error.code, with_connection_hint(error)}, Exit::kFailed);
  }
  const auto& [state, goal, refusal, warning] = *inspection;
  const auto& flags = request.connection_flags;
  if (!warning.empty()) print_warning("{}", warning);
  if (!goal)
    return failed({goal.error().code,
                   with_connection_flags(goal.error().message, goal.error().reason, flags)},
                  Exit::kUsage);
  if (!refusal.empty()) {
    report.plan.refusal = refusal;
    return failed({ErrorCode::kFailedPrecondition, "refused: " + refusal}, Exit::kFailed);
  }
  report.quorum = summary_of(state);
  report.plan = membership::make_plan(*goal, state);
  report.plan.refusal =
      with_connection_flags(report.plan.refusal, report.plan.refusal_reason, flags);
  if (report.plan.at_start)
    report.start = membership::join_settings(*goal->joining, *report.plan.at_start,
                                             request.data_dir, request.run_by->listens_on_loopback);
  if (report.plan.steps.empty() && report.plan.refusal.empty()) {
    report.done = true;
    note_progress(request, fmt::format("Nothing to do: {}.", report.quorum));
    return finish(request, report, Exit::kOk);
  }
  note_progress(request, plan_text(report));
  if (!report.plan.refusal.empty())
    return failed({ErrorCode::kFailedPrecondition, "refused: " + report.plan.refusal},
                  Exit::kFailed);
  if (request.dry_run) {
    if (!report.start.empty()) note_progress(request, start_text(report, *request.run_by));
    note_progress(request, "Nothing was changed (--dry-run).");
    return finish(request, report, Exit::kOk);
  }
  if (!request.yes && !is_confirmed("confirm the plan"))
    return finish(request, report, Exit::kUsage);
  use_remaining_members(*connection, state, goal->leaving);
  BlockingConnections connections(*connection, request, cluster.metrics_url);
  // The question may have been open for a long time.
  const auto current = connections.read_state();
  const auto valid = current ? membership::check_plan(report.plan, *goal, *current)
                             : Result<void>(current.error());
  if (!valid) return failed(with_context(valid.error(), "nothing was changed"), Exit::kFailed);
  return execute_plan(request, *goal, connections, report);
}

Result<Exit> change_member(const MemberOptions& options, ChangeRequest::Kind kind,
                           MemberRequest request) {
  ETCDMON_TRY(const auto* const cluster,
              find_cluster(options.settings(), options.chosen_cluster()));
  request.change.kind = kind;
  request.change.member = options.arguments[0];
  request.connection_flags = options.start.loaded.flags.values;
  if (options.cluster)
    request.connection_flags.push_back({options.cluster.name(), *options.cluster});
  request.data_dir = cluster->data_dir;
  request.run_by = &distribution::find(cluster->distribution);
  request.dry_run = options.dry_run;
  request.yes = options.yes;
  request.json = options.output.is_json();
  MemberReport report{.cluster = cluster->name,
                      .operation = options.command,
                      .member = request.change.member,
                      .is_data_dir_known = is_data_dir_set(*cluster)};
  return change_cluster(request, *cluster, report);
}

MemberRequest request_to_join(const JoinOptions& options) {
  MemberRequest request;
  request.change.joining.peer_urls = options.peer_urls.value_or(Words());
  request.change.joining.client_urls = options.client_urls.value_or(Words());
  request.wait = *options.wait;
  request.no_wait = options.no_wait;
  return request;
}

Result<Exit> add_member(const JoinOptions& options) {
  return change_member(options, ChangeRequest::Kind::kAdd, request_to_join(options));
}

Result<Exit> remove_member(const RemoveOptions& options) {
  MemberRequest request;
  request.assume_down = options.assume_down;
  return change_member(options, ChangeRequest::Kind::kRemove, std::move(request));
}

Result<Exit> replace_member(const ReplaceOptions& options) {
  auto request = request_to_join(options);
  request.change.joining.name = options.new_name.text();
  request.assume_down = options.assume_down;
  return change_member(options, ChangeRequest::Kind::kReplace, std::move(request));
}

}  // namespace

Command member_command() {
  Command command{
      .name = "member",
      .summary = "list members; add, remove or replace one, step by step",
      .examples =
          "  etcd-monitor member list\n"
          "  etcd-monitor member replace m2 --endpoints=etcd1:2379 --dry-run\n"
          "  etcd-monitor member replace m2 --endpoints=etcd1:2379              (m2 is down; same "
          "address)\n"
          "  etcd-monitor member replace m2 --endpoints=etcd1:2379 --new-name=m4 "
          "--peer-urls=http://10.0.0.4:2380\n"
          "  etcd-monitor member add m4 --endpoints=etcd1:2379 --peer-urls=http://10.0.0.4:2380\n"
          "  etcd-monitor member remove m4 --endpoints=etcd1:2379 --yes\n",
      .subcommands = {
          {"add", "NAME", "add a member with this name", add_member},
          {"remove", "NAME", "remove the member with this name or id", remove_member},
          {"replace", "NAME", "replace the member with this name or id", replace_member}}};
  for (auto& each : command.subcommands)
    each.notes =
        "Prints the plan with the quorum after each step and the flags for a new member, makes the "
        "changes in etcd one safe\nstep at a time, waits until the new member has caught up, and "
        "promotes it.\n\nA member that is down is removed before its replacement is added; a "
        "member that is up is removed last. A member\ncounts as down only if the other members "
        "confirm it.\n\nRefuses changes that could cause quorum loss. If interrupted, run the same "
        "command to resume. With authentication, the user\nneeds the root role.\n\nExit code 0: "
        "done; 1: refused or failed; 2: invalid flags or not confirmed; 130: interrupted.";
  command.subcommands.insert(command.subcommands.begin(), member_list_command());
  return command;
}

}  // namespace etcdmon::cli
