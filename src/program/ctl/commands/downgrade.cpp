// `ctl downgrade`.
#include <optional>
#include <utility>

#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

Task<Exit> downgrade(CommandContext& context, etcd::DowngradeOptions options, DowngradeStep step,
                     Printer& printer) {
  etcd::Maintenance maintenance(context.cluster());
  const auto reply = co_await maintenance.downgrade(std::move(options), context.deadline());
  co_return print_reply<DowngradeReply>(printer, reply, step);
}

std::optional<Exit> check_target_version(const Request& request) {
  if (request.arguments.empty()) return bad_arguments("TARGET_VERSION not provided");
  if (request.arguments.size() > 1) return bad_arguments("too many arguments");
  if (request.arguments[0].empty()) return bad_arguments("target version not provided");
  return std::nullopt;
}

}  // namespace

Task<Exit> run_downgrade_validate(CommandContext& context, const Request& request,
                                  Printer& printer) {
  if (auto error = check_target_version(request)) co_return *std::move(error);
  etcd::DowngradeOptions options{etcd::DowngradeOptions::Action::kValidate, request.arguments[0]};
  co_return co_await downgrade(context, std::move(options), DowngradeStep::kValidate, printer);
}

Task<Exit> run_downgrade_enable(CommandContext& context, const Request& request, Printer& printer) {
  if (auto error = check_target_version(request)) co_return *std::move(error);
  etcd::DowngradeOptions options{etcd::DowngradeOptions::Action::kEnable, request.arguments[0]};
  co_return co_await downgrade(context, std::move(options), DowngradeStep::kEnable, printer);
}

Task<Exit> run_downgrade_cancel(CommandContext& context, const Request& /*request*/,
                                Printer& printer) {
  etcd::DowngradeOptions options{.action = etcd::DowngradeOptions::Action::kCancel};
  co_return co_await downgrade(context, std::move(options), DowngradeStep::kCancel, printer);
}

}  // namespace etcdmon::ctl
