// `ctl auth` and `ctl role`.
#include "etcd/auth.hpp"

#include <utility>

#include <fmt/format.h>

#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/text/words.hpp"
#include "wire/auth.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// etcd requires a user "root" with the role "root". Like etcdctl, creates and grants the role if it
// is missing.
Task<Result<void>> enable(CommandContext& context) {
  etcd::Auth auth(context.cluster());
  auto enabled = co_await auth.enable(context.deadline());
  if (!enabled && enabled.error().reason == ErrorReason::kRootRoleMissing) {
    const auto added = co_await auth.role_add("root", context.deadline());
    if (!added && added.error().reason != ErrorReason::kRoleExists) co_return added.error();
    etcd::UserRole root{"root", "root"};
    const auto granted = co_await auth.grant_role(std::move(root), context.deadline());
    if (!granted) co_return granted.error();
    enabled = co_await auth.enable(context.deadline());
  }
  if (!enabled) co_return std::move(enabled).error();
  co_return Result<void>{};
}

Parsed<etcd::Access> parse_access(std::string_view text) {
  const auto name = upper_case(text);
  if (name == "READ") return etcd::Access::kRead;
  if (name == "WRITE") return etcd::Access::kWrite;
  if (name == "READWRITE") return etcd::Access::kReadWrite;
  return misuse(fmt::format("invalid permission type: {}", text));
}

// With --prefix or --from-key, the key "" means all keys.
Parsed<etcd::KeyRange> parse_permission_range(const FlagValues& flags,
                                              std::span<const std::string> arguments) {
  const bool prefix = flags.on("prefix");
  const bool from_key = flags.on("from-key");
  if (prefix && from_key) return misuse("--from-key and --prefix flags are mutually exclusive");
  const auto& key = arguments[0];
  const std::string zero(1, '\0');
  if (key.empty()) return etcd::KeyRange{zero, prefix || from_key ? zero : ""};
  if (arguments.size() > 1) {
    if (prefix) return misuse("unexpected endkey argument with --prefix flag");
    if (from_key) return misuse("unexpected endkey argument with --from-key flag");
    return etcd::KeyRange{key, arguments[1]};
  }
  if (prefix) return etcd::KeyRange::prefix(key);
  if (from_key) return etcd::KeyRange::from(key);
  return etcd::KeyRange::one(key);
}

}  // namespace

Task<Exit> run_auth_status(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty())
    co_return bad_arguments("auth status command does not accept any arguments");
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.status(context.deadline());
  co_return print_reply<AuthStatusReply>(printer, reply);
}

Task<Exit> run_auth_enable(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty())
    co_return bad_arguments("auth enable command does not accept any arguments");
  const auto enabled = co_await enable(context);
  if (!enabled) co_return failed(enabled.error());
  printer.line("Authentication Enabled");
  co_return Exit{};
}

Task<Exit> run_auth_disable(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty())
    co_return bad_arguments("auth disable command does not accept any arguments");
  ChangePlan plan{.lines = {"Without authentication, every client that can connect to the cluster "
                            "can read and change all data. Users and roles are kept."},
                  .question = "Disable authentication?"};
  const auto stop = co_await confirm_change(context, request.flags, std::move(plan));
  if (stop) co_return *stop;
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.disable(context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.line("Authentication Disabled");
  co_return Exit{};
}

Task<Exit> run_role_add(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("role add command requires role name as its argument");
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.role_add(request.arguments[0], context.deadline());
  co_return print_reply<HeaderReply>(printer, reply,
                                     fmt::format("Role {} created", request.arguments[0]));
}

Task<Exit> run_role_delete(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("role delete command requires role name as its argument");
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.role_delete(request.arguments[0], context.deadline());
  co_return print_reply<HeaderReply>(printer, reply,
                                     fmt::format("Role {} deleted", request.arguments[0]));
}

Task<Exit> run_role_get(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("role get command requires role name as its argument");
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.role_get(request.arguments[0], context.deadline());
  co_return print_reply<RoleGetReply>(printer, reply, request.arguments[0]);
}

Task<Exit> run_role_list(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty())
    co_return bad_arguments("role list command requires no arguments");
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.role_list(context.deadline());
  co_return print_reply<RoleListReply>(printer, reply);
}

Task<Exit> run_role_grant_permission(CommandContext& context, const Request& request,
                                     Printer& printer) {
  const auto& arguments = request.arguments;
  if (arguments.size() < 3)
    co_return bad_arguments(
        "role grant command requires role name, permission type, and key [endkey] as its "
        "argument");
  const auto access = parse_access(arguments[1]);
  if (!access) co_return access.error();
  auto range = parse_permission_range(request.flags, std::span(arguments).subspan(2));
  if (!range) co_return std::move(range).error();
  etcd::Auth auth(context.cluster());
  etcd::PermissionOptions options{arguments[0], *std::move(range), *access};
  const auto reply = co_await auth.grant_permission(std::move(options), context.deadline());
  co_return print_reply<HeaderReply>(printer, reply, fmt::format("Role {} updated", arguments[0]));
}

Task<Exit> run_role_revoke_permission(CommandContext& context, const Request& request,
                                      Printer& printer) {
  const auto& arguments = request.arguments;
  if (arguments.size() < 2)
    co_return bad_arguments(
        "role revoke-permission command requires role name and key [endkey] as its argument");
  auto range = parse_permission_range(request.flags, std::span(arguments).subspan(1));
  if (!range) co_return std::move(range).error();
  const auto end = range->end;
  etcd::Auth auth(context.cluster());
  etcd::PermissionOptions options{.role = arguments[0], .range = *std::move(range)};
  const auto reply = co_await auth.revoke_permission(std::move(options), context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.role_revoke_permission(arguments[0], arguments[1], end, *reply);
  co_return Exit{};
}

}  // namespace etcdmon::ctl
