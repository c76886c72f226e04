// `ctl endpoint`.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/health.hpp"
#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

Task<HealthRow> health_of(NamedConnection endpoint, Deadline deadline) {
  auto health = co_await etcd::endpoint_health(*endpoint.connection, deadline);
  HealthRow row{.endpoint = std::move(endpoint.name),
                .healthy = health.healthy,
                .took = health.took,
                .error = std::move(health.reason)};
  co_return row;
}

template <class Reply>
struct EndpointReplies {
  std::vector<NamedConnection> endpoints;
  std::vector<Result<Reply>> replies;

  // Prints the errors to standard error.
  Exit note_failures(std::string_view what) const {
    Exit exit;
    for (std::size_t i = 0; i < replies.size(); ++i) {
      if (replies[i]) continue;
      Terminal::note(fmt::format("Failed to get the {} of endpoint {} ({})", what,
                                 endpoints[i].name, replies[i].error().message));
      exit.code = ExitCode::kError;
      exit.reason = replies[i].error().reason;
    }
    return exit;
  }
};

}  // namespace

Task<Exit> run_endpoint_health(CommandContext& context, const Request& request, Printer& printer) {
  auto endpoints = co_await context.connect_to_each(request.flags.on("cluster"));
  if (!endpoints) co_return failed(endpoints.error());
  std::vector<Task<HealthRow>> requests;
  for (auto& endpoint : *endpoints)
    requests.push_back(health_of(std::move(endpoint), context.deadline()));
  const auto rows = co_await async::when_all(std::move(requests));
  printer.print(HealthReply(rows));
  const bool healthy = std::ranges::all_of(rows, &HealthRow::healthy);
  co_return healthy ? Exit{} : Exit{ExitCode::kError, "unhealthy cluster"};
}

Task<Exit> run_endpoint_status(CommandContext& context, const Request& request, Printer& printer) {
  auto endpoints = co_await context.connect_to_each(request.flags.on("cluster"));
  if (!endpoints) co_return failed(endpoints.error());
  std::vector<Task<Result<wire::StatusResponse>>> requests;
  for (const auto& endpoint : *endpoints)
    requests.push_back(etcd::Maintenance(*endpoint.connection).status(context.deadline()));
  auto replies = co_await async::when_all(std::move(requests));
  const EndpointReplies<wire::StatusResponse> all{*std::move(endpoints), std::move(replies)};
  const auto exit = all.note_failures("status");
  std::vector<StatusRow> rows;
  for (std::size_t i = 0; i < all.replies.size(); ++i) {
    if (all.replies[i]) rows.push_back({all.endpoints[i].name, &*all.replies[i]});
  }
  printer.print(StatusReply(rows));
  co_return exit;
}

Task<Exit> run_endpoint_hashkv(CommandContext& context, const Request& request, Printer& printer) {
  auto endpoints = co_await context.connect_to_each(request.flags.on("cluster"));
  if (!endpoints) co_return failed(endpoints.error());
  EndpointReplies<wire::HashKVResponse> all{*std::move(endpoints), {}};
  // One member after the other, because each one scans its database.
  for (const auto& endpoint : all.endpoints) {
    etcd::Maintenance maintenance(*endpoint.connection);
    auto reply = co_await maintenance.hash_kv(request.flags.number("rev"), context.long_deadline());
    all.replies.push_back(std::move(reply));
  }
  auto exit = all.note_failures("hash");
  std::vector<HashRow> rows;
  for (std::size_t i = 0; i < all.replies.size(); ++i) {
    if (all.replies[i]) rows.push_back({all.endpoints[i].name, &*all.replies[i]});
    if (!all.replies[i]) exit.message = all.replies[i].error().message;
  }
  printer.print(HashReply(rows));
  co_return exit;
}

}  // namespace etcdmon::ctl
