// `ctl member` and `ctl move-leader`.
#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/first_value.hpp"
#include "base/go_text.hpp"
#include "base/trim.hpp"
#include "ctl/changes/change_plans.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/member_argument.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/text/words.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/membership.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

Task<Parsed<MemberId>> member_argument(CommandContext& context, const Request& request) {
  if (request.arguments.size() != 1) co_return misuse("member ID is not provided");
  const auto& text = request.arguments[0];
  auto as_id = parse_member(text);
  co_return co_await resolve_member(context, text, std::move(as_id));
}

// Returns etcd's error message for an invalid peer URL, or an empty string. Checked here because
// for `member update` the server accepts any text, which makes the member unreachable.
std::string check_peer_url(std::string_view url) {
  constexpr std::array kSchemes{"http", "https", "unix", "unixs"};
  const auto colon = url.find(':');
  if (!url.empty() && std::isdigit(static_cast<unsigned char>(url[0])) != 0 &&
      colon < url.find('/')) {
    return fmt::format("parse {}: first path segment in URL cannot contain colon", go_quoted(url));
  }
  const auto after = url.find("://");
  if (after == std::string_view::npos ||
      std::ranges::find(kSchemes, url.substr(0, after)) == kSchemes.end()) {
    return fmt::format("URL scheme must be http, https, unix, or unixs: {}", url);
  }
  const auto host = url.substr(after + 3, url.find('/', after + 3) - after - 3);
  const auto port = host.rfind(':');
  if (port == std::string_view::npos || host.find(']', port) != std::string_view::npos)
    return fmt::format("URL address does not have the form \"host:port\": {}", url);
  if (after + 3 + host.size() < url.size())
    return fmt::format("URL must not contain a path: {}", url);
  return {};
}

Parsed<std::vector<std::string>> parse_peer_urls(const Request& request) {
  const auto text = request.flags.text("peer-urls");
  if (text.empty()) return misuse("member peer urls not provided");
  auto urls = split_list(text);
  for (auto& url : urls) {
    url = std::string(trim(url));
    if (auto error = check_peer_url(url); !error.empty())
      return tl::unexpected(Exit{ExitCode::kError, std::move(error)});
  }
  return urls;
}

Parsed<etcd::MemberAddOptions> parse_add(const Request& request) {
  const auto& arguments = request.arguments;
  if (arguments.empty()) return misuse("member name not provided");
  if (arguments.size() > 1) {
    std::string message = "too many arguments";
    for (const auto& argument : arguments) {
      if (argument.starts_with("http"))
        message += fmt::format(", did you mean --peer-urls={}", argument);
    }
    return misuse(std::move(message));
  }
  auto urls = parse_peer_urls(request);
  if (!urls) return tl::unexpected(std::move(urls).error());
  return etcd::MemberAddOptions{*std::move(urls), request.flags.on("learner")};
}

// Prints the environment variables to start the new member with.
void print_environment(const wire::MemberAddResponse& reply, const std::string& name,
                       const std::string& urls, Printer& printer) {
  std::string cluster;
  for (const auto& member : reply.members()) {
    const auto& title = member.id() == reply.member().id() ? name : member.name();
    for (const auto& url : member.peer_urls())
      cluster += fmt::format("{}{}={}", cluster.empty() ? "" : ",", title, url);
  }
  printer.line("");
  printer.line(fmt::format("ETCD_NAME={}", go_quoted(name)));
  printer.line(fmt::format("ETCD_INITIAL_CLUSTER={}", go_quoted(cluster)));
  printer.line(fmt::format("ETCD_INITIAL_ADVERTISE_PEER_URLS={}", go_quoted(urls)));
  printer.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
}

struct Leader {
  MemberId id{};
  etcd::ClusterConnection* connection = nullptr;
};

Task<std::optional<Leader>> ask_if_leader(etcd::ClusterConnection& connection, Deadline deadline,
                                          std::optional<Error>& failure) {
  etcd::Maintenance maintenance(connection);
  const auto status = co_await maintenance.status(deadline);
  if (!status) failure = status.error();
  if (!status || status->leader() == 0 || status->leader() != status->header().member_id())
    co_return std::nullopt;
  co_return Leader{MemberId{status->leader()}, &connection};
}

