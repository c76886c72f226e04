// `ctl user`.
#include <utility>

#include <fmt/format.h>

#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/auth.hpp"
#include "wire/auth.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// Asks for the password twice, or reads the first line of standard input.
Task<Parsed<Secret>> new_password(CommandContext& context, std::string user, bool interactive) {
  if (!interactive) {
    auto line = co_await context.terminal().read_secret();
    if (!line) co_return misuse(line.error().message);
    co_return line->value_or(Secret());
  }
  auto first = co_await context.terminal().read_password(fmt::format("Password of {}: ", user));
  if (!first) co_return misuse(fmt::format("failed to ask password: {}", first.error().message));
  if (first->empty()) co_return misuse("empty password");
  auto second = co_await context.terminal().read_password(
      fmt::format("Type password of {} again for confirmation: ", user));
  if (!second) co_return misuse(fmt::format("failed to ask password: {}", second.error().message));
  if (*first != *second) co_return misuse("given passwords are different");
  co_return *std::move(first);
}

Task<Parsed<etcd::UserAddOptions>> read_user(CommandContext& context, const Request& request) {
  const auto& flags = request.flags;
  etcd::UserAddOptions options{.name = request.arguments[0],
                               .no_password = flags.on("no-password")};
  if (options.no_password) co_return options;
  options.password = Secret(flags.text("new-user-password"));
  if (!options.password.empty()) co_return options;
  const auto colon = options.name.find(':');
  if (colon != std::string::npos) {
    options.password = Secret(options.name.substr(colon + 1));
    options.name.resize(colon);
    if (options.name.empty()) co_return misuse("empty user name is not allowed");
    co_return options;
  }
  auto password = co_await new_password(context, options.name, flags.on("interactive"));
  if (!password) co_return tl::unexpected(std::move(password).error());
  options.password = *std::move(password);
  co_return options;
}

// Prints the permissions of all roles of the user.
Task<Exit> print_detail(CommandContext& context, std::string user,
                        const wire::AuthUserGetResponse& reply, Printer& printer) {
  etcd::Auth auth(context.cluster());
  printer.line(fmt::format("User: {}", user));
  for (const auto& role : reply.roles()) {
    printer.line("");
    const auto found = co_await auth.role_get(role, context.deadline());
    if (!found) co_return failed(found.error());
    printer.print(RoleGetReply{*found, role});
  }
  co_return Exit{};
}

}  // namespace

Task<Exit> run_user_add(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("user add command requires user name as its argument");
  auto options = co_await read_user(context, request);
  if (!options) co_return std::move(options).error();
  const auto name = options->name;
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.user_add(*std::move(options), context.deadline());
  co_return print_reply<HeaderReply>(printer, reply, fmt::format("User {} created", name));
}

Task<Exit> run_user_delete(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("user delete command requires user name as its argument");
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.user_delete(request.arguments[0], context.deadline());
  co_return print_reply<HeaderReply>(printer, reply,
                                     fmt::format("User {} deleted", request.arguments[0]));
}

Task<Exit> run_user_get(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("user get command requires user name as its argument");
  const auto& name = request.arguments[0];
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.user_get(name, context.deadline());
  if (!reply) co_return failed(reply.error());
  if (request.flags.on("detail")) co_return co_await print_detail(context, name, *reply, printer);
  printer.print(UserGetReply{*reply, name});
  co_return Exit{};
}

Task<Exit> run_user_list(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty())
    co_return bad_arguments("user list command requires no arguments");
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.user_list(context.deadline());
  co_return print_reply<UserListReply>(printer, reply);
}

Task<Exit> run_user_passwd(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1)
    co_return bad_arguments("user passwd command requires user name as its argument");
  const auto& name = request.arguments[0];
  auto password = co_await new_password(context, name, request.flags.on("interactive"));
  if (!password) co_return std::move(password).error();
  etcd::Auth auth(context.cluster());
  const auto reply = co_await auth.change_password(name, *password, context.deadline());
  co_return print_reply<HeaderReply>(printer, reply, "Password updated");
}

Task<Exit> run_user_grant_role(CommandContext& context, const Request& request, Printer& printer) {
  const auto& arguments = request.arguments;
  if (arguments.size() != 2)
    co_return bad_arguments("user grant command requires user name and role name as its argument");
  etcd::Auth auth(context.cluster());
  etcd::UserRole options{arguments[0], arguments[1]};
  const auto reply = co_await auth.grant_role(std::move(options), context.deadline());
  co_return print_reply<HeaderReply>(
      printer, reply, fmt::format("Role {} is granted to user {}", arguments[1], arguments[0]));
}

Task<Exit> run_user_revoke_role(CommandContext& context, const Request& request, Printer& printer) {
  const auto& arguments = request.arguments;
  if (arguments.size() != 2)
    co_return bad_arguments("user revoke-role requires user name and role name as its argument");
  etcd::Auth auth(context.cluster());
  etcd::UserRole options{arguments[0], arguments[1]};
  const auto reply = co_await auth.revoke_role(std::move(options), context.deadline());
  co_return print_reply<HeaderReply>(
      printer, reply, fmt::format("Role {} is revoked from user {}", arguments[1], arguments[0]));
}

}  // namespace etcdmon::ctl
