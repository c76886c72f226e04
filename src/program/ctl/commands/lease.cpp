// `ctl lease`.
#include "etcd/lease.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

Exit bad_connection(const Error& error) {
  return {ExitCode::kBadConnection, error.message, error.reason};
}

Parsed<std::int64_t> lease_argument(const Request& request, std::string_view usage) {
  if (request.arguments.size() != 1) return misuse(std::string(usage));
  const auto id = parse_go_int(request.arguments[0], 16);
  if (!id)
    return misuse(fmt::format("bad lease ID arg ({}), expecting ID in Hex", id.error().message));
  return *id;
}

// Renews the lease until it ends or the command is interrupted.
Task<Exit> keep_renewing(CommandContext& context, std::int64_t id, bool simple, Printer& printer) {
  etcd::Leases leases(context.cluster());
  const auto now = co_await leases.time_to_live(id, false, context.deadline());
  if (!now) co_return bad_connection(now.error());
  etcd::LeaseKeepAlive& keep_alive = context.keep_alive();
  keep_alive.keep(id, std::chrono::seconds(std::max<std::int64_t>(1, now->granted_ttl())));
  for (;;) {
    const auto renewed = co_await keep_alive.next();
    if (!renewed) co_return bad_connection(renewed.error());
    if (renewed->ttl() <= 0) break;
    printer.print(KeepAliveReply{*renewed});
    if (!printer.flush()) co_return output_closed();
  }
  if (simple)
    printer.line(fmt::format("lease {:016x} expired or revoked.", static_cast<std::uint64_t>(id)));
  co_return Exit{};
}

}  // namespace

Task<Exit> run_lease_grant(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("lease grant command needs TTL argument");
  const auto ttl = parse_go_int(request.arguments[0], 10);
  if (!ttl) co_return bad_arguments(fmt::format("bad TTL ({})", ttl.error().message));
  etcd::Leases leases(context.cluster());
  const etcd::GrantOptions options{.ttl = std::chrono::seconds(*ttl)};
  const auto reply = co_await leases.grant(options, context.deadline());
  if (!reply)
    co_return Exit{ExitCode::kError,
                   fmt::format("failed to grant lease ({})", reply.error().message),
                   reply.error().reason};
  printer.print(GrantReply{*reply});
  co_return Exit{};
}

Task<Exit> run_lease_revoke(CommandContext& context, const Request& request, Printer& printer) {
  const auto id = lease_argument(request, "lease revoke command needs 1 argument");
  if (!id) co_return id.error();
  etcd::Leases leases(context.cluster());
  const auto reply = co_await leases.revoke(*id, context.deadline());
  if (!reply)
    co_return Exit{ExitCode::kError,
                   fmt::format("failed to revoke lease ({})", reply.error().message),
                   reply.error().reason};
  printer.revoke(*id, *reply);
  co_return Exit{};
}

Task<Exit> run_lease_timetolive(CommandContext& context, const Request& request, Printer& printer) {
  const auto id = lease_argument(request, "lease timetolive command needs lease ID as argument");
  if (!id) co_return id.error();
  const bool keys = request.flags.on("keys");
  etcd::Leases leases(context.cluster());
  const auto reply = co_await leases.time_to_live(*id, keys, context.deadline());
  if (!reply) co_return bad_connection(reply.error());
  printer.print(TimeToLiveReply{*reply, keys});
  co_return Exit{};
}

Task<Exit> run_lease_list(CommandContext& context, const Request& /*request*/, Printer& printer) {
  etcd::Leases leases(context.cluster());
  const auto reply = co_await leases.list(context.deadline());
  if (!reply) co_return bad_connection(reply.error());
  printer.print(LeasesReply{*reply});
  co_return Exit{};
}

Task<Exit> run_lease_keep_alive(CommandContext& context, const Request& request, Printer& printer) {
  const auto id = lease_argument(request, "lease keep-alive command needs lease ID as argument");
  if (!id) co_return id.error();
  if (!request.flags.on("once")) {
    const bool simple = request.flags.text("write-out") == "simple";
    co_return co_await keep_renewing(context, *id, simple, printer);
  }
  etcd::Leases leases(context.cluster());
  const auto reply = co_await leases.keep_alive_once(*id, context.deadline());
  if (!reply) co_return bad_connection(reply.error());
  if (reply->ttl() <= 0)
    co_return Exit{ExitCode::kBadConnection, "etcdserver: requested lease not found"};
  printer.print(KeepAliveReply{*reply});
  co_return Exit{};
}

}  // namespace etcdmon::ctl