Task<Result<Leader>> find_leader(CommandContext& context) {
  auto endpoints = co_await context.connect_to_each(false);
  if (!endpoints) co_return std::move(endpoints).error();
  std::optional<Error> failure;
  std::vector<Task<std::optional<Leader>>> requests;
  for (const auto& endpoint : *endpoints)
    requests.push_back(ask_if_leader(*endpoint.connection, context.deadline(), failure));
  const auto leader = co_await async::first_value(std::move(requests));
  if (leader) co_return *leader;
  if (failure) co_return *std::move(failure);
  co_return Error{ErrorCode::kNotFound, fmt::format("no leader endpoint given at [{}]",
                                                    fmt::join(context.endpoint_names(), " "))};
}

}  // namespace

Task<Exit> run_member_list(CommandContext& context, const Request& request, Printer& printer) {
  const auto consistency = parse_consistency(request.flags);
  if (!consistency) co_return consistency.error();
  etcd::Membership membership(context.cluster());
  const auto reply = co_await membership.list(*consistency, context.deadline());
  co_return print_reply<MemberListReply>(printer, reply);
}

Task<Exit> run_member_add(CommandContext& context, const Request& request, Printer& printer) {
  auto options = parse_add(request);
  if (!options) co_return std::move(options).error();
  const auto& name = request.arguments[0];
  const auto state = co_await read_cluster_state(context);
  if (!state) co_return failed(state.error());
  auto plan = plan_to_add(*state, name, options->learner);
  const auto stop = co_await confirm_change(context, request.flags, std::move(plan));
  if (stop) co_return *stop;
  etcd::Membership membership(context.cluster());
  const auto reply = co_await membership.add(*std::move(options), context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.print(MemberAddReply{*reply});
  if (request.flags.text("write-out") == "simple")
    print_environment(*reply, name, request.flags.text("peer-urls"), printer);
  co_return Exit{};
}

Task<Exit> run_member_remove(CommandContext& context, const Request& request, Printer& printer) {
  const auto id = co_await member_argument(context, request);
  if (!id) co_return id.error();
  const auto state = co_await read_cluster_state(context);
  if (!state) co_return failed(state.error());
  auto plan = plan_to_remove(*state, *id);
  const bool is_safe = plan.danger.empty();
  const auto stop = co_await confirm_change(context, request.flags, std::move(plan));
  if (stop) co_return *stop;
  // Another member may have failed while the question was waiting.
  if (is_safe && !request.flags.on("yes") && context.terminal().is_interactive()) {
    const auto now = co_await read_cluster_state(context);
    if (!now) co_return failed(now.error());
    if (const auto again = plan_to_remove(*now, *id); !again.danger.empty())
      co_return refuse_danger(again);
  }
  etcd::Membership membership(context.cluster());
  const auto reply = co_await membership.remove(*id, context.deadline());
  co_return print_reply<MemberChangeReply>(printer, reply, id->value, "removed from");
}

Task<Exit> run_member_update(CommandContext& context, const Request& request, Printer& printer) {
  const auto id = co_await member_argument(context, request);
  if (!id) co_return id.error();
  auto urls = parse_peer_urls(request);
  if (!urls) co_return std::move(urls).error();
  etcd::Membership membership(context.cluster());
  etcd::MemberUpdateOptions options{*id, *std::move(urls)};
  const auto reply = co_await membership.update(std::move(options), context.deadline());
  co_return print_reply<MemberChangeReply>(printer, reply, id->value, "updated in");
}

Task<Exit> run_member_promote(CommandContext& context, const Request& request, Printer& printer) {
  const auto id = co_await member_argument(context, request);
  if (!id) co_return id.error();
  // With authentication, older releases do not answer if a follower has to forward the request.
  auto* connection = &context.cluster();
  const auto state = co_await read_cluster_state(context);
  if (const auto* const leader = state ? state->leader() : nullptr)
    connection = context.connect_to_member(leader->endpoint).value_or(connection);
  etcd::Membership membership(*connection);
  const auto reply = co_await membership.promote(*id, context.deadline());
  co_return print_reply<MemberChangeReply>(printer, reply, id->value, "promoted in");
}

Task<Exit> run_move_leader(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("move-leader command needs 1 argument");
  const auto& text = request.arguments[0];
  auto as_id = parse_id(text);
  const auto target = co_await resolve_member(context, text, std::move(as_id));
  if (!target) co_return target.error();
  const auto leader = co_await find_leader(context);
  if (!leader && leader.error().code == ErrorCode::kNotFound)
    co_return bad_arguments(leader.error().message);
  if (!leader) co_return failed(leader.error());
  etcd::Maintenance maintenance(*leader->connection);
  const auto reply = co_await maintenance.move_leader(*target, context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.move_leader(leader->id.value, target->value, *reply);
  co_return Exit{};
}

}  // namespace etcdmon::ctl
