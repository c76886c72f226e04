// `ctl txn`.
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "ctl/changes/deletion_scope.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/input/txn_input.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// etcd accepts 128 by default.
constexpr std::size_t kMaxOperations = 50'000;

Parsed<wire::RequestOp> to_operation(const TxnOperation& line) {
  if (line.command == "put") {
    auto options = parse_put(line.request);
    if (!options) return tl::unexpected(options.error());
    // Standard input contains the transaction, so the value cannot be read from there.
    if (line.request.arguments.size() == 1 && !options->keep_value)
      return misuse("put command needs 1 argument and input from stdin or 2 arguments");
    return etcd::operation(*std::move(options));
  }
  if (line.command == "del") {
    if (line.request.flags.on("dry-run")) return misuse("txn does not support del --dry-run");
    auto options = parse_del(line.request);
    if (!options) return tl::unexpected(options.error());
    return etcd::operation(*std::move(options));
  }
  if (line.request.flags.is_set("at")) return misuse("txn does not support get --at");
  auto options = parse_get(line.request);
  if (!options) return tl::unexpected(options.error());
  return etcd::operation(*std::move(options));
}

Parsed<wire::TxnRequest> to_transaction(const TxnReader& reader) {
  wire::TxnRequest request;
  for (const auto& compare : reader.compares()) *request.add_compare() = compare;
  for (const auto& line : reader.success()) {
    auto operation = to_operation(line);
    if (!operation) return tl::unexpected(operation.error());
    *request.add_success() = *std::move(operation);
  }
  for (const auto& line : reader.failure()) {
    auto operation = to_operation(line);
    if (!operation) return tl::unexpected(operation.error());
    *request.add_failure() = *std::move(operation);
  }
  return request;
}

// Reads standard input up to the end of the third part.
Task<Parsed<wire::TxnRequest>> read_transaction(CommandContext& context, bool interactive,
                                                TxnReader& reader, Printer& printer) {
  auto prompted = TxnReader::Part::kDone;
  while (reader.part() != TxnReader::Part::kDone) {
    if (interactive && reader.part() != std::exchange(prompted, reader.part())) {
      printer.line(reader.prompt());
      printer.flush();
    }
    auto line = co_await context.terminal().read_line();
    if (!line) co_return tl::unexpected(Exit{ExitCode::kInvalidInput, line.error().message});
    if (!*line) {
      // etcdctl parses each request at once, so an invalid request is reported before the EOF.
      if (auto parsed = to_transaction(reader); !parsed) co_return tl::unexpected(parsed.error());
      co_return tl::unexpected(reader.early_end());
    }
    if (auto error = reader.add_line(**line)) co_return tl::unexpected(*std::move(error));
    if (reader.size() > kMaxOperations)
      co_return tl::unexpected(
          Exit{ExitCode::kInvalidInput,
               fmt::format("the transaction exceeds the limit of {} comparisons and requests",
                           kMaxOperations)});
  }
  co_return to_transaction(reader);
}

// Asks before a part of the transaction that deletes as much as `del` would ask about. Returns the
// exit if the user cancels.
Task<std::optional<Exit>> confirm_deletions(CommandContext& context,
                                            const std::vector<TxnOperation>& part) {
  std::vector<etcd::KeyRange> ranges;
  const FlagValues* flags = nullptr;
  for (const auto& line : part) {
    if (line.command != "del" || line.request.flags.on("yes")) continue;
    auto options = parse_del(line.request);
    if (!options || options->range.end.empty()) continue;
    ranges.push_back(std::move(options->range));
    flags = &line.request.flags;
  }
  if (flags == nullptr) co_return std::nullopt;
  const auto scope = co_await read_deletion_scope(context, std::move(ranges));
  if (!scope) co_return failed(scope.error());
  if (!needs_confirmation(*scope)) co_return std::nullopt;
  auto plan = plan_to_delete(*scope);
  co_return co_await confirm_change(context, *flags, std::move(plan));
}

}  // namespace

Task<Exit> run_txn(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty()) co_return bad_arguments("txn command does not accept argument");
  TxnReader reader;
  auto transaction =
      co_await read_transaction(context, request.flags.on("interactive"), reader, printer);
  if (!transaction) co_return std::move(transaction).error();
  if (context.terminal().is_interactive()) {
    auto stop = co_await confirm_deletions(context, reader.success());
    if (!stop) stop = co_await confirm_deletions(context, reader.failure());
    if (stop) co_return *std::move(stop);
  }
  etcd::Kv kv(context.cluster());
  const auto reply = co_await kv.txn(*std::move(transaction), context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.txn(*reply);
  co_return Exit{};
}

}  // namespace etcdmon::ctl
